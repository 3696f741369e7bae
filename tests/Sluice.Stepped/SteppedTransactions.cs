using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Stepped;

/// <summary>The calls of transactional producers. The default versions are those of <c>transaction.version</c> 2.</summary>
internal static class SteppedTransactions
{
    public static (string, string)[] Settings(int replicas = 1) =>
    [
        ("transaction.state.log.replication.factor", $"{replicas}"), ("transaction.state.log.min.isr", "1"),
        ("transaction.state.log.num.partitions", "1"), ("offsets.topic.replication.factor", $"{replicas}"),
        ("offsets.topic.num.partitions", "1"),
    ];

    /// <summary>Asks until the coordinator is ready.</summary>
    public static TransactionRequests InitTransactions(this SteppedClient client, string id = "x")
    {
        var request = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 60_000 };
        for (int i = 0; ; i++)
        {
            InitProducerIdResponse response = client.Call<InitProducerIdResponse>(ApiKey.InitProducerId, 4, request);
            if (response.ErrorCode == 0) return new(id, new(response.ProducerId, response.ProducerEpoch));
            Assert.True(i < 100, $"InitProducerId fails with {(ErrorCode)response.ErrorCode}");
            client.CreateTransactionTopic();
        }
    }

    public static void CreateTransactionTopic(this SteppedClient client)
    {
        client.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 3, new FindCoordinatorRequest { KeyType = 1, Key = "x" });
        client.Node.RunUntilIdle();
    }

    public static ErrorCode Ask(this SteppedClient client, ProduceRequest request, short version = 12) =>
        (ErrorCode)client.Call<ProduceResponse>(ApiKey.Produce, version, request).Responses[0].PartitionResponses[0].ErrorCode;

    public static ErrorCode[] Ask(this SteppedClient client, AddPartitionsToTxnRequest request, short version = 3) =>
    [
        .. client.Call<AddPartitionsToTxnResponse>(ApiKey.AddPartitionsToTxn, version, request).ResultsByTopicV3AndBelow
            .SelectMany(static topic => topic.ResultsByPartition, static (_, one) => (ErrorCode)one.PartitionErrorCode),
    ];

    public static ErrorCode Ask(this SteppedClient client, TxnOffsetCommitRequest request, short version = 5) =>
        (ErrorCode)client.Call<TxnOffsetCommitResponse>(ApiKey.TxnOffsetCommit, version, request).Topics[0].Partitions[0].ErrorCode;

    public static ErrorCode Ask(this SteppedClient client, EndTxnRequest request, short version = 5) =>
        (ErrorCode)client.Call<EndTxnResponse>(ApiKey.EndTxn, version, request).ErrorCode;

    public static TransactionRequests WithNextEpoch(this TransactionRequests old) =>
        old with { Producer = new(old.Producer.Id, (short)(old.Producer.Epoch + 1)) };

    public static List<string> ReadCommitted(this SteppedClient client, string topic, int partition = 0)
    {
        long position = 0;
        client.Node.RunUntilIdle();
        return CommittedReads.Read(client.Fetch(CommittedReads.Fetch(topic, partition, 0)).Responses[0].Partitions[0], ref position);
    }
}
