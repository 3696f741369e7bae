using System.Text;
using Sluice.Administration;
using Sluice.Connections;
using Sluice.Metadata;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;

namespace Sluice.CliTests.Replay;

/// <summary>Begins a transaction with the requests of the first protocol, in which a faulty producer can bypass its coordinator.</summary>
internal sealed class RawTransaction(AdminCalls calls, AdminRequests requests, string id, string topic)
{
    /// <summary>Obeys the words of <c>@ open ID TOPIC</c> or <c>@ hang ID TOPIC</c>.</summary>
    public static async Task BeginAsync(string broker, string[] words)
    {
        var runtime = ClientRuntime.Create(new ClientConfig { BootstrapServers = broker }, new KafkaClientOptions());
        await using var connections = new BrokerConnections(runtime);
        using var metadata = new ClusterMetadata(runtime, connections);
        var requests = new AdminRequests(runtime, metadata, connections);
        await new RawTransaction(new AdminCalls(runtime, requests), requests, words[1], words[2]).BeginAsync(words[0] == "open");
    }

    private async Task BeginAsync(bool tellsCoordinator)
    {
        var init = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 900_000 };
        var producer = await SendAsync<InitProducerIdResponse>(ApiKey.InitProducerId, init, static response => response.ErrorCode);
        if (tellsCoordinator)
        {
            var add = new AddPartitionsToTxnRequest
            {
                V3AndBelowTransactionalId = id, V3AndBelowProducerId = producer.ProducerId,
                V3AndBelowProducerEpoch = producer.ProducerEpoch, V3AndBelowTopics = [new() { Name = topic, Partitions = [0] }],
            };
            await SendAsync<AddPartitionsToTxnResponse>(
                ApiKey.AddPartitionsToTxn, add, static one => one.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode);
        }
        using var batch = new RecordBatchBuilder(
            new() { ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, BaseSequence = 0, IsTransactional = true });
        batch.Append(1_700_000_000_000, null, Encoding.UTF8.GetBytes(id));
        var produce = new ProduceRequest
        {
            TransactionalId = id, Acks = -1, TimeoutMs = requests.TimeoutMs,
            TopicData = [new() { Name = topic, PartitionData = [new() { Records = batch.Build() }] }],
        };
        await SendAsync<ProduceResponse>(ApiKey.Produce, produce, static one => one.Responses[0].PartitionResponses[0].ErrorCode);
    }

    private Task<TResponse> SendAsync<TResponse>(ApiKey key, IMessage request, Func<TResponse, short> errorOf)
        where TResponse : IMessage, new() => calls.RunAsync(
        async token =>
        {
            BrokerNode broker = key == ApiKey.Produce
                ? (await requests.FindLeadersAsync([new TopicPartition(topic, 0)], token)).Single()
                : (await requests.FindCoordinatorsAsync([id], ofTransactions: true, token)).Single();
            TResponse response = await requests.SendAsync<TResponse>(broker, key, _ => request, token, highestVersion: 3);
            AdminErrors.OfBroker($"send {key}", errorOf(response)).ThrowIfAny();
            return response;
        },
        CancellationToken.None);
}
