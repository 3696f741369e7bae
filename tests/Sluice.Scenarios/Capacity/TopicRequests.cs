using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Scenarios.Capacity;

/// <summary>What administrators and producers ask.</summary>
internal static class TopicRequests
{
    private const int TimeoutMs = 60_000;

    /// <summary>Creates a topic, and writes a record to each partition, because only then it is known that the node serves them.</summary>
    public static void CreateTopic(this RawClient client, string topic, int partitions)
    {
        var request = new CreateTopicsRequest
        {
            Topics = [new() { Name = topic, NumPartitions = partitions, ReplicationFactor = 1, Assignments = [], Configs = [] }],
        };
        client.Ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, request, expected: ErrorCode.TopicAlreadyExists);
        client.Produce([CreateProduce(topic, partitions, new RecordBatchSettings())]);
    }

    /// <summary>Gets a producer id for each transactional id, or for each null.</summary>
    public static InitProducerIdResponse[] InitProducers(this RawClient client, IEnumerable<string?> transactionalIds) =>
        client.AskAll<InitProducerIdResponse>(
            ApiKey.InitProducerId, 4,
            transactionalIds.Select(static id => new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 900_000 }));

    /// <summary>Returns for each request the offsets of its batches, in the order of the partitions.</summary>
    public static long[][] Produce(this RawClient client, IEnumerable<ProduceRequest> requests) =>
    [
        .. client.AskAll<ProduceResponse>(ApiKey.Produce, 9, requests).Select(static response => response.Responses[0].PartitionResponses
            .OrderBy(static partition => partition.Index).Select(static partition => partition.BaseOffset).ToArray()),
    ];

    /// <summary>A batch with one small record of this producer for each partition.</summary>
    public static ProduceRequest CreateProduce(
        string topic, int partitions, InitProducerIdResponse producer, int sequence, string? transactionalId = null)
    {
        ProduceRequest request = CreateProduce(topic, partitions, new RecordBatchSettings
        {
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            BaseSequence = sequence,
            IsTransactional = transactionalId is not null,
        });
        request.TransactionalId = transactionalId;
        return request;
    }

    private static ProduceRequest CreateProduce(string topic, int partitions, RecordBatchSettings settings)
    {
        using var builder = new RecordBatchBuilder(settings);
        builder.AppendSpans(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), default, "record"u8);
        byte[] batch = builder.Build();
        var request = new ProduceRequest { Acks = -1, TimeoutMs = TimeoutMs, TopicData = [new() { Name = topic, PartitionData = [] }] };
        for (int i = 0; i < partitions; i++) request.TopicData[0].PartitionData.Add(new() { Index = i, Records = batch });
        return request;
    }
}
