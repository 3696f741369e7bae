using Sluice.Base;
using Sluice.Replication.Isr;
using Xunit;

namespace Sluice.Tests.Replication.Isr;

public sealed class PartitionLeaderTests
{
    private static readonly Instant T0 = new(0);

    [Fact]
    public void With_one_replica_the_high_watermark_is_the_log_end()
    {
        PartitionLeader leader = Lead([1], [1]);
        Assert.True(leader.OnAppended(10, T0));
        Assert.Equal(10, leader.HighWatermark);
    }

    [Theory]
    [InlineData(2, false, true)]
    [InlineData(2, true, false)]
    [InlineData(1, false, false)]
    [InlineData(0, false, false)]
    public void Replicas_that_a_move_adds_are_not_required_in_sync_unless_one_is_eligible(int adding, bool hasEligible, bool commits)
    {
        PartitionLeader leader = Lead([1], [1]);
        leader.MinInSyncReplicas = 2;

        leader.Update(new PartitionAssignment(0, 1, [1, 2, 3], [1], false) { AddingCount = adding, HasEligibleLeaders = hasEligible }, T0);

        Assert.Equal((commits, commits), (leader.HasEnoughInSync, leader.OnAppended(10, T0)));
    }

    [Fact]
    public void With_flush_before_ack_the_high_watermark_waits_for_the_flush()
    {
        PartitionLeader leader = Lead([1], [1], flushBeforeAck: true);
        Assert.False(leader.OnAppended(10, T0));
        Assert.True(leader.OnFlushed(7, T0));
        Assert.Equal(7, leader.HighWatermark);
        Assert.False(leader.OnFlushed(6, T0));
    }

    [Fact]
    public void The_high_watermark_waits_for_the_slowest_in_sync_replica()
    {
        PartitionLeader leader = Lead([1, 2, 3], [1, 2, 3]);
        Assert.False(leader.OnAppended(10, T0));
        Fetch(leader, 2, 10);
        Assert.Equal(0, leader.HighWatermark);
        Fetch(leader, 3, 4);
        Assert.Equal(4, leader.HighWatermark);
        Fetch(leader, 3, 2);
        Assert.Equal(4, leader.HighWatermark);
    }

    [Fact]
    public void The_high_watermark_does_not_wait_for_a_dead_replica_that_has_left_the_ISR()
    {
        PartitionLeader leader = Lead([1, 2, 3], [1, 2, 3]);
        Fetch(leader, 2, 0);
        Fetch(leader, 3, 0);
        leader.OnAppended(10, T0);
        Fetch(leader, 2, 10);

        leader.Update(new PartitionAssignment(0, 1, [1, 2, 3], [1, 2], false), T0);

        Assert.True(leader.TryAdvanceHighWatermark(T0));
        Assert.Equal(10, leader.HighWatermark);
    }

    /// <summary>Producers would otherwise wait until it has copied everything that it has missed.</summary>
    [Fact]
    public void The_high_watermark_does_not_wait_for_a_replica_that_has_returned_and_is_far_behind()
    {
        PartitionLeader leader = Lead([1, 2, 3], [1, 2, 3]);
        Fetch(leader, 2, 0);
        Fetch(leader, 3, 0);
        leader.Update(new PartitionAssignment(0, 1, [1, 2, 3], [1, 2], false), T0);
        leader.OnAppended(10, T0);
        Fetch(leader, 2, 10);

        Fetch(leader, 3, 0);
        leader.OnAppended(20, T0);
        Fetch(leader, 2, 20);

        Assert.Equal(20, leader.HighWatermark);
    }

    [Fact]
    public void With_too_few_in_sync_replicas_nothing_is_committed()
    {
        PartitionLeader leader = Lead([1, 2, 3], [1]);
        leader.MinInSyncReplicas = 2;
        Assert.False(leader.HasEnoughInSync);
        Assert.False(leader.OnAppended(10, T0));
        leader.MinInSyncReplicas = 1;
        Assert.True(leader.TryAdvanceHighWatermark(T0));
    }

    [Fact]
    public void Min_insync_replicas_is_limited_by_the_number_of_replicas()
    {
        PartitionLeader leader = Lead([1], [1]);
        leader.MinInSyncReplicas = 3;
        Assert.True(leader.HasEnoughInSync);
        Assert.True(leader.OnAppended(1, T0));
    }

    [Fact]
    public void The_high_watermark_waits_for_a_replica_that_joins_the_ISR()
    {
        PartitionLeader leader = Lead([1, 2], [1]);
        leader.OnAppended(10, T0);
        Fetch(leader, 2, 10);
        IsrProposal? proposal = leader.TryProposeExpand(2);
        Assert.Equal([1, 2], proposal!.Isr);
        Assert.Equal([-1L, 77L], proposal.BrokerEpochs);
        Assert.False(leader.OnAppended(20, T0));
        Assert.Null(leader.TryProposeExpand(2));
        Assert.False(leader.OnProposalResolved(proposal, IsrProposalResult.Unchanged));
        Assert.True(leader.TryAdvanceHighWatermark(T0.PlusMs(60_000)));
        Assert.Equal(20, leader.HighWatermark);
    }

    [Fact]
    public void A_replica_joins_the_ISR_only_if_it_has_caught_up_and_is_eligible()
    {
        var leader = new PartitionLeader(1, false, new PartitionAssignment(5, 9, [1, 2], [1], false), new LeaderLogState(100, 100, 40), T0);
        Assert.True(leader.TryAdvanceHighWatermark(T0));
        Fetch(leader, 2, 99);
        Assert.Null(leader.TryProposeExpand(2));
        Fetch(leader, 2, 100, eligible: false);
        Assert.Null(leader.TryProposeExpand(2));
        Fetch(leader, 2, 100);
        Assert.NotNull(leader.TryProposeExpand(2));
    }

    [Fact]
    public void A_replica_that_lags_too_long_leaves_the_ISR()
    {
        PartitionLeader leader = Lead([1, 2], [1, 2]);
        leader.OnAppended(10, T0);
        Fetch(leader, 2, 5);
        Assert.Null(leader.TryProposeShrink(T0.PlusMs(30_000)));
        IsrProposal? proposal = leader.TryProposeShrink(T0.PlusMs(30_001));
        Assert.Equal([1], proposal!.Isr);
        Assert.False(leader.TryAdvanceHighWatermark(T0.PlusMs(30_001)));
        leader.OnProposalResolved(proposal, IsrProposalResult.Changed);
        Assert.False(leader.TryAdvanceHighWatermark(T0.PlusMs(30_002)));
        leader.Update(new PartitionAssignment(0, 1, [1, 2], [1], false), T0.PlusMs(30_002));
        Assert.True(leader.TryAdvanceHighWatermark(T0.PlusMs(40_002)));
        Assert.Equal(10, leader.HighWatermark);
    }

    [Fact]
    public void A_replica_that_is_one_fetch_behind_counts_as_in_sync()
    {
        PartitionLeader leader = Lead([1, 2], [1, 2]);
        for (int i = 1; i <= 100; i++)
        {
            Instant now = T0.PlusMs(i * 1000);
            leader.OnAppended(i * 10, now);
            leader.OnFollowerFetch(new ReplicaFetch(2, 77, (i - 1) * 10, 0, true), now, out _);
            Assert.Null(leader.TryProposeShrink(now));
        }
    }

    [Theory]
    [InlineData(95_000, false)]
    [InlineData(60_000, true)]
    public void An_idle_follower_was_caught_up_until_the_last_request_of_its_session(long lastRequestMs, bool isRemoved)
    {
        PartitionLeader leader = Lead([1, 2], [1, 2]);
        leader.OnFollowerFetch(new ReplicaFetch(2, 77, 0, 0, true) { Repeats = new Repeated(T0.PlusMs(lastRequestMs)) }, T0, out _);

        leader.OnAppended(10, T0.PlusMs(100_000));

        Assert.Equal(isRemoved, leader.TryProposeShrink(T0.PlusMs(100_001)) is not null);
    }

    [Fact]
    public void The_requests_of_a_session_do_not_keep_a_follower_in_sync_that_is_behind()
    {
        PartitionLeader leader = Lead([1, 2], [1, 2]);
        leader.OnAppended(10, T0);
        leader.OnFollowerFetch(new ReplicaFetch(2, 77, 5, 0, true) { Repeats = new Repeated(T0.PlusMs(99_000)) }, T0, out _);

        leader.OnAppended(20, T0.PlusMs(100_000));

        Assert.Equal([1], leader.TryProposeShrink(T0.PlusMs(100_001))!.Isr);
    }

    [Fact]
    public void A_follower_is_idle_only_if_it_is_in_sync_and_has_everything_and_that_is_committed()
    {
        PartitionLeader leader = Lead([1, 2, 3, 4], [1, 2, 3]);
        var session = new Repeated(T0);
        leader.OnAppended(10, T0);
        foreach (int id in (int[])[2, 4]) leader.OnFollowerFetch(new ReplicaFetch(id, 77, 10, 0, true) { Repeats = session }, T0, out _);
        Assert.False(leader.IsIdle(2, session));

        Fetch(leader, 3, 10);

        Assert.Equal([true, false, false], ((int[])[2, 3, 4]).Select(id => leader.IsIdle(id, session)));
        leader.Update(new PartitionAssignment(1, 1, [1, 2, 3, 4], [1, 2, 3], false), T0);
        Assert.False(leader.IsIdle(2, session));
    }

    [Fact]
    public void A_change_of_the_ISR_stays_pending_until_its_result_is_known()
    {
        PartitionLeader leader = Lead([1, 2], [1]);
        Fetch(leader, 2, 0);
        IsrProposal proposal = leader.TryProposeExpand(2)!;
        Assert.False(leader.OnProposalResolved(proposal, IsrProposalResult.Changed));
        Assert.True(leader.InSync.IsPending);
        Assert.True(leader.OnProposalResolved(proposal, IsrProposalResult.Retry));
        Assert.True(leader.Update(new PartitionAssignment(0, 3, [1, 2], [1, 2], false), T0));
        Assert.False(leader.InSync.IsPending);
        Assert.False(leader.Update(new PartitionAssignment(0, 2, [1, 2], [1], false), T0));
    }

    /// <summary>The metadata can arrive before the response, and then the next replica may join at once.</summary>
    [Fact]
    public void A_late_response_does_not_end_a_newer_proposal()
    {
        PartitionLeader leader = Lead([1, 2, 3], [1]);
        leader.OnAppended(10, T0);
        Fetch(leader, 2, 10);
        IsrProposal first = leader.TryProposeExpand(2)!;
        leader.Update(new PartitionAssignment(0, 1, [1, 2, 3], [1, 2], false), T0);
        Fetch(leader, 3, 10);
        Assert.Equal([1, 2, 3], leader.TryProposeExpand(3)!.Isr);

        leader.OnProposalResolved(first, IsrProposalResult.Unchanged);

        Instant later = T0.PlusMs(60_000);
        leader.OnAppended(20, later);
        leader.OnFollowerFetch(new ReplicaFetch(2, 77, 20, 0, true), later, out _);
        Assert.Equal(10, leader.HighWatermark);
    }

    [Fact]
    public void Fetches_of_unknown_replicas_and_beyond_the_log_end_are_refused()
    {
        PartitionLeader leader = Lead([1, 2], [1, 2]);
        Assert.Equal(ReplicaFetchOutcome.NotAReplica, leader.OnFollowerFetch(new ReplicaFetch(9, 1, 0, 0, true), T0, out _));
        Assert.Equal(ReplicaFetchOutcome.OutOfRange, leader.OnFollowerFetch(new ReplicaFetch(2, 77, 1, 0, true), T0, out _));
    }

    [Fact]
    public void After_an_unclean_election_the_leader_reports_its_recovery_once()
    {
        var leader = new PartitionLeader(1, false, new PartitionAssignment(1, 1, [1, 2], [1], true), new LeaderLogState(0, 0, 0), T0);
        IsrProposal proposal = leader.TryProposeRecovered()!;
        Assert.Equal([1], proposal.Isr);
        Assert.Null(leader.TryProposeRecovered());
        leader.Update(new PartitionAssignment(1, 2, [1, 2], [1], false), T0);
        Assert.Null(leader.TryProposeRecovered());
    }

    [Fact]
    public void Appends_and_fetches_allocate_nothing()
    {
        PartitionLeader leader = Lead([1, 2, 3], [1, 2, 3]);
        Step(leader, 1);
        long least = long.MaxValue;
        for (int attempt = 1; attempt <= 5; attempt++) // on a busy machine, the runtime sometimes counts a few KB by itself
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < 2_000; i++) Step(leader, (attempt * 2_000) + i);
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }

        Assert.Equal(0, least);
        Assert.Equal(11_999, leader.HighWatermark);
    }

    private static void Step(PartitionLeader leader, int i)
    {
        leader.OnAppended(i, T0);
        leader.OnFollowerFetch(new ReplicaFetch(2, 77, i, 0, true), T0, out _);
        leader.OnFollowerFetch(new ReplicaFetch(3, 77, i, 0, true), T0, out _);
        leader.TryProposeExpand(2);
        leader.TryProposeShrink(T0);
    }

    private static PartitionLeader Lead(int[] replicas, int[] isr, bool flushBeforeAck = false) =>
        new(1, flushBeforeAck, new PartitionAssignment(0, 0, replicas, isr, false), new LeaderLogState(0, 0, 0), T0);

    private static void Fetch(PartitionLeader leader, int id, long offset, bool eligible = true) =>
        Assert.Equal(ReplicaFetchOutcome.Accepted, leader.OnFollowerFetch(new ReplicaFetch(id, 77, offset, 0, eligible), T0, out _));

    private sealed record Repeated(Instant LastRequest) : IRepeatedFetch;
}
