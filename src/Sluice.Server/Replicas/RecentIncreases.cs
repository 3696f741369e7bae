using System.Collections.Immutable;
using Sluice.Coordination.Shards;
using Sluice.Metadata.Images;

namespace Sluice.Server.Replicas;

/// <summary>
/// Remembers which partitions were added to existing topics, because the metadata doesn't say that. Every broker does so, since it may
/// take over groups from a coordinator that has failed to act on it.
/// </summary>
internal static class RecentIncreases
{
    private const int MaxCount = 10_000;
    private const long KeepMs = 24 * 3_600_000;

    /// <summary>Adds the increases between two images, and forgets the old ones.</summary>
    public static ImmutableList<PartitionIncrease> Follow(
        ImmutableList<PartitionIncrease> known, MetadataImage before, MetadataImage after, TopicsDelta delta, long nowMs)
    {
        foreach (TopicDelta changed in delta.Changed)
        {
            if (before.Topics.Find(changed.Id) is { } old && after.Topics.Find(changed.Id)?.Partitions.Length is { } count
                && count > old.Partitions.Length)
            {
                known = known.Add(new PartitionIncrease(changed.Id, old.Partitions.Length, count, after.Provenance.Offset, nowMs));
            }
        }
        while (known.Count > MaxCount || (known is [var oldest, ..] && nowMs - oldest.TimeMs > KeepMs)) known = known.RemoveAt(0);
        return known;
    }
}
