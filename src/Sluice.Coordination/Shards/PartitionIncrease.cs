namespace Sluice.Coordination.Shards;

/// <summary>Partitions that were added to an existing topic.</summary>
/// <param name="TopicId">The topic.</param>
/// <param name="From">The number of partitions before, which is also the first added partition.</param>
/// <param name="To">The number of partitions afterwards.</param>
/// <param name="Version">The first <see cref="IClusterView.Version"/> that has the partitions.</param>
/// <param name="TimeMs">When this node heard of them, in milliseconds since 1970.</param>
internal sealed record PartitionIncrease(Uuid TopicId, int From, int To, long Version, long TimeMs);
