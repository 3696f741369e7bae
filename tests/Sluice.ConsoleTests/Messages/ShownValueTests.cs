using System.Text.Json.Nodes;
using Sluice.Testing;
using Sluice.WebConsole;
using Sluice.WebConsole.Messages;
using Xunit;

namespace Sluice.ConsoleTests.Messages;

/// <summary>What the console shows, it finds: by the registry's schemas, by uploaded files, and as numbers.</summary>
public sealed class ShownValueTests
{
    private const int Seeds = 6;

    [Theory]
    [InlineData("avro")]
    [InlineData("protobuf")]
    [InlineData("json")]
    [Trait("Category", "Slow")]
    public async Task A_filter_on_any_value_that_is_shown_finds_its_record(string language)
    {
        ConsoleOptions options = null!;
        await using TestConsole console = await TestConsole.StartAsync(
            cluster => cluster.Topic("t", Seeds), given => (options = given).Time = new StillClock());
        await using TestRegistry registry = await console.StartRegistryAsync();
        options.Registry = new() { Url = registry.Url, CreateHandler = registry.CreateHandler, Timeout = TestConsole.Patience };
        int searches = 0;
        for (int seed = 0; seed < Seeds; seed++)
        {
            var generated = GeneratedSchema.Create(seed, language);
            await console.SendAsync("POST", $"schemas?subject=s{seed}", new { text = generated.Text });
            for (int i = 0; i < 2; i++)
            {
                var value = new { text = generated.NextValue(), format = "schema", schema = $"s{seed}" };
                await console.SendAsync("POST", "topics/t/messages", new { value, partition = seed });
            }
            string name = generated.FileName + (language == "avro" ? "#framed" : "");
            string format = seed % 2 == 0 ? "auto" : await UploadAsync(console, name, (generated.FileName, generated.Text));
            string query = $"partition={seed}&valueAs={format}";
            foreach (Message message in await console.ReadAllAsync(query))
            {
                foreach (string condition in ShownValues.ListConditions(message.DecodedValue.ReadText()))
                {
                    searches++;
                    MessagePage page = await console.ReadPageAsync($"{query}&fields={Uri.EscapeDataString(condition)}");
                    bool isFound = page.Messages.Any(found => found.Offset == message.Offset);
                    Assert.True(isFound && page.Notes.Count == 0, $"Seed {seed}: {condition} misses {message.DecodedValue.ReadText()}");
                }
            }
        }
        Assert.InRange(searches, 30, int.MaxValue);
    }

    [Fact]
    public async Task A_key_is_found_as_the_number_that_is_shown()
    {
        await using TestConsole console = await MessageCalls.StartAsync();
        (string Hex, string Format, string Shown)[] cases =
            [("7fffffffffffffff", "integer", "9223372036854775807"), ("31323334", "integer", "825373492"), ("3dcccccd", "float", "0.1")];
        foreach ((string hex, string format, string shown) in cases)
        {
            await console.SendAsync("POST", "topics/t/messages", new { key = new { text = hex, format = "hex" }, tombstone = true });
            Field key = Assert.Single(await console.ReadAllAsync($"keyAs={format}&key={shown}")).Key!;
            Assert.Equal((shown, hex == "31323334"), (key.Number, key.IsText));
        }
    }

    [Fact]
    public async Task A_page_tells_a_field_that_is_missing_from_one_that_was_not_looked_for()
    {
        await using TestConsole console = await MessageCalls.StartAsync();
        Assert.Null((await console.ReadPageAsync("fields=a")).MissingFields);
        await console.WriteAsync([MessageCalls.Make("""{"a":1}""")]);

        MessagePage page = await console.ReadPageAsync("fields=a and b");

        Assert.Equal(new("b", Assert.Single(page.Notes)), Assert.Single(page.MissingFields!));
        Assert.Empty(page.LeftOut);
    }

    [Fact]
    public async Task Uploaded_schemas_are_bounded_and_come_from_no_disk()
    {
        await using TestConsole console = await MessageCalls.StartAsync();
        string first = await UploadAsync(console, "a.avsc", ("a.avsc", "\"int\""));
        await console.ReadPageAsync($"valueAs={first}");
        for (int i = 0; i < UploadedSchemas.MaxSchemas; i++) await UploadAsync(console, $"{i}.avsc", ($"{i}.avsc", "\"int\""));
        Assert.Equal(409, (await console.TryAsync("GET", $"topics/t/messages?valueAs={first}")).Status);
        Assert.Equal(first, await UploadAsync(console, "a.avsc", ("a.avsc", "\"int\"")));

        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        string path = Path.Join(folder.FullName, "b.proto").Replace('\\', '/');
        await File.WriteAllTextAsync(path, "syntax = \"proto3\"; message B {}");
        (string Name, string Text, int Status)[] cases =
        [
            (path, "", 400), ("a.proto", $"syntax = \"proto3\"; import \"{path}\"; message A {{ B b = 1; }}", 400),
            ("a.proto#B", "syntax = \"proto3\"; message A {}", 400), ("a.proto", new(' ', UploadedSchemas.MaxUploadCharacters + 1), 413),
        ];
        foreach ((string name, string text, int status) in cases)
        {
            var upload = new { name, files = new[] { new { name = "a.proto", text } } };
            Assert.Equal(status, (await console.TryAsync("POST", "schema-files", upload)).Status);
        }
        folder.Delete(recursive: true);
    }

    private static async Task<string> UploadAsync(TestConsole console, string name, (string Name, string Text) file)
    {
        JsonNode uploaded = await console.SendAsync("POST", "schema-files", new { name, files = new[] { new { file.Name, file.Text } } });
        return (string)uploaded["format"]!;
    }
}
