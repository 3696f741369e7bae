using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

/// <summary>Topics, assignments and brokers change while a client lives.</summary>
public sealed class ChangeTests : ClusterTest
{
    [Fact]
    public async Task A_deleted_topic_does_not_come_back_when_another_one_is_used()
    {
        await WriteAsync("a");
        await Kafka.Admin.DeleteTopicAsync(Topic, Token);
        await Kafka.ProduceAsync("other", "b", Token);
        Assert.Equal(["other"], await Kafka.Admin.ListTopicsAsync(cancellationToken: Token));
    }

    [Fact]
    public async Task A_new_producer_knows_the_partitions_that_were_just_added()
    {
        await WriteAsync("a");
        await Kafka.Admin.CreatePartitionsAsync(Topic, 8, cancellationToken: Token);
        var options = new ProducerOptions<string, string> { Partitioner = static (_, count, _, _) => count - 1 };
        await using IProducer<string, string> producer = Kafka.CreateProducer(options: options);
        Assert.Equal(7, (await producer.ProduceAsync(Topic, null, "b", cancellationToken: Token)).Partition);
    }

    [Fact]
    public async Task A_producer_looks_for_a_partition_before_it_refuses_its_number()
    {
        await using IProducer<string, string> producer = Kafka.CreateProducer<string, string>();
        var record = new ProducerRecord<string, string>(Topic, null, "a") { Partition = 1 };
        await Assert.ThrowsAsync<ProduceException>(() => producer.ProduceAsync(record, Token).AsTask());
        await Kafka.Admin.CreatePartitionsAsync(Topic, 2, cancellationToken: Token);
        Assert.Equal(1, (await producer.ProduceAsync(record, Token)).Partition);
    }

    [Fact]
    public async Task A_producer_finds_a_partition_of_a_topic_that_was_created_again()
    {
        await using IProducer<string, string> producer = Kafka.CreateProducer<string, string>();
        await producer.ProduceAsync(Topic, null, "a", cancellationToken: Token);
        await Kafka.Admin.DeleteTopicAsync(Topic, Token);
        await Kafka.Admin.CreateTopicAsync(Topic, 4, cancellationToken: Token);
        Assert.Equal(3, (await producer.ProduceAsync(new(Topic, null, "b") { Partition = 3 }, Token)).Partition);
    }

    [Fact]
    public async Task Another_assignment_keeps_the_position_of_a_partition_that_stays_and_commits_one_that_goes()
    {
        await WriteAsync("a", "b", "c");
        string other = await Cluster.NewTopicAsync();
        IConsumer<string, string> consumer = CreateConsumer();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Stored));
        Assert.Equal("a", await ReadOneAsync(consumer));
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Stored), new TopicPartitionOffset(other, 0, Offset.Stored));
        Assert.Equal("b", await ReadOneAsync(consumer));
        consumer.Assign(new TopicPartitionOffset(other, 0, Offset.Stored));
        await consumer.DisposeAsync();
        IReadOnlyList<TopicPartitionOffset> committed = await Kafka.Admin.ListGroupOffsetsAsync("g", [Partition], Token);
        Assert.Equal(1, Assert.Single(committed).Offset.Value);
    }

    [Fact]
    public async Task A_consumer_whose_broker_is_gone_closes_within_the_time_of_a_request()
    {
        await WriteAsync("a", "b");
        IConsumer<string, string> consumer = CreateConsumer(apiTimeout: TimeSpan.FromDays(1));
        consumer.Subscribe(Topic);
        await ReadOneAsync(consumer);
        await ReadOneAsync(consumer);
        await Cluster.Brokers[0].KillAsync();
        Task closing = consumer.CloseAsync(Token);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(40), Token);
        await closing.WaitAsync(Patience, Token);
    }

    [Fact]
    public async Task A_partition_that_comes_back_goes_on_behind_what_was_processed()
    {
        await WriteAsync("a", "b");
        IConsumer<string, string> consumer = CreateConsumer();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Stored));
        await ReadOneAsync(consumer);
        await ReadOneAsync(consumer);
        Cluster.Faults.On(ApiKey.OffsetCommit).FailWith(ErrorCode.CoordinatorLoadInProgress);
        consumer.Assign();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Stored));
        Assert.Equal("b", await ReadOneAsync(consumer));
    }

    [Fact]
    public async Task A_client_waits_for_a_producer_that_is_just_being_disposed()
    {
        IProducer<string, string> producer = Kafka.CreateProducer<string, string>();
        FaultGate gate = Cluster.Faults.On(ApiKey.Produce).Hold();
        await producer.EnqueueAsync(Topic, null, "a", cancellationToken: Token);
        Task flush = producer.DisposeAsync().AsTask();
        await gate.Entered;
        Task disposal = Kafka.DisposeAsync().AsTask();
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        Assert.False(disposal.IsCompleted);
        gate.Release();
        await Task.WhenAll(flush, disposal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_producer_without_acknowledgements_finds_the_new_leader_of_a_topic_that_it_rarely_uses()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.Brokers = 2, Token);
        TestTopic busy = cluster.Topic(await cluster.NewTopicAsync());
        TestTopic rare = cluster.Topic(await cluster.NewTopicAsync());
        foreach (TestTopic topic in new[] { busy, rare }) await topic.MoveLeaderAsync(cluster.Brokers[0], 0, Patience, Token);
        await using KafkaClient kafka = cluster.CreateClient();
        IProducer<string, string> producer = kafka.CreateProducer<string, string>(
            new ProducerConfig { Acks = Acks.None, EnableIdempotence = false, LingerMs = 0 });
        await producer.ProduceAsync(rare.Name, null, "a", cancellationToken: Token);
        await rare.WaitForAsync<string>(1, Patience, Token);
        await rare.MoveLeaderAsync(cluster.Brokers[1], 0, Patience, Token);
        for (int round = 0; (await rare.ReadAsync<string>(Token)).Count < 2; round++)
        {
            Assert.InRange(round, 0, 100);
            await producer.ProduceAsync(rare.Name, null, "b", cancellationToken: Token);
            int before = (await busy.ReadAsync<string>(Token)).Count;
            while ((await busy.ReadAsync<string>(Token)).Count == before)
                await producer.ProduceAsync(busy.Name, null, "c", cancellationToken: Token);
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        }
    }

    private IConsumer<string, string> CreateConsumer(TimeSpan? apiTimeout = null)
    {
        var config = new ConsumerConfig { GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest, AutoCommitIntervalMs = 3_600_000 };
        if (apiTimeout is { } limit) config.Set("default.api.timeout.ms", $"{(int)limit.TotalMilliseconds}");
        return Kafka.CreateConsumer<string, string>(config);
    }
}
