using Sluice.Streams.State;
using Sluice.Streams.Tasks;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// Refuses state that lacks records, because a version of the topology without its step has processed them. That happens if a step is
/// removed and added again, as in a rollback. The marks of a task's offsets remember which internal topics were left out.
/// </summary>
internal static class StateGaps
{
    /// <summary>
    /// A store behind a repartition can't see what was never sent to it, so the sending task has a mark too. Its value identifies the
    /// changelog of such a store. So a gap is forgotten when the store is renamed.
    /// </summary>
    public static void MarkRepartitions(StreamsContext context, Subtopology part, TaskMarks marks)
    {
        foreach ((string topic, StoreDescription[] stores) in ListRepartitions(context.Topology, part))
            marks.SetFed(NameMark(topic), Identify(context, stores[0]));
    }

    /// <summary>Call this when the task's state is restored. An empty store may begin anywhere, as that of a new step does.</summary>
    public static void ThrowIfAny(StreamsContext context, StreamTask task, IEnumerable<TopicPartitionOffset> offsets)
    {
        foreach (TopicPartitionOffset offset in offsets)
        {
            IEnumerable<StoreDescription> own =
                from store in task.State.Stores
                where store.MaxTime >= 0 && TaskMarks.FindGap(offset.Metadata, store.Partition.Topic) is not null
                select store.Description;
            IEnumerable<StoreDescription> behindRepartitions =
                from repartition in ListRepartitions(context.Topology, task.Part)
                let gap = TaskMarks.FindGap(offset.Metadata, NameMark(repartition.Topic))
                where repartition.Stores.Any(store => Identify(context, store) == gap)
                from store in repartition.Stores
                select store;
            string[] names = [.. own.Concat(behindRepartitions).Select(static store => store.Name).Except(context.Options.IncompleteStores)];
            if (names is not []) throw RuntimeErrors.StateHasGap(context.Id, names, offset.TopicPartition);
        }
    }

    /// <summary>Returns the repartition topics that a subtopology writes and that lead to stores, with those stores.</summary>
    private static IEnumerable<(string Topic, StoreDescription[] Stores)> ListRepartitions(Topology topology, Subtopology part) =>
        from topic in topology.RepartitionTopics
        where part.Sources.Any(source => topic.Upstream.Contains(source.Name))
        let stores = topology.FindStoresBehind(topic.Name)
        where stores.Length > 0
        select (topic.Name, stores);

    /// <summary>A mark with a topic's bare name is the length of a changelog.</summary>
    private static string NameMark(string repartitionTopic) => $"/feeds/{repartitionTopic}";

    private static long Identify(StreamsContext context, StoreDescription store) =>
        (uint)context.TopicIds.GetValueOrDefault(store.ChangelogTopic(context.Id)).Low;
}
