using System.Text.RegularExpressions;
using Sluice.CliTests.Schemas;
using Sluice.Operations.Records.Files;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>What import and produce do with input that may be meant in another way.</summary>
public sealed class DoubtfulInputTests(SchemaCluster sluice) : IClassFixture<SchemaCluster>
{
    private const string Item = """{"type":"record","name":"Item","fields":[{"name":"n","type":"int"},{"name":"kg","type":"double"}]}""";

    [Theory]
    [InlineData("cp949", "김철수")]
    [InlineData("euc-kr", "남")]
    [InlineData("shift_jis", "田中")]
    [InlineData("gbk", "北京")]
    [InlineData("big5", "台北")]
    [InlineData("cp1251", "Иван")]
    [InlineData("windows-1250", "Plzeň")]
    [InlineData("1252", "Müller")]
    [InlineData("cp1254", "Yılmaz")]
    [InlineData("cp850", "Köln")]
    [InlineData("macroman", "Müller")]
    [Trait("Category", "Slow")]
    public async Task Another_encoding_in_the_last_row_of_the_last_file_writes_nothing_until_it_is_named(string encoding, string word)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "value,key\na,1\n");
        File.WriteAllBytes(directory["b.csv"], FileEncoding.Find(encoding)!.GetBytes($"value,key\nb,2\n{word},3\n"));
        string topic = await sluice.Cluster.NewTopicAsync();
        string[] import = ["topic", "import", topic, directory["a.csv"], directory["b.csv"]];

        Assert.Matches("(?s)line 3.*--encoding", sluice.Run(import, exitCode: ExitCode.Failed).Error);
        sluice.Run([.. import, "--encoding", "utf8"], exitCode: ExitCode.Failed);
        sluice.Run([.. import, "--encoding", encoding]);

        Assert.Equal($"a\nb\n{word}\n", sluice.Run($"consume {topic}").Out);
    }

    [Theory]
    [InlineData("n;kg\n1;1\n1;3,5", "--decimal-mark comma", """{"n":1,"kg":1.0} {"n":1,"kg":3.5}""")]
    [InlineData("n;kg\n1;1\n2.000;1.234", "--decimal-mark comma", """{"n":1,"kg":1.0} {"n":2000,"kg":1234.0}""")]
    [InlineData("n,kg\n\"2,000\",1.5", "--decimal-mark point", """{"n":2000,"kg":1.5}""")]
    [InlineData("n;kg\n1;1.234\n1;0.5", "", """{"n":1,"kg":1.234} {"n":1,"kg":0.5}""")]
    [InlineData("n,kg\n1,1.234", "", """{"n":1,"kg":1.234}""")]
    [InlineData("n;kg\n2.000;52.52", "--decimal-mark point", """{"n":2,"kg":52.52}""")]
    [InlineData("n,kg\n2.000,1.250", "--decimal-mark comma", """{"n":2000,"kg":1250.0}""")]
    [InlineData("n;kg\n2.0;2.000", "", """{"n":2,"kg":2.0}""")]
    [Trait("Category", "Slow")]
    public async Task Numbers_are_written_only_if_their_decimal_mark_is_sure(string sheet, string flag, string values)
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"schema register {topic}-value -", Item);
        Assert.Equal(WithoutEmptyFractions(values), WithoutEmptyFractions(ImportOnlyWith(flag, topic, sheet, "--encode")));

        static string WithoutEmptyFractions(string json) => json.Replace(".0}", "}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("land,2023,2024\nfr,1,2", "", """{"land":"fr","2023":"1","2024":"2"}""")]
    [InlineData("land,7\nfr,1", "--header-line 1", """{"land":"fr","7":"1"}""")]
    [InlineData("Report\n\na;b\n1;2", "--header-line 3", """{"a":"1","b":"2"}""")]
    [InlineData("Report\nof May\na;b\n1;2", "--header-line 3", """{"a":"1","b":"2"}""")]
    [InlineData("Report,\nof May,\na,b\n1,2", "--header-line 3", """{"a":"1","b":"2"}""")]
    [InlineData("2019,2020\n2001,2005", "--columns a,b", """{"a":"2019","b":"2020"} {"a":"2001","b":"2005"}""")]
    [InlineData("a@b.de\nc@d.de\na@b.de", "--columns m", """{"m":"a@b.de"} {"m":"c@d.de"} {"m":"a@b.de"}""")]
    [InlineData(",a\n0,x", "--columns i,a --header-line 1", """{"i":"0","a":"x"}""")]
    [InlineData("price,EUR;n\n3,5;2", "--separator ;", """{"price,EUR":"3,5","n":"2"}""")]
    [InlineData("a,b|c\n1,2", "", """{"a":"1","b|c":"2"}""")]
    [Trait("Category", "Slow")]
    public async Task A_doubtful_heading_or_separator_needs_its_flag(string sheet, string flag, string values) =>
        Assert.Equal(values, ImportOnlyWith(flag, await sluice.Cluster.NewTopicAsync(), sheet, ""));

    [Theory]
    [InlineData("a\tb\n1\t2\n\"x\" y\tone\r\\ntwo\\t\n", "--escapes backslash", """{"a":"1","b":"2"} {"a":"\"x\" y","b":"one\r\ntwo\t"}""")]
    [InlineData("a,b\n1,2\n\"say \\\"x\\\"\",\"c\\\nd\"\n", "--escapes backslash", """{"a":"1","b":"2"} {"a":"say \"x\"","b":"c\nd"}""")]
    [InlineData("a,b\n1,\"5\\\"\"\n", "--escapes backslash", """{"a":"1","b":"5\""}""")]
    [InlineData("a,b\nx\\,y,C:\\\\new\r\n", "--escapes backslash", """{"a":"x,y","b":"C:\\new"}""")]
    [InlineData("a\tb\n1\tC:\\new\n", "--escapes none", """{"a":"1","b":"C:\\new"}""")]
    [InlineData("a,b\n1,C:\\new\n", "", """{"a":"1","b":"C:\\new"}""")]
    [InlineData("a\tb\n1\t\\\\host\\share\n", "", """{"a":"1","b":"\\\\host\\share"}""")]
    [InlineData("a,b\n1,\"[\"\"\\\\\"\"]\"\n", "", """{"a":"1","b":"[\"\\\\\"]"}""")]
    public async Task Backslashes_that_may_be_escapes_need_their_flag(string sheet, string flag, string values) =>
        Assert.Equal(values, ImportOnlyWith(flag, await sluice.Cluster.NewTopicAsync(), sheet, ""));

    [Theory]
    [InlineData("max.message.bytes=1069", "", "", true)]
    [InlineData("max.message.bytes=1070", "", "", false)]
    [InlineData("max.message.bytes=500", "-z gzip", "", false)]
    [InlineData("max.message.bytes=500 -c compression.type=uncompressed", "-z gzip", "", true)]
    [InlineData("retention.ms=-1", "-X max.request.size=1040", "", true)]
    [InlineData("retention.ms=-1", "-X max.request.size=1041", "", false)]
    [InlineData("cleanup.policy=compact", "", "", true)]
    [InlineData("message.timestamp.before.max.ms=1000", "", ",\"timestamp\":5", true)]
    [InlineData("message.timestamp.after.max.ms=1000", "", ",\"timestamp\":\"2999-01-01\"", true)]
    [Trait("Category", "Slow")]
    public void A_dry_run_fails_where_the_real_run_does(string setting, string flags, string rest, bool fails)
    {
        string topic = $"dry-{Guid.NewGuid():N}";
        sluice.Run($"topic create {topic} -c {setting}");
        string row = $$"""{"key":null,"value":"{{new string('a', 1000)}}"{{rest}}}""";

        sluice.Run($"topic import {topic} --dry-run {flags}".Trim(), row, fails ? ExitCode.Failed : ExitCode.Ok);
        sluice.Run($"topic import {topic} {flags}".Trim(), row, fails ? ExitCode.Failed : ExitCode.Ok);

        Assert.Equal(fails ? "" : "0\n", sluice.Run($"consume {topic} -f %o").Out);
    }

    [Fact]
    public async Task A_dry_run_finds_a_schema_that_the_subject_would_refuse()
    {
        (string source, string target) = (await sluice.Cluster.NewTopicAsync(), await sluice.Cluster.NewTopicAsync());
        sluice.Run($"schema register {source}-value -", Item);
        sluice.Run($"produce {source} --encode", """{"n":1,"kg":2}""");
        string export = sluice.Run($"topic export {source}").Out;
        sluice.Run($"topic import {target} --dry-run", export);

        sluice.Run($"schema register {target}-value -", "\"long\"");

        Assert.Contains("not compatible", sluice.Run($"topic import {target} --dry-run", export, ExitCode.Failed).Error);
    }

    [Theory]
    [InlineData("AAAAAAEC", 1), InlineData("AQAAAAEC", 0)]
    public async Task Values_that_begin_with_the_id_of_a_schema_that_the_file_lacks_get_one_warning(string base64, int warnings)
    {
        string row = $$"""{"key":"a","valueBase64":"{{base64}}"}""";

        string said = sluice.Run($"topic import {await sluice.Cluster.NewTopicAsync()}", $"{row}\n{row}").Error;

        Assert.Equal(warnings, Regex.Count(said, "seems to name a schema"));
    }

    [Fact]
    public void Keys_cannot_both_choose_their_partitions_and_keep_them() => Assert.Matches(
        "--repartition.*--keep-partitions", sluice.Run("topic import t --keep-partitions --repartition", exitCode: ExitCode.Usage).Error);

    /// <summary>Returns all values of the topic, which would also have what the refused import had written.</summary>
    private string ImportOnlyWith(string flag, string topic, string sheet, string always)
    {
        string import = $"topic import {topic} --format csv {always}".Trim();
        if (flag is not "") Assert.Contains(flag.Split(' ')[0], sluice.Run(import, sheet, ExitCode.Failed).Error);
        sluice.Run($"{import} {flag}".Trim(), sheet);
        return sluice.Run($"consume {topic} --decode").Out.Trim().Replace('\n', ' ');
    }
}
