using Microsoft.Extensions.Logging;
using Sluice.Metadata.Images;
using Sluice.Server.Settings;
using Sluice.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>Whole nodes report their load, and carry out the moves of the controller.</summary>
public sealed class AutoBalanceTests
{
    private const int Partitions = 8;
    private const string Enable = "sluice.balance.enable";
    private const string Balanced = "sluice.balance.brokers";

    private static readonly string Value = new('x', 200_000);

    private readonly SteppedCluster _cluster = new(
        4, seed: 1, properties: [("sluice.balance.dead.broker.ms", "15000")],
        rolesOf: static id => id <= 3 ? ProcessRoles.Broker | ProcessRoles.Controller : ProcessRoles.Broker);

    public AutoBalanceTests()
    {
        _cluster.Log.Level = LogLevel.Information;
        foreach (SteppedMember member in _cluster.Members.Take(3)) member.Start();
        ClusterFixture.WaitForBrokers(_cluster);
        Connect(1).CreateTopic("t", Partitions, replicas: 3);
        for (int i = 0; i < Partitions; i++) Assert.Equal(0, ConnectToLeader(i).Produce("t", i, Batches.Of(Value)).ErrorCode);
        _cluster.Members[3].Start();
        ClusterFixture.WaitForBrokers(_cluster);
    }

    private MetadataImage Image => _cluster.Leader?.Metadata!.Image ?? MetadataImage.Empty;

    [Fact]
    [TakesEffect(Enable, Balanced)]
    [Trait("Category", "Slow")]
    public void A_new_broker_is_filled_once_that_is_turned_on_and_a_dead_controller_is_replaced()
    {
        Assert.False(_cluster.RunUntil(() => Image.Topics.CountReplicas(4) > 0, maxMs: 15_000));

        Assert.Equal(ErrorCode.None, Connect(4).AlterBrokers((Enable, "true"), (Balanced, "1,2,3,4")));
        Assert.False(_cluster.RunUntil(() => Image.Topics.CountReplicas(4) > 0, maxMs: 15_000));
        Assert.Equal(ErrorCode.None, Connect(4).AlterBrokers((Balanced, null)));
        WaitUntilBalanced([1, 2, 3, 4]);
        Assert.Contains(_cluster.Log.Lines, static line => line.Contains("with 1 MiB to copy", StringComparison.Ordinal));

        SteppedMember dead = _cluster.Leader!;
        dead.Kill();
        WaitUntilBalanced([.. Enumerable.Range(1, 4).Where(id => id != dead.Id)]);
        for (int i = 0; i < Partitions; i++) Assert.Equal(Value, Assert.Single(ConnectToLeader(i).ReadAll("t", i)).Value);
    }

    [Fact]
    public void A_disk_that_fills_up_gives_replicas_away()
    {
        Connect(4).AlterBrokers((Enable, "true"), (Balanced, "1,2,3,4"), ("log.segment.delete.delay.ms", "1000"));
        _cluster.Members[0].Disk.CapacityBytes = _cluster.Members[0].Disk.UsedBytes * 100 / 85;

        Assert.True(_cluster.RunUntil(() => Image.Topics.CountReplicas(1) < Partitions), string.Join('\n', _cluster.Log.Lines));
        Assert.Equal(Partitions, Image.Topics.CountReplicas(2));
    }

    [Fact]
    public void Leaders_that_get_all_the_writes_are_spread()
    {
        Connect(4).AlterBrokers((Enable, "true"), (Balanced, "1,2,3,4"));
        int[] busy = [.. Enumerable.Range(0, Partitions).GroupBy(LeaderOf).First(static led => led.Count() == 3)];

        for (int i = 0; i < 30; i++) Assert.Equal(0, ConnectToLeader(busy[i % 3]).Produce("t", busy[i % 3], Batches.Of(Value)).ErrorCode);

        Assert.True(_cluster.RunUntil(() => busy.DistinctBy(LeaderOf).Count() == 3), string.Join('\n', _cluster.Log.Lines));
        Assert.Equal(0, Image.Topics.CountReplicas(4));

        int LeaderOf(int partition) => Image.Topics.Partition("t", partition)!.Leader;
    }

    private void WaitUntilBalanced(int[] brokers)
    {
        string expected = string.Join(',', brokers);
        bool isBalanced = _cluster.RunUntil(() => Image.Configs.Value(ConfigResource.ClusterDefault, Balanced) == expected);
        Assert.True(isBalanced, string.Join('\n', _cluster.Log.Lines));
        Assert.All(brokers, id => Assert.Equal(3 * Partitions / brokers.Length, Image.Topics.CountReplicas(id)));
    }

    private SteppedClient Connect(int id) => _cluster.Members[id - 1].Connect();

    private SteppedClient ConnectToLeader(int partition)
    {
        SteppedMember leader = _cluster.Members[Image.Topics.Partition("t", partition)!.Leader - 1];
        leader.RunUntil(() => leader.Broker!.View.Topics.Find("t")?[partition]?.Leader is not null);
        return leader.Connect();
    }
}
