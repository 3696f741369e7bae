using Sluice.Metadata.Images;
using Sluice.Protocol.Wire;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Followers;
using Sluice.Server.Replicas.Repair;
using Sluice.Server.Replicas.StoreReplication;
using Sluice.Server.Requests;
using Sluice.Storage.Indexes;

namespace Sluice.Server.Fetch;

/// <summary>
/// Writes Fetch responses of versions 4 to 18. The records are added as regions of their files, so that they are sent from the page cache
/// without a copy. The response takes over the leases of these files.
/// </summary>
internal static class FetchResponseWriter
{
    private const short FirstFlexibleVersion = 12;
    private const short FirstVersionWithLeader = 16;

    public static void Write(ResponseFrame frame, short version, FetchOperation fetch, LeaderHints hints)
    {
        WireWriter writer = frame.Writer;
        bool flexible = version >= FirstFlexibleVersion;
        writer.WriteInt32(fetch.Context.ThrottleTimeMs);
        if (version >= 7)
        {
            writer.WriteInt16((short)fetch.Error);
            fetch.Context.CountError(fetch.Error);
            writer.WriteInt32(fetch.SessionId);
        }
        Span<FetchPartition> targets = fetch.Targets;
        writer.WriteArrayLength(CountTopics(targets), flexible);
        for (int start = 0; start < targets.Length;)
        {
            if (!targets[start].IsIncluded)
            {
                start++;
                continue;
            }
            int end = EndOfTopic(targets, start, out int included);
            if (version >= FetchOperation.FirstVersionWithTopicIds) writer.WriteUuid(targets[start].TopicId);
            else writer.WriteString(targets[start].Topic, flexible);
            writer.WriteArrayLength(included, flexible);
            for (int i = start; i < end; i++)
            {
                if (!targets[i].IsIncluded) continue;
                CountByRack(fetch, targets[i]);
                fetch.Context.CountError(targets[i].Error);
                if (targets[i].Error != ErrorCode.None) targets[i].Partition?.Traffic.OnFetchRefused();
                WritePartition(writer, version, flexible, ref targets[i], frame, fetch.Parameters.IsConsumer);
                if (flexible) WriteTags(writer, version, targets[i], ref hints);
            }
            if (flexible) writer.WriteUnsignedVarint(0);
            start = end;
        }
        if (!flexible) return;
        if (fetch.Parameters.IsConsumer) hints.WriteEndpoints(writer);
        else writer.WriteUnsignedVarint(0); // as in Kafka, a follower finds the addresses in its own metadata
    }

    private static void CountByRack(FetchOperation fetch, in FetchPartition target)
    {
        ProcessorLoop loop = fetch.Context.Loop;
        if (target.Records is { } records) loop.Counters.Racks.Add(fetch.Parameters.Kind, fetch.Parameters.Distance, records.Length);
        if (target.NearerReplica < 0) return;
        ClientPlace place = fetch.Context.Connection.Place;
        place.OnRedirected(loop.Lane.Now);
        if (fetch.Parameters.IsBrokerUnfit && target.LeaderInstead is not null) place.OnSentBack(loop.Lane.Now);
    }

    private static int CountTopics(ReadOnlySpan<FetchPartition> targets)
    {
        int topics = 0;
        for (int start = 0; start < targets.Length;)
        {
            if (!targets[start].IsIncluded)
            {
                start++;
                continue;
            }
            topics++;
            start = EndOfTopic(targets, start, out _);
        }
        return topics;
    }

    /// <summary>
    /// Returns the end of the targets that belong to the same topic. Others between them don't matter if they aren't included.
    /// </summary>
    private static int EndOfTopic(ReadOnlySpan<FetchPartition> targets, int start, out int included)
    {
        included = 0;
        int end = start;
        while (end < targets.Length && (!targets[end].IsIncluded || targets[end].IsSameTopic(targets[start])))
        {
            if (targets[end].IsIncluded) included++;
            end++;
        }
        return end;
    }

    private static void WritePartition(
        WireWriter writer, short version, bool flexible, ref FetchPartition target, ResponseFrame frame, bool isConsumer)
    {
        writer.WriteInt32(target.Index);
        writer.WriteInt16((short)ErrorFor(target.Error, version));
        writer.WriteInt64(target.HighWatermark);
        writer.WriteInt64(target.LastStableOffset);
        if (version >= 5) writer.WriteInt64(target.LogStartOffset);
        if (HasEmptyAborted(target.Error)) writer.WriteArrayLength(0, flexible);
        else WriteAborted(writer, flexible, target.Aborted);
        if (version >= 11) writer.WriteInt32(target.NearerReplica);
        int bytes = target.Records?.Length ?? 0;
        if (flexible) writer.WriteUnsignedVarint((uint)bytes + 1);
        else writer.WriteInt32(bytes);
        if (target.Records is { } records)
        {
            frame.AddRegion(records);
            target.Partition!.Traffic.OnSent(records.Length, toFollower: !isConsumer);
            target.Records = null;
        }
    }

    /// <summary>Up to version 5, clients don't know the storage error. The other code makes them look for a new leader, too.</summary>
    private static ErrorCode ErrorFor(ErrorCode error, short version) =>
        error == ErrorCode.KafkaStorageError && version <= 5 ? ErrorCode.NotLeaderOrFollower : error;

    /// <summary>For these errors, Kafka returns an empty list of aborted transactions instead of null.</summary>
    private static bool HasEmptyAborted(ErrorCode error) =>
        error is ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.UnknownServerError
            or ErrorCode.TopicAuthorizationFailed;

    private static void WriteAborted(WireWriter writer, bool flexible, List<AbortedTxn>? aborted)
    {
        if (aborted is null)
        {
            writer.WriteArrayLength(-1, flexible);
            return;
        }
        writer.WriteArrayLength(aborted.Count, flexible);
        foreach (AbortedTxn transaction in aborted)
        {
            writer.WriteInt64(transaction.ProducerId);
            writer.WriteInt64(transaction.FirstOffset);
            if (flexible) writer.WriteUnsignedVarint(0);
        }
    }

    private static void WriteTags(WireWriter writer, short version, in FetchPartition target, ref LeaderHints hints)
    {
        bool diverging = target.Diverging.Epoch >= 0;
        bool namesLeader = version >= FirstVersionWithLeader
            && target.Error is ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch;
        PartitionImage? leader = namesLeader ? hints.Find(target.Topic, target.Index) : null;
        bool hasRemovals = target.RemovedEnd > 0 && version >= FetchedPartitions.LowestVersion;
        bool hasRemovalCount = hasRemovals && target.RemovalCount != 0;
        bool hasAges = target.Ages is not null && version >= FetchedPartitions.LowestVersion;
        writer.WriteUnsignedVarint((diverging ? 1u : 0) + (leader is null ? 0 : 1u) + (target.Stored is null ? 0 : 1u)
            + (hasRemovals ? 1u : 0) + (hasAges ? 1u : 0) + (hasRemovalCount ? 1u : 0));
        if (diverging)
        {
            int tag = writer.BeginTag(0);
            writer.WriteInt32(target.Diverging.Epoch);
            writer.WriteInt64(target.Diverging.EndOffset);
            writer.WriteUnsignedVarint(0);
            writer.EndTag(tag);
        }
        if (leader is not null) LeaderHints.WriteLeader(writer, tag: 1, leader);
        if (target.Stored is { } stored) RelayPointers.Write(writer, stored);
        if (hasRemovals)
        {
            int tag = writer.BeginTag(FetchedPartitions.RemovedEndTag);
            writer.WriteInt64(target.RemovedEnd);
            writer.EndTag(tag);
        }
        if (hasAges) RecordAges.Write(writer, target.Ages!);
        if (hasRemovalCount)
        {
            int tag = writer.BeginTag(RepairFetch.RemovalCountTag);
            writer.WriteInt32(target.RemovalCount);
            writer.EndTag(tag);
        }
    }
}
