using Sluice.Storage.Logs;
using Sluice.Storage.Segments;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

public sealed class RetentionPolicyTests
{
    private static readonly SegmentSummary[] Four =
        [new(0, 10, 100, 1000), new(10, 20, 100, 2000), new(20, 30, 100, 3000), new(30, 35, 50, 4000)];

    [Theory]
    [InlineData(0, 0)]
    [InlineData(10, 1)]
    [InlineData(19, 1)]
    [InlineData(30, 3)]
    [InlineData(35, 3)]
    public void Segments_before_the_log_start_are_deleted_even_in_compacted_topics(long logStart, int expected) =>
        Assert.Equal(expected,
            RetentionPolicy.CountDeletable(Four, new LogSettings { IsDelete = false, RetentionMs = 0 }, Bounds(logStart, 35), 99_999)
                .BelowLogStart);

    [Theory]
    [InlineData(350, 0)]
    [InlineData(251, 0)]
    [InlineData(250, 1)]
    [InlineData(149, 2)]
    [InlineData(0, 4)]
    [InlineData(-1, 0)]
    public void Retention_by_size_keeps_at_least_the_limit(long retentionBytes, int expected) =>
        Assert.Equal(expected, RetentionPolicy.CountDeletable(Four, new LogSettings
        {
            RetentionBytes = retentionBytes,
            RetentionMs = -1
        }, Bounds(0, 35), 5000).Oversized);

    [Theory]
    [InlineData(2000, 0)]
    [InlineData(2001, 1)]
    [InlineData(5001, 4)]
    public void The_age_of_a_segment_is_that_of_its_largest_timestamp(long nowMs, int expected) =>
        Assert.Equal(expected, RetentionPolicy.CountDeletable(Four, new LogSettings { RetentionMs = 1000 }, Bounds(0, 35), nowMs).Expired);

    [Fact]
    public void Nothing_above_the_high_watermark_is_deleted() =>
        Assert.Equal(new RetentionCounts(1, 0, 0),
            RetentionPolicy.CountDeletable(Four, new LogSettings { RetentionMs = 1, RetentionBytes = 0 }, Bounds(30, 19), 99_999));

    [Fact]
    public void An_empty_last_segment_is_not_deleted() =>
        Assert.Equal(new RetentionCounts(0, 0, 1),
            RetentionPolicy.CountDeletable([Four[0], new(10, 10, 0, 0)], new LogSettings { RetentionMs = 1 }, Bounds(0, 10), 99_999));

    [Theory]
    [InlineData(10, 1)]
    [InlineData(9, 0)]
    public void A_segment_below_the_log_start_goes_only_within_the_limit(long limit, int count) => Assert.Equal(
        count,
        RetentionPolicy.CountDeletable(
            [new(0, 10, 1, 0), new(10, 20, 1, 0)], new LogSettings(), new() { LogStartOffset = 10, Limit = limit }, nowMs: 0).Total);

    private static RetentionBounds Bounds(long logStart, long limit) => new() { LogStartOffset = logStart, Limit = limit };
}
