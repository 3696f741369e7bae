using Sluice.Base;
using Sluice.Coordination.Groups;

namespace Sluice.Coordination.Offsets;

/// <summary>
/// The offsets that are part of open transactions. An offset takes effect when its transaction is committed, unless a newer record for the
/// same partition took effect before. So the newest record in the log counts, as it does after compaction.
/// </summary>
internal sealed class PendingOffsets(GroupShard shard)
{
    private const int BytesOfOffset = 500;

    /// <summary>What producers have written for each group and partition, in the order of the log.</summary>
    private readonly Dictionary<string, Dictionary<(string Topic, int Partition), List<PendingOffset>>> _groups = [];

    private readonly Dictionary<long, HashSet<OffsetKey>> _producers = [];

    public bool IsEmpty => _producers.Count == 0;

    public bool Has(string group) => _groups.ContainsKey(group);

    public bool Has(string group, string topic, int partition) => Find(group, topic, partition) is not null;

    /// <summary>Returns the partitions of a group that have pending offsets, sorted.</summary>
    public IEnumerable<(string Topic, int Partition)> PartitionsOf(string group) => _groups.TryGetValue(group, out var partitions)
        ? partitions.Keys.OrderBy(static key => key.Topic, StringComparer.Ordinal).ThenBy(static key => key.Partition)
        : [];

    public void Add(long producerId, in OffsetKey key, CommittedOffset? offset)
    {
        if (!_groups.TryGetValue(key.Group, out var partitions)) _groups.Add(key.Group, partitions = []);
        if (!partitions.TryGetValue((key.Topic, key.Partition), out List<PendingOffset>? pending))
            partitions.Add((key.Topic, key.Partition), pending = []);
        int index = pending.FindIndex(other => other.ProducerId == producerId);
        if (index >= 0) RemoveAt(pending, index);
        else
        {
            if (!_producers.TryGetValue(producerId, out HashSet<OffsetKey>? keys)) _producers.Add(producerId, keys = []);
            keys.Add(key);
        }
        long bytes = BytesOfOffset + GroupMemory.Of(key.Group) + GroupMemory.Of(key.Topic) + GroupMemory.Of(offset?.Metadata);
        Count(bytes);
        pending.Add(new PendingOffset(producerId, offset, bytes));
    }

    /// <summary>
    /// A newer record for the partition took effect. The transactions stay open, but what they have written has no effect.
    /// </summary>
    public void Supersede(in OffsetKey key)
    {
        if (Find(key.Group, key.Topic, key.Partition) is { } pending) Supersede(pending, pending.Count);
    }

    /// <summary>The offset of the partition was deleted. Open transactions don't keep anybody from fetching it any more.</summary>
    public void Delete(in OffsetKey key)
    {
        if (Find(key.Group, key.Topic, key.Partition) is not { } pending) return;
        foreach (PendingOffset offset in pending) _producers[offset.ProducerId].Remove(key);
        Count(-pending.Sum(static offset => offset.Bytes));
        Remove(key);
    }

    /// <summary>The transaction of a producer has ended. Returns the offsets that take effect now.</summary>
    public IReadOnlyList<(OffsetKey Key, CommittedOffset Offset)> End(long producerId, bool isCommitted)
    {
        if (!_producers.Remove(producerId, out HashSet<OffsetKey>? keys)) return [];
        var effective = new List<(OffsetKey, CommittedOffset)>();
        foreach (OffsetKey key in keys)
        {
            List<PendingOffset> pending = Find(key.Group, key.Topic, key.Partition)!;
            int index = pending.FindIndex(other => other.ProducerId == producerId);
            if (isCommitted && pending[index].Offset is { } offset)
            {
                effective.Add((key, offset));
                Supersede(pending, index);
            }
            RemoveAt(pending, index);
            if (pending.Count == 0) Remove(key);
        }
        _producers.TrimIfSparse();
        return effective;
    }

    private static void Supersede(List<PendingOffset> pending, int count)
    {
        for (int i = 0; i < count; i++) pending[i] = pending[i] with { Offset = null };
    }

    private List<PendingOffset>? Find(string group, string topic, int partition) =>
        _groups.TryGetValue(group, out var partitions) ? partitions.GetValueOrDefault((topic, partition)) : null;

    private void Count(long bytes)
    {
        shard.HeldBytes += bytes;
        shard.PendingBytes += bytes;
    }

    private void RemoveAt(List<PendingOffset> pending, int index)
    {
        Count(-pending[index].Bytes);
        pending.RemoveAt(index);
    }

    private void Remove(OffsetKey key)
    {
        Dictionary<(string Topic, int Partition), List<PendingOffset>> partitions = _groups[key.Group];
        partitions.Remove((key.Topic, key.Partition));
        partitions.TrimIfSparse();
        if (partitions.Count == 0 && _groups.Remove(key.Group)) _groups.TrimIfSparse();
    }
}
