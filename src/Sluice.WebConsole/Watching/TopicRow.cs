using Sluice.Inspection;

namespace Sluice.WebConsole.Watching;

/// <summary>A topic in a list. Records are counted by their offsets. The size is that of the leaders' copies and tiered storage.</summary>
internal sealed record TopicRow(string Name, bool IsInternal, int Partitions, int ReplicationFactor, long? Records, long? SizeBytes)
{
    /// <summary>The part of the size that is only in tiered storage.</summary>
    public long? TieredBytes { get; init; }

    public double? RecordsPerSecond { get; init; }

    public int Groups { get; init; }

    /// <summary>That of the group that is furthest behind.</summary>
    public long? Lag { get; init; }

    public double? LagSeconds { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Whether a partition refuses writes.</summary>
    public bool IsFailing { get; init; }

    /// <summary>The groups must have only their lag in this topic.</summary>
    public static TopicRow Create(WatchedTopic topic, double? recordsPerSecond, IReadOnlyList<GroupRow> groups) => new(
        topic.Description.Name,
        topic.Description.IsInternal,
        topic.Contents.Length,
        topic.Description.Partitions is [var first, ..] ? first.Replicas.Count : 0,
        topic.Sum(static one => one.End - one.Start),
        topic.Sum(static one => one.TotalBytes))
    {
        TieredBytes = topic.Sum(static one => one.TieredBytes),
        RecordsPerSecond = recordsPerSecond,
        Groups = groups.Count,
        Lag = groups.Max(static group => group.Lag),
        LagSeconds = groups.Max(static group => group.LagSeconds),
        Warnings = Health.IsSuspect(topic.Description) ? [.. Warn(topic)] : [],
        IsFailing = topic.CountBelowMinimum() > 0 || topic.Description.Partitions.Any(static one => one.Leader is null),
    };

    private static IEnumerable<string> Warn(WatchedTopic topic)
    {
        PartitionHealth health = PartitionHealth.Judge([topic.Description], []);
        if (health.Offline.Length > 0) yield return $"{health.Offline.Length} without a leader";
        if (topic.CountBelowMinimum() is > 0 and int below) yield return $"{below} below min.insync.replicas";
        else if (health.UnderReplicated.Length > 0) yield return $"{health.UnderReplicated.Length} under-replicated";
    }
}
