using Sluice.Base;
using Sluice.Replication.Isr;
using Xunit;

namespace Sluice.Tests.Replication.Isr;

/// <summary>
/// The edges of the leader's rules. Broker 1 leads the replicas 1, 2 and 3 from time 0 on. Its log ends at 100, of which 40 records are
/// committed, and a follower may lag for a second.
/// </summary>
public sealed class IsrRuleTests
{
    [Theory]
    [InlineData(1000, 99, null)]
    [InlineData(1001, 99, "1")]
    [InlineData(9000, 100, null)] // nothing was appended, so silence is no lag
    public void A_follower_leaves_the_ISR_after_lagging_for_longer_than_the_limit(int nowMs, long fetched, string? isr)
    {
        PartitionLeader leader = Lead([2, 1]);
        Fetch(leader, 2, fetched, atMs: 0);

        Assert.Equal(isr, leader.TryProposeShrink(At(nowMs)) is { } proposal ? string.Concat(proposal.Isr) : null);
    }

    [Fact]
    public void A_proposal_names_the_epochs_of_the_partition_and_of_each_follower_that_has_fetched()
    {
        PartitionLeader leader = Lead([1, 2]);
        Fetch(leader, 3, 100, atMs: 0);

        IsrProposal proposal = leader.TryProposeExpand(3)!;

        Assert.Equal((5, 9, "123"), (proposal.LeaderEpoch, proposal.PartitionEpoch, string.Concat(proposal.Isr)));
        Assert.Equal([-1, -1, 73], proposal.BrokerEpochs);
    }

    [Fact]
    public void Only_one_proposal_is_pending_at_a_time()
    {
        PartitionLeader leader = Lead([1, 2], isRecovering: true);
        Fetch(leader, 3, 100, atMs: 0);
        Assert.Null(leader.TryProposeExpand(9));

        IsrProposal proposal = leader.TryProposeRecovered()!;

        Assert.Equal((null, null, null), (leader.TryProposeExpand(3), leader.TryProposeShrink(At(9000)), leader.TryProposeRecovered()));
        Assert.True(leader.OnProposalResolved(proposal, IsrProposalResult.Retry));
        Assert.False(leader.OnProposalResolved(proposal with { PartitionEpoch = 8 }, IsrProposalResult.Retry));
        Assert.False(leader.OnProposalResolved(proposal, IsrProposalResult.Changed));
        Assert.False(leader.OnProposalResolved(proposal, IsrProposalResult.Unchanged));
        Assert.False(leader.OnProposalResolved(proposal, IsrProposalResult.Retry));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void A_replica_may_be_in_sync_wherever_it_stands_in_either_list(int id, bool may)
    {
        var replicas = new InSyncReplicas();
        replicas.Commit([2, 1]);
        replicas.Propose([3, 1]);

        Assert.Equal(may, replicas.MayContain(id));
    }

    [Theory]
    [InlineData(true, 1000, 100)]
    [InlineData(true, 1001, 150)]
    [InlineData(false, 0, 150)]
    public void The_high_watermark_waits_for_a_follower_that_could_join_the_ISR(bool isEligible, int nowMs, long highWatermark)
    {
        PartitionLeader leader = Lead([1]);
        leader.OnFollowerFetch(new ReplicaFetch(2, 72, 100, 0, isEligible), At(0), out _);

        Assert.Equal(highWatermark == 150, leader.OnAppended(150, At(nowMs)));

        Assert.Equal(highWatermark, leader.HighWatermark);
    }

    [Theory]
    [InlineData(false, 100, false, 100)]
    [InlineData(true, 80, false, 80)]
    [InlineData(true, 90, true, 90)]
    [InlineData(true, 70, false, 80)]
    public void A_flush_moves_the_high_watermark_only_if_acknowledgements_wait_for_it(bool waits, long flushed, bool moves, long committed)
    {
        var leader = new PartitionLeader(1, waits, Assignment([1]), new LeaderLogState(100, 80, 40), At(0));

        Assert.Equal(moves, leader.OnFlushed(flushed, At(0)));

        leader.TryAdvanceHighWatermark(At(0));
        Assert.Equal((committed, Math.Max(80, flushed)), (leader.HighWatermark, leader.FlushedEndOffset));
    }

    [Theory]
    [InlineData(2, 40, ReplicaFetchOutcome.Accepted, false)]
    [InlineData(2, 41, ReplicaFetchOutcome.Accepted, true)]
    [InlineData(2, 101, ReplicaFetchOutcome.OutOfRange, false)]
    [InlineData(1, 100, ReplicaFetchOutcome.NotAReplica, false)]
    internal void A_fetch_says_whether_it_has_moved_the_high_watermark(int id, long offset, ReplicaFetchOutcome outcome, bool moves)
    {
        ReplicaFetchOutcome actual = Lead([1, 2]).OnFollowerFetch(new ReplicaFetch(id, 72, offset, 0, true), At(0), out bool advanced);

        Assert.Equal((outcome, moves), (actual, advanced));
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(6, false)]
    public void Only_a_new_leader_epoch_moves_the_offset_that_a_follower_needs(int leaderEpoch, bool joins)
    {
        PartitionLeader leader = Lead([1, 2]);
        leader.OnAppended(150, At(0));

        leader.Update(Assignment([1, 2]) with { LeaderEpoch = leaderEpoch, PartitionEpoch = 10 }, At(0));
        Fetch(leader, 3, 100, atMs: 0);

        Assert.Equal((leaderEpoch, 10, joins), (leader.LeaderEpoch, leader.PartitionEpoch, leader.TryProposeExpand(3) is not null));
    }

    [Theory]
    [InlineData(new[] { 1, 2, 3 }, 3, true)] // it was not in the ISR, so it has not been removed
    [InlineData(new[] { 1, 2, 3 }, 2, false)]
    [InlineData(new[] { 1, 2 }, 3, false)]
    public void A_follower_that_is_removed_from_the_ISR_must_fetch_again_to_rejoin(int[] replicas, int id, bool joins)
    {
        PartitionLeader leader = Lead([1, 2]);
        Fetch(leader, id, 100, atMs: 0);

        leader.Update(Assignment([1]) with { PartitionEpoch = 10, Replicas = replicas }, At(0));

        Assert.Equal(joins, leader.TryProposeExpand(id) is not null);
    }

    [Fact]
    public void A_new_replica_in_the_ISR_has_the_whole_limit_for_its_first_fetch()
    {
        PartitionLeader leader = Lead([1]);

        leader.Update(Assignment([4, 1]) with { PartitionEpoch = 10, Replicas = [1, 4] }, At(5000));

        Assert.Null(leader.TryProposeShrink(At(6000)));
        Assert.Equal([1], leader.TryProposeShrink(At(6001))!.Isr);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_new_epoch_forgets_all_about_a_follower(bool isInSync)
    {
        FollowerState follower = CaughtUpFollower();

        follower.Restart(isInSync, At(500));

        Assert.Equal((-1, -1, -1, false), (follower.LogEndOffset, follower.LogStartOffset, follower.BrokerEpoch, follower.IsEligible));
        Assert.Equal((null, At(0), isInSync ? At(500) : null), (follower.Repeats, follower.LastFetch, follower.LastCaughtUp));
        follower.OnFetch(new ReplicaFetch(2, 72, 100, 0, true), leaderEnd: 150, At(600));
        Assert.Equal(isInSync ? At(500) : null, follower.LastCaughtUp);
    }

    [Fact]
    public void Fetches_before_a_removal_from_the_ISR_do_not_count_as_catching_up()
    {
        FollowerState follower = CaughtUpFollower();

        follower.OnRemoved();
        Assert.Equal((null, false), (follower.Repeats, follower.IsEligible));
        follower.OnFetch(new ReplicaFetch(2, 72, 100, 0, true), leaderEnd: 150, At(600));

        Assert.Null(follower.LastCaughtUp);
    }

    [Theory]
    [InlineData(100, 50, 100)]
    [InlineData(100, 300, 300)]
    [InlineData(120, 300, 100)]
    public void A_session_keeps_a_follower_caught_up_only_while_it_has_all_records(long formerEnd, int lastRequestMs, int caughtUpMs)
    {
        FollowerState follower = CaughtUpFollower(lastRequestMs);

        follower.OnLeaderAppended(formerEnd);
        follower.OnFetch(new ReplicaFetch(2, 72, 100, 0, true), leaderEnd: 150, At(600));

        Assert.Equal(At(caughtUpMs), follower.LastCaughtUp);
    }

    /// <summary>Follower 2 has the offsets from 10 to 80, and follower 3 those from 20 to <paramref name="thirdsEnd"/>.</summary>
    [Theory]
    [InlineData(new[] { 2, 3, 1 }, new[] { 2, 3 }, 90, 9, null)]
    [InlineData(new[] { 2, 3, 1 }, new[] { 2, 3 }, 90, 10, 2)]
    [InlineData(new[] { 2, 3, 1 }, new[] { 2, 3 }, 90, 20, 3)]
    [InlineData(new[] { 2, 3, 1 }, new[] { 2, 3 }, 80, 20, 2)]
    [InlineData(new[] { 2, 3, 1 }, new[] { 2, 3 }, 70, 20, 2)]
    [InlineData(new[] { 2, 3, 1 }, new[] { 2, 3 }, 90, 90, 3)]
    [InlineData(new[] { 2, 3, 1 }, new[] { 2, 3 }, 90, 91, null)]
    [InlineData(new[] { 2, 3, 1 }, new[] { 2 }, 90, 20, 2)]
    [InlineData(new[] { 1, 2 }, new[] { 3 }, 90, 20, null)]
    public void A_consumer_reads_from_the_furthest_candidate_that_is_in_sync_and_has_its_offset(
        int[] isr, int[] candidates, long thirdsEnd, long offset, int? replica)
    {
        PartitionLeader leader = Lead(isr);
        Fetch(leader, 2, 80, atMs: 0, logStart: 10);
        Fetch(leader, 3, thirdsEnd, atMs: 0, logStart: 20);

        Assert.Equal(replica, leader.FindReadReplica(candidates, offset));
    }

    [Theory]
    [InlineData(5, new[] { 2, 3 }, -1)]
    [InlineData(5, new[] { 2 }, 5)]
    [InlineData(30, new[] { 2 }, 10)]
    [InlineData(30, new int[0], 30)]
    public void The_low_watermark_is_the_lowest_start_on_a_living_broker(long ownStart, int[] alive, long lowWatermark)
    {
        PartitionLeader leader = Lead([1]);
        Fetch(leader, 2, 80, atMs: 0, logStart: 10);

        Assert.Equal(lowWatermark, leader.FindLowWatermark(ownStart, alive.Contains));
    }

    /// <summary>With a minimum of 3, the high watermark stands still at 40. Broker 3 is out of sync, and has nothing.</summary>
    [Theory]
    [InlineData(1, 100, true)]
    [InlineData(1, 99, false)]
    [InlineData(3, 100, true)]
    [InlineData(3, 99, false)]
    public void The_leadership_is_offered_when_the_in_sync_followers_have_all_records(int minimum, long fetched, bool isOffered)
    {
        PartitionLeader leader = Lead([1, 2]);
        leader.MinInSyncReplicas = minimum;
        Fetch(leader, 2, fetched, atMs: 0);

        Assert.Equal((isOffered, isOffered), (leader.TryOfferHandover(100) is { IsDrained: true, Isr: [1, 2] }, leader.HasOfferedHandover));
    }

    [Fact]
    public void No_offer_is_made_while_the_leader_has_not_flushed_what_its_followers_have()
    {
        var leader = new PartitionLeader(1, flushBeforeAck: true, Assignment([1, 2]), new LeaderLogState(100, 40, 40), At(0));
        Fetch(leader, 2, 100, atMs: 0);

        Assert.False(leader.HaveFollowersReached(100));
    }

    [Fact]
    public void No_successors_are_proposed_beside_another_proposal()
    {
        PartitionLeader leader = Lead([1, 2, 3]);
        Fetch(leader, 2, 100, atMs: 0);

        Assert.Equal([1, 2], leader.TryProposeSuccessors(100)!.Isr);
        Assert.Null(leader.TryProposeSuccessors(100));
    }

    [Theory]
    [InlineData(new[] { 1, 2, 3 }, 2, new[] { 2 }, false)]
    [InlineData(new[] { 1, 2, 3 }, 2, new[] { 2, 3 }, true)]
    [InlineData(new[] { 1, 2 }, 2, new[] { 2 }, true)]
    [InlineData(new[] { 1, 2 }, 2, new[] { 3 }, false)]
    [InlineData(new[] { 1 }, 2, new[] { 3 }, true)]
    [InlineData(new[] { 1 }, 2, new int[0], false)]
    public void A_full_follower_is_needed_while_too_few_in_sync_replicas_have_room(int[] isr, int minimum, int[] full, bool isNeeded)
    {
        PartitionLeader leader = Lead(isr);
        leader.MinInSyncReplicas = minimum;

        foreach (int id in full) leader.OnFollowerFetch(new ReplicaFetch(id, 70 + id, 0, 0, true) { UsesReserve = true }, At(0), out _);
        Assert.Equal(isNeeded, leader.NeedsReserveOfFollower);

        foreach (int id in full) Fetch(leader, id, 0, atMs: 0);
        Assert.False(leader.NeedsReserveOfFollower);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(99)]
    public void No_successors_are_proposed_if_all_followers_have_the_records_or_none_has(long fetched)
    {
        PartitionLeader leader = Lead([1, 2, 3]);
        Fetch(leader, 2, fetched, atMs: 0);
        Fetch(leader, 3, fetched, atMs: 0);

        Assert.Null(leader.TryProposeSuccessors(100));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_offer_of_the_leadership_stands_until_it_is_refused_or_the_metadata_changes(bool isRefused)
    {
        PartitionLeader leader = Lead([1, 2]);
        Fetch(leader, 2, 100, atMs: 0);

        leader.OnProposalResolved(leader.TryOfferHandover(100)!, isRefused ? IsrProposalResult.Unchanged : IsrProposalResult.Retry);
        Assert.Equal(!isRefused, leader.HasOfferedHandover);

        leader.Update(new PartitionAssignment(5, 10, [1, 2, 3], [1, 2], false), At(0));
        Assert.False(leader.HasOfferedHandover);
    }

    private static Instant At(int ms) => new Instant(0).PlusMs(ms);

    private static PartitionAssignment Assignment(int[] isr, bool isRecovering = false) => new(5, 9, [1, 2, 3], isr, isRecovering);

    private static PartitionLeader Lead(int[] isr, bool isRecovering = false) =>
        new(1, flushBeforeAck: false, Assignment(isr, isRecovering), new LeaderLogState(100, 100, 40), At(0)) { LagMaxMs = 1000 };

    private static void Fetch(PartitionLeader leader, int id, long offset, int atMs, long logStart = 0) =>
        leader.OnFollowerFetch(new ReplicaFetch(id, 70 + id, offset, logStart, true), At(atMs), out _);

    /// <summary>Returns a follower that has fetched all 100 records at 100 ms.</summary>
    private static FollowerState CaughtUpFollower(int lastRequestMs = 100)
    {
        var follower = new FollowerState(2);
        follower.OnFetch(new ReplicaFetch(2, 72, 100, 10, true) { Repeats = new Session(At(lastRequestMs)) }, leaderEnd: 100, At(100));
        return follower;
    }

    private sealed record Session(Instant LastRequest) : IRepeatedFetch;
}
