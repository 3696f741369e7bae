using Sluice.Coordination.Shards;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Simulation.Checkers;
using Sluice.Stepped;
using Sluice.Storage.Logs;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Reads the offsets that members of groups have committed, in the order in which the coordinators accepted them. Clients see only the last
/// one, which hides that a former owner of a partition has committed after a newer one. The offsets say whose they are.
/// </summary>
internal static class CommitHistory
{
    private const string Topic = "__consumer_offsets";
    private const long ToleranceMs = 60_000;

    public static void Check(ClusterWorld world, IReadOnlyCollection<string> groups)
    {
        var owners = groups.ToDictionary(static group => group, static _ => new OwnerModel());
        Read(world, (key, value) =>
        {
            if (!owners.TryGetValue(key.Group, out OwnerModel? model)) return;
            model.CheckCommitted(key.Partition, value.Metadata, value.Offset);
            model.Committed(key.Partition, value.Metadata, value.Offset);
        });
    }

    /// <summary>A commit with a wrong time would expire too early, or never, on whichever broker coordinates its group later.</summary>
    public static void CheckTimes(ClusterWorld world, long firstMs) => Read(world, (key, value) =>
    {
        if (value.CommitTimestamp >= firstMs - ToleranceMs && value.CommitTimestamp <= world.Cluster.NowMs + ToleranceMs) return;
        throw new ViolationException("wrong-time", $"{key.Group} has committed {value.Offset} at {value.CommitTimestamp}");
    });

    private static void Read(ClusterWorld world, Action<OffsetCommitKey, OffsetCommitValue> onCommit)
    {
        int partitions = world.Brokers[0].Broker!.View.Topics.Find(Topic)?.PartitionCount ?? 0;
        for (int i = 0; i < partitions; i++)
        {
            PartitionLog? log = world.Brokers.Select(broker => Find(broker, i)).MaxBy(static log => log?.HighWatermark ?? -1);
            if (log is not null) Read(log, onCommit);
        }
    }

    private static PartitionLog? Find(SteppedMember broker, int partition) =>
        broker.Broker!.View.Topics.Find(Topic) is { } topic && topic.Has(partition) ? topic[partition]?.Log : null;

    private static void Read(PartitionLog log, Action<OffsetCommitKey, OffsetCommitValue> onCommit)
    {
        using LogReplay replay = log.Replay();
        while (replay.MoveNext())
        {
            RecordBatchView.TryRead(replay.Batch, out RecordBatchView batch);
            if (batch.Header.IsControl) continue;
            batch.OpenRecords(scratch: null, out RecordReader reader);
            while (reader.Read())
            {
                bool isKnown = CoordinatorRecordCodec.Groups.TryRead(
                    reader.Key, reader.Value, reader.ValueIsNull, out CoordinatorRecord record);
                if (isKnown && record is { Key: OffsetCommitKey key, Value: OffsetCommitValue value }) onCommit(key, value);
            }
        }

        if (replay.IsDamaged) throw new ViolationException("damaged-log", $"{log.Partition}");
    }
}
