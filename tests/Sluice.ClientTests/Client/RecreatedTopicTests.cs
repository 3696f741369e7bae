using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client;

/// <summary>A topic is deleted and created again under the same name, and the client doesn't notice it at once.</summary>
public sealed class RecreatedTopicTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;
    private KafkaClient _kafka = null!;
    private string _topic = "";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(cancellationToken: Token);
        _topic = await _cluster.NewTopicAsync();
        _kafka = _cluster.CreateClient(static config => config.Set("allow.auto.create.topics", "false"));
    }

    public async ValueTask DisposeAsync()
    {
        await _kafka.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_paused_consumer_reads_the_new_topic_from_its_beginning(GroupProtocol protocol)
    {
        await using IConsumer<string, string> consumer = await ReadOldTopicAsync(protocol);
        consumer.Pause(new TopicPartition(_topic, 0));
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token); // the last fetch ends
        await RecreateAsync();
        await WriteAsync("new", 5);
        consumer.Resume(new TopicPartition(_topic, 0));
        Assert.Equal("new0", (await consumer.ConsumeOneAsync(TimeSpan.FromMinutes(1), Token))?.Value);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task The_position_in_the_old_topic_is_not_committed_for_the_new_one(GroupProtocol protocol)
    {
        await using IConsumer<string, string> consumer = await ReadOldTopicAsync(protocol);
        await RecreateAsync();
        CommitFailedException refusal = await Assert.ThrowsAsync<CommitFailedException>(() => consumer.CommitAsync(Token));
        Assert.Equal(ErrorCode.UnknownTopicId, refusal.Partitions[new TopicPartition(_topic, 0)]);
        await WriteAsync("new", 5);
        Assert.Equal("new0", (await consumer.ConsumeOneAsync(TimeSpan.FromMinutes(1), Token))?.Value);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    [Trait("Category", "Slow")]
    public async Task A_consumer_of_the_new_topic_goes_on_at_its_committed_offset_when_the_old_one_is_restored(GroupProtocol protocol)
    {
        await _kafka.Admin.AlterConfigAsync(
            ConfigTarget.AllBrokers, [ConfigChange.Set("sluice.deleted.topic.retention.ms", "3600000")], cancellationToken: Token);
        await using IConsumer<string, string> consumer = await ReadOldTopicAsync(protocol);
        await consumer.CommitAsync(Token);
        await RecreateAsync();
        DeletedTopic old = Assert.Single((await _kafka.Admin.ListDeletedTopicsAsync(Token)).Topics);
        await WriteAsync("new", 1);
        Assert.Equal("new0", (await consumer.ConsumeOneAsync(TimeSpan.FromMinutes(1), Token))?.Value);

        await _kafka.Admin.DeleteTopicAsync(_topic, Token);
        await _kafka.Admin.RestoreTopicAsync(old.Id, _topic, cancellationToken: Token);

        await WriteAsync("later", 1);
        Assert.Equal("later0", (await consumer.ConsumeOneAsync(TimeSpan.FromMinutes(1), Token))?.Value);
    }

    [Theory]
    [InlineData(-2, "new0")] // the beginning
    [InlineData(1, "new1")]
    public async Task A_new_consumer_begins_where_it_was_told_although_its_client_knows_only_the_old_topic(long start, string first)
    {
        await WriteAsync("old", 3);
        await RecreateAsync();
        await using KafkaClient other = _cluster.CreateClient();
        await using IProducer<string, string> producer = other.CreateProducer<string, string>();
        await WriteAsync(producer, "new", 5);
        await using IConsumer<string, string> consumer = _kafka.CreateConsumer<string, string>();
        consumer.Assign(new TopicPartitionOffset(_topic, 0, start));
        Assert.Equal(first, (await consumer.ConsumeOneAsync(TimeSpan.FromMinutes(1), Token))?.Value);
    }

    /// <summary>No broker knows the sequence of the producer there. So it would write the second batch without the first.</summary>
    [Fact]
    public async Task A_producer_keeps_the_order_in_the_new_topic()
    {
        await using IProducer<string, string> producer = _kafka.CreateProducer<string, string>(
            new ProducerConfig { LingerMs = 0, BatchSize = 1 });
        await producer.ProduceAsync(_topic, null, "old", cancellationToken: Token);
        await RecreateAsync();
        var lost = new ProducerRecord<string, string>(_topic, null, "") { Partition = 9 };
        await Assert.ThrowsAsync<ProduceException>(() => producer.ProduceAsync(lost, Token).AsTask()); // now it knows the new topic
        _cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.NotEnoughReplicas);
        await WriteAsync(producer, "", 5);
        Assert.Equal(["0", "1", "2", "3", "4"], (await _cluster.Topic(_topic).ReadAsync<string>(Token)).Select(static one => one.Value));
    }

    private async Task<IConsumer<string, string>> ReadOldTopicAsync(GroupProtocol protocol)
    {
        await WriteAsync("old", 3);
        IConsumer<string, string> consumer = _kafka.CreateConsumer<string, string>(
            new ConsumerConfig { GroupId = "g", GroupProtocol = protocol, AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Subscribe(_topic);
        for (int i = 0; i < 3; i++) Assert.NotNull(await consumer.ConsumeOneAsync(TimeSpan.FromMinutes(1), Token));
        return consumer;
    }

    private async Task RecreateAsync()
    {
        await _kafka.Admin.DeleteTopicAsync(_topic, Token);
        await _kafka.Admin.CreateTopicAsync(_topic, 1, cancellationToken: Token);
    }

    private async Task WriteAsync(string start, int count)
    {
        await using IProducer<string, string> producer = _kafka.CreateProducer<string, string>();
        await WriteAsync(producer, start, count);
    }

    private async Task WriteAsync(IProducer<string, string> producer, string start, int count)
    {
        for (int i = 0; i < count; i++) await producer.EnqueueAsync(_topic, null, $"{start}{i}", cancellationToken: Token);
        await producer.FlushAsync(Token);
    }
}
