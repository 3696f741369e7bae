using Sluice.Metadata.Balancing;
using Xunit;

namespace Sluice.Tests.Metadata.Balancing;

/// <summary>One broker, whose disks have 100 GiB. Each replica has 4 GiB.</summary>
public sealed class DirectoryLevellingTests
{
    private const long GiB = 1L << 30;

    private static readonly BalancePlan Nothing = new([], Obstacle: null);

    [Fact]
    public void A_new_disk_gets_its_share_and_the_next_plan_is_empty_although_the_old_copies_still_take_space()
    {
        DirectoryMove[] moves = Plan(Disk("a", 4), Disk("b", 18), Disk("c", 0));

        Assert.Equal([("b", "a", 3), ("b", "c", 7)], Count(moves));
        Assert.Empty(Plan(Disk("a", 7), Disk("b", 8, otherGiB: 40), Disk("c", 7)));
    }

    [Fact]
    public void A_disk_of_twice_the_size_gets_twice_as_much()
    {
        PlannedDirectory large = Disk("b", 0) with { Disk = new PlannedDisk(200 * GiB, 0) };
        Assert.Equal([("a", "b", 10)], Count(Plan(Disk("a", 15), large)));
    }

    [Fact]
    public void Nothing_moves_between_directories_on_one_file_system() => Assert.Empty(Plan(Disk("a", 10), Disk("b", 0, otherGiB: 40)));

    [Fact]
    public void A_cordoned_disk_gets_nothing() => Assert.Empty(Plan(Disk("a", 10), Disk("b", 0) with { IsCordoned = true }));

    [Fact]
    public void No_disk_is_filled_so_far_that_it_would_give_replicas_away() =>
        Assert.Equal([("a", "b", 1)], Count(Plan(Disk("a", 24), Disk("b", 17))));

    [Fact]
    public void Replicas_that_move_anyway_count_where_they_will_be_and_are_not_moved_again()
    {
        var plan = new BalancePlan([new ReplicaMove(new PlannedPartition(new("a", 0), [1], 4 * GiB), [2])], Obstacle: null)
        {
            DirectoryMoves = [new DirectoryMove(1, new("a", 1), "a", "b", 4 * GiB)],
        };

        DirectoryMove[] moves = DirectoryLevelling.Plan([Broker(Disk("a", 5), Disk("b", 0))], plan, underWay: []);

        Assert.Equal(new TopicPartition("a", 2), Assert.Single(moves).Partition);
    }

    private static DirectoryMove[] Plan(params PlannedDirectory[] disks) => DirectoryLevelling.Plan([Broker(disks)], Nothing, underWay: []);

    private static PlannedBroker Broker(params PlannedDirectory[] disks) => new(1) { Directories = disks };

    private static (string From, string To, int Replicas)[] Count(DirectoryMove[] moves) =>
        [.. moves.CountBy(static move => (move.From, move.To)).Select(static pair => (pair.Key.From, pair.Key.To, pair.Value)).Order()];

    private static PlannedDirectory Disk(string path, int replicas, int otherGiB = 0) => new(
        path, new PlannedDisk(100 * GiB, ((4 * replicas) + otherGiB) * GiB),
        Enumerable.Range(0, replicas).ToDictionary(index => new TopicPartition(path, index), static _ => 4 * GiB));
}
