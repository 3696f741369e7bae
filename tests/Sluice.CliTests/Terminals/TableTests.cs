using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Support.Terminals.Tables;
using Xunit;

namespace Sluice.CliTests.Terminals;

public sealed class TableTests
{
    [Theory]
    [InlineData("table", "NAME       SIZE  IN SYNC\na,\"b\"   1.5 KiB  1,2\nlonger        -  -\n")]
    [InlineData("plain", "name\tsizeBytes\tinSync\na,\"b\"\t1536\t1,2\nlonger\t\t\n")]
    [InlineData("csv", "name,sizeBytes,inSync\n\"a,\"\"b\"\"\",1536,\"1,2\"\nlonger,,\n")]
    [InlineData("name", "a,\"b\"\nlonger\n")]
    [InlineData("jsonl", """
        {"name":"a,\"b\"","sizeBytes":1536,"inSync":[1,2]}
        {"name":"longer","sizeBytes":null,"inSync":[]}

        """)]
    public void The_same_rows_give_every_format(string format, string expected)
    {
        Table table = new Table("name", "sizeBytes", "inSync")
            .Add("a,\"b\"", Cell.Size(1536), Cell.List([1, 2])).Add("longer", Cell.Size(null), Cell.List(Array.Empty<int>()));

        Assert.Equal(expected, table.Format(Enum.Parse<OutputFormat>(format, ignoreCase: true)));
    }

    [Fact]
    public void Details_stand_one_below_the_other_and_programs_get_times_in_UTC()
    {
        var time = new DateTimeOffset(2026, 1, 1, 10, 0, 0, TimeSpan.FromHours(2));

        Assert.Equal(
            "id     7\nfresh  yes\n\nparts\n  N\n  1\n",
            Table.OfDetails(("id", 7), ("parts", new Table("n").Add(1)), ("fresh", true)).Format(OutputFormat.Table));
        Assert.Equal("{\"at\":\"2026-01-01T08:00:00.000Z\"}\n", Table.OfDetails(("at", Cell.Time(time))).Format(OutputFormat.Jsonl));
    }

    [Theory]
    [InlineData("=1+1", "'=1+1")]
    [InlineData(" @SUM(1,2)", "\"' @SUM(1,2)\"")]
    [InlineData("-2+3", "'-2+3")]
    [InlineData("+49", "'+49")]
    [InlineData("a;=1", "\"a;=1\"")]
    [InlineData("-1", "-1")]
    public void A_spreadsheet_finds_no_formula_in_CSV(string text, string cell) =>
        Assert.Equal($"name,lag\n{cell},-1\n", new Table("name", "lag").Add(text, -1).Format(OutputFormat.Csv));

    [Theory]
    [InlineData("커피", 4)]
    [InlineData("\u110F\u1165\u1111\u1175", 4)]
    [InlineData("ｶﾌｶ、", 5)]
    [InlineData("cafe\u0301", 4)]
    [InlineData("👩\u200D👧🇰🇷❤\uFE0F", 6)]
    public void Columns_stay_aligned_behind_wide_letters(string name, int width) => Assert.Equal(
        $"NAME     N\n{name}{new string(' ', 7 - width)}  1\nlongest  2\n",
        new Table("name", "n").Add(name, 1).Add("longest", 2).Format(OutputFormat.Table));

    [Fact]
    public void No_format_lets_control_characters_through() => Assert.All(Enum.GetValues<OutputFormat>(), static format =>
        Assert.DoesNotContain(new Table("name").Add("a\e[2J\u009B\r\t\u007F").Format(format), static c => char.IsControl(c) && c != '\n'));

    [Theory]
    [InlineData(null, true, "", true)]
    [InlineData(null, false, "", false)]
    [InlineData(null, true, "NO_COLOR=1", false)]
    [InlineData(null, true, "TERM=dumb", false)]
    [InlineData("auto", false, "CLICOLOR_FORCE=1", true)]
    [InlineData(null, false, "CLICOLOR_FORCE=0", false)]
    [InlineData("always", false, "NO_COLOR=1", true)]
    [InlineData("never", true, "CLICOLOR_FORCE=1", false)]
    public void Colours_appear_only_where_they_are_wanted(string? flag, bool isTerminal, string variable, bool expected)
    {
        string[] parts = variable.Split('=');

        Assert.Equal(expected, Colors.Choose(flag, isTerminal, name => name == parts[0] ? parts[1] : null).IsOn);
    }
}
