using System.Globalization;
using Sluice.Cli.KafkaTools.Groups;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.KafkaTools.Groups;

/// <summary>The times and files that say where a group continues.</summary>
public sealed class ResetInputTests
{
    [Theory]
    [InlineData("2026-01-31T23:00:00.000", "2026-01-31T23:00:00Z")]
    [InlineData("2026-1-2T3:4:5.6Z", "2026-01-02T03:04:05.006Z")]
    [InlineData("2026-01-31T23:00:00.000-00:30", "2026-01-31T23:30:00Z")]
    [InlineData("2026-01-31T23:00:00.000+0530", "2026-01-31T18:00:00Z")]
    public void Times_are_read_as_Java_reads_them(string text, string expected) =>
        Assert.Equal(DateTimeOffset.Parse(expected, CultureInfo.InvariantCulture), ResetTimes.ParseTime(text));

    [Theory]
    [InlineData("2026-01-31")]
    [InlineData("2026-01-31T23:00:00")]
    [InlineData("2026-01-31T23:00:00.123456")]
    [InlineData("99999999999-01-31T23:00:00.000")]
    public void Other_times_are_refused(string text) => Assert.Throws<CommandFailedException>(() => ResetTimes.ParseTime(text));

    [Fact]
    public void A_duration_that_is_too_long_for_Java_is_refused() =>
        Assert.Throws<CommandFailedException>(static () => ResetTimes.Subtract(DateTimeOffset.UnixEpoch, "P99999999999999999999D"));

    [Theory]
    [InlineData("P1DT2H3M4.5S", 93_784_500)]
    [InlineData("pt1h-30m", 1_800_000)]
    [InlineData("-PT1S", -1000)]
    [InlineData("P99999999999D", 1_000_000_000)]
    public void A_duration_leads_back_in_time_but_not_before_1970(string duration, long expectedMs)
    {
        var now = DateTimeOffset.FromUnixTimeMilliseconds(1_000_000_000);
        Assert.Equal(TimeSpan.FromMilliseconds(expectedMs), now - ResetTimes.Subtract(now, duration));
    }

    [Fact]
    public void An_exported_file_is_read_back()
    {
        GroupOffset[] offsets = [new("say \"a, b\"", new("a-topic-with-a-rather-long-name", 1), 7), new("plain", new("t", 0), 0)];
        Assert.Equal(offsets, Parse(ResetCsv.Format(offsets, hasGroups: true) + "\n", onlyGroup: null));
        Assert.Equal(offsets[1..], Parse(ResetCsv.Format(offsets[1..], hasGroups: false), "plain"));
    }

    [Theory]
    [InlineData("a|b|c|d|e")]
    [InlineData(" spaces ")]
    [InlineData("two\nlines")]
    [InlineData("\"주문\"")]
    public void A_group_with_an_unusual_name_is_read_back(string group)
    {
        GroupOffset[] offsets = [new(group, new("t", 1), 7)];
        Assert.Equal(offsets, Parse(ResetCsv.Format(offsets, hasGroups: true), onlyGroup: null));
    }

    [Theory]
    [InlineData("g,t,0,11\r\ng,t,1,12\r\n\r\n,,,\r\n")]
    [InlineData("t,0,11\rt,1,12")]
    [InlineData("t,0,11,\ng, t, 1, 12.0")]
    [InlineData("sep=;\n\"g\";\"t\";\"0\";\"11\"\ng;t;1;12")]
    [InlineData("GROUP\tTOPIC\tPARTITION\tNEW-OFFSET\ng\tt\t0\t11\ng\tt\t1\t12")]
    [InlineData("#TYPE Selected.Row\n\"offset\",\"partition\",\"topic\"\n11,0,t\n12,1,t")]
    [InlineData("topic;group;partition;offset;note\nt;g;0;11;a, b\nt;g;1;12;")]
    public void A_file_of_a_spreadsheet_gives_the_same_rows(string text) =>
        Assert.Equal([new("g", new("t", 0), 11), new GroupOffset("g", new("t", 1), 12)], Parse(text, "g"));

    [Theory]
    [InlineData("t,0", "g", 1)]
    [InlineData("t,0,x", "g", 1)]
    [InlineData("t,1,12\nt,x,5", "g", 2)]
    [InlineData("t,0,5", null, 1)]
    [InlineData("t,0,\"1,100\"\nt,1,12", "g", 1)]
    [InlineData("t,1,12\n\nt,0,1,100", "g", 3)]
    [InlineData("t,1,12\r\n\r\n\"t,0,11\r\nt,2,13", "g", 3)]
    [InlineData("t,1,12\r\"t\"x,0,11", "g", 2)]
    [InlineData("\"two\nlines\",t,1,12\ng,t,0,x", null, 3)]
    [InlineData("t;0;1.000", "g", 1)]
    [InlineData("t;0;1,1E+06", "g", 1)]
    [InlineData("topic,partition,offset\nt,0,1,100", "g", 2)]
    [InlineData("consumer,topic,partition,offset\nother,t,0,1", "g", 1)]
    public void A_row_that_is_not_clear_is_refused_with_its_line(string text, string? onlyGroup, int line) => Assert.StartsWith(
        $"line {line} of plan.csv, because", Assert.Throws<CommandFailedException>(() => Parse(text, onlyGroup)).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("\n"), InlineData("\r"), InlineData("\r\n")]
    public void Of_a_quote_that_is_not_closed_only_the_first_line_is_shown(string end) => Assert.Equal(
        "line 1 of plan.csv, because a quote is not closed at the end of its cell: \"t,0,11",
        Assert.Throws<CommandFailedException>(() => Parse($"\"t,0,11{end}t,1,12", "g")).Message);

    [Theory]
    [InlineData(24, ""), InlineData(25, "\"")]
    public void Long_names_are_exported_in_quotes_as_by_Kafka(int length, string quote)
    {
        string topic = new('t', length);
        Assert.Equal($"{quote}{topic}{quote},1,7\n", ResetCsv.Format([new("g", new(topic, 1), 7)], hasGroups: false));
    }

    private static IEnumerable<GroupOffset> Parse(string text, string? onlyGroup) =>
        ResetCsv.Parse(text, "plan.csv", onlyGroup).Select(static row => row.Target);
}
