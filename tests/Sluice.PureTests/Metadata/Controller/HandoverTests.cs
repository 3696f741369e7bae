using Sluice.Metadata.Audit;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Health;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.ControllerRules;

/// <summary>Broker 1 leads. It is replaced only after its offer, unless it has failed or would never make one.</summary>
public sealed class HandoverTests
{
    private readonly ControllerHarness _harness = new ControllerHarness { BrokersHandOver = true }.WithBrokers(4);

    public HandoverTests() => _harness.Assign("t", [1, 2]);

    private PartitionImage State => _harness.Image.Topics.Partition("t", 0)!;

    [Theory]
    [InlineData("automatic election", 2)]
    [InlineData("requested election", 2)]
    [InlineData("removal", 2)]
    [InlineData("replacement", 3)]
    [InlineData("drain", 2)]
    public void A_planned_move_waits_for_the_offer_of_the_leader_even_across_a_change_of_the_controller(string move, int successor)
    {
        Plan(move);
        _harness.FailOver();
        Assert.Equal((1, true), (State.Leader, State.IsHandingOver));
        Assert.Contains(1, State.Isr);

        Assert.Equal(ErrorCode.NewLeaderElected, Propose(State, isDrained: true));

        Assert.Equal((successor, false, false), (State.Leader, State.IsHandingOver, State.IsReassigning));
    }

    [Theory]
    [InlineData("automatic election")]
    [InlineData("removal")]
    [InlineData("drain")]
    public void A_leader_that_knows_no_handovers_is_replaced_at_once(string move)
    {
        _harness.BrokersHandOver = false;
        _harness.Heartbeat(1);

        Plan(move);

        Assert.Equal((2, false), (State.Leader, State.IsHandingOver));
    }

    [Theory]
    [InlineData("automatic election")]
    [InlineData("removal")]
    [InlineData("drain")]
    public void An_offer_that_arrives_after_its_withdrawal_is_refused_and_the_move_still_waits(string move)
    {
        Plan(move);
        PartitionImage offered = State;

        Assert.Equal(ErrorCode.None, Propose(offered, isDrained: false));

        Assert.Equal(ErrorCode.InvalidUpdateVersion, Propose(offered, isDrained: true));
        Assert.Equal((1, true), (State.Leader, State.IsHandingOver));
        Assert.Equal(ErrorCode.NewLeaderElected, Propose(State, isDrained: true));
    }

    [Fact]
    public void A_new_controller_stops_waiting_when_it_hears_that_the_leader_knows_no_handovers()
    {
        _harness.FailOver();
        Plan("automatic election");
        Assert.Empty(_harness.Controller.Topics.EndFutileHandovers());

        _harness.BrokersHandOver = false;
        _harness.Heartbeat(1);
        _harness.Append(_harness.Controller.Topics.EndFutileHandovers());

        Assert.Equal((2, false), (State.Leader, State.IsHandingOver));
    }

    [Fact]
    public void A_leader_that_fails_during_its_handover_is_replaced_at_once()
    {
        Plan("removal");

        _harness.Heartbeat(1, fence: true);

        Assert.Equal((2, false, false), (State.Leader, State.IsHandingOver, State.IsReassigning));
    }

    [Fact]
    public void An_offer_from_before_a_change_of_the_partition_moves_nothing_and_the_election_stays_wanted()
    {
        Plan("automatic election");
        PartitionImage offered = State;
        Reassign([2, 1, 3]);

        Assert.Equal(ErrorCode.InvalidUpdateVersion, Propose(offered, isDrained: true));

        Assert.Equal((1, HandoverKind.ToPreferred), (State.Leader, State.Handover));
    }

    [Fact]
    public void The_handover_is_called_off_if_the_successor_fails()
    {
        Plan("automatic election");

        _harness.Heartbeat(2, fence: true);

        Assert.Equal((1, false), (State.Leader, State.IsHandingOver));
    }

    [Fact]
    public void A_new_replica_that_leads_hands_over_to_an_original_one_in_sync_when_its_reassignment_is_cancelled()
    {
        LetNewReplicaLead();

        Reassign(null);
        Propose(State with { Isr = [3] }, isDrained: false);
        Propose(State, isDrained: true);
        Assert.Equal((3, true), (State.Leader, State.IsHandingOver));
        Propose(State with { Isr = [3, 1] }, isDrained: false);
        Assert.Equal(3, State.Leader);
        Propose(State, isDrained: true);

        Assert.Equal([1, 2], State.Replicas);
        Assert.Equal((1, false), (State.Leader, State.IsReassigning));
    }

    [Fact]
    public void A_snapshot_keeps_a_handover_and_a_change_by_an_older_controller_ends_it()
    {
        Plan("automatic election");
        Uuid id = _harness.Image.Topics.Find("t")!.Id;

        Assert.Equal(State, PartitionRecords.Read((PartitionRecord)PartitionRecords.Write(id, 0, State, _harness.Image.Features).Message));
        Assert.False(PartitionRecords.Merge(State, new PartitionChangeRecord { Isr = [1] }).IsHandingOver);
    }

    [Theory]
    [InlineData("offer", 0, ErrorCode.None)]
    [InlineData("successor fails", 0, ErrorCode.PreferredLeaderNotAvailable)]
    [InlineData("deletion", 0, ErrorCode.UnknownTopicOrPartition)]
    [InlineData("nothing", 4_999, null)]
    [InlineData("nothing", 5_000, ErrorCode.PreferredLeaderNotAvailable)]
    public void The_response_to_an_election_waits_up_to_five_seconds_for_the_handover(string news, int afterMs, ErrorCode? error)
    {
        Reassign([2, 1]);
        var election = _harness.Controller.Topics.ElectLeaders(new() { TopicPartitions = [new() { Topic = "t", Partitions = [0] }] }, 2);
        ElectLeadersResponsePartitionResult result = _harness.Do(election).ReplicaElectionResults[0].PartitionResult[0];
        Assert.False(election.Handovers!.TryComplete(_harness.Image.Topics, _harness.Now));

        if (news == "offer") Propose(State, isDrained: true);
        if (news == "successor fails") _harness.Heartbeat(2, fence: true);
        TopicsImage topics = news == "deletion" ? TopicsImage.Empty : _harness.Image.Topics;

        Assert.Equal(error, election.Handovers.TryComplete(topics, _harness.Now.PlusMs(afterMs)) ? (ErrorCode)result.ErrorCode : null);
        Assert.Equal(afterMs == 5_000, result.ErrorMessage?.EndsWith("takes over as soon as they do.", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_look_takes_a_thousand_handovers_and_each_that_ends_gives_the_rest_more_time()
    {
        Plan("automatic election");
        var handovers = new AwaitedHandovers();
        for (int i = 0; i < 2_000; i++) handovers.Add(Uuid.Zero, new());
        handovers.Add(_harness.Image.Topics.Find("t")!.Id, new());

        Assert.Equal([(false, true), (false, true), (false, false), (true, false)], ((int[])[0, 4_000, 8_999, 9_000]).Select(
            ms => (handovers.TryComplete(_harness.Image.Topics, _harness.Now.PlusMs(ms)), handovers.NeedsAnotherLook)));
    }

    [Fact]
    public void Only_the_handovers_of_the_leader_that_knows_none_are_cut_short()
    {
        Plan("automatic election");
        _harness.BrokersHandOver = false;
        _harness.Heartbeat(3);
        Assert.Empty(_harness.Controller.Topics.EndFutileHandovers());

        Propose(State, isDrained: true);

        Assert.False(_harness.Image.Topics.HasAny(PartitionTrait.HandingOver));
    }

    [Theory]
    [InlineData("removal", true)]
    [InlineData("automatic election", false)]
    public void A_reassignment_that_waits_for_its_handover_still_counts_as_a_move(string move, bool isMove)
    {
        Plan(move);

        Assert.Equal(isMove, MoveQueue.IsCopying(State, _harness.Image.Cluster, DemotedBrokers.None));
    }

    [Fact]
    public void A_cancellation_that_waits_is_audited_and_a_new_reassignment_replaces_it()
    {
        LetNewReplicaLead();

        Assert.Equal([("t-0", "3,4", "1,2")], Audit(ApiKey.AlterPartitionReassignments, () => Reassign(null)).Changes);
        Reassign([3, 1]);

        Assert.Equal((3, false, "31"), (State.Leader, State.IsHandingOver, string.Concat(State.Replicas)));
    }

    [Fact]
    public void A_cancellation_takes_the_new_replicas_out_of_the_in_sync_ones()
    {
        Reassign([3, 4]);
        Propose(State with { Isr = [1, 2, 3] }, isDrained: false);

        Reassign(null);

        Assert.Equal([1, 2], State.Isr);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_audit_of_an_election_names_the_successor_whether_or_not_it_leads_yet(bool handsOver)
    {
        _harness.BrokersHandOver = handsOver;
        _harness.Heartbeat(1);
        Reassign([2, 1]);

        AuditEvent audited = Audit(ApiKey.ElectLeaders, () => Plan("requested election"));

        Assert.Equal((AuditActions.TopicElectLeader, "t", ("t-0", "1", "2")), (audited.Action, audited.Resource, audited.Changes.Single()));
    }

    [Fact]
    public void An_election_stays_wanted_if_a_replica_other_than_the_preferred_one_fails()
    {
        Reassign([2, 3, 1]);
        Propose(State with { Isr = [1, 2, 3] }, isDrained: false);
        _harness.Append(_harness.Controller.Topics.ElectPreferredLeaders());
        _harness.Heartbeat(3, fence: true);

        Propose(State, isDrained: true);

        Assert.Equal((2, false), (State.Leader, State.IsHandingOver));
    }

    [Fact]
    public void A_response_without_handovers_waits_for_nothing()
    {
        var handovers = new AwaitedHandovers();

        Assert.Equal((true, false), (handovers.TryComplete(_harness.Image.Topics, _harness.Now), handovers.NeedsAnotherLook));
    }

    private void Plan(string move)
    {
        TopicDecisions topics = _harness.Controller.Topics;
        if (move == "drain") Drain();
        else Reassign(move switch { "removal" => [2], "replacement" => [3, 2], _ => [2, 1] });
        if (move == "replacement") Propose(State with { Isr = [1, 2, 3] }, isDrained: false);
        if (move == "automatic election") _harness.Append(topics.ElectPreferredLeaders());
        if (move == "requested election") _harness.Do(topics.ElectLeaders(new ElectLeadersRequest { TopicPartitions = null }, 2));
    }

    private void Drain()
    {
        List<MetadataRecord> records = [ConfigRecords.Change(ConfigResource.ClusterDefault, DemotedBrokers.DrainedSetting, "1")];
        LeaderAndIsrChanges.Demote(_harness.Controller, new DemotedBrokers([], [1]), behind: [], records);
        _harness.Append(records);
    }

    private void Reassign(List<int>? replicas) => _harness.Do(_harness.Controller.Topics.AlterReassignments(
        new AlterPartitionReassignmentsRequest { Topics = [new() { Name = "t", Partitions = [new() { Replicas = replicas }] }] }));

    private ErrorCode Propose(PartitionImage state, bool isDrained)
    {
        var partition = new AlterPartitionRequestPartition
        {
            LeaderEpoch = state.LeaderEpoch, PartitionEpoch = state.PartitionEpoch, NewIsr = [.. state.Isr], IsDrained = isDrained,
        };
        var request = new AlterPartitionRequest
        {
            BrokerId = state.Leader,
            BrokerEpoch = _harness.Image.Cluster.Broker(state.Leader)!.Epoch,
            Topics = [new() { TopicId = _harness.Image.Topics.Find("t")!.Id, Partitions = [partition] }],
        };
        return (ErrorCode)_harness.Do(_harness.Controller.Topics.AlterPartition(request, 2)).Topics[0].Partitions[0].ErrorCode;
    }

    private void LetNewReplicaLead()
    {
        Reassign([3, 4]);
        Propose(State with { Isr = [1, 2, 3] }, isDrained: false);
        _harness.Append(_harness.Controller.Topics.ElectPreferredLeaders());
        Propose(State, isDrained: true);
    }

    private AuditEvent Audit(ApiKey api, Action change)
    {
        (MetadataImage before, int logged) = (_harness.Image, _harness.Log.Count);
        change();
        return Assert.Single(new MetadataAudit(api, before, _harness.Image).Describe(_harness.Log[logged..]));
    }
}
