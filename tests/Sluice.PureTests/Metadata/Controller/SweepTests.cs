using Sluice.Base;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.ControllerRules;

/// <summary>Decisions in turns of two partitions, about six partitions on the brokers 1, 2 and 3, with something in between.</summary>
public sealed class SweepTests
{
    private readonly ControllerHarness _cluster = Create(turn: 2);

    public static TheoryData<int> Turns => [0, 1, 2, 3];

    private BrokerDecisions Brokers => _cluster.Controller.Brokers;

    private TopicImage Topic => _cluster.Image.Topics.Find("t")!;

    private BrokerImage FirstInLog => _cluster.Controller.View.Written.Cluster.Broker(1)!;

    [Theory]
    [InlineData(true, "1")]
    [InlineData(true, "21")]
    [InlineData(true, "123")]
    [InlineData(true, "312")]
    [InlineData(false, "12")]
    [InlineData(false, "231")]
    public void Brokers_that_are_fenced_together_leave_the_same_partitions_as_one_after_the_other(bool elr, string order)
    {
        (ControllerHarness together, ControllerHarness single) = (Create(turn: 2, elr), Create(int.MaxValue, elr));
        int[] silent = [.. order.Select(static digit => digit - '0')];
        foreach (int id in silent)
        {
            single.Append(single.Controller.Brokers.FenceEnded(id));
            together.Now = together.Now.PlusMs(1);
            together.Heartbeat(id);
        }

        FenceAllBut(together, [.. Enumerable.Range(1, 3).Except(silent)]);

        Assert.Equal(single.Image.Topics.Find("t")!.Partitions.AsEnumerable(), together.Image.Topics.Find("t")!.Partitions);
        Assert.All(silent, id => Assert.True(together.Controller.View.Written.Cluster.Broker(id)!.Fenced));
    }

    [Theory]
    [MemberData(nameof(Turns))]
    public void The_next_controller_completes_a_fencing(int turns)
    {
        Fence(1, turns);
        Assert.Equal(2 * turns, Topic.Partitions.Count(static partition => partition.Leader == 2));
        Assert.False(FirstInLog.Fenced);

        _cluster.FailOver();
        FenceAllBut(_cluster, [2, 3]);

        Assert.True(FirstInLog.Fenced);
        Assert.All(Topic.Partitions, static partition => Assert.Equal([2, 3], partition.Isr.ToArray()));
    }

    [Theory]
    [MemberData(nameof(Turns))]
    public void The_next_controller_completes_a_controlled_shutdown(int turns)
    {
        _cluster.Heartbeat(1, shutDown: true);
        _cluster.RunSweeps(turns);
        Assert.False(FirstInLog.InControlledShutdown);

        _cluster.FailOver();
        _cluster.Heartbeat(1, shutDown: true);
        _cluster.RunSweeps();

        Assert.False(FirstInLog.IsActive);
        Assert.All(Topic.Partitions, static partition => Assert.Equal(2, partition.Leader));
    }

    [Theory]
    [MemberData(nameof(Turns))]
    public void A_broker_that_is_back_for_the_next_controller_leads_again_where_nobody_else_can(int turns)
    {
        Fence(2);
        Fence(3);
        Fence(1, turns);

        _cluster.FailOver();
        _cluster.RunSweeps();

        Assert.All(Topic.Partitions, static partition => Assert.Equal(1, partition.Leader));
    }

    [Fact]
    public void Nothing_brings_a_broker_back_into_partitions_that_its_fencing_has_passed()
    {
        Fence(1, turns: 1);

        Assert.Equal(ErrorCode.IneligibleReplica, (ErrorCode)Rejoin(partitions: 1).Topics[0].Partitions[0].ErrorCode);
        _cluster.Assign("a", [1, 2, 3]);
        _cluster.Append(_cluster.Controller.Topics.ElectPreferredLeaders());
        _cluster.RunSweeps();

        Assert.Equal(new BrokerRoles { Replicas = 7 }, _cluster.Image.Topics.RolesOf(1));
    }

    [Fact]
    public void A_broker_that_returns_during_its_fencing_waits_for_the_end()
    {
        Fence(1, turns: 1);

        Assert.True(Register().IsPostponed);
        Assert.True(Brokers.Unregister(new() { BrokerId = 1 }).IsPostponed);
        Assert.True(Brokers.Heartbeat(new() { BrokerId = 1, BrokerEpoch = FirstInLog.Epoch }, 0, _cluster.Now).IsPostponed);
        _cluster.RunSweeps();

        Assert.True(FirstInLog.Fenced);
        Assert.False(_cluster.Heartbeat(1).IsFenced);
    }

    [Theory]
    [MemberData(nameof(Turns))]
    public void A_broker_that_has_crashed_is_registered_only_when_it_is_eligible_nowhere(int turns)
    {
        Fence(3);
        Fence(1);
        long oldEpoch = FirstInLog.Epoch;
        _cluster.Do(Register());
        _cluster.RunSweeps(turns);
        Assert.Equal((oldEpoch, 6 - (2 * turns)), (FirstInLog.Epoch, _cluster.Image.Topics.RolesOf(1).Eligible));

        _cluster.FailOver();
        BrokerRegistrationResponse response = _cluster.Do(Register());
        _cluster.RunSweeps();

        Assert.Equal((_cluster.NextOffset - 1, _cluster.NextOffset - 1), (response.BrokerEpoch, FirstInLog.Epoch));
        Assert.All(Topic.Partitions, static partition => Assert.Empty(partition.EligibleLeaderReplicas));
    }

    [Fact]
    public void The_next_controller_does_not_elect_a_replica_that_has_told_the_last_one_of_a_loss()
    {
        Fence(3);
        Fence(1);
        Fence(2);
        _cluster.FailOver(); // forgets that the heartbeats so far had no reports
        var report = new BrokerHeartbeatRequest { BrokerId = 1, BrokerEpoch = FirstInLog.Epoch, CurrentMetadataOffset = long.MaxValue };
        report.LogEnds = [.. Topic.Partitions.Select((partition, index) => new BrokerHeartbeatRequestLogEnd
        {
            TopicId = Topic.Id, PartitionIndex = index, LeaderEpoch = partition.LeaderEpoch, EndOffset = 5, ExpectedEnd = 9,
        })];
        _cluster.Do(Brokers.Heartbeat(report, _cluster.NextOffset, _cluster.Now));
        for (int turn = 0; turn < 20 && FirstInLog.Fenced; turn++) _cluster.RunSweeps(1);

        _cluster.FailOver();
        _cluster.RunSweeps();

        Assert.True(FirstInLog.IsActive);
        Assert.All(Topic.Partitions, static partition => Assert.False(partition.HasLeader));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_check_or_request_gives_all_leaderships_back(bool isRequested)
    {
        Fence(1);
        _cluster.Heartbeat(1);
        Rejoin(partitions: 6);
        _cluster.RunSweeps();

        TopicDecisions topics = _cluster.Controller.Topics;
        ElectLeadersResponse? response = isRequested ? _cluster.Do(topics.ElectLeaders(new() { TopicPartitions = null }, 2)) : null;
        if (!isRequested) _cluster.Append(topics.ElectPreferredLeaders());
        _cluster.RunSweeps();

        Assert.All(Topic.Partitions, static partition => Assert.Equal(1, partition.Leader));
        Assert.Equal(isRequested ? 6 : null, response?.ReplicaElectionResults[0].PartitionResult.Count(static one => one.ErrorCode == 0));
    }

    [Fact]
    public void Whatever_comes_between_the_turns_the_log_never_has_an_inactive_broker_in_an_ISR()
    {
        var random = new Prng(1);
        for (int step = 0; step < 3_000; step++)
        {
            int id = 1 + (int)(random.Next() % 3);
            string name = $"{(char)('q' + (int)(random.Next() % 6))}x";
            switch (random.Next() % 16)
            {
                case 0: Fence(id, turns: 0); break;
                case 1: _cluster.Heartbeat(id, shutDown: true); break;
                case 2: _cluster.Do(Register(id, (ulong)step + 2)); break;
                case 3: _cluster.Create(name, 2, 3, ("unclean.leader.election.enable", id == 1 ? "true" : "false")); break;
                case 4: _cluster.Do(_cluster.Controller.Topics.Delete(new() { TopicNames = [name] }, 5)); break;
                case 5 when id == 1: _cluster.FailOver(); break;
                case 6 or 7: _cluster.Heartbeat(id); break;
                default: _cluster.RunSweeps(1); break;
            }

            MetadataImage log = _cluster.Controller.View.Written;
            int[] members = [.. log.Topics.ByName.Values.SelectMany(static topic => topic.Partitions).SelectMany(static one => one.Isr)];
            Assert.True(members.All(log.Cluster.IsActive), $"step {step}");
            Assert.Equal(members.Count(member => member == id), log.Topics.RolesOf(id).InSync);
        }
    }

    private static ControllerHarness Create(int turn, bool elr = true)
    {
        var settings = new Dictionary<string, string> { ["min.insync.replicas"] = "2" };
        ControllerHarness cluster = new ControllerHarness(settings, elr: elr, turn: turn).WithBrokers(3);
        cluster.Assign("t", [.. Enumerable.Repeat<int[]>([1, 2, 3], 6)]);
        return cluster;
    }

    private static void FenceAllBut(ControllerHarness cluster, int[] alive)
    {
        cluster.Now = cluster.Now.PlusMs(60_000);
        foreach (int id in alive) cluster.Heartbeat(id);
        cluster.Append(cluster.Controller.Brokers.FenceStale(cluster.Now));
        cluster.RunSweeps();
    }

    private void Fence(int id, int turns = int.MaxValue)
    {
        _cluster.Append(Brokers.FenceEnded(id));
        _cluster.RunSweeps(turns);
    }

    private ControllerResult<BrokerRegistrationResponse> Register(int id = 1, ulong incarnation = 2) =>
        Brokers.Register(_cluster.Registration(id, incarnation), 4, _cluster.NextOffset, _cluster.Now);

    /// <summary>Broker 2 asks to have broker 1 in the ISRs of the first partitions again.</summary>
    private AlterPartitionResponse Rejoin(int partitions)
    {
        var proposals = Topic.Partitions.Take(partitions).Select(static (partition, index) => new AlterPartitionRequestPartition
        {
            PartitionIndex = index, LeaderEpoch = partition.LeaderEpoch, PartitionEpoch = partition.PartitionEpoch, NewIsr = [1, 2, 3],
        });
        var request = new AlterPartitionRequest { BrokerId = 2, BrokerEpoch = _cluster.Image.Cluster.Broker(2)!.Epoch };
        request.Topics.Add(new() { TopicId = Topic.Id, Partitions = [.. proposals] });
        return _cluster.Do(_cluster.Controller.Topics.AlterPartition(request, 2));
    }
}
