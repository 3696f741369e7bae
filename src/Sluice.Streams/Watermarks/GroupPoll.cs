namespace Sluice.Streams.Watermarks;

/// <summary>One look at the group. The ends are listed last, so they are after all records that were committed with the offsets.</summary>
/// <param name="Number">It counts up within an instance.</param>
/// <param name="At">When it began, on a clock that never jumps.</param>
/// <param name="ClockMs">The same on the host's clock.</param>
internal sealed record GroupPoll(long Number, TimeSpan At, long ClockMs)
{
    /// <summary>For each repartition topic, the highest time that the instance had read from it.</summary>
    public Dictionary<string, long> Read { get; } = [];

    public Dictionary<TopicPartition, TopicPartitionOffset> Committed { get; } = [];

    /// <summary>It lacks the partitions whose leaders have not answered.</summary>
    public Dictionary<TopicPartition, long> Ends { get; } = [];

    /// <summary>True if records of the instance wait for other tasks.</summary>
    public bool IsAwaited { get; init; }

    /// <summary>True if partitions at their ends are idle at once, even while a history is being written.</summary>
    public bool IsHurried { get; init; }
}
