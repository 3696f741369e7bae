using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.Balancing;

/// <summary>When the controller moves replicas by itself, with the default times. The test plays the brokers.</summary>
public sealed class BalanceDecisionsTests
{
    private const long GiB = 1L << 30;

    private readonly ControllerHarness _harness = new(new Dictionary<string, string> { ["sluice.balance.enable"] = "true" });
    private readonly SortedSet<int> _running = [];
    private readonly Dictionary<int, long> _otherFiles = [];
    private readonly HashSet<string> _said = [];
    private Func<int, long> _bytesOf = static _ => GiB;
    private readonly List<BrokerHeartbeatResponseLogDirMove> _directoryMoves = [];
    private List<BrokerHeartbeatRequestLogDir>? _directoriesOfFirst;
    private int[] _busy = [];
    private int[] _silentVoters = [];
    private int _mute;
    private bool _areCopiesStalled;

    public BalanceDecisionsTests()
    {
        Start(1, 2, 3, 4, 5);
        _harness.Create("t", partitions: 20, replicas: 3);
        Pass(minutes: 20);
        _harness.Log.Clear();
    }

    private TopicImage Topic => _harness.Image.Topics.Find("t")!;

    private int Copies => _harness.Log.Sum(static record => (record.Message as PartitionChangeRecord)?.AddingReplicas?.Count ?? 0);

    [Fact]
    public void A_new_broker_is_filled_after_five_calm_minutes_with_two_copies_at_a_time()
    {
        Start(6);
        Pass(minutes: 4);
        Assert.Equal(0, Copies);
        _areCopiesStalled = true;
        Pass(minutes: 10);
        Assert.Equal(2, Copies);
        _areCopiesStalled = false;
        Pass(minutes: 10);
        Assert.Equal((10, 10), (Copies, Replicas(6)));
        Assert.All(Topic.Partitions, static partition => Assert.Equal(partition.PreferredReplica, partition.Leader));
        AssertSaid("The load is spread over the brokers 1,2,3,4,5,6.");
    }

    [Fact]
    public void The_next_controller_finishes_what_is_half_done()
    {
        BeginToFill(6);
        _harness.FailOver();
        Pass(minutes: 20);
        Assert.Equal((10, 10), (Copies, Replicas(6)));
    }

    [Fact]
    public void Neither_changing_sizes_nor_a_new_controller_undo_what_an_operator_has_placed()
    {
        for (int i = 0; i < 10; i++) Reassign(i, 1, 2, 3);
        int copies = Copies;
        _bytesOf = static partition => partition < 3 ? 9 * GiB : GiB;
        Pass(minutes: 30);
        _harness.FailOver();
        Pass(minutes: 30);
        Assert.Equal(copies, Copies);
    }

    [Fact]
    public void Dead_brokers_are_replaced_one_after_the_other_and_filled_again_if_they_return()
    {
        _harness.Assign("lonely", [5]);
        _running.Remove(5);
        Pass(minutes: 14);
        Assert.Equal(0, Copies);
        Pass(minutes: 10);
        Assert.Equal(0, Replicas(5));
        AssertSaid("Broker 5 has been away");
        _running.Remove(4);
        Pass(minutes: 30);
        Assert.All(Topic.Partitions, static partition => Assert.Equal([1, 2, 3], partition.Isr.Order()));
        Start(4);
        Pass(minutes: 20);
        Assert.Equal(15, Replicas(4));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Moves_to_a_broker_that_dies_get_another_target(bool failsOver)
    {
        BeginToFill(6);
        _running.Remove(6);
        if (failsOver) _harness.FailOver();
        Pass(minutes: 30);
        Assert.All(Topic.Partitions, static partition => Assert.Equal((3, 3), (partition.Replicas.Length, partition.Isr.Length)));
    }

    [Theory]
    [InlineData(4)]
    [InlineData(100)]
    public void Nothing_moves_while_another_broker_or_controller_is_away_too(int other)
    {
        _running.ExceptWith([5, other]);
        _silentVoters = [other];
        Start(6);
        Pass(minutes: 60);
        Assert.Equal(0, Copies);
        AssertSaid("several nodes are away");
    }

    [Fact]
    public void Nothing_moves_during_a_rolling_restart()
    {
        Start(6);
        for (int id = 1; id <= 6; id++)
        {
            Pass(minutes: 4);
            _running.Remove(id);
            Pass(minutes: 8);
            Start(id);
        }
        Assert.Equal(0, Copies);
    }

    [Fact]
    public void Nothing_moves_while_a_restarted_broker_catches_up()
    {
        _running.Remove(1);
        Pass(minutes: 1);
        _areCopiesStalled = true;
        Start(1, 6);
        Pass(minutes: 14);
        Assert.Equal(0, Copies);
    }

    [Fact]
    public void The_reassignment_of_an_operator_is_left_alone_even_if_its_target_is_dead()
    {
        int index = Topic.Partitions.Index().First(static one => !one.Item.Replicas.Contains(5)).Index;
        _running.Remove(5);
        Reassign(index, 5);
        Pass(minutes: 30);
        Assert.Equal(5, Assert.Single(Topic.Partitions[index].AddingReplicas));
        Assert.Equal(1, Replicas(5));
    }

    [Fact]
    public void A_plan_stops_when_an_operator_reassigns_a_partition()
    {
        BeginToFill(6);
        Reassign(19, [.. Topic.Partitions[19].Replicas.Reverse()]);
        Pass(minutes: 4);
        Assert.Equal(2, Copies);
    }

    [Fact]
    public void The_replicas_of_a_dead_broker_do_not_fill_the_other_disks()
    {
        _running.Remove(5);
        foreach (int broker in _running) _otherFiles[broker] = 72 * GiB;
        Pass(minutes: 60);
        Assert.All(_running, broker => Assert.InRange(72 + Replicas(broker), 84, 85));
        AssertSaid("Broker 5 cannot be emptied");
    }

    [Fact]
    public void A_full_disk_is_relieved_and_gets_nothing_back_when_it_has_room_again()
    {
        _otherFiles[1] = 70 * GiB;
        Pass(minutes: 20);
        _otherFiles.Clear();
        Pass(minutes: 30);
        Assert.Equal((7, 5), (Copies, Replicas(1)));
        AssertSaid("The disk of broker 1 is more than 80 % full.");
    }

    [Fact]
    public void Nothing_moves_in_a_cluster_with_a_broker_of_Apache_Kafka()
    {
        Start(_mute = 6);
        Pass(minutes: 30);
        Assert.Equal(0, Copies);
        AssertSaid("broker 6 has not told its load");
    }

    [Theory]
    [InlineData(DemotedBrokers.DrainedSetting, "drained")]
    [InlineData(DemotedBrokers.SickSetting, "demoted")]
    public void A_new_broker_is_filled_only_when_it_is_no_longer_demoted(string setting, string word)
    {
        Start(6);
        _harness.Append([ClusterSetting.Record(setting, "6")]);
        Pass(minutes: 30);
        Assert.Equal(0, Copies);
        AssertSaid($"The load is not spread while broker 6 is {word}.");
        _harness.Append([ClusterSetting.Record(setting, null)]);
        Pass(minutes: 20);
        Assert.Equal(10, Replicas(6));
    }

    [Fact]
    public void A_plan_stops_when_its_target_is_drained()
    {
        BeginToFill(6);
        _harness.Append([ClusterSetting.Record(DemotedBrokers.DrainedSetting, "6")]);
        Pass(minutes: 30);
        Assert.Equal(2, Copies);
        AssertSaid("while broker 6 is drained");
    }

    [Fact]
    public void A_drained_broker_is_not_taken_for_dead_however_long_it_is_away()
    {
        _harness.Append([ClusterSetting.Record(DemotedBrokers.DrainedSetting, "5")]);
        _running.Remove(5);
        Pass(minutes: 60);
        Assert.Equal(0, Copies);
        AssertSaid("broker 5 is drained and away");
    }

    [Fact]
    public void A_dead_broker_is_replaced_by_others_than_the_drained_one()
    {
        int before = Replicas(4);
        _harness.Append([ClusterSetting.Record(DemotedBrokers.DrainedSetting, "4")]);
        _running.Remove(5);
        Pass(minutes: 40);
        Assert.Equal((before, 0), (Replicas(4), Replicas(5)));
    }

    [Fact]
    public void Busy_leaders_are_spread_once_without_a_copy_but_not_for_a_burst()
    {
        int[] ofFirst = [.. Enumerable.Range(0, 20).Where(index => Topic.Partitions[index].Leader == 1)];
        _busy = ofFirst;
        Pass(minutes: 4);
        _busy = [];
        Pass(minutes: 10);
        Assert.Empty(_harness.Log);

        _busy = ofFirst;
        Pass(minutes: 7);
        Assert.Equal((4, 0), (ofFirst.Select(index => Topic.Partitions[index].Leader).Distinct().Count(), Copies));

        _harness.Log.Clear();
        Pass(minutes: 40);
        Assert.Empty(_harness.Log);
        Assert.Empty(_harness.Controller.Topics.ElectPreferredLeaders());
    }

    [Fact]
    public void A_broker_with_one_full_disk_is_told_to_use_its_other_disk_and_again_only_after_a_pause()
    {
        _directoriesOfFirst =
        [
            new() { Path = "/a", TotalBytes = 20 * GiB, UsableBytes = 3 * GiB },
            new() { Path = "/b", TotalBytes = 80 * GiB, UsableBytes = 80 * GiB },
        ];
        Pass(minutes: 5);
        Assert.Equal(["/b", "/b"], _directoryMoves.Select(static move => move.Path));
        Pass(minutes: 4);
        Assert.Equal((4, 0), (_directoryMoves.Count, Copies));
    }

    private void AssertSaid(string text) => Assert.Contains(_said, line => line.Contains(text, StringComparison.Ordinal));

    private int Replicas(int broker) => Topic.Partitions.Count(partition => partition.Replicas.Contains(broker));

    private void BeginToFill(int broker)
    {
        Start(broker);
        _areCopiesStalled = true;
        Pass(minutes: 7);
        Assert.Equal(2, Copies);
        _areCopiesStalled = false;
    }

    private void Start(params int[] brokers)
    {
        foreach (int id in brokers)
        {
            BrokerRegistrationRequest request = _harness.Registration(id, incarnation: (ulong)_harness.NextOffset);
            _harness.Do(_harness.Controller.Brokers.Register(request, 4, _harness.NextOffset, _harness.Now));
            _harness.Heartbeat(id);
            _running.Add(id);
        }
    }

    private void Reassign(int partition, params int[] replicas) => _harness.Do(_harness.Controller.Topics.AlterReassignments(
        new() { Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = partition, Replicas = [.. replicas] }] }] }));

    private void Pass(int minutes)
    {
        BalanceDecisions balance = _harness.Controller.Balance;
        for (int turn = 0; turn < minutes * 4; turn++)
        {
            _harness.Now = _harness.Now.PlusMs(15_000);
            foreach (int id in _running) SendHeartbeat(id);
            _harness.Append(_harness.Controller.Brokers.FenceStale(_harness.Now));
            for (int i = 0; i < Topic.Partitions.Length && !_areCopiesStalled; i++) CatchUp(i, Topic.Partitions[i]);
            _harness.Append(balance.Advance(_harness.Now));
            if (balance.BeginSurvey(_silentVoters, _harness.Now) is { } survey) balance.OnVerdict(survey, survey.Decide());
            _said.Add(balance.Status ?? "");
        }
    }

    private void SendHeartbeat(int id)
    {
        List<BrokerHeartbeatRequestReplicaSize> sizes =
        [
            .. from one in Topic.Partitions.Index()
               where one.Item.Replicas.Contains(id)
               select new BrokerHeartbeatRequestReplicaSize
               {
                   TopicId = Topic.Id, PartitionIndex = one.Index, Bytes = _bytesOf(one.Index), LogDir = 0,
                   BytesPerSecond = one.Item.Leader == id && _busy.Contains(one.Index) ? 1_000_000 : 0,
               },
        ];
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = id,
            BrokerEpoch = _harness.Image.Cluster.Broker(id)!.Epoch,
            CurrentMetadataOffset = _harness.NextOffset,
            ReplicaSizes = id == _mute ? null : sizes,
            LogDirs = id == 1 ? _directoriesOfFirst : null,
            TotalBytes = 100 * GiB,
            UsableBytes = (100 * GiB) - _otherFiles.GetValueOrDefault(id) - sizes.Sum(static size => size.Bytes),
        };
        var result = _harness.Controller.Brokers.Heartbeat(request, _harness.NextOffset, _harness.Now);
        _harness.Do(result);
        _directoryMoves.AddRange(result.Response.LogDirMoves ?? []);
    }

    private void CatchUp(int index, PartitionImage partition)
    {
        List<int> inSync = [.. partition.Isr.Union(partition.Replicas.Where(_running.Contains))];
        if (inSync.Count == partition.Isr.Length) return;
        var change = new PartitionChange(_harness.Controller.View, "t", Topic.Id, index, partition) { TargetIsr = inSync };
        if (change.Build() is { } record) _harness.Append([record]);
    }
}
