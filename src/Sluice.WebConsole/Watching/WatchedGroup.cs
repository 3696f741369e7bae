namespace Sluice.WebConsole.Watching;

/// <summary>A group with its committed offsets, which are sorted by partition.</summary>
internal sealed record WatchedGroup(GroupListing Listing, int? Members, GroupPosition[] Positions)
{
    private static readonly Comparer<GroupPosition> ByPartition =
        Comparer<GroupPosition>.Create(static (one, other) => one.Partition.CompareTo(other.Partition));

    /// <summary>The partitions that a member holds without a committed offset. Once measured, only those that have records.</summary>
    public TopicPartition[] Uncommitted { get; set; } = [];

    public static WatchedGroup Create(GroupListing listing, int? members, IEnumerable<TopicPartitionOffset> offsets) =>
        new(listing, members, [.. offsets.Select(static one => new GroupPosition(one.TopicPartition, one.Offset)).Order(ByPartition)]);

    /// <summary>A share group has start offsets instead. Its lags leave out the later records that are done.</summary>
    public static WatchedGroup Create(GroupListing listing, int? members, IEnumerable<ShareGroupOffset> offsets) => new(
        listing, members, [.. from one in offsets where !one.Start.IsSpecial select new GroupPosition(one.Partition, one.Start, one.Lag)]);

    public GroupPosition? Find(TopicPartition partition) =>
        Array.BinarySearch(Positions, new GroupPosition(partition, 0), ByPartition) is >= 0 and int index ? Positions[index] : null;

    public WatchedGroup WithMembers(IReadOnlyList<GroupMember> members) => this with
    {
        Members = members.Count,
        Uncommitted = [.. members.SelectMany(static member => member.Partitions).Distinct().Where(partition => Find(partition) is null)],
    };

    public WatchedGroup InTopic(string topic) => this with
    {
        Positions = Array.FindAll(Positions, one => one.Partition.Topic == topic),
        Uncommitted = Array.FindAll(Uncommitted, partition => partition.Topic == topic),
    };

    public GroupRow ToRow(long now)
    {
        long? known = Positions.Any(static one => one.Lag is not null) ? Positions.Sum(static one => one.Lag) : null;
        double? seconds = Positions.Any(static one => one.Lag > 0)
            ? Positions.Max(one => one.Lag > 0 ? one.GetLagSeconds(now) : null)
            : Positions.Max(one => one.GetLagSeconds(now));
        int topics = Positions.DistinctBy(static one => one.Partition.Topic).Count();
        var row = new GroupRow(Listing.Id, Listing.Kind.ToString(), Listing.State.ToString(), Members, topics, known, seconds);
        if (Uncommitted.Length == 0) return row;
        return known > 0 ? row with { LagAtLeast = known } : row with { Lag = null, LagSeconds = null, LagAtLeast = 0 };
    }
}
