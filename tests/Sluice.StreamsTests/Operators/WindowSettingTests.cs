using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Operators;

/// <summary>How the size, the grace period and the retention of windows go together. All times are milliseconds.</summary>
public sealed class WindowSettingTests
{
    [Theory]
    [InlineData("hopping", 10, null, null, 3_600_000, 3_600_010)]
    [InlineData("hopping", 10, 5, null, 5, 15)]
    [InlineData("hopping", 10, 5, 15, 5, 15)]
    [InlineData("hopping", 10, 5, 99, 5, 99)]
    [InlineData("hopping", 10, null, 10, 0, 10)]
    [InlineData("sliding", 10, 5, null, 5, 25)]
    [InlineData("sliding", 10, null, 23, 3, 23)]
    [InlineData("sliding", 0, 0, null, 0, 1)]
    [InlineData("session", 1, 0, null, 0, 1)]
    public void The_retention_covers_a_window_and_its_grace_period_and_only_the_default_grace_gives_way(
        string kind, int size, int? grace, int? retention, long expectedGrace, long expectedRetention)
    {
        TimeWindows windows = Create(kind, size, grace, retention);

        Assert.Equal((expectedGrace, expectedRetention), (windows.GraceMs, windows.RetentionMs));
        Assert.Equal((size, kind == "hopping" ? size / 2 : 0), (windows.SizeMs, windows.AdvanceMs));
    }

    [Theory]
    [InlineData("hopping", 1, 0, null, "advance")]
    [InlineData("hopping", 0, 0, null, "size")]
    [InlineData("session", 0, 0, null, "gap")]
    [InlineData("sliding", 10, -1, null, "grace")]
    [InlineData("hopping", 10, 5, 14, "retention")]
    [InlineData("hopping", 10, null, 9, "retention")]
    public void A_time_that_is_too_short_is_refused_by_its_name(string kind, int size, int? grace, int? retention, string wrong) =>
        Assert.Throws<ArgumentOutOfRangeException>(wrong, () => Create(kind, size, grace, retention));

    [Theory]
    [InlineData(2, ", shifted by 2 ms")]
    [InlineData(-1, ", shifted by 4 ms")]
    [InlineData(5, "")]
    public void An_offset_counts_within_one_advance_and_goes_together_with_a_grace_and_a_retention(int offset, string shifted)
    {
        TimeWindows windows = Create("hopping", 10, grace: 3, retention: 50).WithOffset(Ms(offset));

        foreach ((TimeWindows one, long retention) in new[] { (windows, 50L), (windows.WithRetention(Ms(60)), 60L) })
            Assert.Equal(($"windows of 10 ms that advance by 5 ms{shifted}", 3, retention), (one.Layout, one.GraceMs, one.RetentionMs));
    }

    private static TimeSpan Ms(int ms) => TimeSpan.FromMilliseconds(ms);

    private static TimeWindows Create(string kind, int size, int? grace, int? retention)
    {
        TimeSpan? named = grace is { } ms ? Ms(ms) : null;
        TimeWindows windows = kind switch
        {
            "hopping" => TimeWindows.Hopping(Ms(size), Ms(size / 2), named),
            "sliding" => TimeWindows.Sliding(Ms(size), named),
            _ => TimeWindows.Session(Ms(size), named),
        };
        return retention is { } kept ? windows.WithRetention(Ms(kept)) : windows;
    }
}
