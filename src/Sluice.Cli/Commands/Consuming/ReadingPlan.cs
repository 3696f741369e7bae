using Sluice.Cli.Commands.Lookups;

namespace Sluice.Cli.Commands.Consuming;

/// <summary>Where <c>sluice consume</c> begins and ends in each partition.</summary>
/// <param name="Starts">The first offsets to read: those of the group, or else those of <c>--from</c>.</param>
/// <param name="Ends">The first offsets not to read, or null if there is no end.</param>
/// <param name="HasGroupOffsets">True if the group has an offset for one of the partitions.</param>
internal sealed record ReadingPlan(
    IReadOnlyDictionary<TopicPartition, long> Starts, IReadOnlyDictionary<TopicPartition, long>? Ends, bool HasGroupOffsets)
{
    /// <summary>The number of offsets to pass, or null if there is no end. Not every offset has a record.</summary>
    public long? Length => Ends?.Sum(end => Math.Max(0, end.Value - Starts[end.Key]));

    /// <summary>Asks the cluster for the offsets.</summary>
    public static async Task<ReadingPlan> FindAsync(
        IAdminClient admin, TopicPartition[] partitions, Position from, Position? until, string? group, IsolationLevel isolation)
    {
        IReadOnlyList<FoundPosition> first = await from.FindAsync(admin, partitions, isolation);
        var starts = first.ToDictionary(static one => one.Partition, static one => one.Offset);
        Dictionary<TopicPartition, long>? ends = until is null ? null
            : until == Position.End ? first.ToDictionary(static one => one.Partition, static one => one.End)
            : (await until.FindAsync(admin, partitions, isolation)).ToDictionary(static one => one.Partition, static one => one.Offset);
        IReadOnlyList<TopicPartitionOffset> committed = group is null ? [] : await admin.ListGroupOffsetsAsync(group, partitions);
        foreach (TopicPartitionOffset one in committed) starts[one.TopicPartition] = one.Offset.Value;
        return new ReadingPlan(starts, ends, committed.Count > 0);
    }

    /// <summary>Returns the starts of the partitions that have something to read.</summary>
    public IEnumerable<TopicPartitionOffset> FindUnread() =>
        from start in Starts
        where !IsBeyondEnd(start.Key, start.Value)
        select new TopicPartitionOffset(start.Key.Topic, start.Key.Partition, start.Value);

    /// <summary>True if this offset and all after it are not to be read. That holds for all of a partition that was added later.</summary>
    public bool IsBeyondEnd(TopicPartition partition, long offset) => Ends is not null && offset >= Ends.GetValueOrDefault(partition);
}
