using Sluice.Base.Buffers;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Replication.StoreReplication;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Ages;
using Sluice.Storage.Epochs;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;

namespace Sluice.Server.Fetch;

/// <summary>One partition of a fetch, with the client's parameters and the result of the last read.</summary>
internal struct FetchPartition
{
    /// <summary>Stands in a request that does not say which high watermark its sender knows (KIP-1166).</summary>
    public const long AnyHighWatermark = long.MaxValue;

    /// <summary>The name of the topic, or an empty string if only the id is known.</summary>
    public string Topic;

    public Uuid TopicId;

    /// <summary>The partition number.</summary>
    public int Index;

    /// <summary>The offset to read from.</summary>
    public long FetchOffset;

    /// <summary>The most bytes to return.</summary>
    public int MaxBytes;

    /// <summary>The leader epoch that the client knows, or −1 if it doesn't want it checked.</summary>
    public int CurrentLeaderEpoch;

    /// <summary>The epoch of the client's last record, or −1 if it doesn't want it checked.</summary>
    public int LastFetchedEpoch;

    /// <summary>The start of a follower's log.</summary>
    public long FollowerStart;

    /// <summary>True if the follower of a schedule topic has a full disk.</summary>
    public bool UsesReserve;

    /// <summary>True if a follower has asked to hear of a new high watermark at once.</summary>
    public bool WantsHighWatermark;

    /// <summary>The high watermark that a follower knows. If neither request nor session say it, that of the first read.</summary>
    public long KnownHighWatermark;

    /// <summary>True if the last read has found that further ones will find the same, until the replica reports a change.</summary>
    public bool IsIdle;

    /// <summary>The partition's entry in the session, or null if there is no session.</summary>
    public SessionPartition? Entry;

    /// <summary>The replica on this broker, or null if <see cref="Error"/> says why there is none.</summary>
    public Partition? Partition;

    /// <summary>The waiter in the partition's list while a fetch without a session waits for records.</summary>
    public FetchWaiter? Waiter;

    public ErrorCode Error;

    /// <summary>The offset behind the last record that consumers may read, or −1 if there is an error.</summary>
    public long HighWatermark;

    /// <summary>Where the readable records ended: a fetch waits until this changes.</summary>
    public long SeenEnd;

    /// <summary>The first offset of an open transaction, or the high watermark if there is none, or −1 if there is an error.</summary>
    public long LastStableOffset;

    /// <summary>The first offset of the log, or −1 if there is an error.</summary>
    public long LogStartOffset;

    /// <summary>The end of the records that the client's log and this one have in common. The epoch is −1 if they don't diverge.</summary>
    public EpochEnd Diverging;

    /// <summary>For a replica: the offset below which the log lacks tombstones or markers, or 0 if the replica is past it.</summary>
    public long RemovedEnd;

    /// <summary>For a repair below <see cref="RemovedEnd"/>: how often the log has lost tombstones or markers. Otherwise 0.</summary>
    public int RemovalCount;

    /// <summary>For a follower that is behind: how old the records are. Otherwise null.</summary>
    public RecordAge[]? Ages;

    /// <summary>The records with a lease on their file, or null if there are none.</summary>
    public FileRegion? Records;

    /// <summary>How the records get to a follower, if their topic replicates through the object store.</summary>
    public RelayRoute Route;

    /// <summary>Where the records are in the store. Null unless the follower has offered to read it.</summary>
    public List<RelayPointer>? Stored;

    /// <summary>The size of the records in the store. They count against limits and throttles like those in the response.</summary>
    public int StoredBytes;

    /// <summary>What must be read into the page cache before the partition can be read, or null if nothing is missing.</summary>
    public ColdBytes? Cold;

    /// <summary>What was loaded for the next read, or null. It must be released.</summary>
    public ColdBytes? Loaded;

    /// <summary>Why the last read has got none of the records that the log has, or null.</summary>
    public ReadObstacle? Obstacle;

    /// <summary>The offset that must be loaded from tiered storage before the partition can be read, or null.</summary>
    public long? RemoteOffset;

    /// <summary>The aborted transactions that have some of the records, or null if the client reads uncommitted records.</summary>
    public List<AbortedTxn>? Aborted;

    /// <summary>The replica from which the consumer should read instead, or −1.</summary>
    public int NearerReplica;

    /// <summary>The leader, if the replica here is a follower that the consumer should leave.</summary>
    public int? LeaderInstead;

    /// <summary>False if the response leaves the partition out, because nothing has changed.</summary>
    public bool IsIncluded;

    /// <summary>True if the response has records, or says where they are.</summary>
    public readonly bool HasRecords => Records is not null || StoredBytes > 0;

    /// <summary>True if the topic or the partition does not exist, as far as this broker knows.</summary>
    public readonly bool IsUnknown => Error is ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId;

    /// <summary>Takes the parameters from a request.</summary>
    public void Set(FetchRequestTopic topic, FetchRequestPartition partition, SessionPartition? entry)
    {
        Topic = topic.Topic;
        TopicId = topic.TopicId;
        Index = partition.Partition;
        FetchOffset = partition.FetchOffset;
        MaxBytes = partition.PartitionMaxBytes;
        CurrentLeaderEpoch = partition.CurrentLeaderEpoch;
        LastFetchedEpoch = partition.LastFetchedEpoch;
        FollowerStart = partition.LogStartOffset;
        UsesReserve = partition.UsesReserve;
        WantsHighWatermark = partition.HighWatermark != AnyHighWatermark;
        KnownHighWatermark = entry?.SentHighWatermark ?? partition.HighWatermark;
        Entry = entry;
    }

    /// <summary>Takes the parameters from a session.</summary>
    public void Set(SessionPartition entry)
    {
        Topic = entry.Topic;
        TopicId = entry.TopicId;
        Index = entry.Partition;
        FetchOffset = entry.FetchOffset;
        MaxBytes = entry.MaxBytes;
        CurrentLeaderEpoch = entry.CurrentLeaderEpoch;
        LastFetchedEpoch = entry.LastFetchedEpoch;
        FollowerStart = entry.FollowerStart;
        UsesReserve = entry.UsesReserve;
        WantsHighWatermark = entry.WantsHighWatermark;
        KnownHighWatermark = entry.SentHighWatermark;
        Entry = entry;
    }

    /// <summary>Returns true if a new high watermark alone is a reason to respond.</summary>
    public readonly bool AwaitsHighWatermark(in FetchParameters parameters) =>
        !parameters.IsConsumer && (WantsHighWatermark || parameters.FollowersServe);

    public readonly bool IsSameTopic(in FetchPartition other) =>
        TopicId == other.TopicId && string.Equals(Topic, other.Topic, StringComparison.Ordinal);

    /// <summary>Sets an error. The response then has no offsets and no records.</summary>
    public void Fail(ErrorCode error)
    {
        ReleaseRecords();
        Error = error;
        (RemovedEnd, RemovalCount) = (0, 0);
        Ages = null;
        HighWatermark = LastStableOffset = LogStartOffset = -1;
    }

    /// <summary>Removes the records, and releases their file.</summary>
    public void ReleaseRecords()
    {
        Records?.File.Dispose();
        Records = null;
        (Stored, StoredBytes) = (null, 0);
        Cold = null;
        Aborted = null;
    }

    /// <summary>Removes the result of the last read.</summary>
    public void Clear()
    {
        ReleaseRecords();
        Error = ErrorCode.None;
        HighWatermark = LastStableOffset = LogStartOffset = -1;
        Diverging = new EpochEnd(-1, -1);
        (RemovedEnd, RemovalCount) = (0, 0);
        Ages = null;
        NearerReplica = -1;
        LeaderInstead = null;
    }
}
