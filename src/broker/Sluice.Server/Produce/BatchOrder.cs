using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Protocol.Records;
using Sluice.Server.Network;

namespace Sluice.Server.Produce;

/// <summary>
/// Keeps the batches of an idempotent producer from overtaking one that was refused: librdkafka would take their success to mean that the
/// refused one was written, too. A log that knows the producer sees the gap, but any other accepts every sequence. So the rule is that
/// <b>a batch behind an unconfirmed one of its connection is written only if it continues a sequence that the log knows, and otherwise
/// gets an error that lets clients repeat it.</b> The log checks that when it appends, so it doesn't matter why, where or when the earlier
/// batch is refused.
/// <para>Clients repeat batches in their order, also on a new connection. One that repeats a later batch has given the earlier ones up or
/// has sent them to another leader, so that batch is written, and no producer is refused for ever.</para>
/// <para>The loop only flags a batch. While the pool or a transaction's coordinator checks a request, its connection starts no other
/// request.</para>
/// <para>After a retriable error, librdkafka waits for its other requests and repeats all in order, whereas Java and Sluice's client repeat
/// the oldest batch alone. After a final error, librdkafka and Java raise the epoch and number the rest from 0, except that Java lowers the
/// later sequences in a transaction. Sluice's client repeats the next batch. For librdkafka, MESSAGE_TOO_LARGE is final. The other two
/// split a batch of several records, and keep the sequences.</para>
/// </summary>
internal static class BatchOrder
{
    public const string Refusal = "An earlier batch of this producer was not written. Send the batches again in their order.";

    /// <summary>Notes the batches of a request, refused or not. Requests must come here in the order of their connection.</summary>
    public static void OnStaging(ProduceOperation operation, MemoryAccount memory)
    {
        ClientConnection connection = operation.Context.Connection;
        foreach (ref readonly ProduceTopic topic in operation.Topics)
        {
            int? topicHash = null;
            foreach (ref ProducePartition slot in operation.SlotsOf(topic))
            {
                if (slot.Error != ErrorCode.None && !TryReadHeader(operation, ref slot)) continue;
                if (!slot.Header.HasProducerId) continue;
                UnconfirmedBatches unconfirmed = connection.Unconfirmed ??= new UnconfirmedBatches(memory);
                topicHash ??= topic.NameLength > 0 ? (int)Crc32C.Compute(operation.NameOf(topic)) : topic.Id.GetHashCode();
                var source = new BatchSource(slot.Header.ProducerId, topicHash.Value, slot.Index);
                slot.Source = source;
                slot.FollowsUnconfirmed = unconfirmed.Add(source, slot.Header.ProducerEpoch, slot.Header.BaseSequence);
                unconfirmed.HasSeenUnknownTopicId |= slot.Error == ErrorCode.UnknownTopicId;
                if (unconfirmed.HasSeenUnknownTopicId) FollowChangeOfTopicId(unconfirmed, source, ref slot);
            }
        }
        if (connection.IsClosed) connection.Unconfirmed?.Release();
    }

    /// <summary>
    /// Forgets the batches that the response acknowledges, and those that are out of order: the log will see the gap before the next one
    /// too. Others stay for as long as the connection, which ends if they take too much memory. Its client then repeats them in order on
    /// the next one.
    /// </summary>
    public static void OnResponding(ProduceOperation operation)
    {
        ClientConnection connection = operation.Context.Connection;
        if (connection.Unconfirmed is not { } unconfirmed) return;
        bool hasRefused = false;
        foreach (ref readonly ProducePartition slot in operation.Slots)
        {
            if (slot.Source is not { } source) continue;
            bool isJudged = slot.Error is ErrorCode.None or ErrorCode.OutOfOrderSequenceNumber;
            if (isJudged) unconfirmed.Remove(source, slot.Header.ProducerEpoch, slot.Header.BaseSequence);
            else hasRefused = true;
        }
        if (hasRefused && unconfirmed.MustEndConnection()) connection.CloseWhenSent(CloseReason.OutOfMemory, dropsInProgress: false);
    }

    private static bool TryReadHeader(ProduceOperation operation, ref ProducePartition slot) =>
        RecordBatchHeader.TryRead(operation.Context.Frame.Span.Slice(slot.RecordsStart, Math.Max(0, slot.RecordsLength)), out slot.Header);

    /// <summary>
    /// If a topic was created again, the next batch may come with the new id, and nothing tells that both ids mean one topic. So a batch
    /// with an unknown id also leaves an entry under the sequence that follows it, in place of the topic.
    /// </summary>
    private static void FollowChangeOfTopicId(UnconfirmedBatches unconfirmed, BatchSource source, ref ProducePartition slot)
    {
        short epoch = slot.Header.ProducerEpoch;
        BatchSource AnyTopic(int sequence) => source with { TopicHash = sequence, Partition = ~source.Partition };

        slot.FollowsUnconfirmed |= unconfirmed.Remove(AnyTopic(slot.Header.BaseSequence), epoch, sequence: 0);
        if (slot.Error == ErrorCode.UnknownTopicId) unconfirmed.Add(AnyTopic((slot.Header.LastSequence + 1) & int.MaxValue), epoch, 0);
    }
}
