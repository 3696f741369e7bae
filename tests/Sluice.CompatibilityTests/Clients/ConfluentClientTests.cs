using Confluent.Kafka;
using Sluice.Testing;
using Xunit;

// Not below Sluice, whose types would hide those of Confluent.Kafka.
namespace ConfluentClients;

/// <summary>Confluent.Kafka and a cluster in the memory of the test, which it reaches by TCP.</summary>
public sealed class ConfluentClientTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_group_reads_what_a_producer_wrote_to_three_brokers()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            static options =>
            {
                options.Brokers = 3;
                options.UseTcp = true;
                options.Topic("orders", partitions: 3);
            },
            Token);
        using IProducer<string, string> producer = CreateProducer(cluster);
        await Task.WhenAll(Enumerable.Range(0, 100).Select(i =>
            producer.ProduceAsync("orders", new Message<string, string> { Key = $"{i}", Value = $"paid {i}" }, Token)));

        var settings = new ConsumerConfig
        {
            BootstrapServers = cluster.BootstrapServers,
            GroupId = "shipping",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
        };
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(settings).Build();
        consumer.Subscribe("orders");
        HashSet<string> read = [];
        while (read.Count < 100) read.Add(consumer.Consume(Token).Message.Value);
        consumer.Commit();
        consumer.Close();
        await cluster.Group("shipping").WaitForLagAsync(cancellationToken: Token);
        Assert.Equal(100, (await cluster.Topic("orders").ReadAsync<string>(Token)).Count);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_lost_response_repeats_no_record()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.UseTcp = true, Token);
        string topic = await cluster.NewTopicAsync();
        cluster.Faults.On(Sluice.Protocol.ApiKey.Produce).DropConnection(DropPoint.AfterProcessing);
        using IProducer<string, string> producer = CreateProducer(cluster);
        await producer.ProduceAsync(topic, new Message<string, string> { Key = "1", Value = "paid" }, Token);

        Assert.Equal(2, cluster.Faults.Count(Sluice.Protocol.ApiKey.Produce));
        Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));
    }

    private static IProducer<string, string> CreateProducer(TestCluster cluster)
    {
        var settings = new ProducerConfig { BootstrapServers = cluster.BootstrapServers, EnableIdempotence = true };
        return new ProducerBuilder<string, string>(settings).Build();
    }
}
