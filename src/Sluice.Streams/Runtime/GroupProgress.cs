namespace Sluice.Streams.Runtime;

/// <summary>Asks the cluster how far the tasks of some topics have got, on whichever instances they run.</summary>
internal static class GroupProgress
{
    /// <summary>Returns the offsets that the tasks must commit to be done with what their partitions have now.</summary>
    public static async Task<Dictionary<TopicPartition, long>> ListEndsAsync(
        StreamsContext context, IEnumerable<string> topics, CancellationToken cancellationToken)
    {
        // A stranger's transaction can stay open for minutes. Behind one of the application's own are records that it has committed.
        var byIsolation =
            from topic in topics
            from number in Enumerable.Range(0, context.PartitionCounts[topic])
            group new TopicPartition(topic, number)
                by context.Topology.InputTopics.Contains(topic) ? IsolationLevel.ReadCommitted : IsolationLevel.ReadUncommitted;
        var lists = await Task.WhenAll(byIsolation.Select(partitions =>
            context.Client.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, partitions.Key, cancellationToken))).ConfigureAwait(false);
        return lists.SelectMany(static list => list).ToDictionary(static end => end.Item, static end => end.EnsureSuccess().Offset.Value);
    }

    /// <summary>A partition without an offset gets 0.</summary>
    public static async Task<Dictionary<TopicPartition, TopicPartitionOffset>> ListCommittedAsync(
        StreamsContext context, IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellationToken)
    {
        var committed = partitions.ToDictionary(static id => id, static id => new TopicPartitionOffset(id.Topic, id.Partition, 0));
        var offsets = await context.Client.Admin.ListGroupOffsetsAsync(context.Id, partitions, cancellationToken).ConfigureAwait(false);
        foreach (TopicPartitionOffset offset in offsets) committed[offset.TopicPartition] = offset;
        return committed;
    }
}
