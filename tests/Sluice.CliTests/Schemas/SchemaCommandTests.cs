using System.Text;
using System.Text.Json.Nodes;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Schemas;

public sealed class SchemaCommandTests(SchemaCluster sluice) : IClassFixture<SchemaCluster>
{
    private const string Cup = """{"type":"record","name":"Cup","fields":[{"name":"size","type":"int"}]}""";

    [Fact]
    public void A_subject_is_checked_changed_compared_and_deleted()
    {
        string renamed = Cup.Replace("size", "volume", StringComparison.Ordinal);
        Assert.Contains("nothing was compared", sluice.Run("schema check a/b -", Cup).Error);
        Assert.Contains("Registered version 1", sluice.Run("schema register a/b -", Cup).Error);
        Assert.Contains("already version 1", sluice.Run("schema register a/b -", Cup).Error);
        Assert.Contains("volume", sluice.Run("schema check a/b -", renamed, ExitCode.Failed).Error);
        Assert.DoesNotContain("errorType", sluice.Run("schema register a/b -", renamed, ExitCode.Failed).Error);

        sluice.Run("schema compatibility a/b --set none");
        sluice.Run("schema register a/b - --dry-run", renamed);
        Assert.Matches("a/b\tAVRO\t1\t[0-9]+\tNONE", sluice.Run("schema list").Out);
        sluice.Run("schema register a/b -", renamed);
        Assert.Matches("\n- +\"name\": \"size\",\n\\+ +\"name\": \"volume\",\n", sluice.Run("schema diff a/b").Out);
        Assert.Contains("the same", sluice.Run("schema diff a/b@1 --file -", sluice.Run("schema show a/b@1").Out).Error);

        sluice.Run("schema delete a/b", exitCode: ExitCode.Usage);
        sluice.Run("schema delete a/b@latest --yes");
        Assert.Equal("1\n", sluice.Run("schema versions a/b -o name").Out);
        sluice.Run("schema delete a/b --permanent --yes");
        sluice.Run("schema versions a/b --deleted", exitCode: ExitCode.NotFound);
    }

    [Theory]
    [InlineData("{\n\"type\": \"object\",}", "see line 2")]
    [InlineData("{\"type\": \"string\"}", "Add --type")]
    public void A_text_whose_language_is_unclear_is_refused_with_the_cause(string text, string cause) =>
        Assert.Contains(cause, sluice.Run("schema register unclear -", text, ExitCode.Usage).Error);

    [Fact]
    public void A_file_from_Windows_is_the_same_schema()
    {
        const string Text = "syntax = \"proto3\"; // Köln\nmessage Cup { int32 size = 1; }\n";
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["cup.txt"], Text.ReplaceLineEndings("\r\n"), Encoding.Unicode);
        sluice.Run("schema register windows -", Text);

        Assert.Contains("already", sluice.Run($"schema register windows '{directory["cup.txt"].Replace('\\', '/')}'").Error);
    }

    [Theory]
    [InlineData("Cup", Cup, """{"type":"record","name":"Tray","fields":[{"name":"cup","type":"Cup"}]}""")]
    [InlineData("c.json", """{"properties":{"size":{"type":"integer"}}}""", """{"properties":{"cup":{"$ref":"c.json"}}}""")]
    [InlineData(
        "c.proto", "syntax='proto3'; message Cup { int32 size = 1; }", "syntax='proto3'; import 'c.proto'; message Tray { Cup cup = 1; }")]
    public async Task Json_is_written_read_and_filtered_by_a_schema_with_a_reference(string name, string used, string schema)
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"schema register {name} -", used);
        sluice.Run($"schema register {topic}-value - -r {name}={name}", schema);
        const string Lines = "{\"cup\":{\"size\":7}}\n\n{\"cup\":{\"size\":8}}\n{\"cup\":{\"size\":\"big\"}}";

        Assert.Matches("Line 4 .*size", sluice.Run($"produce {topic} --encode", Lines, ExitCode.PartlyDone).Error);

        Assert.Equal("{\"cup\":{\"size\":8}}\n", sluice.Run($"consume {topic} --decode --filter size.:8").Out);
    }

    [Fact]
    public async Task A_terminal_gets_json_and_a_pipe_gets_the_stored_bytes()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        int id = (int)JsonNode.Parse(sluice.Run($"schema register {topic}-value - -o json", Cup).Out)!["id"]!;
        sluice.Run($"produce {topic} --encode", """{"size":33}""");

        Assert.Equal($"{{\"size\":33}} 00{id:x8}42 6\n", sluice.Run($"consume {topic} -f '%v %v{{hex}} %V'", isTerminal: true).Out);
        Assert.Equal($"\0\0\0\0{(char)id}B\n", sluice.Run($"consume {topic}").Out);
        Assert.Equal("", sluice.Run($"consume {topic} --filter size").Out);
        Assert.StartsWith(@"\x00", sluice.Run($"consume {topic} --raw", isTerminal: true).Out);
    }

    [Fact]
    public async Task A_decoded_copy_keeps_nulls_tombstones_and_what_cannot_be_decoded()
    {
        (string topic, string copy) = (await sluice.Cluster.NewTopicAsync(), await sluice.Cluster.NewTopicAsync());
        sluice.Run("schema register maybe -", """["null","string"]""");
        sluice.Run($"produce {topic} --json", """
            {"value":null,"valueSchema":"maybe"}
            {"value":"null","valueSchema":"maybe"}
            {"key":"7","keySchema":"maybe","value":null}
            {"valueBase64":"AAAAJw//"}
            {"value":"plain"}
            """);

        ProgramResult decoded = sluice.Run($"consume {topic} --json --decode", exitCode: ExitCode.PartlyDone);
        Assert.Contains("may be unrelated", sluice.Run($"produce {copy} --json", decoded.Out).Error);

        Assert.Contains("no schema 9999", decoded.Error);
        Assert.Contains("\"valueError\":\"The registry has no schema 9999", decoded.Out);
        Assert.Equal("6\n11\n-1\n6\n5\n", sluice.Run($"consume {copy} -f %V").Out);
        Assert.Equal(sluice.Run($"consume {topic} -f %k:%v").Out, sluice.Run($"consume {copy} -f %k:%v").Out);
    }

    [Theory]
    [InlineData("--filter 😀 --group", "The group keeps")]
    [InlineData("--share-group", "No record was taken")]
    [Trait("Category", "Slow")]
    public async Task A_group_keeps_its_records_while_the_registry_cannot_be_used(string flags, string promise)
    {
        const string Text = """
            "😀\\uD83D"
            """;
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"schema register {topic}-value -", "\"string\"");
        sluice.Run($"produce {topic} --encode", Text);

        string failing = $"consume {topic} {flags} {topic} -n 1 --follow --registry wrong://localhost";
        Assert.Matches(promise, sluice.Run(failing, exitCode: ExitCode.Unreachable).Error);

        Assert.Equal($"{Text}\n", sluice.Run($"consume {topic} {flags} {topic} -n 1 --follow --decode").Out);
    }

    [Fact]
    public async Task A_forgotten_schema_or_suffix_is_pointed_out()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        Assert.Contains("schema register", sluice.Run($"produce {topic} 1 --encode", exitCode: ExitCode.NotFound).Error);
        sluice.Run($"schema register {topic}-key -", "\"string\"");
        sluice.Run($"schema register {topic}-value -", "\"int\"");
        sluice.Run($"produce {topic} 1 --encode");
        sluice.Run($"produce {topic} 2 --allow-plain");

        Assert.Contains("Did you mean", sluice.Run($"schema check {topic} -", Cup, ExitCode.NotFound).Error);
        Assert.Contains("--key-schema", sluice.Run($"produce {topic} -k tea --tombstone", exitCode: ExitCode.Failed).Error);
        Assert.Contains("have no schema", sluice.Run($"consume {topic} --decode").Error);
        Assert.Contains("searched as bytes", sluice.Run($"consume {topic} --filter 1").Error);
    }

    [Fact]
    public async Task A_tombstone_finds_a_key_with_a_schema()
    {
        string topic = await sluice.Cluster.NewTopicAsync(2);
        sluice.Run("schema register name -", "\"string\"");
        sluice.Run($"produce {topic} -k ada a --key-schema name -p 0");
        sluice.Run($"produce {topic} -k ada b --key-schema name -p 1");

        sluice.Run($"produce {topic} -k ada --tombstone --key-schema name");

        Assert.Equal("\"ada\" -1\n\"ada\" -1\n", sluice.Run($"consume {topic} --from 1 --decode -f '%k %V'").Out);
    }

    [Fact]
    public async Task An_imported_row_may_name_another_subject_than_that_of_its_topic()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"schema register {topic}-value -", "\"string\"");
        sluice.Run($"schema register {topic}-other -", "\"long\"");

        sluice.Run($"topic import {topic} --format jsonl", $$"""{"key":null,"value":7,"valueSchema":"{{topic}}-other"}""");

        Assert.Equal("7\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Fact]
    public void A_dry_run_refuses_the_schema_that_the_real_run_would_refuse()
    {
        sluice.Run("schema register rehearsed -", "\"int\"");

        string refusal = sluice.Run("schema register rehearsed - --dry-run", "\"string\"", ExitCode.Failed).Error;

        Assert.Contains("The schema is not compatible with \"rehearsed\".", refusal, StringComparison.Ordinal);
        Assert.Contains("Would register", sluice.Run("schema register rehearsed - --dry-run", "\"long\"").Error, StringComparison.Ordinal);
    }
}
