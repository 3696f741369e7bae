using Sluice.Coordination.Groups;
using Sluice.Coordination.Shards;

namespace Sluice.Coordination.Offsets;

/// <summary>
/// Commits offset 0 in added partitions for the groups that already read their topic. Producers may find such a partition long before the
/// group does, and a consumer with <c>auto.offset.reset=latest</c> would skip what they have written. A group that comes later still
/// chooses its own start.
/// </summary>
internal sealed class AddedPartitions
{
    private const int MemoryRetryMs = 10_000;

    /// <summary>What a record needs besides the names in its key, at most.</summary>
    private const int RecordOverhead = 80;

    private readonly GroupShard _shard;
    private readonly OffsetStore _store;
    private readonly ShardTimer _timer;
    private long _loadedVersion;
    private long _doneVersion = -1; // the increases up to this one have their offsets

    public AddedPartitions(GroupShard shard, OffsetStore store)
    {
        (_shard, _store) = (shard, store);
        _timer = new ShardTimer(CommitStarts);
    }

    /// <summary>The previous coordinator may have failed before it had written the offsets, so all recent increases are checked.</summary>
    public void OnLoaded(Decision decision)
    {
        _loadedVersion = decision.Cluster.Version;
        OnClusterChanged(decision);
    }

    public void OnClusterChanged(Decision decision)
    {
        if (ListUnfinished(decision.Cluster).Any()) _shard.Timers.Set(_timer, decision.Now);
    }

    /// <summary>
    /// Returns a test for the partitions that start at 0 for a group, although that offset isn't written yet. A member may even have heard
    /// of a partition from another broker before this one has.
    /// </summary>
    public Func<TopicInfo, int, bool> FindUnwritten(string groupId, IClusterView cluster)
    {
        if (!cluster.SettingsOf("").ReadsAddedPartitions || !_shard.TryFind(groupId, out Group? group)) return static (_, _) => false;
        IReadOnlySet<string>? subscribed = null;
        ILookup<Uuid, PartitionIncrease> unfinished = ListUnfinished(cluster).ToLookup(static one => one.TopicId);
        return (topic, partition) => partition >= topic.PartitionCount
            ? (subscribed ??= group.ListSubscribedTopics()).Contains(topic.Name)
            : unfinished[topic.Id].Any(increase => partition >= increase.From && partition < increase.To
                && FindLastRead(groupId, topic, increase, subscribed ??= group.ListSubscribedTopics()) is not null);
    }

    /// <summary>Returns the increases whose offsets may be missing, the newest first.</summary>
    private IEnumerable<PartitionIncrease> ListUnfinished(IClusterView cluster)
    {
        IReadOnlyList<PartitionIncrease> all = cluster.Increases;
        for (int i = all.Count - 1; i >= 0 && all[i].Version > _doneVersion && cluster.SettingsOf("").ReadsAddedPartitions; i--)
            yield return all[i];
    }

    private void CommitStarts(Decision decision)
    {
        if (_shard.Groups.Count > 0 && _shard.RefusesGrowth())
        {
            _shard.Timers.Set(_timer, decision.Now.PlusMs(MemoryRetryMs));
            return;
        }
        ILookup<Uuid, PartitionIncrease> unfinished = ListUnfinished(decision.Cluster).ToLookup(static one => one.TopicId);
        int room = OffsetCleaner.RoomOfBatch(decision.Cluster);
        foreach (Group group in _shard.Groups)
        {
            if (TryCommitStarts(group, unfinished, decision, ref room)) continue;
            decision.Then(() => _shard.Timers.Set(_timer, decision.Now));
            return;
        }
        decision.Then(() => _doneVersion = decision.Cluster.Version);
    }

    /// <summary>Returns false if the batch has no room for all offsets of the group.</summary>
    private bool TryCommitStarts(Group group, ILookup<Uuid, PartitionIncrease> increases, Decision decision, ref int room)
    {
        IReadOnlySet<string> subscribed = group.ListSubscribedTopics();
        _store.TryFind(group.Id, out GroupOffsets? offsets);
        foreach (string name in subscribed.Union(offsets?.Topics.Select(static one => one.Topic) ?? []).Order(StringComparer.Ordinal))
        {
            if (decision.Cluster.FindTopic(name) is not { } topic) continue;
            foreach (PartitionIncrease increase in increases[topic.Id])
            {
                if (FindLastRead(group.Id, topic, increase, subscribed) is not { } lastReadMs) continue;
                for (int partition = increase.From; partition < Math.Min(increase.To, topic.PartitionCount); partition++)
                {
                    // A record would also replace the offset of an open transaction.
                    if (offsets?.TryFind(name, partition, out _) == true || _store.Pending.Has(group.Id, name, partition)) continue;
                    room -= group.Id.Length + name.Length + RecordOverhead;
                    if (room < 0 && decision.Records.Count > 0) return false;
                    decision.Write(OffsetRecords.Create(group.Id, name, new CommittedOffset(
                        partition, Offset: 0, LeaderEpoch: -1, Metadata: "", lastReadMs, ExpireTimestampMs: -1, topic.Id)));
                }
            }
        }
        return true;
    }

    /// <summary>
    /// Returns when the group last read the topic, or null if it didn't read it before the increase. That becomes the commit time, so that
    /// the new offsets don't keep an idle group alive. For an increase from before the shard was loaded, only an older commit proves that
    /// the group was there first.
    /// </summary>
    private long? FindLastRead(string group, TopicInfo topic, PartitionIncrease increase, IReadOnlySet<string> subscribed)
    {
        bool wasWitnessed = increase.Version > _loadedVersion;
        if (wasWitnessed && subscribed.Contains(topic.Name)) return increase.TimeMs;
        if (!_store.TryFind(group, out GroupOffsets? all) || !all.TryFind(topic.Name, out TopicOffsets? offsets)) return null;
        long? lastMs = null;
        foreach (ref readonly CommittedOffset offset in offsets.Offsets)
        {
            if (offset.BelongsTo(topic.Id) && (wasWitnessed || offset.CommitTimestampMs <= increase.TimeMs))
                lastMs = Math.Max(lastMs ?? 0, offset.CommitTimestampMs);
        }
        return lastMs;
    }
}
