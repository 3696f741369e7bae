using Sluice.Consuming;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Administration;

/// <summary>Looks into the logs of replicas, whether they lead or follow.</summary>
internal sealed class BatchAdmin(AdminCalls calls, AdminRequests requests)
{
    /// <summary>The id of a replica that is not one, but may read from all of them.</summary>
    private const int DebuggingReplica = -2;

    public Task<IReadOnlyList<AdminResult<TopicPartition, ReplicaBatches>>> DescribeBatchesAsync(
        int broker, IEnumerable<TopicPartitionOffset> positions, int maxBytes, CancellationToken cancellationToken)
    {
        FetchRequest request = WriteRequest(positions, maxBytes);
        return calls.RunAsync<IReadOnlyList<AdminResult<TopicPartition, ReplicaBatches>>>(
            async token =>
            {
                BrokerNode node = await requests.FindBrokerAsync(broker, token).ConfigureAwait(false);
                var response = await requests.SendAsync<FetchResponse>(
                    node, ApiKey.Fetch, _ => request, token, FetchResponseReader.LastVersionWithNames).ConfigureAwait(false);
                AdminErrors.OfBroker($"read the replicas of broker {broker}", response.ErrorCode).ThrowIfAny();
                return
                [
                    .. from topic in response.Responses
                       from one in topic.Partitions
                       let partition = new TopicPartition(topic.Topic, one.PartitionIndex)
                       select new AdminResult<TopicPartition, ReplicaBatches>(
                           partition,
                           ReadBatches(one.Records, one.HighWatermark),
                           AdminErrors.OfBroker($"read {partition} on broker {broker}", one.ErrorCode)),
                ];
            },
            cancellationToken);
    }

    /// <summary>The request doesn't wait for records, because that would hold up other calls on the same connection.</summary>
    private static FetchRequest WriteRequest(IEnumerable<TopicPartitionOffset> positions, int maxBytes) => new()
    {
        ReplicaId = DebuggingReplica,
        Topics =
        [
            .. positions.GroupBy(static one => one.Topic).Select(topic => new FetchRequestTopic
            {
                Topic = topic.Key,
                Partitions =
                [
                    .. topic.Select(one => new FetchRequestPartition
                    {
                        Partition = one.Partition, FetchOffset = one.Offset, PartitionMaxBytes = maxBytes,
                    }),
                ],
            }),
        ],
    };

    private static ReplicaBatches ReadBatches(ReadOnlySpan<byte> records, long highWatermark)
    {
        List<BatchDescription> batches = [];
        while (RecordBatchView.TryRead(records, out RecordBatchView batch) && batch.Header.LastOffset < highWatermark)
        {
            batches.Add(new BatchDescription(batch.Header.BaseOffset, batch.Header.LastOffset, batch.Header.Crc));
            records = records[batch.Bytes.Length..];
        }
        return new ReplicaBatches(highWatermark, batches);
    }
}
