using System.Text.Json.Nodes;
using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole;
using Sluice.WebConsole.Messages;
using Xunit;
using static Sluice.ConsoleTests.Messages.MessageCalls;

namespace Sluice.ConsoleTests.Messages;

public sealed class ExportTests
{
    /// <summary>Three such records are more than a part.</summary>
    private const int LargeBytes = 800_000;

    [Fact]
    public async Task Each_format_has_all_matches_also_those_that_came_late()
    {
        await using TestConsole console = await StartAsync(2);
        await console.WriteAsync([.. Numbers(3000, 2), Make("7 late")]);
        string query = $"text=7&until={Start + 1499}";
        string[] expected = [.. Enumerable.Range(0, 1500).OrderBy(n => n % 2).Select(n => $"{n}").Where(text => text.Contains('7'))];
        expected = [.. expected.TakeWhile(text => text != "7"), "7 late", .. expected.SkipWhile(text => text != "7")];

        string lines = await console.Http.GetStringAsync($"topics/t/export?{query}&id=1");
        string array = await console.Http.GetStringAsync($"topics/t/export?{query}&format=json");
        string csv = await console.Http.GetStringAsync($"topics/t/export?{query}&format=csv");

        Assert.Equal(expected, ReadValues(lines));
        Assert.Equal(expected, JsonNode.Parse(array)!.AsArray().Select(row => (string?)row!["value"]));
        Assert.Equal(expected.Length + 1, csv.Count(letter => letter == '\n'));
        JsonNode progress = await console.WaitForAsync("export?id=1", found => (bool)found["isDone"]!);
        Assert.Equal((expected.Length, 3001), ((int)progress["messages"]!, (int)progress["scanned"]!));
        Assert.Empty(JsonNode.Parse(await console.Http.GetStringAsync("topics/t/export?text=none&format=json"))!.AsArray());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_batch_of_many_parts_and_a_failed_fetch_repeat_and_lose_nothing()
    {
        await using TestConsole console = await StartAsync();
        var config = new ProducerConfig { CompressionType = CompressionType.Zstd, BatchSize = 8 << 20, MaxRequestSize = 16 << 20 };
        await console.WriteAsync(Numbers(8, size: LargeBytes), config);
        console.Cluster.Faults.On(ApiKey.Fetch).Skip(1).Times(1).FailWith(ErrorCode.NotLeaderOrFollower);

        Assert.Equal("0 1 2 3 4 5 6 7", string.Join(' ', ReadValues(await console.Http.GetStringAsync("topics/t/export"))));
    }

    [Fact]
    public async Task Records_are_decoded_by_schemas_that_are_loaded_on_the_way()
    {
        ConsoleOptions options = null!;
        await using TestConsole console = await TestConsole.StartAsync(
            cluster => cluster.Topic("t"), given => (options = given).Time = new StillClock());
        await using TestRegistry registry = await console.StartRegistryAsync();
        options.Registry = new() { Url = registry.Url, CreateHandler = registry.CreateHandler, Timeout = TestConsole.Patience };
        await console.SendAsync("POST", "schemas?subject=t-value", new { text = "\"bytes\"" });
        await console.SendAsync("POST", "schemas?subject=t-value", new { text = "\"string\"" });
        await console.WriteAsync([Make("a"), Make("\0\0\0\0\u0002\u0002b"), Make("c")]);

        string lines = await console.Http.GetStringAsync("topics/t/export");

        Assert.Equal(["a", "b", "c"], ReadValues(lines));
        Assert.Contains("bytes", lines, StringComparison.Ordinal); // No record has the first version, but an import needs it.
    }

    [Fact]
    public async Task A_long_that_fits_a_schema_of_another_topic_keeps_its_bytes()
    {
        ConsoleOptions options = null!;
        await using TestConsole console = await TestConsole.StartAsync(
            cluster => cluster.Topic("t"), given => (options = given).Time = new StillClock());
        await using TestRegistry registry = await console.StartRegistryAsync();
        options.Registry = new() { Url = registry.Url, CreateHandler = registry.CreateHandler, Timeout = TestConsole.Patience };
        await console.SendAsync("POST", "schemas?subject=other-value", new { text = "\"string\"" });
        const string Long = "\0\0\0\0\u0001\u0004ab";
        await console.WriteAsync([Make(Long)]);

        Assert.Equal([Long], ReadValues(await console.Http.GetStringAsync("topics/t/export")));
    }

    [Fact]
    public async Task A_search_that_needs_a_missing_registry_fails_its_export()
    {
        await using TestConsole console = await StartAsync();
        await console.WriteAsync([Make("\0\0\0\0\u0001\u0002a")]);

        Assert.Equal(502, (await console.TryAsync("GET", "topics/t/export?fields=size=1")).Status);
    }

    [Theory]
    [InlineData(false, "ACL")]
    [InlineData(true, "It was stopped.")]
    [Trait("Category", "Slow")]
    public async Task An_export_that_breaks_off_says_so_in_its_response_its_file_and_its_progress(bool isStopped, string cause)
    {
        await using TestConsole console = await StartAsync();
        await console.WriteAsync(Numbers(6, size: LargeBytes));
        FaultRule laterFetches = console.Cluster.Faults.On(ApiKey.Fetch).Skip(3);
        FaultGate? gate = isStopped ? laterFetches.Hold() : null;
        if (!isStopped) laterFetches.FailWith(ErrorCode.TopicAuthorizationFailed);
        using HttpResponseMessage response = await console.Http.GetAsync("topics/t/export?id=1", HttpCompletionOption.ResponseHeadersRead);
        using var file = new MemoryStream();
        Task download = (await response.Content.ReadAsStreamAsync()).CopyToAsync(file);
        if (gate is not null)
        {
            await gate.Entered;
            await console.SendAsync("POST", "export/stop?id=1");
        }

        await Assert.ThrowsAnyAsync<IOException>(() => download);
        gate?.Release();

        string lastLine = System.Text.Encoding.UTF8.GetString(file.ToArray()).TrimEnd().Split('\n')[^1];
        Assert.StartsWith("\"THIS EXPORT IS INCOMPLETE.", lastLine, StringComparison.Ordinal);
        JsonNode progress = await console.GetAsync("export?id=1");
        Assert.False((bool)progress["isDone"]!);
        Assert.Contains(cause, (string?)progress["problem"], StringComparison.Ordinal);
        Assert.Equal(409, (await console.TryAsync("GET", "topics/t/export?id=1")).Status);
    }

    [Fact]
    public async Task Only_a_few_exports_run_at_a_time()
    {
        await using TestConsole console = await StartAsync();
        await console.WriteAsync(Numbers(1));
        FaultGate gate = console.Cluster.Faults.On(ApiKey.Fetch).Times(1).Hold();
        Task<string>[] exports =
            [.. Enumerable.Range(0, ConsoleLimits.Downloads).Select(id => console.Http.GetStringAsync($"topics/t/export?id={id}"))];
        await gate.Entered;
        for (int id = 0; id < exports.Length; id++) await console.WaitForAsync($"export?id={id}", static _ => true);

        Assert.Equal(429, (await console.TryAsync("GET", "topics/t/export")).Status);
        gate.Release();

        Assert.All(await Task.WhenAll(exports), file => Assert.Equal(["0"], ReadValues(file)));
        Assert.Equal(400, (await console.TryAsync("GET", "topics/t/export?format=xml")).Status);
    }

    private static IEnumerable<string> ReadValues(string lines) =>
        lines.TrimEnd().Split('\n').Select(static line => ((string)JsonNode.Parse(line)!["value"]!).Trim());
}
