using System.Text;
using System.Text.RegularExpressions;
using Sluice.Base.Text;
using Sluice.Cli.Engines.Membership;
using Sluice.Cli.Support;
using Sluice.Cli.Support.Terminals;
using Sluice.CliTests.Schemas;
using Sluice.Operations.Reporting;
using Sluice.Security.Sasl;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>Files that are not Unicode. In these tests, each character of a file's content stands for one byte.</summary>
public sealed class NotTextTests(SchemaCluster sluice) : IClassFixture<SchemaCluster>, IDisposable
{
    private const string Utf8Mark = "\u00EF\u00BB\u00BF";

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("a\r\nä")]
    [InlineData(Utf8Mark + "a\rä")]
    [InlineData("a\nb\0\n\0")]
    [InlineData("\u00FF\u00FEa\0\n\0b")]
    public void Bytes_that_are_not_Unicode_are_refused_with_their_line(string content) =>
        Assert.Equal(2, Assert.Throws<NotTextException>(() => TextFile.Read(ToBytes(content), "f")).Line);

    [Fact]
    public void A_replacement_character_in_UTF8_is_text() => Assert.Equal("\uFFFD", TextFile.Read("\uFEFF\uFFFD"u8, "f"));

    [Theory]
    [InlineData("a.jsonl", "{\"key\":\"a\",\"value\":\"b\"}\n{\"key\":\"a\",\"value\":\"ä\"}\n", "")]
    [InlineData("a.json", "[{\"a\":\n\"ä\"}]", "")]
    [InlineData("a.txt", "a\nä\n", "--format lines")]
    [InlineData("a.csv", "a,b\nä,c\n", "")]
    [InlineData("a.csv", Utf8Mark + "a,b\nä,c\n", "--encoding cp1252")]
    public async Task An_import_names_the_line_and_the_flag_and_writes_no_earlier_file(string name, string content, string flags)
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        string good = Save($"good-{name}", content.Replace('ä', 'a')), bad = Save(name, content);
        string[] import = ["topic", "import", topic, good, bad, .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)];

        string error = sluice.Run(import, exitCode: ExitCode.Failed).Error;

        Assert.Matches($"(?s)line 2 of {Regex.Escape(bad)}.*--encoding.*Nothing was written", error);
        Assert.Equal("", sluice.Run($"consume {topic}").Out);
    }

    [Fact]
    public async Task An_import_sends_no_row_of_a_long_file_whose_last_line_is_not_text()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        string path = Save("a.txt", $"a\n{new string('b', 300_000)}\nä");

        string error = sluice.Run(["topic", "import", topic, path, "--format", "lines"], exitCode: ExitCode.Failed).Error;

        Assert.Matches("(?s)line 3 of .*Nothing was written", error);
    }

    [Fact]
    public async Task The_format_of_kcat_keeps_binary_values()
    {
        string topic = await sluice.Cluster.NewTopicAsync();

        sluice.Run(["topic", "import", topic, Save("a", "{\"ts\":-1,\"key\":null,\"payload\":\"\u00FFa\"}\n"), "--format", "kcat"]);

        Assert.Equal("ff61\n", sluice.Run($"consume {topic} -f %v{{hex}}").Out);
    }

    [Fact]
    public async Task Produce_sends_no_line_of_a_file_whose_last_line_is_not_text()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        string path = Save("a", $"a\n{new string('b', 300_000)}\nä");

        Assert.Matches("(?s)line 3 of .*--raw", sluice.Run(["produce", topic, "--file", path], exitCode: ExitCode.Failed).Error);
        Assert.Equal("", sluice.Run($"consume {topic}").Out);
    }

    [Fact]
    public async Task Neither_a_schema_nor_its_import_is_used_unless_it_is_text()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        string bad = Save("b.proto", "syntax='proto2';\nmessage B { optional string s = 1 [default='ä']; }");
        string good = Save("a.proto", "syntax='proto2'; import 'b.proto'; message A { optional B b = 1; }");

        Assert.Contains($"line 2 of {bad}", sluice.Run(["schema", "register", topic, bad], exitCode: ExitCode.Failed).Error);
        Assert.Contains(
            "line 2 of",
            Assert.Throws<FormatException>(() => Operations.Schemas.LocalSchemaFiles.Load(good, [], InputFile.ReadText)).Message);
    }

    [Fact]
    public void A_node_takes_any_bytes_in_a_comment_but_not_in_a_setting()
    {
        Assert.Equal("1", Assert.Single(Read("# ä\0\nnode.id=1")).Value);
        Assert.Contains("line 2", Assert.Throws<SettingsException>(() => Read("\nlog.dirs=ä")).Message);

        static RawSetting[] Read(string content) => [.. Server.Settings.ServerProperties.FromFile(ToBytes(content), "f").All];
    }

    [Fact]
    public void A_client_refuses_a_setting_that_is_not_text() => Assert.Contains(
        "line 2", Assert.ThrowsAny<IOException>(() => Config.FromFile<ProducerConfig>(Save("a", "#ä\nclient.id=ä"))).Message);

    [Fact]
    public void A_JAAS_entry_takes_any_bytes_in_a_comment_but_not_in_a_password()
    {
        Assert.Equal("a", Parse("// ä\nM required password='a';").Options["password"]);
        Assert.Matches("line 2.*UTF-8", Assert.ThrowsAny<Exception>(() => Parse("// ä\nM required password='ä';")).Message);

        static JaasEntry Parse(string content) => JaasEntry.Parse(TextFile.Decode(ToBytes(content)));
    }

    [Fact]
    public void A_password_on_standard_input_must_be_text()
    {
        var terminal = new Terminal(TextWriter.Null, TextWriter.Null) { Input = new MemoryStream(ToBytes("pä\n")) };

        Assert.Throws<NotTextException>(terminal.ReadLine);
    }

    [Fact]
    public void A_comment_keeps_its_bytes_when_a_command_changes_the_settings_of_a_node()
    {
        string path = Save(NodeFolder.SettingsName, "# ä\ncontroller.quorum.bootstrap.servers=a:1\n");

        new NodeFolder(Path.GetDirectoryName(path)!).UpdateControllers(["b:2"]);

        Assert.Equal(ToBytes("# ä\ncontroller.quorum.bootstrap.servers=b:2\n"), File.ReadAllBytes(path));
    }

    [Fact]
    public void A_refusal_names_the_encoding_that_the_mark_has_promised_and_ends_with_the_advice()
    {
        using var input = DecodedInput.OfText(new MemoryStream(ToBytes("\u00FF\u00FEa\0\0\0")), Encoding.UTF8, "f", "Advice.");

        Assert.Matches("(?s)UTF-16 text.*zero byte.*Advice.$", Assert.Throws<NotTextException>(input.CheckToEnd).Message);
    }

    [Fact]
    public void Decoded_input_is_a_stream_like_any_other()
    {
        using var input = DecodedInput.OfBytes(new MemoryStream(ToBytes("\u00FF\u00FEa\0b\0c\0d\0")));
        byte[] buffer = [.. "....."u8];

        Assert.Equal((true, 2, ".ab.."), (input.CanRead, input.Read(buffer, 1, 2), Encoding.UTF8.GetString(buffer)));
    }

    [Fact]
    public void Disposing_decoded_input_ends_it_and_leaves_its_source_open()
    {
        using var source = new MemoryStream([1]);
        DecodedInput input = DecodedInput.OfBytes(source);

        input.Dispose();

        Assert.Throws<ObjectDisposedException>(input.CheckToEnd);
        Assert.Equal(1, source.ReadByte());
    }

    [Theory]
    [InlineData("a\nb\n", 0), InlineData("a\nä\nä\n", 1)]
    public async Task The_console_producer_warns_once_of_lines_that_are_not_text(string content, int warnings)
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        string line = $"kafka-console-producer --bootstrap-server {sluice.Cluster.BootstrapServers} --topic {topic}";

        ProgramResult result = await new RunningCommand($"{line} --request-timeout-ms 100000".Split(' '), ToBytes(content)).WaitAsync();

        Assert.Equal((0, warnings), (result.ExitCode, Regex.Count(result.Error, "is not UTF-8 text")));
        Assert.Equal(warnings, Regex.Count(result.Error, "Line 2 is not"));
    }

    private static byte[] ToBytes(string content) => Encoding.Latin1.GetBytes(content);

    private string Save(string name, string content)
    {
        File.WriteAllBytes(_folder[name], ToBytes(content));
        return _folder[name];
    }
}
