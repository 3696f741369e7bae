using Sluice.Replication.Isr;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Runtime;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>When proposals go to the controller. It runs in the same node, so its answers take no simulated time.</summary>
public sealed class IsrProposalsTests
{
    private readonly SteppedNode _node = SteppedNode.Running();

    public IsrProposalsTests()
    {
        _node.Connect().CreateTopic("t", 3);
        _node.RunFor(100);
    }

    [Theory]
    [InlineData(false, false, 50)]
    [InlineData(true, false, 0)]
    [InlineData(true, true, 50)]
    public void A_proposal_that_comes_during_a_request_waits_unless_it_offers_a_handover_and_the_controller_could_decide(
        bool isOffer, bool isFirstUndecided, int answeredAfterMs)
    {
        ProposeDuringRequest(isOffer, isFirstUndecided);

        Assert.Equal(answeredAfterMs, WaitForAnswer(partition: 1));
    }

    [Theory]
    [InlineData(false, 40)]
    [InlineData(true, 0)]
    public void Only_the_offer_of_a_handover_ends_the_pause_between_two_requests(bool isOffer, int answeredAfterMs)
    {
        ProposeDuringRequest(isOffer: false, isFirstUndecided: false);
        _node.RunFor(10);

        Propose(partition: 2, isOffer);

        Assert.Equal((answeredAfterMs, 0), (WaitForAnswer(partition: 2), WaitForAnswer(partition: 1)));
    }

    [Fact]
    public void No_pause_follows_a_request_during_which_nothing_has_come()
    {
        foreach (int partition in (int[])[0, 1])
        {
            Propose(partition, isOffer: false);
            Assert.Equal(0, WaitForAnswer(partition));
        }
    }

    private Partition Replica(int partition) => _node.Node!.View.Topics.Find("t")![partition]!;

    /// <summary>The timer fires just before the one that sends the request of partition 0, so its proposal arrives just after.</summary>
    private void ProposeDuringRequest(bool isOffer, bool isFirstUndecided)
    {
        _node.Node!.Metadata.Lane.Post(lane => lane.Arm(new ActionTimer(_ => Propose(partition: 1, isOffer)), lane.Now));
        Propose(partition: 0, isOffer: false, isFirstUndecided);
        _node.RunUntilIdle();
    }

    /// <summary>Proposes no change. A controller can't decide on a partition epoch that it doesn't know yet.</summary>
    private void Propose(int partition, bool isOffer, bool isUndecided = false)
    {
        PartitionLeader leader = Replica(partition).Leader!;
        leader.InSync.Propose([1]);
        var proposal = new IsrProposal(leader.LeaderEpoch, leader.PartitionEpoch + (isUndecided ? 1 : 0), [1], [-1]);
        _node.Node!.Parts.IsrProposals.Add(Replica(partition), proposal with { IsDrained = isOffer });
    }

    private int WaitForAnswer(int partition)
    {
        int elapsedMs = 0;
        for (_node.RunUntilIdle(); Replica(partition).Leader!.InSync.IsPending && elapsedMs < 100; elapsedMs++) _node.RunFor(1);
        return elapsedMs;
    }
}
