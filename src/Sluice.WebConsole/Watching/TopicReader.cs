namespace Sluice.WebConsole.Watching;

/// <summary>Reads the contents of partitions. Each broker is asked by itself, so that a dead one takes away only its own part.</summary>
internal sealed class TopicReader(Reading reading, IEnumerable<TopicDescription> descriptions)
{
    /// <summary>A broker handles a request in one piece, while producers on the same loop wait.</summary>
    private const int PartitionsPerRequest = 500;

    public Dictionary<string, WatchedTopic> Topics { get; } = descriptions.ToDictionary(
        static topic => topic.Name, static topic => new WatchedTopic(topic, new PartitionContents[topic.Partitions.Count]));

    public Task ReadOffsetsAsync() => Task.WhenAll(
        from topic in Topics.Values
        from partition in topic.Description.Partitions
        where partition.Leader is not null
        group new TopicPartition(topic.Description.Name, partition.Id) by partition.Leader!.Value into leader
        select ReadOffsetsAsync(leader.Key, leader));

    public async Task<BrokerStorage[]> ReadSizesAsync(IEnumerable<int> brokers, bool isDenied)
    {
        if (!isDenied) return [.. (await Task.WhenAll(brokers.Distinct().Order().Select(ReadSizesAsync))).OfType<BrokerStorage>()];
        reading.Note("the sizes", "That needs an ACL that allows Describe on the cluster.");
        return [];
    }

    public PartitionContents GetContents(TopicPartition partition) =>
        Topics.GetValueOrDefault(partition.Topic)?.GetContents(partition.Partition) ?? default;

    public int? FindLeader(TopicPartition partition) =>
        Topics.GetValueOrDefault(partition.Topic)?.Description.Partitions.ElementAtOrDefault(partition.Partition)?.Leader;

    private async Task ReadOffsetsAsync(int broker, IEnumerable<TopicPartition> partitions)
    {
        foreach (TopicPartition[] portion in partitions.Chunk(PartitionsPerRequest))
        {
            // A partition that has never had a record needs no second question.
            if (!await ListAsync(portion, OffsetSpec.Latest, (one, end) => (At(one).End, At(one).Start) = (end, end == 0 ? 0 : null)))
                return;
            IEnumerable<TopicPartition> used = portion.Where(one => At(one).End > 0);
            if (!await ListAsync(used, OffsetSpec.Earliest, (one, start) => At(one).Start = Math.Min(start, At(one).End!.Value))) return;
        }

        Task<bool> ListAsync(IEnumerable<TopicPartition> some, OffsetSpec at, Action<TopicPartition, long> take) => reading.TryEachAsync(
            $"the offsets on broker {broker}",
            limit => reading.Admin.ListOffsetsAsync(some, at, cancellationToken: limit),
            (partition, found) => take(partition, found.Offset));
    }

    private async Task<BrokerStorage?> ReadSizesAsync(int broker)
    {
        IEnumerable<TopicPartition> hosted =
            from topic in Topics.Values
            from partition in topic.Description.Partitions
            where partition.Replicas.Contains(broker)
            select new TopicPartition(topic.Description.Name, partition.Id);
        long used = 0;
        IReadOnlyList<LogDirectoryDescription>? directories = null;
        foreach (TopicPartition[] portion in hosted.Chunk(PartitionsPerRequest).DefaultIfEmpty([]))
        {
            directories = null;
            await reading.TryEachAsync(
                "all sizes",
                limit => reading.Admin.DescribeReplicaLogDirectoriesAsync([broker], portion, limit),
                (_, found) => directories = found);
            if (directories is null) return null;
            foreach (ReplicaDescription replica in directories.SelectMany(static directory => directory.Replicas))
            {
                used += replica.SizeBytes;
                if (replica.IsFuture || FindLeader(replica.Partition) != broker) continue;
                ref PartitionContents contents = ref At(replica.Partition);
                (contents.SizeBytes, contents.TieredBytes) = (replica.SizeBytes, replica.TieredBytes);
            }
        }

        // Directories with the very same figures are on the same disk.
        var disks = directories!.Where(static one => one.TotalBytes > 0)
            .Select(static one => (one.UsableBytes, one.TotalBytes)).ToHashSet();
        return disks.Count == 0
            ? new BrokerStorage(broker, used, null, null)
            : new BrokerStorage(broker, used, disks.Sum(static disk => disk.UsableBytes), disks.Sum(static disk => disk.TotalBytes));
    }

    private ref PartitionContents At(TopicPartition partition) => ref Topics[partition.Topic].Contents[partition.Partition];
}
