using Sluice.Coordination.Shards;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Stepped;

/// <summary>Creates the requests of a transactional producer in one epoch.</summary>
internal sealed record TransactionRequests(string Id, ProducerIdentity Producer)
{
    public AddPartitionsToTxnRequest Add(string topic, params int[] partitions) => new()
    {
        V3AndBelowTransactionalId = Id,
        V3AndBelowProducerId = Producer.Id,
        V3AndBelowProducerEpoch = Producer.Epoch,
        V3AndBelowTopics = [new() { Name = topic, Partitions = [.. partitions] }],
    };

    public AddOffsetsToTxnRequest AddOffsets(string group) =>
        new() { TransactionalId = Id, ProducerId = Producer.Id, ProducerEpoch = Producer.Epoch, GroupId = group };

    public ProduceRequest Produce(string topic, int partition, int sequence, string value, long timestampMs = Batches.NowMs)
    {
        var settings = new RecordBatchSettings
        {
            ProducerId = Producer.Id, ProducerEpoch = Producer.Epoch, BaseSequence = sequence, IsTransactional = true,
        };
        ProduceRequest request = SteppedRequests.ProduceOf(topic, partition, Batches.Of(settings, timestampMs, value));
        request.TransactionalId = Id;
        return request;
    }

    public TxnOffsetCommitRequest CommitOffset(string group, string topic, long offset, int generation = -1) => new()
    {
        TransactionalId = Id,
        ProducerId = Producer.Id,
        ProducerEpoch = Producer.Epoch,
        GroupId = group,
        GenerationId = generation,
        Topics = [new() { Name = topic, Partitions = [new() { CommittedOffset = offset }] }],
    };

    public EndTxnRequest End(bool isCommit) =>
        new() { TransactionalId = Id, ProducerId = Producer.Id, ProducerEpoch = Producer.Epoch, Committed = isCommit };
}
