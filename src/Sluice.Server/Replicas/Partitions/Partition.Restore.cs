using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Metadata.Images;
using Sluice.Protocol.Records;
using Sluice.Replication.Isr;
using Sluice.Server.Runtime;
using Sluice.Storage.Logs;
using Sluice.Storage.Producers;

namespace Sluice.Server.Replicas.Partitions;

/// <content>What a replica of a restored topic does differently.</content>
internal sealed partial class Partition
{
    /// <summary>Null unless the topic was deleted and restored.</summary>
    public Restoration? Restoration { get; init; }

    /// <inheritdoc cref="TopicImage.FirstName"/>
    public string FirstTopicName => Restoration?.FirstName ?? Name.Topic;

    /// <summary>
    /// Writer: ends the transactions that were open at the deletion, whose coordinators send no markers any more. Each new leader does
    /// this before its first append, or the next records of those producers would become part of the old transactions.
    /// </summary>
    private bool TryEndRestoredTransactions(PartitionLog log, Lane lane, WakeList wake)
    {
        if (Restoration?.Partition(Name.Partition) is not { } restored) return true;
        ProducerEntrySummary[] open;
        using (_lock.EnterScope()) open = [.. log.Producers.Where(static producer => producer.CurrentTransactionStartOffset >= 0)];
        open = Array.FindAll(open, producer => producer.CurrentTransactionStartOffset < restored.EndOffset);
        if (open.Length == 0) return true;
        using var buffers = new BufferPool();
        foreach (ProducerEntrySummary producer in open.OrderBy(static producer => producer.CurrentTransactionStartOffset))
        {
            byte[] marker = EncodeMarker(producer, restored.CommittedProducers.Contains(producer.ProducerId), lane.NowMs);
            NativeBuffer buffer = buffers.RentExact(marker.Length);
            marker.CopyTo(buffer.Span);
            Check.That(RecordBatchHeader.TryRead(buffer.Span, out RecordBatchHeader header));
            BatchAppend[] batch = [new() { Bytes = buffer.Whole, Header = header }];
            Append(batch, AppendOrigin.Coordinator, expected: null, lane, Clock.Now(Services.Time), wake);
            buffer.Release();
            if (batch[0].Error != ErrorCode.None) return false;
        }
        Services.RequestFlush?.Invoke(this);
        return true;
    }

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

    /// <summary>The replica must not serve without those markers, for which its disk may have no room yet.</summary>
    private void LeadLater(int localId, PartitionAssignment assignment, int roleChange, Lane replicaLane, WakeList wake)
    {
        const int retryMs = 1_000;
        using (_lock.EnterScope())
        {
            _leader = null;
            _waiters.EndAll(ErrorCode.NotLeaderOrFollower, wake);
        }
        var retry = new ActionTimer(lane =>
        {
            if (_roleChanges == roleChange && Role != PartitionRole.Offline) Lead(localId, assignment, lane);
        });
        replicaLane.Post(lane => lane.Arm(retry, lane.Now.PlusMs(retryMs)));
    }
}
