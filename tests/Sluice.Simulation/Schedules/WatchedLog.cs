using Sluice.Protocol;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Transactions;
using Sluice.Stepped;
using Sluice.Storage.Logs;

namespace Sluice.Simulation.Schedules;

/// <summary>
/// Reads a partition from the disks of its leaders, so that it sees each record at the moment when it is appended or committed. A damaged
/// batch is read again later.
/// </summary>
internal sealed class WatchedLog(ClusterWorld world, ClusterPartition partition)
{
    private readonly Dictionary<(int Broker, int Life, int Epoch), long> _appendedEnds = [];

    /// <summary>The offset up to which committed records were read.</summary>
    public long End { get; private set; }

    /// <summary>The leader according to the newest metadata, if it runs.</summary>
    public SteppedMember? Leader =>
        world.NewestImage?.Topics.Find(partition.Topic)?.Partition(partition.Index) is { HasLeader: true } state
        && world.Cluster.Members[state.Leader - 1] is { Process: not null, IsStopping: false } leader ? leader : null;

    public PartitionLog? LeaderLog => Leader is { } leader ? ClusterChecker.Find(leader, partition)?.Log : null;

    public bool HasReadAll => LeaderLog?.LogEndOffset == End;

    /// <param name="onAppended">Sees each record that a leader has appended. Such a record may still be truncated.</param>
    /// <param name="onCommitted">Sees each committed record once, in the order of the log.</param>
    public void Follow(Action<LoggedRecord> onAppended, Action<LoggedRecord> onCommitted)
    {
        foreach (SteppedMember broker in world.Brokers)
        {
            if (broker.IsStopping) continue;
            if (ClusterChecker.Find(broker, partition) is not { Leader: { } leader, Log: { Directory.IsOffline: false } log }) continue;
            var term = (broker.Id, broker.Life, leader.LeaderEpoch);
            Read(broker, log, Math.Max(End, _appendedEnds.GetValueOrDefault(term)), log.LogEndOffset, onAppended);
            _appendedEnds[term] = log.LogEndOffset;
            End = Read(broker, log, End, log.HighWatermark, onCommitted);
        }
    }

    /// <summary>Returns the offset behind the last batch that could be read.</summary>
    private static long Read(SteppedMember broker, PartitionLog log, long from, long to, Action<LoggedRecord> onRecord)
    {
        while (from < to && from >= log.LogStartOffset)
        {
            long next = Parse(CommittedLog.Read(broker, log, from, to), from, onRecord);
            if (next == from) break;
            from = next;
        }
        return from;
    }

    private static long Parse(ReadOnlySpan<byte> bytes, long next, Action<LoggedRecord> onRecord)
    {
        using var scratch = new BoundedBuffer(16 << 20);
        for (; RecordBatchView.TryRead(bytes, out RecordBatchView batch); bytes = bytes[batch.Bytes.Length..])
        {
            RecordBatchHeader header = batch.Header;
            if (!batch.ChecksumIsValid || header.BaseOffset != next) break;
            batch.OpenRecords(scratch, out RecordReader records);
            while (records.Read()) onRecord(LoggedRecord.Of(in header, in records));
            next = header.NextOffset;
        }
        return next;
    }
}
