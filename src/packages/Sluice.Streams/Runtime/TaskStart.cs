using Sluice.Streams.State;
using Sluice.Streams.Tasks;

namespace Sluice.Streams.Runtime;

/// <summary>Where a task begins: after each assignment, and after each failure that is not that of a record.</summary>
/// <param name="Offsets">One for each input.</param>
/// <param name="IsCommitted">False if some of them were chosen now, because the group has none or its records are gone.</param>
/// <param name="Deleted">The offsets that retention has removed before they were processed.</param>
internal sealed record TaskStart(TopicPartitionOffset[] Offsets, bool IsCommitted, long Deleted)
{
    /// <summary>Each commit notes with its offsets how long the changelogs were. Returns that length, or −1.</summary>
    public static long FindChangelogEnd(IEnumerable<TopicPartitionOffset> committed, string changelog) =>
        committed.Select(offset => TaskMarks.Find(offset.Metadata, changelog)).Append(-1).Max();

    /// <summary>Finds the offsets, and then restores the state that belongs to them.</summary>
    public static async Task<TaskStart> PrepareAsync(
        StreamsContext context, RawConsumer consumer, StreamTask task, TopicPartition[] inputs, Func<Task> restore,
        CancellationToken cancellationToken)
    {
        // Starts are read before the committed offsets and ends after them, so that another owner's progress never looks like a loss.
        Dictionary<TopicPartition, long> starts = await ListAsync(context, inputs, OffsetSpec.Earliest, cancellationToken)
            .ConfigureAwait(false);

        // This waits for an earlier owner's open transaction. With an earlier topology, a store may have been fed by other inputs.
        var siblings = context.Topology.Subtopologies.SelectMany(part => context.FindInputs(part, task.Partition));
        TopicPartition[] readBefore = Array.FindAll(inputs, context.ReadPartitions.Contains);
        var committed = await consumer.GetCommittedAsync(siblings, cancellationToken).ConfigureAwait(false);
        context.ReadPartitions.Add(committed.Values);

        // The offsets were there when the instance started, but can expire or be deleted while it has no contact with its group.
        if (readBefore.Except(committed.Keys).ToArray() is [_, ..] lost)
            throw RuntimeErrors.StateWithoutOffsets(context.Id, lost, context.PartitionCounts);

        Dictionary<TopicPartition, long> written = task.State.Stores
            .ToDictionary(static store => store.Partition, store => FindChangelogEnd(committed.Values, store.Partition.Topic));
        var reached = written.Concat(inputs.ToDictionary(static id => id, id => committed.GetValueOrDefault(id).Offset.Value));
        Dictionary<TopicPartition, long> ends = await FindEndsAsync(context, new(reached), cancellationToken).ConfigureAwait(false);
        foreach ((TopicPartition changelog, long length) in written)
        {
            if (ends[changelog] >= length) continue;
            throw RuntimeErrors.ChangelogLost(context.Id, $"{changelog}", $"ends at offset {ends[changelog]}, but had reached {length}");
        }

        var offsets = new List<TopicPartitionOffset>();
        long deleted = 0;
        foreach (TopicPartition input in inputs)
        {
            long? known = committed.TryGetValue(input, out TopicPartitionOffset offset) ? offset.Offset.Value : null;
            long chosen = Choose(context, input, known, starts[input], ends[input]);
            if (chosen > known) context.Log.InputWasDeleted(known.Value, chosen - 1, input, context.Id);
            deleted += chosen - (known ?? chosen);
            offsets.Add(new TopicPartitionOffset(input.Topic, input.Partition, chosen, Metadata: offset.Metadata));
        }

        await restore().ConfigureAwait(false);
        if (task.State.Stores.FirstOrDefault(store => store.Position.Offset < written[store.Partition]) is { } behind)
            throw RuntimeErrors.RestoreEndedEarly(behind.Partition, behind.Position.Offset, written[behind.Partition]);
        foreach (CommittedStore store in task.State.Stores) context.Partitioners.ThrowIfMoved(store, context.PartitionCounts);
        foreach (TopicPartitionOffset offset in offsets) new FedTopics(context, offset).ThrowIfStateHasGap(task.State);
        if (committed.Count == 0) await RequireNoOrphanedStateAsync(context, task, inputs, cancellationToken).ConfigureAwait(false);
        return new TaskStart([.. offsets], deleted == 0 && inputs.All(committed.ContainsKey), deleted);
    }

    /// <summary>A leader that was paused can tell an old end before it learns that it was replaced. So a loss must be confirmed.</summary>
    private static async Task<Dictionary<TopicPartition, long>> FindEndsAsync(
        StreamsContext context, Dictionary<TopicPartition, long> reached, CancellationToken cancellationToken)
    {
        const int Confirmations = 4;
        for (int attempt = 0; ; attempt++)
        {
            var ends = await ListAsync(context, reached.Keys, OffsetSpec.Latest, cancellationToken).ConfigureAwait(false);
            if (attempt == Confirmations || ends.All(end => end.Value >= reached[end.Key])) return ends;
            await Task.Delay(TimeSpan.FromSeconds(1), context.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    public static async Task<Dictionary<TopicPartition, long>> ListAsync(
        StreamsContext context, IEnumerable<TopicPartition> partitions, OffsetSpec at, CancellationToken cancellationToken) =>
        (await context.Admin.ListOffsetsAsync(partitions, at, cancellationToken: cancellationToken).ConfigureAwait(false))
        .ToDictionary(static result => result.Item, static result => result.EnsureSuccess().Offset.Value);

    /// <summary>State belongs to the offsets that were committed with it. Those can be of an input that the topology has lost.</summary>
    private static async Task RequireNoOrphanedStateAsync(
        StreamsContext context, StreamTask task, TopicPartition[] inputs, CancellationToken cancellationToken)
    {
        if (task.State.Stores.FirstOrDefault(static store => store.MaxTime >= 0) is not { Partition.Topic: var changelog }) return;
        var ofGroup = await context.Admin.ListGroupOffsetsAsync(context.Id, null, cancellationToken).ConfigureAwait(false);
        if (FindChangelogEnd(ofGroup.Where(offset => offset.Partition == task.Partition), changelog) >= 0) return;
        throw RuntimeErrors.StateWithoutOffsets(context.Id, inputs, context.PartitionCounts);
    }

    /// <summary><c>latest</c> counts only for a new input. After a loss, it would also skip the records that are left.</summary>
    private static long Choose(StreamsContext context, TopicPartition input, long? committed, long start, long end)
    {
        bool isInternal = !context.Topology.InputTopics.Contains(input.Topic);
        AutoOffsetReset? reset = isInternal ? null : context.Options.Consumer.AutoOffsetReset;
        if (committed is not { } offset)
        {
            if (reset == AutoOffsetReset.None) throw RuntimeErrors.NoOffset(input, "it has no offset, and auto.offset.reset is none");
            return reset == AutoOffsetReset.Latest ? end : start;
        }
        if (offset > end) throw RuntimeErrors.NoOffset(input, $"it has processed up to offset {offset}, but the partition ends at {end}");
        if (offset < start && (isInternal || reset == AutoOffsetReset.None))
            throw RuntimeErrors.NoOffset(input, $"the offsets {offset} to {start - 1} were deleted before they were processed");
        return Math.Max(offset, start);
    }
}
