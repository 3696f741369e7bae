using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Protocol.Records;
using Sluice.Server.Runtime;
using Sluice.Storage.Logs;
using Sluice.Storage.Producers;

namespace Sluice.Server.Replicas.Partitions;

/// <summary>Writes the transaction markers that a partition has missed while its topic was deleted.</summary>
internal static class RestoredTransactions
{
    private const int RetryMs = 1_000;

    /// <summary>
    /// Writer: ends the transactions that were open at the deletion, whose coordinators send no markers any more. Each new leader does
    /// this before its first append, or the next records of those producers would become part of the old transactions.
    /// </summary>
    public static bool TryEnd(Partition partition, PartitionLog log, Lane lane, WakeList wake)
    {
        if (partition.Restoration?.Partition(partition.Name.Partition) is not { } restored) return true;
        ProducerEntrySummary[] producers;
        using (log.Lock.EnterScope()) producers = [.. log.Producers];
        ProducerEntrySummary[] open =
        [
            .. from producer in producers
               where producer.CurrentTransactionStartOffset >= 0 && producer.CurrentTransactionStartOffset < restored.EndOffset
               orderby producer.CurrentTransactionStartOffset
               select producer,
        ];
        if (open.Length == 0) return true;
        using var buffers = new BufferPool();
        foreach (ProducerEntrySummary producer in open)
        {
            byte[] marker = EncodeMarker(producer, restored.CommittedProducers.Contains(producer.ProducerId), lane.NowMs);
            NativeBuffer buffer = buffers.RentExact(marker.Length);
            marker.CopyTo(buffer.Span);
            Check.That(RecordBatchHeader.TryRead(buffer.Span, out RecordBatchHeader header));
            BatchAppend[] batch = [new() { Bytes = buffer.Whole, Header = header }];
            partition.Append(batch, AppendOrigin.Coordinator, expected: null, lane, Clock.Now(partition.Services.Time), wake);
            buffer.Release();
            if (batch[0].Error != ErrorCode.None) return false;
        }
        partition.Services.RequestFlush?.Invoke(partition);
        return true;
    }

    /// <summary>Runs another attempt on the replica lane, after a pause. Can be called from any lane.</summary>
    public static void RetryLater(Lane replicaLane, Action<Lane> attempt) =>
        replicaLane.Post(lane => lane.Arm(new ActionTimer(attempt), lane.Now.PlusMs(RetryMs)));

    private static byte[] EncodeMarker(ProducerEntrySummary producer, bool isCommit, long nowMs)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings
        {
            ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, IsTransactional = true, IsControl = true,
        });
        Span<byte> value = stackalloc byte[ControlRecord.MarkerValueSize];
        ControlRecord.WriteMarkerValue(value, Math.Max(0, producer.CoordinatorEpoch));
        builder.AppendControl(nowMs, isCommit ? ControlRecordType.Commit : ControlRecordType.Abort, value);
        return builder.Build();
    }
}
