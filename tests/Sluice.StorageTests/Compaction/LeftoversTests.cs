using Sluice.Storage.Compaction;
using Xunit;
using static Sluice.Tests.Storage.Compaction.KeyedLog;

namespace Sluice.Tests.Storage.Compaction;

/// <summary>A compacted log that gets no more records is due exactly when a round would change it.</summary>
public sealed class LeftoversTests : IDisposable
{
    private const long Day = 24 * 3600 * 1000; // delete.retention.ms

    private readonly KeyedLog _log = new(static settings => settings with { ProducerIdExpirationMs = 1, MinCleanableDirtyRatio = 0.9 });

    public void Dispose() => _log.Dispose();

    [Fact]
    public void Each_tombstone_goes_at_its_own_horizon()
    {
        _log.Write("a=1", "b=1", "c=1", "a");
        _log.Compact();
        _log.Write("b");
        _log.Compact(Now + 5);

        Assert.False(IsDue(Now + Day - 1));
        Assert.Equal("2:c=1 4:b", CompactIfDue(Now + Day));
        Assert.False(IsDue(Now + Day + 4));
        Assert.Equal("2:c=1", CompactIfDue(Now + Day + 5));
        Assert.False(IsDue(Now + (100 * Day)));
    }

    [Fact]
    public void A_round_for_tombstones_leaves_alone_what_is_not_dirty_enough()
    {
        _log.Write("a=1", "b=1", "a");
        _log.Compact();
        _log.Write("b");
        _log.Roll();

        Assert.Equal("1:b=1 3:b", CompactIfDue(Now + Day));
        Assert.False(IsDue(Now + (100 * Day)));
    }

    [Fact]
    public void A_lower_retention_counts_from_the_next_round_on()
    {
        _log.Write("a=1", "b=1", "a");
        _log.Compact();
        _log.Log.Settings = _log.Log.Settings with { DeleteRetentionMs = 100 };

        Assert.Equal("1:b=1 2:a", CompactIfDue(Now + 1000));
        Assert.False(IsDue(Now + 1099));
        Assert.Equal("1:b=1", CompactIfDue(Now + 1100));
    }

    [Fact]
    public void A_round_while_the_clock_is_behind_does_not_move_a_horizon()
    {
        _log.Write("a=1", "a");
        _log.Compact();
        _log.Write("b=1");
        _log.Compact(Now - 1000);

        Assert.False(IsDue(Now + Day - 1));
    }

    [Fact]
    public void Empty_batches_go_with_their_producer_and_markers_later_unless_a_follower_is_copying()
    {
        _log.WriteInTransaction(7, 0, "a=1");
        _log.End(7, isCommit: true);
        _log.Write("a=2");
        _log.Compact();
        Assert.False(IsDue(Now + Day));

        for (int i = 0; i < 2; i++)
        {
            using (_log.Log.Lock.EnterScope()) _log.Log.ExpireProducers(Now + Day);
        }
        CompactIfDue(Now + Day);
        Assert.Equal([true, false], _log.Fixture.Headers().Select(static header => header.IsControl));

        Assert.False(IsDue(Now + (2 * Day) - 1));
        Assert.False(_log.Log.MeasureDirtiness(Now + (2 * Day), Now + (2 * Day), keepsMarkers: true).HasExpired);
        CompactIfDue(Now + (2 * Day));
        Assert.Single(_log.Fixture.Headers());
        Assert.False(IsDue(Now + (100 * Day)));
    }

    [Fact]
    public void A_round_that_was_interrupted_is_followed_by_another()
    {
        _log.Write("a=1", "b=1", "c=1");
        _log.Compact();
        _log.Write("a");
        _log.Roll();
        using (LogCompaction round = _log.Log.BeginCompaction(Roomy, Now, Now, keepsMarkers: false)!)
        {
            Assert.Equal(CompactionStep.Replace, round.Advance());
            round.ReplaceSegments();
        }

        Assert.Equal("1:b=1 2:c=1 3:a", CompactIfDue(Now + 1));
        Assert.Equal("1:b=1 2:c=1", CompactIfDue(Now + Day));
    }

    [Fact]
    public void A_horizon_is_set_by_the_wall_clock_but_does_not_end_because_that_is_ahead()
    {
        _log.Write("a=1", "a");
        _log.Roll();
        _log.CompactOnly(Now + 7, aheadMs: 7);
        Assert.Equal(new Leftovers(2, TombstonesMs: Now + 7 + Day, Leftovers.Never, Day, false), _log.Log.State.Leftovers);

        _log.Write("b=1");
        _log.Roll();
        _log.CompactOnly(Now + 7 + Day, aheadMs: 1);

        Assert.Equal("1:a 2:b=1", _log.Records());
    }

    private bool IsDue(long nowMs) =>
        _log.Log.MeasureDirtiness(nowMs, nowMs, keepsMarkers: false).IsDue(_log.Log.Settings.MinCleanableDirtyRatio);

    private string CompactIfDue(long nowMs)
    {
        if (IsDue(nowMs)) Assert.Equal(CompactionStep.Done, _log.CompactOnly(nowMs));
        return _log.Records();
    }
}
