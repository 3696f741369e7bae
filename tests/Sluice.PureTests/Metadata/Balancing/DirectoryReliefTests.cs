using Sluice.Metadata.Balancing;
using Xunit;

namespace Sluice.Tests.Metadata.Balancing;

/// <summary>Disks have 100 GiB. Broker 1 has eight replicas of 10 GiB in /a, which is 86 % full.</summary>
public sealed class DirectoryReliefTests
{
    private const long GiB = 1L << 30;

    private static readonly PlannedPartition[] Partitions =
        [.. Enumerable.Range(0, 8).Select(static index => new PlannedPartition(new("t", index), [1], 10 * GiB))];

    private static readonly PlannedDirectory Full = Disk("/a", 86, Partitions);

    [Fact]
    public void A_full_disk_gives_to_the_emptiest_disk_of_its_broker_and_nothing_crosses_the_network()
    {
        BalancePlan plan = Plan(Broker(1, Full, Disk("/b", 40), Disk("/c", 1)), Broker(2, Disk("/a", 0)));

        Assert.Equal(new DirectoryMove(1, new("t", 0), "/a", "/c", 10 * GiB), Assert.Single(plan.DirectoryMoves));
        Assert.Empty(plan.Moves);
    }

    [Theory]
    [InlineData(70, false)]
    [InlineData(1, true)]
    public void It_gives_to_another_broker_if_the_other_disk_has_no_room_or_is_cordoned(int used, bool isCordoned)
    {
        BalancePlan plan = Plan(Broker(1, Full, Disk("/b", used) with { IsCordoned = isCordoned }), Broker(2, Disk("/a", 0)));

        Assert.Equal([2], Assert.Single(plan.Moves).To);
        Assert.Empty(plan.DirectoryMoves);
    }

    [Fact]
    public void A_replica_stays_if_it_fits_the_sum_of_a_brokers_disks_but_none_of_them() =>
        Assert.Empty(Plan(Broker(1, Full, Disk("/b", 70)), Broker(2, Disk("/a", 68), Disk("/b", 68))).Moves);

    [Fact]
    public void A_move_that_is_under_way_counts_as_done_for_the_next_plan_and_as_finished_only_in_its_target()
    {
        PlannedBroker broker =
            Broker(1, Full, Disk("/b", 3) with { Futures = new Dictionary<TopicPartition, long> { [new("t", 0)] = GiB } });
        DirectoryMove move = Assert.Single(DirectoryMove.ListUnderWay(broker));

        Assert.Empty(Plan(broker).DirectoryMoves);
        Assert.Equal(MoveState.Copying, move.Judge(broker.Directories));
        Assert.Equal(MoveState.Superseded, move.Judge([Full, Disk("/b", 1)]));
        Assert.Equal(MoveState.Superseded, move.Judge([Disk("/b", 1)]));
        Assert.Equal(MoveState.Finished, move.Judge([Disk("/a", 76), Disk("/b", 11, Partitions[0])]));
    }

    private static BalancePlan Plan(params PlannedBroker[] brokers) =>
        BalancePlanner.Plan(brokers, Partitions, BalanceGoal.RelieveFullDisks);

    private static PlannedDirectory Disk(string path, int used, params PlannedPartition[] replicas) =>
        new(path, new(100 * GiB, used * GiB), replicas.ToDictionary(static replica => replica.Partition, static replica => replica.Bytes));

    private static PlannedBroker Broker(int id, params PlannedDirectory[] disks) =>
        new(id, Disk: new(disks.Length * 100 * GiB, disks.Sum(static disk => disk.Disk.UsedBytes))) { Directories = disks };
}
