using Sluice.Base;
using Sluice.Metadata.Balancing;
using Xunit;

namespace Sluice.Tests.Metadata.Balancing;

public sealed class ReplicationFactorPlannerTests
{
    [Fact]
    public void A_topic_of_one_broker_gets_a_replica_in_each_rack_and_even_shares_of_replicas_and_leaders()
    {
        PlannedPartition[] partitions = [.. Enumerable.Range(0, 12).Select(static index => Partition(index, 1))];

        BalancePlan plan = Plan(Brokers("abcbc"), partitions, factor: 3);

        Assert.All(plan.Moves, static move => Assert.Equal("abc", string.Concat(move.To.Select(static id => "abcbc"[id - 1]).Order())));
        Dictionary<int, BrokerLoad> loads = BrokerLoad.After(partitions, plan.Moves);
        Assert.Equal([12, 6, 6, 6, 6], loads.OrderBy(static load => load.Key).Select(static load => load.Value.Replicas));
        Assert.All(loads.Values, static load => Assert.InRange(load.Leaders, 2, 3));
    }

    [Fact]
    public void The_leaders_of_each_topic_are_spread_also_after_a_larger_topic()
    {
        PlannedPartition[] partitions =
        [
            .. Enumerable.Range(0, 50).Select(static index => new PlannedPartition(new("__large", index), [1], 0)),
            .. Enumerable.Range(0, 3).Select(static index => Partition(index, 1)),
        ];

        BalancePlan plan = Plan(Brokers("abc"), partitions, factor: 3, isr: [1]);

        Assert.Equal([1, 2, 3], plan.Moves.TakeLast(3).Select(static move => move.To[0]).Order());
    }

    [Theory]
    [InlineData("abc", new[] { 3 }, 1, new[] { 3 })]
    [InlineData("aab", new[] { 1, 2 }, 2, new[] { 1, 2 })]
    [InlineData("aab", new[] { 1, 2, 3 }, 2, new[] { 1, 3 })]
    [InlineData("abc", new[] { 1, 2, 3 }, 1, new[] { 1 })]
    public void Lowering_keeps_replicas_in_sync_before_racks_and_racks_before_the_leader(string racks, int[] isr, int factor, int[] kept) =>
        Assert.Equal(kept, Assert.Single(Plan(Brokers(racks), [Partition(0, 1, 2, 3)], factor, isr).Moves).To);

    [Fact]
    public void A_partition_without_a_leader_stops_the_plan() =>
        Assert.Contains("t-0 has no leader", Plan(Brokers("abc"), [Partition(0, 1, 2)], 1, isr: []).Obstacle, StringComparison.Ordinal);

    [Fact]
    public void Brokers_that_can_take_nothing_are_named_and_nothing_moves()
    {
        PlannedBroker[] brokers =
        [
            new(1), new(2, Role: PlannedBrokerRole.Fenced), new(3, Role: PlannedBrokerRole.Cordoned), new(4, Disk: new(1000, 800)),
        ];

        BalancePlan plan = Plan(brokers, [Partition(0, 1), Partition(1, 1)], factor: 2);

        Assert.Empty(plan.Moves);
        Assert.StartsWith(
            "t-1 cannot have 2 replicas: broker 2 is down, broker 3 is cordoned, broker 4 has no room.", plan.Obstacle,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Any_plan_only_adds_or_only_removes_and_keeps_as_much_of_the_ISR_as_fits()
    {
        var random = new Prng(78);
        for (int round = 0; round < 300; round++)
        {
            PlannedBroker[] brokers = Brokers(string.Concat(Enumerable.Range(0, 6).Select(_ => "abc"[random.NextInt(3)])));
            int[] replicas = [.. Enumerable.Range(1, 6).OrderBy(_ => random.NextInt(100)).Take(1 + random.NextInt(5))];
            int[] isr = [.. replicas.OrderBy(_ => random.NextInt(100)).Take(1 + random.NextInt(replicas.Length))];
            int factor = 1 + random.NextInt(6);

            int[] after = Plan(brokers, [Partition(0, replicas)], factor, isr).Moves.SingleOrDefault()?.To ?? replicas;

            Assert.Equal(factor, after.Distinct().Count());
            Assert.Equal(Math.Min(factor, replicas.Length), after.Intersect(replicas).Count());
            Assert.Equal(Math.Min(factor, isr.Length), after.Intersect(isr).Count());
        }
    }

    private static PlannedBroker[] Brokers(string racks) =>
        [.. racks.Select(static (rack, index) => new PlannedBroker(index + 1, $"{rack}"))];

    private static PlannedPartition Partition(int index, params int[] replicas) => new(new("t", index), replicas, Bytes: 100);

    private static BalancePlan Plan(PlannedBroker[] brokers, PlannedPartition[] partitions, int factor, int[]? isr = null) =>
        ReplicationFactorPlanner.Plan(brokers, partitions, _ => factor, name => isr ?? partitions[name.Partition].Replicas);
}
