using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;
using Xunit;

namespace Sluice.Tests.Server.Stepped.BadInputs;

/// <summary>
/// Invalid requests about transactions. The node has no coordinator for them, so it refuses most with another error than Kafka. None may
/// write a record or create a topic.
/// </summary>
internal static class TransactionInputs
{
    public static IEnumerable<BadInput> All =>
    [
        Input("two producer ids in one transactional request", bench => Produce(bench, 5, 6)),
        Input("a transactional batch of a partition outside of the transaction", bench => Produce(bench, 5)),
        BadInit("an empty transactional id", ErrorCode.InvalidRequest, new() { TransactionalId = "" }),
        BadInit("a producer id but no epoch", ErrorCode.InvalidRequest, new() { TransactionalId = null, ProducerId = 5 }),
        BadInit("an epoch but no producer id", ErrorCode.InvalidRequest, new() { TransactionalId = "x", ProducerEpoch = 0 }),
        .. ((int[])[0, -1, 900_001]).Select(ms =>
            BadInit($"a timeout of {ms} ms", ErrorCode.NotCoordinator, new() { TransactionalId = "x", TransactionTimeoutMs = ms })),
        Closes("AddPartitionsToTxn of an unknown producer", ApiKey.AddPartitionsToTxn, 3, new AddPartitionsToTxnRequest()),
        Closes("EndTxn without a transaction", ApiKey.EndTxn, 3, new EndTxnRequest { TransactionalId = "x", Committed = true }),
        Closes("EndTxn with an old epoch", ApiKey.EndTxn, 5, new EndTxnRequest { TransactionalId = "x", ProducerId = 5 }),
        Closes("WriteTxnMarkers from a client", ApiKey.WriteTxnMarkers, 1, new WriteTxnMarkersRequest
        {
            Markers = [new() { ProducerId = 5, Topics = [new() { Name = "t", PartitionIndexes = [0] }] }],
        }),
        Closes("TxnOffsetCommit of an unknown producer", ApiKey.TxnOffsetCommit, 3, new TxnOffsetCommitRequest
        {
            TransactionalId = "x", GroupId = "g", Topics = [new() { Name = "t", Partitions = [new() { CommittedOffset = 5 }] }],
        }),
        Input("1,000 transactional ids", ManyIds) with { IsExpensive = true },
    ];

    private static BadInput Input(string what, Action<BadInputBench> play) => new(what, bench =>
    {
        long[] before = Measure(bench.Node);
        play(bench);
        Assert.Equal(before, Measure(bench.Node));
    });

    /// <summary>Returns the number of topics, and the ends of the logs that the inputs name.</summary>
    private static long[] Measure(SteppedNode node)
    {
        SteppedClient client = node.Connect();
        return [node.Node!.Metadata.Image.Topics.Count, client.Fetch("t", 0, 0).HighWatermark, client.Fetch("t", 1, 0).HighWatermark];
    }

    private static BadInput BadInit(string what, ErrorCode error, InitProducerIdRequest request) =>
        Input($"InitProducerId with {what}", bench => Init(bench, request, error));

    private static BadInput Closes(string what, ApiKey key, short version, IMessage request) => Input(what, bench =>
    {
        bench.Send(bench.Client.Frame(key, version, request));
        bench.ExpectClosed();
    });

    private static void Init(BadInputBench bench, InitProducerIdRequest request, ErrorCode error)
    {
        InitProducerIdResponse response = bench.Call<InitProducerIdResponse>(ApiKey.InitProducerId, 4, request);
        Assert.Equal((error, -1), ((ErrorCode)response.ErrorCode, response.ProducerId));
    }

    private static void ManyIds(BadInputBench bench)
    {
        for (int i = 0; i < 1000; i++)
            Init(bench, new() { TransactionalId = $"id-{i}", TransactionTimeoutMs = 1000 }, ErrorCode.NotCoordinator);
    }

    private static void Produce(BadInputBench bench, params long[] producers)
    {
        var topic = new ProduceRequestTopicData { Name = "t" };
        foreach ((int partition, long producer) in producers.Index())
        {
            var settings = new RecordBatchSettings { ProducerId = producer, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
            topic.PartitionData.Add(new() { Index = partition, Records = Batches.Of(settings, Batches.NowMs, "x") });
        }
        var request = new ProduceRequest { TransactionalId = "x", Acks = -1, TimeoutMs = 1000, TopicData = [topic] };
        Assert.Equal(
            producers.Select(_ => ErrorCode.NotEnoughReplicas),
            bench.Call<ProduceResponse>(ApiKey.Produce, 11, request).Responses[0].PartitionResponses.Select(p => (ErrorCode)p.ErrorCode));
    }
}
