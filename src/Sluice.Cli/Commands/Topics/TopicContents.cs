using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;

namespace Sluice.Cli.Commands.Topics;

/// <summary>How much is in the partitions of some topics. What cannot be read now is null, and so is a sum that would need it.</summary>
internal sealed class TopicContents(
    Dictionary<TopicPartition, long>? starts, Dictionary<TopicPartition, long>? ends, Dictionary<TopicPartition, long>? sizes)
{
    public static async Task<TopicContents> ReadAsync(CommandRun run, IAdminClient admin, IEnumerable<TopicDescription> topics)
    {
        Dictionary<TopicPartition, int> leaders =
            (from topic in topics
             from partition in topic.Partitions
             where partition.Leader is not null
             select KeyValuePair.Create(new TopicPartition(topic.Name, partition.Id), partition.Leader!.Value)).ToDictionary();
        if (leaders.Count == 0) return new TopicContents(null, null, null);
        admin = run.WithoutWaiting(admin);
        var readingStarts = run.TryReadAsync("first offsets", admin.ListOffsetsAsync(leaders.Keys, OffsetSpec.Earliest));
        var readingEnds = run.TryReadAsync("last offsets", admin.ListOffsetsAsync(leaders.Keys, OffsetSpec.Latest));
        var disks = await run.TryReadAsync("sizes", admin.DescribeReplicaLogDirectoriesAsync(leaders.Values, leaders.Keys)) ?? [];
        var (starts, ends) = (await readingStarts ?? [], await readingEnds ?? []);
        IEnumerable<Error?> errors = ends.Concat(starts).Select(static offset => offset.Error);
        run.WarnOfGaps("offsets and sizes", errors.Concat(disks.Select(static broker => broker.Error)));
        return new TopicContents(KeepKnown(starts), KeepKnown(ends), FindSizes(disks, leaders));
    }

    public long? GetStart(TopicPartition partition) => Find(starts, partition);

    public long? GetEnd(TopicPartition partition) => Find(ends, partition);

    /// <summary>The bytes of the leader's copy, with those that are only in tiered storage.</summary>
    public long? GetSize(TopicPartition partition) => Find(sizes, partition);

    /// <summary>The number of offsets. There are fewer records where compaction or transactions have left gaps.</summary>
    public long? CountRecords(TopicPartition partition) => GetEnd(partition) - GetStart(partition);

    public long? CountRecords(TopicDescription topic) => Sum(topic, CountRecords);

    public long? GetSize(TopicDescription topic) => Sum(topic, GetSize);

    private static long? Find(Dictionary<TopicPartition, long>? values, TopicPartition partition) =>
        values is not null && values.TryGetValue(partition, out long value) ? value : null;

    private static long? Sum(TopicDescription topic, Func<TopicPartition, long?> get) =>
        topic.Partitions.Aggregate((long?)0, (sum, one) => sum + get(new TopicPartition(topic.Name, one.Id)));

    private static Dictionary<TopicPartition, long> KeepKnown(IEnumerable<AdminResult<TopicPartition, PartitionOffset>> offsets) =>
        offsets.Where(static one => one.IsSuccess).ToDictionary(static one => one.Item, static one => one.Value!.Offset.Value);

    private static Dictionary<TopicPartition, long> FindSizes(
        IEnumerable<AdminResult<int, IReadOnlyList<LogDirectoryDescription>>> disks, Dictionary<TopicPartition, int> leaders)
    {
        var sizes = new Dictionary<TopicPartition, long>();
        foreach (var broker in disks)
        {
            foreach (ReplicaDescription replica in (broker.Value ?? []).SelectMany(static directory => directory.Replicas))
            {
                if (replica is not { IsFuture: false, TieredBytes: { } tiered }) continue;
                if (leaders.GetValueOrDefault(replica.Partition, -1) == broker.Item)
                    sizes[replica.Partition] = replica.SizeBytes + tiered;
            }
        }
        return sizes;
    }
}
