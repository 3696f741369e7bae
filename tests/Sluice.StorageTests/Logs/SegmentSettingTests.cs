using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

/// <summary>Topic settings that decide when a segment ends and how its file is made.</summary>
public sealed class SegmentSettingTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(500, 2)]
    public void With_segment_jitter_segments_roll_earlier(long jitterMs, int segments)
    {
        // The fixture's random numbers are 1, 2, 3 …: the first segment ends a millisecond before segment.ms.
        using var fixture = new LogFixture(new LogSettings { SegmentMs = 1000, SegmentJitterMs = jitterMs });
        fixture.AppendOk(new Batch { TimestampMs = 10_000 });
        fixture.AppendOk(new Batch { TimestampMs = 10_999 });
        Assert.Equal(1, fixture.Log.SegmentCount);

        fixture.AppendOk(new Batch { TimestampMs = 11_000 });

        Assert.Equal(segments, fixture.Log.SegmentCount);
    }

    [Fact]
    public void Every_segment_has_its_own_jitter()
    {
        using var fixture = new LogFixture(new LogSettings { SegmentMs = 1000, SegmentJitterMs = 500 });
        fixture.AppendOk(new Batch { TimestampMs = 10_000 });
        fixture.AppendOk(new Batch { TimestampMs = 11_000 });
        fixture.AppendOk(new Batch { TimestampMs = 11_998 });
        Assert.Equal(2, fixture.Log.SegmentCount);

        fixture.AppendOk(new Batch { TimestampMs = 11_999 });

        Assert.Equal(3, fixture.Log.SegmentCount);
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public void A_compacted_topic_ends_its_segments_within_the_largest_compaction_lag(bool isCompact, int segments)
    {
        using var fixture = new LogFixture(new LogSettings { IsCompact = isCompact, MaxCompactionLagMs = 1000 });
        fixture.AppendOk(new Batch { TimestampMs = 10_000 });
        fixture.AppendOk(new Batch { TimestampMs = 11_001 });
        Assert.Equal(segments, fixture.Log.SegmentCount);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("due", 7)]
    public void A_segment_of_a_schedule_topic_ends_with_two_megabytes_and_a_fifth_of_the_log(string? target, int segments)
    {
        using var fixture = new LogFixture(new LogSettings { ScheduleTarget = target, MaxMessageBytes = 2 << 20 });
        var batch = new Batch { ValueSize = (1 << 20) - (new Batch { ValueSize = 100_000 }.Bytes().Length - 100_000) };

        // Five segments get two batches, and the sixth three.
        for (int i = 0; i < 14; i++) fixture.AppendOk(batch);

        Assert.Equal(segments, fixture.Log.SegmentCount);
        Assert.Equal(target is null ? 0 : 13, fixture.Log.State.Segments.Active.BaseOffset);
    }
}
