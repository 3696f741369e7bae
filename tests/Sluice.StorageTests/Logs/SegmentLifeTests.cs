using Sluice.Storage.Logs;
using Sluice.Storage.Segments;
using Sluice.Tests.Storage.Corruption;
using Xunit;
using static Sluice.Tests.Storage.Corruption.TestReplica;

namespace Sluice.Tests.Storage.Logs;

/// <summary>Where a segment begins, what is flushed when it ends, and what goes with it. Record n has the time now + n.</summary>
public sealed class SegmentLifeTests
{
    [Theory]
    [InlineData("request")]
    [InlineData("age")]
    [InlineData("retention")]
    [InlineData("repair")]
    public void A_roll_that_no_flush_follows_flushes_the_indexes_of_a_flushed_segment(string cause)
    {
        using var replica = new TestReplica("0 1 2", isCompact: true);
        replica.Log.Settings = replica.Log.Settings with { IsDelete = true, RetentionMs = 10, MaxCompactionLagMs = 10 };

        if (cause == "request") replica.Log.Roll(Now);
        if (cause == "age") replica.Log.MeasureDirtiness(Now + 99, Now + 99, keepsMarkers: false);
        if (cause == "retention") replica.Log.DeleteOldSegments(Now + 99);
        if (cause == "repair")
        {
            replica.CorruptAndSurvey(1);
            replica.BeginRebuild()?.Dispose();
        }

        Assert.Equal((3, 3), (replica.State.Segments.Active.BaseOffset, replica.State.IndexedEnd));
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(int.MaxValue + 1L, 1)]
    [InlineData(int.MaxValue + 2L, int.MaxValue + 2L)]
    public void A_follower_leaves_a_gap_between_segments_only_if_no_segment_can_span_it(long offset, long baseOffset)
    {
        using var fixture = new LogFixture(new LogSettings { SegmentBytes = Notation.BatchBytes });

        foreach (long one in (long[])[0, offset])
            fixture.Append(AppendOrigin.Replica, new Batch { BaseOffset = one, LeaderEpoch = 0 }.Append());

        Assert.Equal((offset + 1, baseOffset), (fixture.Log.LogEndOffset, fixture.Log.State.Segments.Active.BaseOffset));
    }

    [Theory]
    [InlineData("0_|1|2", 11, 0)]
    [InlineData("0_|1|2", 12, 2)]
    [InlineData("0|1_|2|3", 12, 1)]
    [InlineData("0|1|2", 11, 1)]
    [InlineData("0|1_", 11, 2)]
    public void A_segment_that_only_stands_for_lost_records_expires_with_the_next_one(string batches, long afterMs, long logStart)
    {
        using var replica = new TestReplica(batches);
        replica.Log.Settings = replica.Log.Settings with { RetentionMs = 10 };

        replica.Log.DeleteOldSegments(Now + afterMs);

        Assert.Equal(logStart, replica.Log.LogStartOffset);
    }

    [Fact]
    public void Retention_deletes_a_segment_with_its_snapshot()
    {
        using var replica = new TestReplica();
        replica.Log.AdvanceLogStart(8);

        replica.Log.DeleteOldSegments(Now);

        Assert.Equal([false, true], ((long[])[4, 8]).Select(offset => replica.Fixture.Exists(offset, SegmentFiles.ProducerSnapshot)));
    }
}
