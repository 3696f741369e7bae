using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Produce;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>An application takes a new producer for each request, until the node has no memory for more.</summary>
public sealed class NewProducersTests
{
    private const int Partitions = 100;
    private const long OldProducer = 1;

    private long _nextProducerId = 100;

    [Fact]
    public void Only_the_application_that_fills_the_memory_waits_and_it_is_named()
    {
        SteppedNode node = SteppedNode.Running(options: new() { MemoryBytes = 8 << 20 });
        SteppedClient old = node.Connect("billing");
        old.CreateTopic("t", Partitions);
        Assert.Equal(0, old.Produce("t", 0, Batches.Idempotent(OldProducer, 0, 0, "a")).BaseOffset);

        SteppedClient careless = node.Connect("producer-1");
        while (StartProducer(careless) == ErrorCode.None) Assert.InRange(_nextProducerId, 0, 1_000);

        Assert.Equal(ErrorCode.NotEnoughReplicas, StartProducer(node.Connect("producer-2")));
        Assert.Equal(ErrorCode.None, StartProducer(node.Connect("shop")));
        Assert.Equal(ErrorCode.None, StartProducer(node.Connect("producer-1", from: "elsewhere")));
        Assert.Equal(ErrorCode.NotEnoughReplicas, StartProducer(careless));
        Assert.Contains(node.Log.Lines, static line => line.Contains("\"producer-*\" of user \"ANONYMOUS\" at ", StringComparison.Ordinal));

        // Applications with ever new names use the reserve up, but no log forgets a producer for them.
        for (int i = 0; i < 30; i++) StartProducer(node.Connect(new string('x', i + 1)));
        Assert.Equal(ErrorCode.NotEnoughReplicas, StartProducer(node.Connect("last")));
        Assert.Equal(0, old.Produce("t", 0, Batches.Idempotent(OldProducer, 0, 0, "a")).BaseOffset);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("rdkafka", "rdkafka")]
    [InlineData("producer-17", "producer-*")]
    [InlineData("shop-3f2a-77c0.eu", "shop-*.eu")]
    [InlineData("42--ü", "*--ü")]
    public void Numbers_in_client_ids_do_not_make_another_application(string clientId, string pattern) =>
        Assert.Equal(pattern, ProducingApplication.ToPattern(clientId));

    /// <summary>Writes to all partitions, and returns the first error.</summary>
    private ErrorCode StartProducer(SteppedClient client)
    {
        byte[] batch = Batches.Idempotent(_nextProducerId++, 0, 0, "x");
        ProduceRequest request = SteppedRequests.ProduceOf("t", 0, batch);
        for (int i = 1; i < Partitions; i++) request.TopicData[0].PartitionData.Add(new() { Index = i, Records = batch });
        ProduceResponse response = client.Call<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        return (ErrorCode)response.Responses[0].PartitionResponses.Max(static partition => partition.ErrorCode);
    }
}
