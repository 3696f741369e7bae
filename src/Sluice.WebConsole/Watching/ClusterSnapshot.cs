using Sluice.Inspection;
using Sluice.Inspection.Health;

namespace Sluice.WebConsole.Watching;

/// <summary>What one user may see of a cluster at one time. Nothing in it changes after the watch has published it.</summary>
internal sealed record ClusterSnapshot(Freshness Freshness, ClusterDescription Cluster, Health Health)
{
    /// <summary>False until the cluster has responded once.</summary>
    public bool IsRead => Cluster.Brokers.Count > 0;

    public IReadOnlyDictionary<string, WatchedTopic> Topics { get; init; } = new Dictionary<string, WatchedTopic>();

    /// <summary>What the health of a partition depends on, so that every page says the same about it.</summary>
    public PartitionRules Rules { get; init; } = PartitionRules.Plain;

    /// <summary>Not null if the user lacks Describe on the cluster.</summary>
    public Error? ClusterDenial { get; init; }

    public TopicRoles Roles { get; init; } = TopicRoles.Usual;

    public IReadOnlyDictionary<string, WatchedGroup> Groups { get; init; } = new Dictionary<string, WatchedGroup>();

    /// <summary>True if a group, or its offsets, could not be read. Then a topic may have readers that are not known.</summary>
    public bool LacksGroups { get; init; }

    public IReadOnlyDictionary<int, ReplicaCounts> Replicas { get; init; } = new Dictionary<int, ReplicaCounts>();

    /// <summary>Sorted by name.</summary>
    public IReadOnlyList<TopicRow> TopicRows { get; private init; } = [];

    /// <summary>Sorted by name.</summary>
    public IReadOnlyList<GroupRow> GroupRows { get; private init; } = [];

    public IReadOnlyList<BrokerStorage> Storage { get; init; } = [];

    public IReadOnlyList<ClusterEvent> Events { get; init; } = [];

    public double? RecordsInPerSecond { get; private init; }

    /// <summary>How fast the committed offsets of all groups advance.</summary>
    public double? RecordsOutPerSecond { get; private init; }

    /// <summary>How fast the leaders' logs grow.</summary>
    public double? BytesInPerSecond { get; private init; }

    public static ClusterSnapshot CreateEmpty(long now) => new(
        new Freshness(now, 0, ["The cluster has not been read yet."]),
        new ClusterDescription("", null, []),
        new Health("warning", "The cluster has not responded yet.", now, []));

    public Uuid? FindSchemaTopicId() =>
        Topics.GetValueOrDefault(Roles.SchemaTopics is [var own, ..] ? own : TopicRoles.UsualSchemaTopic)?.Description.Id;

    /// <summary>Adds the rows of the lists, and the rates since an earlier snapshot.</summary>
    public ClusterSnapshot Summarize(ClusterSnapshot before)
    {
        long now = Freshness.Time;

        // After a change, two snapshots can be so close together that a single batch would look like a flood. Then the old rates stay.
        double? seconds = before.IsRead && now - before.Freshness.Time >= 1000 ? (now - before.Freshness.Time) / 1000.0 : null;
        var oldRates = seconds is null ? before.TopicRows.ToDictionary(static row => row.Name, static row => row.RecordsPerSecond) : [];
        ILookup<string, GroupRow> readers = (
            from one in Groups.Values
            let positions = one.Positions.ToLookup(static position => position.Partition.Topic)
            let uncommitted = one.Uncommitted.ToLookup(static partition => partition.Topic)
            from topic in one.ListTopics()
            select (Topic: topic, Row: (one with { Positions = [.. positions[topic]], Uncommitted = [.. uncommitted[topic]] }).ToRow(now)))
            .ToLookup(static one => one.Topic, static one => one.Row);
        WatchedTopic[] own = [.. Topics.Values.Where(topic => !Roles.IsInternal(topic.Description))];
        return this with
        {
            TopicRows = [.. Topics.Values.Select(ToRow).OrderBy(static row => row.Name, StringComparer.Ordinal)],
            GroupRows = [.. Groups.Values.Select(one => one.ToRow(now)).OrderBy(static row => row.Name, StringComparer.Ordinal)],
            RecordsInPerSecond = own.Sum(topic => MeasureGrowth(topic, static one => one.End)) / seconds ?? before.RecordsInPerSecond,
            BytesInPerSecond = own.Sum(topic => MeasureGrowth(topic, static one => one.SizeBytes)) / seconds ?? before.BytesInPerSecond,
            RecordsOutPerSecond = Groups.Sum(one => CountRead(before.Groups.GetValueOrDefault(one.Key), one.Value)) / seconds
                ?? before.RecordsOutPerSecond,
        };

        TopicRow ToRow(WatchedTopic topic) => TopicRow.Create(
            topic,
            this,
            MeasureGrowth(topic, static one => one.End) / seconds ?? oldRates.GetValueOrDefault(topic.Description.Name),
            [.. readers[topic.Description.Name]]);

        long? MeasureGrowth(WatchedTopic topic, Func<PartitionContents, long?> part) =>
            topic.MeasureGrowth(before.Topics.GetValueOrDefault(topic.Description.Name), part);
    }

    /// <summary>Anybody can commit any number, so the sum must not be able to overflow.</summary>
    private static double CountRead(WatchedGroup? before, WatchedGroup after) =>
        after.Positions.Sum(one => (double)Math.Max(0, one.Committed - before?.Find(one.Partition)?.Committed ?? 0));
}
