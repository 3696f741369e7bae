using System.Collections.Concurrent;
using Sluice.Confluent;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;
using static ConfluentApplication.Broker;
using Real = Confluent.Kafka;

namespace ConfluentApplication;

/// <summary>
/// The intended differences from Confluent.Kafka: a record is committed only when it is done, a new group commits its start, retention and
/// added partitions skip nothing, producers are idempotent, and unseen failures are logged. <see cref="ProducerTests"/> has the last
/// difference, that <c>Dispose</c> waits.
/// </summary>
[Collection(nameof(Broker))]
public sealed class AtLeastOnceTests(Broker broker)
{
    [Theory]
    [InlineData("", "close", 1)]
    [InlineData("", "unsubscribe", 1)]
    [InlineData("", "seek close", 1)]
    [InlineData("", "commit close", 2)]
    [InlineData("", "commit-record close", 2)]
    [InlineData("enable.auto.commit=false", "commit-null", 2)]
    [InlineData("", "cancel close", 2)]
    [InlineData("enable.auto.commit=true", "close", 1)]
    [InlineData("enable.auto.offset.store=true", "close", 2)]
    public async Task A_record_is_done_at_the_next_Consume_or_at_Commit(string settings, string steps, long committed)
    {
        string topic = await broker.FillAsync("done", "failed");
        using var consumer = broker.Consumer(topic, settings).Build();
        consumer.Subscribe(topic);
        consumer.Consume(Patience);
        ConsumeResult<string, string> record = consumer.Consume(Patience);
        Dictionary<string, Action> calls = new()
        {
            ["close"] = consumer.Close,
            ["unsubscribe"] = consumer.Unsubscribe,
            ["seek"] = () => consumer.Seek(record.TopicPartitionOffset),
            ["commit"] = () => consumer.Commit(),
            ["commit-null"] = () => consumer.Commit(offsets: null),
            ["commit-record"] = () => consumer.Commit(record),
            ["cancel"] = () => Assert.Throws<OperationCanceledException>(() => consumer.Consume(new CancellationToken(canceled: true))),
        };

        foreach (string step in steps.Split(' ')) calls[step]();

        Assert.Equal(committed, Assert.Single(await broker.FindCommittedAsync(topic)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Librdkafka_commits_a_record_that_is_not_done()
    {
        string topic = await broker.FillAsync("failed");
        using var theirs = new Real.ConsumerBuilder<string, string>(
            broker.Configure($"group.id={topic} auto.offset.reset=earliest")).Build();
        theirs.Assign(new Real.TopicPartition(topic, 0));
        theirs.Consume(Patience);

        theirs.Close();

        Assert.Equal(1, Assert.Single(await broker.FindCommittedAsync(topic)));
    }

    [Fact]
    public async Task The_timer_commits_up_to_the_record_that_is_not_done()
    {
        string topic = await broker.FillAsync("done", "slow");
        using var consumer = broker.Consumer(topic, "auto.commit.interval.ms=10").Build();
        consumer.Subscribe(topic);
        consumer.Consume(Patience);
        consumer.Consume(Patience);

        Until(() => consumer.Committed(Patience)[0].Offset >= 1);

        Assert.Equal(1, consumer.Committed(Patience)[0].Offset.Value);
    }

    [Fact]
    public async Task A_commit_in_the_handler_for_revoked_partitions_leaves_the_record_that_is_not_done()
    {
        string topic = await broker.FillAsync("done", "failed");
        using var consumer = broker.Consumer(topic, "enable.auto.commit=false")
            .SetPartitionsRevokedHandler((self, _) => Assert.Empty(self.Commit())).Build();
        consumer.Subscribe(topic);
        consumer.Commit(consumer.Consume(Patience));
        consumer.Consume(Patience);

        consumer.Close();

        Assert.Equal(1, Assert.Single(await broker.FindCommittedAsync(topic)));
    }

    [Fact]
    public async Task A_commit_without_a_record_says_that_it_has_no_offset()
    {
        using var consumer = broker.Consumer(await broker.FillAsync()).Build();

        Assert.Equal(ErrorCode.Local_NoOffset, Refusal(() => consumer.Commit()));
    }

    [Fact]
    public async Task A_new_group_commits_its_start_without_waiting_for_the_timer()
    {
        string topic = await broker.FillAsync("before");
        using IConsumer<string, string> consumer = WithDefaults(topic, "enable.partition.eof=true auto.commit.interval.ms=86400000");
        consumer.Assign(new TopicPartition(topic, 0));

        Assert.True(consumer.Consume(Patience).IsPartitionEOF);

        Until(() => consumer.Committed(Patience) is [{ Offset.Value: 1 }]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("enable.auto.offset.store=false")]
    public async Task A_new_group_begins_at_the_end_and_its_next_run_misses_nothing_since_then(string settings)
    {
        string topic = await broker.FillAsync("before");
        using (IConsumer<string, string> first = WithDefaults(topic, settings))
        {
            first.Subscribe(topic);
            Until(() => first.Consume(10) is null && first.Committed(Patience) is [{ Offset.Value: 1 }]);
        }
        using IProducer<string, string> producer = broker.Producer().Build();
        await producer.ProduceAsync(topic, Text("between"));

        using IConsumer<string, string> second = WithDefaults(topic);
        second.Assign(new TopicPartition(topic, 0));

        Assert.Equal("between", second.Consume(Patience).Message.Value);
    }

    [Theory]
    [InlineData("", null, 2)]
    [InlineData("enable.auto.offset.store=false", null, 2)]
    [InlineData("enable.auto.offset.store=false", 0, 0)]
    [InlineData("enable.auto.offset.store=false", 1, 1)]
    [InlineData("enable.auto.offset.store=true", null, null)]
    [InlineData("enable.auto.commit=false", null, null)]
    [InlineData("auto.offset.reset=latest", null, null)]
    public async Task A_new_group_commits_its_start_unless_the_application_has_chosen_otherwise(string settings, int? stored, int? expected)
    {
        string topic = await broker.FillAsync("old", "old");
        TopicPartition partition = new(topic, 0);
        using IConsumer<string, string> consumer = WithDefaults(topic, $"enable.partition.eof=true {settings}");
        consumer.Assign(partition);
        if (stored is { } next) consumer.StoreOffset(new TopicPartitionOffset(partition, next));

        Assert.True(consumer.Consume(Patience).IsPartitionEOF);
        consumer.Close();

        using IConsumer<string, string> reader = WithDefaults(topic);
        Assert.Equal(expected ?? Offset.Unset.Value, reader.Committed([partition], Patience)[0].Offset.Value);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_commit_takes_exactly_the_partitions_that_it_names(int count)
    {
        string topic = await broker.FillAsync(), other = await broker.FillAsync();
        TopicPartition[] partitions = [new(topic, 0), new(other, 0)];
        using var consumer = broker.Consumer(topic).Build();

        consumer.Commit(partitions[..count].Select(partition => new TopicPartitionOffset(partition, 0)));

        Assert.Equal(count, consumer.Committed(partitions, Patience).Count(one => one.Offset.Value == 0));
    }

    [Fact]
    public async Task An_abort_takes_the_consumer_back_and_its_position_follows_at_the_next_Consume()
    {
        string topic = await broker.FillAsync("aborted");
        TopicPartition partition = new(topic, 0);
        using var consumer = broker.Consumer(topic, "enable.auto.commit=false").Build();
        using IProducer<string, string> producer = broker.Producer($"transactional.id={topic}").Build();
        producer.InitTransactions(Patience);
        consumer.Assign(partition);
        consumer.Consume(Patience);
        consumer.Pause([partition]);

        producer.BeginTransaction();
        producer.SendOffsetsToTransaction([new(partition, consumer.Position(partition))], consumer.ConsumerGroupMetadata, Patience);
        producer.AbortTransaction();

        Assert.Equal(1, consumer.Position(partition).Value);
        Assert.Null(consumer.Consume(0));
        Assert.Equal(0, consumer.Position(partition).Value);
        consumer.Resume([partition]);
        Assert.Equal("aborted", consumer.Consume(Patience).Message.Value);
    }

    [Fact]
    public async Task A_group_that_retention_has_overtaken_goes_on_at_the_oldest_record()
    {
        string topic = await broker.FillAsync("read", "deleted", "oldest", "newest");
        using IConsumer<string, string> consumer = WithDefaults(topic);
        consumer.Commit([new(topic, 0, 1)]);
        await using Sluice.KafkaClient kafka = broker.Cluster.CreateClient();
        await kafka.Admin.DeleteRecordsAsync([new(topic, 0, 2)]);

        consumer.Subscribe(topic);

        Assert.Equal("oldest", consumer.Consume(Patience).Message.Value);
    }

    [Fact]
    public async Task An_added_partition_is_read_from_its_beginning()
    {
        string topic = await broker.FillAsync();
        // With this setting, the group has no offsets, so the broker gives it none in the added partition.
        using var consumer = new ConsumerBuilder<string, string>(broker.Configure(
            $"group.id={topic} enable.auto.commit=false fetch.wait.max.ms=20 heartbeat.interval.ms=20 metadata.max.age.ms=50")).Build();
        consumer.Subscribe(topic);
        Until(() => consumer.Consume(10) is null && consumer.Assignment.Count == 1);
        await using Sluice.KafkaClient kafka = broker.Cluster.CreateClient();
        await kafka.Admin.CreatePartitionsAsync(topic, 2);
        using IProducer<string, string> producer = broker.Producer().Build();

        await producer.ProduceAsync(new TopicPartition(topic, 1), Text("first"));

        Assert.Equal("first", consumer.Consume(Patience).Message.Value);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("enable.idempotence=false", 2)]
    [InlineData("acks=1", 2)]
    public async Task A_lost_response_writes_a_record_once_unless_a_setting_contradicts_idempotence(string settings, int copies)
    {
        string topic = await broker.Cluster.NewTopicAsync();
        broker.Cluster.Faults.On(ApiKey.Produce).ForTopic(topic).Times(1).DropConnection(DropPoint.AfterProcessing);
        using IProducer<string, string> producer = broker.Producer(settings).Build();

        await producer.ProduceAsync(topic, Text("a"));

        Assert.Equal(copies, (await broker.Cluster.Topic(topic).ReadAsync<string>()).Count);
    }

    [Fact]
    public async Task Each_failed_record_without_a_handler_is_in_the_log_although_nobody_polls()
    {
        string topic = await broker.Cluster.NewTopicAsync();
        broker.Cluster.Faults.On(ApiKey.Produce).ForTopic(topic).Times(int.MaxValue).FailWith(Sluice.ErrorCode.TopicAuthorizationFailed);
        ConcurrentQueue<string> errors = [];
        var producer = broker.Producer("log_level=3 dotnet.producer.enable.background.poll=false")
            .SetLogHandler((_, line) => errors.Enqueue(line.Message)).Build();

        producer.Produce(topic, Text("unseen"));
        Until(() => !errors.IsEmpty);
        producer.Produce(topic, Text("seen"), _ => { });
        _ = producer.ProduceAsync(topic, Text("forgotten"));
        producer.Dispose();

        Assert.Equal(2, errors.Count);
        Assert.All(errors, line => Assert.Contains($"could not deliver a record to \"{topic}\"", line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_handler_that_disposes_its_producer_does_not_wait_for_itself()
    {
        string topic = await broker.Cluster.NewTopicAsync();
        IProducer<string, string> producer = broker.Producer("message.timeout.ms=0").Build();
        TaskCompletionSource disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);

        producer.Produce(topic, Text("last"), _ =>
        {
            producer.Dispose();
            disposed.SetResult();
        });

        await disposed.Task.WaitAsync(Patience);
        Assert.Throws<ObjectDisposedException>(() => producer.Produce(topic, Text("late")));
    }

    private IConsumer<string, string> WithDefaults(string group, string settings = "") =>
        new ConsumerBuilder<string, string>(broker.Configure($"group.id={group} fetch.wait.max.ms=20 {settings}".TrimEnd())).Build();
}
