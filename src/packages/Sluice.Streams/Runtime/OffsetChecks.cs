using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// Refuses a start at which the group's offsets and the internal topics don't belong together. No task may run before this check, because
/// a task without a store would send its input through a repartition a second time, and its commit would hide the loss of the offsets.
/// </summary>
/// <param name="found">The inputs and internal topics that exist.</param>
/// <param name="committed">The offsets of the group.</param>
internal sealed class OffsetChecks(
    StreamsContext context, Dictionary<string, TopicDescription> found, IReadOnlyList<TopicPartitionOffset> committed)
{
    /// <summary>A marker moves the position, but doesn't end the consumer's wait for records.</summary>
    private static readonly TimeSpan ReadWait = TimeSpan.FromMilliseconds(10);

    private readonly string[] _sources =
        [.. context.Topology.Subtopologies.SelectMany(static part => part.Sources, static (_, source) => source.Name)];

    /// <exception cref="StreamsFailedException">The application must not run.</exception>
    /// <exception cref="KafkaException">Another attempt may succeed.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await RequireOffsetsForStateAsync(cancellationToken).ConfigureAwait(false);
        await RequireNoStateBeyondOldInputsAsync(cancellationToken).ConfigureAwait(false);
        await RequireEmptyOldRepartitionsAsync(cancellationToken).ConfigureAwait(false);
        context.ReadPartitions.Add(committed);
    }

    /// <summary>Tools commit offsets without metadata.</summary>
    private static bool IsOfApplication(TopicPartitionOffset offset) => !string.IsNullOrEmpty(offset.Metadata);

    /// <summary>Returns the topic of one of the partitions that a member may be reading, or null.</summary>
    private static string? FindPossiblyRead(GroupDescription group, IEnumerable<TopicPartition> partitions)
    {
        TopicPartition[] assigned = [.. group.Members.SelectMany(static member => member.Partitions)];
        bool isRebalancing = group.Members.Count > 0 && assigned.Length == 0;
        return (isRebalancing ? partitions : partitions.Intersect(assigned)).Select(static id => id.Topic).FirstOrDefault();
    }

    private async Task RequireOffsetsForStateAsync(CancellationToken cancellationToken)
    {
        TopicPartition[] internals = ListPartitions(found.Keys.Except(context.Topology.InputTopics));
        if (internals.Length == 0) return;
        if (await FindLostAsync(committed, cancellationToken).ConfigureAwait(false) is []) return;

        // The first transaction of a crashed instance may be open. Only this instance's producer, which comes later, aborts it at once.
        Dictionary<TopicPartition, long> fromStart = internals.ToDictionary(static id => id, static _ => 0L);
        if (await FindRecordAsync(fromStart, IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false) is null) return;

        // Another instance may have made the first commit since the offsets were listed. Unlike that list, this call waits for it.
        TopicPartitionOffset[] stable = await GetStableOffsetsAsync(cancellationToken).ConfigureAwait(false);
        if (await FindLostAsync(stable, cancellationToken).ConfigureAwait(false) is [_, ..] lost) throw Refuse(lost);
    }

    /// <summary>The offsets of replaced inputs don't name the present ones, but they say where the changelogs ended.</summary>
    private async Task RequireNoStateBeyondOldInputsAsync(CancellationToken cancellationToken)
    {
        if (committed.Count == 0 || committed.Any(offset => _sources.Contains(offset.Topic))) return;
        Dictionary<TopicPartition, long> covered = ListPartitions(found.Keys.Except(_sources))
            .ToDictionary(static changelog => changelog, changelog => FindCoveredEnd(committed, changelog));
        if (await FindRecordAsync(covered, IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false) is not { } record) return;

        // A running instance may have written the record since the offsets were listed.
        TopicPartitionOffset[] stable = await GetStableOffsetsAsync(cancellationToken).ConfigureAwait(false);
        if (record.Offset.Value >= FindCoveredEnd(stable, record.TopicPartition)) throw Refuse(ListPartitions(_sources));

        static long FindCoveredEnd(IEnumerable<TopicPartitionOffset> offsets, TopicPartition changelog) =>
            TaskStart.FindChangelogEnd(offsets.Where(offset => offset.Partition == changelog.Partition), changelog.Topic);
    }

    private async Task<TopicPartitionOffset[]> GetStableOffsetsAsync(CancellationToken cancellationToken)
    {
        IConsumer<byte[], byte[]> consumer = CreateConsumer();
        await using var closing = consumer.ConfigureAwait(false);
        var partitions = ListPartitions(_sources).Union(committed.Select(static offset => offset.TopicPartition));
        return [.. (await consumer.GetCommittedAsync(partitions, cancellationToken).ConfigureAwait(false)).Values];
    }

    private StreamsFailedException Refuse(TopicPartition[] lacking) => RuntimeErrors.StateWithoutOffsets(
        context.Id, lacking, found.ToDictionary(static topic => topic.Key, static topic => topic.Value.Partitions.Count));

    /// <summary>If records may have been read from a partition that has no offset, returns all partitions that have none.</summary>
    private async Task<TopicPartition[]> FindLostAsync(IReadOnlyList<TopicPartitionOffset> offsets, CancellationToken cancellationToken)
    {
        TopicPartition[] lacking = [.. ListPartitions(_sources).Except(offsets.Select(static offset => offset.TopicPartition))];

        // Only the application's own commits can tell that a partition is new.
        HashSet<string> returning =
        [
            .. context.Topology.FindStateSources().Intersect(found.Keys).Except(offsets.Select(static offset => offset.Topic))
                .Where(topic => FedTopics.HasFedState(found[topic], offsets)),
        ];
        TopicPartition[] suspects = offsets.Any(IsOfApplication)
            ? Array.FindAll(lacking, id => returning.Contains(id.Topic) || context.ReadPartitions.IsNamedBy(offsets, id))
            : lacking;
        if (suspects is []) return [];
        var ends = await TaskStart.ListAsync(context, suspects, OffsetSpec.Latest, cancellationToken).ConfigureAwait(false);
        return ends.Values.Any(static end => end > 0) ? lacking : [];
    }

    private async Task RequireEmptyOldRepartitionsAsync(CancellationToken cancellationToken)
    {
        TopicPartitionOffset[] old =
        [
            .. committed.Where(offset => RepartitionTopic.IsNameOf(context.Id, offset.Topic) && !_sources.Contains(offset.Topic)),
        ];
        if (old.Length == 0) return;
        var topics = await context.Admin.DescribeTopicsAsync(old.Select(static offset => offset.Topic).Distinct(), cancellationToken)
            .ConfigureAwait(false);
        HashSet<string> deleted =
            [.. from topic in topics where topic.Error?.Code == ErrorCode.UnknownTopicOrPartition select topic.Item];
        Dictionary<TopicPartition, long> positions = old.Where(offset => !deleted.Contains(offset.Topic))
            .ToDictionary(static offset => offset.TopicPartition, static offset => offset.Offset.Value);
        if (positions.Count == 0) return;

        // The members are listed before the search, because one that leaves in between may have written records.
        GroupDescription group = await context.Admin.DescribeGroupAsync(context.Id, cancellationToken).ConfigureAwait(false);
        if (await FindRecordAsync(positions, IsolationLevel.ReadUncommitted, cancellationToken).ConfigureAwait(false) is { } waiting)
            throw RuntimeErrors.RepartitionIsAbandoned(context.Id, waiting);

        // Side by side, each version would write to partitions that only the other version could take over, and nobody reads.
        if (FindPossiblyRead(group, positions.Keys) is { } used) throw RuntimeErrors.RepartitionIsInUse(context.Id, used);
    }

    /// <summary>Finds a committed record from the positions on. Offsets can't tell, because markers and aborts have some too.</summary>
    /// <param name="upTo">Which end of the partitions counts. The uncommitted end makes the search wait for open transactions.</param>
    private async Task<TopicPartitionOffset?> FindRecordAsync(
        Dictionary<TopicPartition, long> positions, IsolationLevel upTo, CancellationToken cancellationToken)
    {
        if (positions.Count == 0) return null;
        var listed = await context.Admin.ListOffsetsAsync(positions.Keys, OffsetSpec.Latest, upTo, cancellationToken).ConfigureAwait(false);
        var starts = await TaskStart.ListAsync(context, positions.Keys, OffsetSpec.Earliest, cancellationToken).ConfigureAwait(false);
        var unread = (from end in listed
                      let first = Math.Max(positions[end.Item], starts[end.Item])
                      where first < end.EnsureSuccess().Offset.Value
                      select (Id: end.Item, First: first, End: end.EnsureSuccess().Offset.Value)).ToList();
        if (unread.Count == 0) return null;

        IConsumer<byte[], byte[]> consumer = CreateConsumer();
        await using var closing = consumer.ConfigureAwait(false);
        consumer.Assign([.. unread.Select(static range => new TopicPartitionOffset(range.Id.Topic, range.Id.Partition, range.First))]);
        var records = new ConsumeResult<byte[], byte[]>[1];
        while (unread.Exists(range => consumer.GetPosition(range.Id).Value < range.End))
        {
            if (await consumer.ConsumeManyAsync(records, ReadWait, cancellationToken).ConfigureAwait(false) > 0)
                return records[0].TopicPartitionOffset;
        }
        return null;
    }

    private TopicPartition[] ListPartitions(IEnumerable<string> topics) =>
    [
        .. from topic in topics.Intersect(found.Keys)
           from number in Enumerable.Range(0, found[topic].Partitions.Count)
           select new TopicPartition(topic, number),
    ];

    /// <summary>It never joins the group, and commits nothing.</summary>
    private IConsumer<byte[], byte[]> CreateConsumer()
    {
        var config = new ConsumerConfig
        {
            GroupId = context.Id,
            IsolationLevel = IsolationLevel.ReadCommitted,
            AutoOffsetReset = AutoOffsetReset.None,
            EnableAutoCommit = false,
            AllowAutoCreateTopics = false,
        };
        ISerde<byte[]> bytes = SerdeRegistry.Default.Get<byte[]>();
        return context.Client.CreateConsumer<byte[], byte[]>(config, new() { KeyDeserializer = bytes, ValueDeserializer = bytes });
    }
}
