using Sluice.Protocol.Errors;
using Sluice.Storage.Logs;

namespace Sluice.Storage.Producers;

/// <summary>Decides whether a batch may follow what its producer has written to a log before.</summary>
internal static class SequenceAndEpochChecks
{
    public static ErrorCode CheckMarker(in ProducerData data, in ProducerBatch batch)
    {
        bool isStale = batch.TransactionVersion >= 2
            ? batch.Epoch < data.Epoch || (batch.Epoch == data.Epoch && data.InTransaction)
            : batch.Epoch < data.Epoch;
        if (isStale) return ErrorCode.InvalidProducerEpoch;
        return batch.CoordinatorEpoch < data.CoordinatorEpoch ? ErrorCode.TransactionCoordinatorFenced : ErrorCode.None;
    }

    /// <summary>Returns true if a client repeats one of its last batches. <paramref name="original"/> is then that batch.</summary>
    public static bool IsDuplicate(in ProducerData data, in ProducerBatch batch, AppendOrigin origin, ref BatchMetadata original) =>
        origin == AppendOrigin.Client && data.Epoch == batch.Epoch
        && data.TryFindDuplicate(batch.FirstSequence, batch.LastSequence, out original);

    public static ErrorCode CheckRecords(
        in ProducerData data, in ProducerBatch batch, AppendOrigin origin, TransactionVerifications verifications, bool verify)
    {
        if (origin is AppendOrigin.Replica or AppendOrigin.RaftLeader) return ErrorCode.None;
        if (batch.Epoch < data.Epoch) return ErrorCode.InvalidProducerEpoch;
        bool isOpen = data.InTransaction && data.Epoch == batch.Epoch;
        if (origin == AppendOrigin.Client)
        {
            if (verify && batch.IsTransactional && !isOpen && !verifications.Accepts(batch.ProducerId, batch.VerificationGuard))
                return ErrorCode.InvalidTxnState;
            bool isInSequence = IsInSequence(in data, in batch, verifications);

            // All clients repeat a batch after this error, and know that it was not written. After OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka
            // raises its epoch and sends all unconfirmed batches of all partitions as new ones, although some may be in their logs.
            if (batch.NeedsKnownProducer && (!isInSequence || data.BatchCount == 0)) return ErrorCode.NotEnoughReplicas;
            if (!isInSequence) return ErrorCode.OutOfOrderSequenceNumber;
        }

        return data.InTransaction && !batch.IsTransactional ? ErrorCode.InvalidTxnState : ErrorCode.None;
    }

    private static bool IsInSequence(in ProducerData data, in ProducerBatch batch, TransactionVerifications verifications)
    {
        if (data.Epoch >= 0 && batch.Epoch != data.Epoch) return batch.FirstSequence == 0;
        if (data.BatchCount > 0) return Sequences.Follows(data.LastSequence, batch.FirstSequence);

        // The log knows no sequence. It has forgotten the producer, or has seen only a marker, because the records before it were deleted.
        return !batch.IsTransactional || verifications.AllowsFirstSequence(batch.ProducerId, batch.FirstSequence);
    }
}
