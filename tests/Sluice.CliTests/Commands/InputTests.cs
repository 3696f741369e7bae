using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Operations.Reporting;
using Sluice.Operations.Resetting;
using Sluice.Operations.Topics;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class InputTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Positions_count_from_the_start_or_from_the_end()
    {
        Assert.Equal(Position.Start, Parse("start"));
        Assert.Equal(Position.End, Parse("end"));
        Assert.Equal(new Position.AtOffset(5), Parse("5"));
        Assert.Equal(new Position.AfterStart(5), Parse("+5"));
        Assert.Equal(new Position.BeforeEnd(5), Parse("-5"));
    }

    [Theory]
    [InlineData("@now", 0)]
    [InlineData("@-1.5h", 90)]
    [InlineData("@-2m", 2)]
    [InlineData("@2026-01-01T10:00Z", 120)]
    [InlineData("@2026-01-01T12:30:00.000+01:00", 30)]
    [InlineData("@1767268740000", 1)]
    public void Times_are_absolute_or_before_now(string text, int minutesAgo) =>
        Assert.Equal(new Position.AtTime(Now.AddMinutes(-minutesAgo)), Parse(text));

    [Fact]
    public void A_time_without_an_offset_is_local() =>
        Assert.Equal(new Position.AtTime(new DateTime(2026, 1, 1, 10, 0, 0, DateTimeKind.Local)), Parse("@2026-01-01T10:00"));

    [Theory]
    [InlineData("")]
    [InlineData("-1h")]
    [InlineData("@2026")]
    [InlineData("@-5")]
    [InlineData("@-1M")]
    [InlineData("@2026-13-01")]
    [InlineData("99999999999999999999")]
    public void Other_positions_are_wrong_usage(string text) =>
        Assert.Equal(ExitCode.Usage, Assert.Throws<CommandFailedException>(() => Parse(text)).Code);

    [Fact]
    public void A_capital_M_is_not_taken_for_minutes() =>
        Assert.Throws<CommandFailedException>(static () => InputText.ParseDuration("retention.ms", "6M"));

    [Theory]
    [InlineData("100", 100)]
    [InlineData("1.5KiB", 1536)]
    [InlineData("50mb", 50_000_000)]
    public void Sizes_may_have_units(string text, long bytes) => Assert.Equal(bytes, InputText.ParseSize("--size", text));

    [Theory]
    [InlineData("retention.ms", "1000", "999", true)]
    [InlineData("retention.ms", "1000", "1001", false)]
    [InlineData("retention.ms", "1000", "-1", false)]
    [InlineData("retention.bytes", "-1", "5", true)]
    [InlineData("log.retention.ms", "1000", null, true)]
    [InlineData("cleanup.policy", "delete", "compact", true)]
    [InlineData("cleanup.policy", "compact,delete", "compact", false)]
    [InlineData("remote.storage.enable", "true", "false", true)]
    [InlineData("segment.ms", "1000", "1", false)]
    [InlineData("sluice.retention.from.arrival", "true", "false", true)]
    [InlineData("sluice.retention.from.arrival", "false", null, false)]
    [InlineData("sluice.retention.from.arrival", null, "true", false)]
    public void Only_tighter_retention_may_delete_records(string name, string? before, string? after, bool expected) =>
        Assert.Equal(expected, RetentionRisk.MayDeleteRecords(name, before, after));

    [Theory]
    [InlineData(2010_00_00, 2100_00_00)]
    [InlineData(1_200_000_000, int.MaxValue)]
    [InlineData(1_200_000_000_000, 4_000_000_000_000)]
    [InlineData(1_200_000_000_000_000, 4_000_000_000_000_000)]
    [InlineData(1_200_000_000_000_000_000, 4_000_000_000_000_000_000)]
    public void Only_offsets_between_these_bounds_look_like_times(long low, long high) =>
        Assert.Equal([false, true, true, false], Array.ConvertAll([low, low + 1, high - 1, high], Overshoot.LooksLikeTime));

    [Theory]
    [InlineData(61, true, true), InlineData(60, true, false), InlineData(61, false, false)]
    public void A_time_is_in_the_future_if_no_clock_explains_it_and_no_record_has_it(int seconds, bool meansAllEnds, bool isExplained) =>
        Assert.Equal(isExplained, Overshoot.Explain(Now.AddSeconds(seconds), Now, meansAllEnds) is not null);

    private static Position Parse(string text) => Position.Parse("--to", text, Now);
}
