using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Replication.Isr;
using Sluice.Server.Replicas.Partitions;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>Broker 1 leads, and hands over to its in-sync followers 2 and 3. At first, the log is empty.</summary>
public sealed class PartitionDrainTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();
    private readonly WakeList _wake = new();
    private PartitionDrain _drain;

    public PartitionDrainTests()
    {
        Lead(partitionEpoch: 1);
        _drain = new PartitionDrain(Partition);
    }

    private Partition Partition => _fixture.Partition;

    private Instant Now => _fixture.Loop.Now;

    [Fact]
    public void Writes_are_held_only_once_the_followers_have_what_the_log_had_when_the_drain_began()
    {
        Write();
        _drain = new PartitionDrain(Partition);
        Write();
        Assert.False(TryHold());

        Fetch(1, 2, 3);

        Assert.True(TryHold());
        Assert.Equal(2, Write());
    }

    [Fact]
    public void The_leadership_is_offered_once_and_only_when_all_followers_have_the_writes_from_before_the_hold()
    {
        Write();
        Assert.True(TryHold());
        Fetch(1, 2);
        Assert.Equal((true, false, false, 0), (GoOn(), _drain.AwaitsAnswer, Partition.IsDrainedTo(1), _fixture.Proposals.Count));

        Fetch(1, 3);

        Assert.Equal((true, true, true), (GoOn(), GoOn(), _drain.AwaitsAnswer));
        IsrProposal offer = Assert.Single(_fixture.Proposals);
        Assert.Equal((true, Now.PlusMs(1_000), "123"), (offer.IsDrained, offer.OfferedUntil, string.Concat(offer.Isr)));
    }

    [Fact]
    public void A_hold_that_the_followers_outlast_lets_the_writes_go_on_and_the_next_ones_double_up_to_sixteen_seconds()
    {
        foreach (int holdMs in (int[])[1_000, 2_000, 4_000, 8_000, 16_000, 16_000])
        {
            long end = Write();
            Assert.True(TryHold());
            Write();
            Assert.Equal((true, end), (GoOn(afterMs: holdMs - 1), _fixture.Log.LogEndOffset));
            Assert.Equal((false, end + 1), (GoOn(afterMs: 1), _fixture.Log.LogEndOffset));

            Fetch(end + 1, 2, 3);
            Pass(Math.Min(2 * holdMs, 16_000) - 1);
            Assert.False(TryHold());
            Pass(1);
        }
    }

    [Fact]
    public void After_a_failed_attempt_the_followers_must_first_catch_up_again()
    {
        Write();
        Assert.Equal((true, false), (TryHold(), GoOn(afterMs: 1_000)));
        Pass(2_000);

        Assert.False(TryHold());
    }

    [Fact]
    public void Writes_wait_ten_seconds_for_the_answer_and_no_new_hold_begins_without_one()
    {
        Assert.Equal((true, true), (TryHold(), GoOn()));

        Assert.Equal((true, false), (GoOn(afterMs: 9_999), GoOn(afterMs: 1)));

        Pass(60_000);
        Assert.False(TryHold());
    }

    [Theory]
    [InlineData("refusal", false, 1)]
    [InlineData("lost request", true, 1)]
    [InlineData("new state", true, 2)]
    [InlineData("new leader", false, 1)]
    public void A_refusal_ends_the_attempt_but_an_offer_that_has_become_void_is_made_again(string news, bool goesOn, int offers)
    {
        Assert.Equal((true, true), (TryHold(), GoOn()));

        if (news == "new state") Lead(partitionEpoch: 2);
        else if (news == "new leader") Partition.Follow(leaderEpoch: 2, _wake);
        else Resolve(news == "refusal" ? IsrProposalResult.Unchanged : IsrProposalResult.Retry);

        Assert.Equal((goesOn, offers), (GoOn(), _fixture.Proposals.Count));
    }

    [Fact]
    public void No_offer_is_made_while_a_producer_waits_for_the_disk()
    {
        Write();
        Fetch(1, 2, 3);
        Assert.True(Partition.TryWait(new Waiter(_fixture.Loop) { EndOffset = 1, Leader = Partition.Leader, NeedsFlush = true }));

        Assert.Equal((true, false, null), (Partition.IsDrainedTo(0), Partition.IsDrainedTo(1), Partition.TryOfferHandover(1, Now)));
    }

    [Theory]
    [InlineData(true, 1, false, ErrorCode.None)]
    [InlineData(true, 2, false, ErrorCode.NotLeaderOrFollower)]
    [InlineData(true, 1, true, ErrorCode.NotLeaderOrFollower)]
    [InlineData(false, 1, false, ErrorCode.NotLeaderOrFollower)]
    public void What_was_committed_before_a_handover_is_acknowledged_after_it(bool isPlanned, long end, bool needsFlush, ErrorCode error)
    {
        Write();
        Fetch(1, 2, 3);
        var waiter = new Waiter(_fixture.Loop) { EndOffset = end, Leader = Partition.Leader, NeedsCommit = true, NeedsFlush = needsFlush };
        if (isPlanned) Assert.Equal(1, Partition.TryOfferHandover(1, Now));

        Partition.Follow(leaderEpoch: 2, _wake);

        Assert.Equal((false, error), (Partition.TryWait(waiter), waiter.Error));
    }

    [Fact]
    public void What_was_committed_and_flushed_to_its_end_before_a_handover_is_acknowledged_after_it()
    {
        Write();
        Fetch(1, 2, 3);
        Partition.Leader!.OnFlushed(1, Now);
        var waiter = new Waiter(_fixture.Loop) { EndOffset = 1, Leader = Partition.Leader, NeedsCommit = true, NeedsFlush = true };
        Assert.Equal(1, Partition.TryOfferHandover(1, Now));

        Partition.Follow(leaderEpoch: 2, _wake);

        Assert.Equal((false, ErrorCode.None), (Partition.TryWait(waiter), waiter.Error));
    }

    [Theory]
    [InlineData(new int[0], null)]
    [InlineData(new[] { 3 }, "13")]
    [InlineData(new[] { 2, 3 }, null)]
    public void A_leader_that_must_stop_keeps_only_the_followers_that_have_all_records(int[] complete, string? isr)
    {
        Write();
        Fetch(1, complete);

        Assert.Equal(isr is not null, Partition.TryProposeSuccessors(1));
        Assert.Equal(isr, _fixture.Proposals.Select(static proposal => string.Concat(proposal.Isr)).SingleOrDefault());
    }

    [Fact]
    public void A_write_that_comes_just_after_the_end_of_a_hold_does_not_overtake_a_held_one()
    {
        Partition.ReleaseClients(); // A stop releases without knowing whether writes are held.
        Partition.HoldClients();
        Write();
        Partition.ReleaseClients();

        _fixture.Add(1);
        _fixture.Stage.AppendAll(_fixture.Loop);
        Assert.Equal(0, _fixture.Log.LogEndOffset);
        Pass(0);

        Assert.Equal([0, 1], _fixture.Results.Select(static result => result.Slot));
    }

    public void Dispose() => _fixture.Dispose();

    private void Lead(int partitionEpoch) =>
        Partition.Lead(1, new PartitionAssignment(1, partitionEpoch, [1, 2, 3], [1, 2, 3], IsRecovering: false), _fixture.Loop);

    /// <summary>Returns the end of the log afterwards.</summary>
    private long Write()
    {
        _fixture.Add(0);
        _fixture.Stage.AppendAll(_fixture.Loop);
        Pass(0);
        return _fixture.Log.LogEndOffset;
    }

    private void Fetch(long offset, params int[] followers)
    {
        foreach (int id in followers)
            Partition.OnFollowerFetch(new ReplicaFetch(id, BrokerEpoch: 1, offset, LogStartOffset: 0, IsEligible: true), 1, Now, _wake);
    }

    private void Resolve(IsrProposalResult result) => Partition.OnProposalResolved(_fixture.Proposals[^1], result, Now, _wake);

    private bool TryHold()
    {
        bool isHeld = _drain.TryHold(_fixture.Loop);
        Pass(0);
        return isHeld;
    }

    private bool GoOn(long afterMs = 0)
    {
        Pass(afterMs);
        bool goesOn = _drain.TryGoOn(Now);
        Pass(0);
        return goesOn;
    }

    private void Pass(long milliseconds) => _fixture.Pass(milliseconds);

    private sealed class Waiter(Lane lane) : AckWaiter(lane)
    {
        public override void Run(Lane lane)
        {
        }
    }
}
