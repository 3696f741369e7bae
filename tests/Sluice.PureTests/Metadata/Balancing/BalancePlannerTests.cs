using Sluice.Base;
using Sluice.Metadata.Balancing;
using Sluice.Metadata.Images;
using Xunit;

namespace Sluice.Tests.Metadata.Balancing;

public sealed class BalancePlannerTests
{
    private const PlannedBrokerRole Leaving = PlannedBrokerRole.Leaving;
    private const PlannedBrokerRole Fenced = PlannedBrokerRole.Fenced;
    private const long GiB = 1L << 30;

    [Fact]
    public void A_balanced_cluster_stays_as_it_is() =>
        Assert.Empty(Plan(Brokers(1, 2, 3), [Partition(0, 10, 1, 2), Partition(1, 20, 2, 3), Partition(2, 30, 3, 1)]));

    [Fact]
    public void A_new_broker_gets_its_share_of_each_topic_and_not_only_the_empty_replicas()
    {
        PlannedPartition[] partitions = [.. Topic("orders", 12, GiB, 1), .. Topic("__consumer_offsets", 50, 0, 1)];
        Assert.Equal(new BrokerLoad(31, 31, 6 * GiB), BrokerLoad.After(partitions, Plan(Brokers(1, 2), partitions))[2]);
    }

    [Fact]
    public void A_disk_of_twice_the_size_gets_twice_the_bytes()
    {
        PlannedBroker[] brokers = [new(1, Disk: new(100 * GiB, 24 * GiB)), new(2, Disk: new(200 * GiB, 0))];
        PlannedPartition[] partitions =
            [.. Topic("orders", 12, GiB, 1), .. Enumerable.Range(0, 12).SelectMany(i => Topic($"{i}", 1, GiB, 1))];
        Assert.Equal(16 * GiB, Plan(brokers, partitions).Sum(static move => move.Bytes));
    }

    [Fact]
    public void Large_replicas_are_exchanged_for_small_ones_if_the_numbers_are_even()
    {
        PlannedPartition[] partitions = [Partition(0, 9 * GiB, 1), Partition(1, 9 * GiB, 1), Partition(2, GiB, 2), Partition(3, GiB, 2)];
        Assert.Equal(new BrokerLoad(2, 2, 10 * GiB), BrokerLoad.After(partitions, Plan(Brokers(1, 2), partitions))[2]);
    }

    [Theory]
    [InlineData(80, 10, 0)]
    [InlineData(85, 10, 10)]
    [InlineData(85, 72, 3)]
    public void A_full_disk_is_relieved_as_far_as_others_have_room(int used, int usedOfOther, int moved)
    {
        PlannedBroker[] brokers = [new(1, Disk: new(100 * GiB, used * GiB)), new(2, Disk: new(100 * GiB, usedOfOther * GiB))];
        Assert.Equal(moved, BalancePlanner.Plan(brokers, Topic("orders", 50, GiB, 1), BalanceGoal.RelieveFullDisks).Moves.Length);
    }

    [Fact]
    public void Brokers_that_share_a_nearly_full_disk_are_still_balanced()
    {
        var disk = new PlannedDisk(100 * GiB, 97 * GiB);
        Assert.Equal(6, Plan([new(1, Disk: disk), new(2, Disk: disk)], Topic("orders", 12, 1 << 20, 1)).Length);
    }

    [Fact]
    public void A_leaving_broker_does_not_overfill_another()
    {
        BalancePlan plan = BalancePlanner.Plan([new(1, Role: Leaving), new(2, Disk: new(10 * GiB, 0))], Topic("orders", 12, GiB, 1));
        Assert.Equal(9, plan.Moves.Length);
        Assert.Contains("no other broker has room", plan.Obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public void A_drained_broker_gets_neither_replicas_nor_leaderships()
    {
        PlannedBroker[] brokers = [new(1), new PlannedBroker(2).With(new DemotedBrokers([], [2])), new(3)];
        PlannedPartition[] partitions = [.. Topic("single", 6, GiB, 1), .. Topic("shared", 6, GiB, 1, 2)];
        Assert.Equal(new BrokerLoad(6, 0, 6 * GiB), BrokerLoad.After(partitions, Plan(brokers, partitions))[2]);
    }

    [Fact]
    public void A_broker_that_cannot_be_emptied_because_of_a_drain_says_so()
    {
        PlannedBroker[] brokers = [new(1, Role: Leaving), new PlannedBroker(2).With(new DemotedBrokers([], [2]))];
        string? obstacle = BalancePlanner.Plan(brokers, [Partition(0, GiB, 1)]).Obstacle;
        Assert.Contains("Broker 2 gets nothing while it is drained.", obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public void Replicas_in_one_rack_are_spread_over_two()
    {
        PlannedPartition[] partitions = [Partition(0, GiB, 1, 2)];
        Assert.Equal("0: 1,2 -> 1,3", Text(Assert.Single(Plan([new(1, "a"), new(2, "a"), new(3, "b")], partitions))));
    }

    [Fact]
    public void A_leaving_broker_loses_everything_and_the_others_share_it()
    {
        PlannedPartition[] partitions = [Partition(0, 1, 3, 1), Partition(1, 1, 1, 3), Partition(2, 1, 2, 3), Partition(3, 1, 4, 2)];
        ReplicaMove[] moves = Plan([.. Brokers(1, 2, 4), new(3, Role: Leaving)], partitions);
        PlannedPartition[] after = Apply(partitions, moves);
        Assert.Equal(3, moves.Sum(static move => move.Added.Length));
        Assert.Equal(0, Count(after, 3));
        Assert.Equal([2, 3, 3], new[] { 1, 2, 4 }.Select(id => Count(after, id)).Order());
    }

    [Fact]
    public void A_broker_that_cannot_be_emptied_is_an_error_that_names_the_partition()
    {
        BalancePlan refused =
            BalancePlanner.Plan([.. Brokers(1, 2), new(3, Role: Leaving), new(4, Role: Fenced)], [Partition(7, 1, 1, 2, 3)]);
        Assert.Equal(
            "Broker 3 cannot be emptied: topic-7 has 3 replicas, and no other broker is left for this one. "
            + "Add a broker first, or lower the replication factor with 'sluice topic alter TOPIC --replicas N'.",
            refused.Obstacle);
    }

    [Fact]
    public void Fenced_and_unknown_brokers_keep_what_they_have_and_get_nothing()
    {
        PlannedPartition[] partitions = [Partition(0, 1, 3), Partition(1, 1, 9), Partition(2, 1, 1), Partition(3, 1, 1)];
        ReplicaMove move = Assert.Single(Plan([.. Brokers(1, 2), new(3, Role: Fenced), new(4, Role: Fenced)], partitions));
        Assert.EndsWith(": 1 -> 2", Text(move), StringComparison.Ordinal);
    }

    [Fact]
    public void Replicas_stay_on_as_many_racks_even_if_brokers_then_have_more()
    {
        PlannedBroker[] brokers = [new(1, "a"), new(2, "a"), new(3, "b")];
        PlannedPartition[] partitions = [Partition(0, 1, 1, 3), Partition(1, 1, 2, 3), Partition(2, 1, 1, 3), Partition(3, 1, 2, 3)];
        ReplicaMove[] moves = Plan(brokers, partitions);
        Assert.All(moves, static move => Assert.Empty(move.Added));
    }

    [Fact]
    public void A_leaving_broker_is_replaced_in_a_rack_that_the_partition_would_lose()
    {
        PlannedBroker[] brokers = [new(1, "a"), new(2, "a"), new(3, "b", Leaving), new(4, "b")];
        PlannedPartition[] partitions = [Partition(0, 1, 1, 3), Partition(1, 1, 4, 1), Partition(2, 1, 2, 4)];
        ReplicaMove move = Assert.Single(Plan(brokers, partitions));
        Assert.Equal("0: 1,3 -> 1,4", Text(move));
    }

    [Fact]
    public void A_replica_moves_by_way_of_a_third_broker_if_racks_forbid_the_direct_way()
    {
        // The other replicas of broker 1's partitions are all in the rack of broker 4, which has one replica too few.
        PlannedBroker[] brokers = [new(1, "a"), new(2, "b"), new(3, "c"), new(4, "b"), new(5, "b"), new(6, "a")];
        PlannedPartition[] partitions =
        [
            Partition(0, 1, 1, 2), Partition(1, 1, 1, 2), Partition(2, 1, 1, 5),
            Partition(3, 1, 3, 6), Partition(4, 1, 6, 3), Partition(5, 1, 4, 5),
        ];
        PlannedPartition[] after = Apply(partitions, Plan(brokers, partitions));
        Assert.All(brokers, broker => Assert.Equal(2, Count(after, broker.Id)));
    }

    [Fact]
    public void Leaders_change_along_a_chain_without_copying_anything()
    {
        // Broker 1 leads two partitions and broker 3 none, but they share no partition.
        PlannedPartition[] partitions =
            [Partition(0, 9, 1, 2), Partition(1, 9, 1, 2), Partition(2, 9, 2, 3), Partition(3, 9, 4, 3, 5), Partition(4, 9, 5, 4)];
        ReplicaMove[] moves = Plan(Brokers(1, 2, 3, 4, 5), partitions);
        Assert.Equal(["0: 1,2 -> 2,1", "2: 2,3 -> 3,2"], moves.Select(Text));
        Assert.All(moves, static move => Assert.Equal(0, move.Bytes));
    }

    [Fact]
    public void Every_plan_for_a_random_cluster_keeps_the_rules_and_leaves_nothing_to_do() => ForSeeds(1000, static random =>
    {
        PlannedBroker[] brokers = RandomBrokers(random);
        PlannedPartition[] partitions = RandomPartitions(random, brokers);
        if (Below(random, 2) == 0)
            brokers = [.. brokers.Select(one => one with { Disk = RandomDisk(random, (1 + Below(random, 3)) * 400 * GiB) })];
        ReplicaMove[] moves = Plan(brokers, partitions);
        PlannedPartition[] after = Apply(partitions, moves);
        CheckReplicas(brokers, partitions, after);
        Assert.Equal(moves.Select(Text), Plan([.. brokers.Reverse()], partitions.Reverse()).Select(Text));
        Assert.Empty(Plan([.. brokers.Select(one => one with { Disk = DiskAfter(one) })], after).Select(Text));

        PlannedDisk DiskAfter(PlannedBroker one) =>
            one.Disk with { UsedBytes = one.Disk.UsedBytes + Bytes(after, one.Id) - Bytes(partitions, one.Id) };
    });

    [Fact]
    public void New_brokers_get_their_share_of_everything_and_little_more_is_copied() => ForSeeds(200, static random =>
    {
        int old = 3 + Below(random, 4);
        int[] ids = [.. Enumerable.Range(1, old + 1 + Below(random, 3))];
        PlannedPartition[] partitions =
        [
            .. from topic in Enumerable.Range(0, 4 + Below(random, 8))
               let megabytes = 1 + Below(random, 1000)
               from index in Enumerable.Range(0, old * (3 + Below(random, 4)))
               select new PlannedPartition(
                   new($"{topic}", index), [.. Enumerable.Range(index, 3).Select(i => 1 + i % old)],
                   (long)(megabytes + Below(random, megabytes)) << 20),
        ];
        ReplicaMove[] moves = Plan(Brokers(ids), partitions);
        PlannedPartition[] after = Apply(partitions, moves);
        Assert.InRange(ids.Max(id => Bytes(after, id)), 0, 1.15 * ids.Min(id => Bytes(after, id)));
        Assert.InRange(moves.Sum(static move => move.Bytes), 0, 1.25 * ids.Skip(old).Sum(id => Bytes(after, id)));

        // No step of a chain may make its topic less even, which can leave one more.
        Assert.InRange(Spread(id => after.Count(partition => partition.Replicas[0] == id)), 0, 2);
        foreach (var topic in after.GroupBy(static partition => partition.Partition.Topic))
        {
            Assert.InRange(Spread(id => Count([.. topic], id)), 0, 1);
            Assert.InRange(Spread(id => topic.Count(partition => partition.Replicas[0] == id)), 0, 1);
        }

        int Spread(Func<int, int> count) => ids.Max(count) - ids.Min(count);
    });

    private static void ForSeeds(int count, Action<Prng> check) =>
        Assert.All(Enumerable.Range(1, count), seed => check(new Prng((ulong)seed)));

    private static void CheckReplicas(PlannedBroker[] brokers, PlannedPartition[] before, PlannedPartition[] after)
    {
        Dictionary<int, PlannedBroker> byId = brokers.ToDictionary(static broker => broker.Id);
        foreach ((PlannedPartition old, PlannedPartition now) in before.Zip(after))
        {
            Assert.Equal(old.Replicas.Length, now.Replicas.Distinct().Count());
            if (old.IsPinned) Assert.Equal(old.Replicas, now.Replicas);
            else Assert.DoesNotContain(now.Replicas, id => byId[id].Role == Leaving);
            Assert.All(now.Replicas.Except(old.Replicas), id => Assert.Equal(PlannedBrokerRole.Active, byId[id].Role));
            Assert.DoesNotContain(old.Replicas.Except(now.Replicas), id => byId[id].Role == Fenced);
            int possible = Active(brokers).Select(static broker => broker.Rack).Distinct().Count();
            Assert.True(Racks(now) >= Math.Min(Racks(old), possible));
        }

        int Racks(PlannedPartition partition) => partition.Replicas.Select(id => byId[id].Rack).Distinct().Count();
    }

    private static PlannedBroker[] RandomBrokers(Prng random)
    {
        int count = 3 + Below(random, 7);
        int racks = Below(random, 4);
        return
        [
            .. Enumerable.Range(1, count).Select(id => new PlannedBroker(
                id, racks == 0 ? null : $"rack-{Below(random, racks)}",
                id <= 3 || Below(random, 2) == 0 ? PlannedBrokerRole.Active : (PlannedBrokerRole)Below(random, 4))),
        ];
    }

    /// <summary>Many are near the limits.</summary>
    private static PlannedDisk RandomDisk(Prng random, long bytes) => new(bytes, bytes / 100 * (65 + Below(random, 20)));

    private static PlannedPartition[] RandomPartitions(Prng random, PlannedBroker[] brokers) =>
    [
        .. Enumerable.Range(0, Below(random, 40)).Select(index => new PlannedPartition(
            new($"topic-{Below(random, 1 + Below(random, 8))}", index),
            [.. brokers.Select(static broker => broker.Id).OrderBy(_ => random.Next()).Take(1 + Below(random, 3))],
            Below(random, 3) * GiB / 50 * Below(random, 100), IsPinned: Below(random, 20) == 0)),
    ];

    private static ReplicaMove[] Plan(PlannedBroker[] brokers, IEnumerable<PlannedPartition> partitions) =>
        BalancePlanner.Plan(brokers, partitions).Moves;

    private static IEnumerable<PlannedPartition> Topic(string name, int partitions, long bytes, params int[] replicas) =>
        Enumerable.Range(0, partitions).Select(index => new PlannedPartition(new(name, index), replicas, bytes));

    private static long Bytes(PlannedPartition[] partitions, int broker) =>
        partitions.Where(partition => partition.Replicas.Contains(broker)).Sum(static partition => partition.Bytes);

    private static int Below(Prng random, int limit) => (int)(random.Next() % (ulong)limit);

    private static PlannedBroker[] Brokers(params int[] ids) => [.. ids.Select(static id => new PlannedBroker(id))];

    private static PlannedPartition Partition(int index, long bytes, params int[] replicas) =>
        new(new TopicPartition("topic", index), replicas, bytes);

    private static PlannedPartition[] Apply(PlannedPartition[] partitions, ReplicaMove[] moves) =>
        [.. partitions.Select(partition => moves.FirstOrDefault(move => move.From == partition) is { } move
            ? partition with { Replicas = move.To } : partition)];

    private static IEnumerable<PlannedBroker> Active(PlannedBroker[] brokers) =>
        brokers.Where(static broker => broker.Role == PlannedBrokerRole.Active);

    private static int Count(PlannedPartition[] partitions, int broker) =>
        partitions.Count(partition => partition.Replicas.Contains(broker));

    private static string Text(ReplicaMove move) =>
        $"{move.Partition.Partition}: {string.Join(',', move.From.Replicas)} -> {string.Join(',', move.To)}";
}
