using Sluice.Protocol;
using Sluice.Protocol.Records;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Logs;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Each replica compacts its log by itself, so their batches differ. But all must have the same live keys: those whose newest committed
/// record is no tombstone. That holds for the internal topics too.
/// </summary>
internal static class LiveKeys
{
    /// <summary>Compares the replicas of all compacted partitions that nobody is writing to at this moment.</summary>
    public static void Compare(ClusterWorld world)
    {
        foreach (TopicPartition name in
            from topic in world.NewestImage!.Topics.ByName.Values
            from index in Enumerable.Range(0, topic.Partitions.Length)
            select new TopicPartition(topic.Name, index))
        {
            if (FindLogs(world, name) is [{ Log.Settings.IsCompact: true }, _, ..] logs && AreAtRest(logs)) Compare(world, name, logs);
        }
    }

    public static bool AreAtRest(ClusterWorld world, TopicPartition name) => AreAtRest(FindLogs(world, name));

    private static bool AreAtRest((int Broker, PartitionLog Log)[] logs) => Array.TrueForAll(
        logs, one => !one.Log.NeedsRepair && one.Log.HighWatermark == logs[0].Log.LogEndOffset
            && one.Log.LogEndOffset == logs[0].Log.LogEndOffset);

    private static (int Broker, PartitionLog Log)[] FindLogs(ClusterWorld world, TopicPartition name) =>
    [
        .. from SteppedMember broker in world.Brokers
           let log = ClusterChecker.Find(broker, new ClusterPartition(name.Topic, name.Partition, Model: null!))?.Log
           where log is not null
           select (broker.Id, log),
    ];

    private static void Compare(ClusterWorld world, TopicPartition name, (int Broker, PartitionLog Log)[] logs)
    {
        long start = logs.Max(static one => one.Log.LogStartOffset);
        long[] expected = ReadOffsets(logs[0].Log, start);
        foreach ((int broker, PartitionLog log) in logs[1..])
        {
            long[] found = ReadOffsets(log, start);
            if (found.SequenceEqual(expected)) continue;
            throw new ViolationException("different-live-keys", $"{name}: only {broker} has [{string.Join(' ', found.Except(expected))}], "
                + $"and only {logs[0].Broker} has [{string.Join(' ', expected.Except(found))}]");
        }
        world.Tally.Count(Counter.ComparedLiveKeys, expected.Length);
    }

    /// <summary>Returns the offsets of the live values. Reads the markers, and not the index of aborted transactions.</summary>
    private static long[] ReadOffsets(PartitionLog log, long start)
    {
        List<(long Offset, string Key, bool IsTombstone)> committed = [];
        Dictionary<long, List<(long, string, bool)>> open = [];
        using LogReplay replay = log.Replay();
        while (replay.MoveNext())
        {
            RecordBatchView.TryRead(replay.Batch, out RecordBatchView batch);
            long producerId = batch.Header.ProducerId;
            batch.OpenRecords(scratch: null, out RecordReader records);
            while (records.Read())
            {
                if (batch.Header.IsControl)
                {
                    bool isCommit = ControlRecord.TryReadKey(records.Key, out ControlRecordType type) && type == ControlRecordType.Commit;
                    if (open.Remove(producerId, out var ended) && isCommit) committed.AddRange(ended);
                    continue;
                }
                if (batch.Header.IsTransactional) open.TryAdd(producerId, []);
                var into = batch.Header.IsTransactional ? open[producerId] : committed;
                into.Add((records.Offset, Convert.ToHexString(records.Key), records.ValueIsNull));
            }
        }
        if (replay.IsDamaged) throw new ViolationException("damaged-log", $"{log.Partition}");
        return
        [
            .. committed.GroupBy(static record => record.Key, static (_, ofKey) => ofKey.MaxBy(static record => record.Offset))
                .Where(newest => !newest.IsTombstone && newest.Offset >= start).Select(static newest => newest.Offset).Order(),
        ];
    }
}
