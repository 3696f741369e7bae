using Sluice.Streams.State;
using Xunit;

namespace Sluice.StreamsTests.State;

public sealed class CopyProgressTests
{
    private static readonly Uuid Topic = new(7, 7);

    [Theory]
    [InlineData(10, 0, 5000, false, false)] // no gap
    [InlineData(10, 1, 1000, false, false)] // in time
    [InlineData(10, 1, 1001, false, true)]
    [InlineData(10, 1, 5000, true, false)] // only a marker
    [InlineData(10, 2, 5000, true, true)]
    [InlineData(0, 2, 5000, false, false)] // from the beginning
    public void A_gap_makes_a_copy_stale_if_tombstones_can_be_gone(int start, int gap, long nowMs, bool isTransactional, bool isStale)
    {
        var progress = new CopyProgress(new ChangelogPosition(Topic, start, 0, 0), isTransactional);

        progress.OnEnd(End(20));
        progress.OnRead(20, records: 20 - start - gap);
        progress.CheckGoal(nowMs);

        Assert.Equal((isStale, !isStale), (progress.StaleReason is not null, progress.HasCaughtUp));
    }

    [Fact]
    public void A_growing_partition_does_not_move_the_goal()
    {
        var progress = new CopyProgress(default, isTransactional: true);

        progress.OnEnd(End(20));
        progress.OnEnd(End(50));
        progress.OnRead(20, records: 20);
        progress.CheckGoal(0);

        Assert.Equal((true, 30), (progress.HasCaughtUp, progress.Remaining));
    }

    [Fact]
    public void A_copy_is_stale_if_it_was_past_the_end_when_that_was_asked_for()
    {
        var progress = new CopyProgress(new ChangelogPosition(Topic, 10, 0, 0), isTransactional: true);
        progress.OnAsking();
        progress.OnRead(30, records: 20);
        progress.OnEnd(End(20));
        Assert.Null(progress.StaleReason);

        progress.OnAsking();
        progress.OnEnd(End(20));

        Assert.Contains("truncated", progress.StaleReason, StringComparison.Ordinal);
    }

    private static PartitionEnd End(long offset) => new(Topic, offset, Partitions: 1, DeleteRetentionMs: 1000, AskedAtMs: 0);
}
