using System.Collections.Concurrent;
using Sluice.Confluent;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;
using static ConfluentApplication.Broker;
using Real = Confluent.Kafka;

namespace ConfluentApplication;

[Collection(nameof(Broker))]
public sealed class ProducerTests(Broker broker)
{
    private const string Nowhere = "bootstrap.servers=127.0.0.1:1";

    [Theory]
    [InlineData("", false)]
    [InlineData("partitioner=murmur2_random", false)]
    [InlineData("partitioner=consistent", true)]
    [InlineData("partitioner=murmur2", true)]
    [InlineData("partitioner=fnv1a", true)]
    [Trait("Category", "Slow")]
    public async Task Keys_get_the_partitions_that_librdkafka_gives_them(string settings, bool alsoWithoutKey)
    {
        string topic = await broker.Cluster.NewTopicAsync(7);
        string?[] keys = [.. Enumerable.Range(0, 30).Select(i => $"clé {i}"), .. alsoWithoutKey ? new[] { "", null } : []];
        using var ours = broker.Producer(settings).Build();
        using var theirs = new Real.ProducerBuilder<string, string>(broker.Configure(settings)).Build();

        var expected = await Task.WhenAll(keys.Select(key => theirs.ProduceAsync(topic, new() { Key = key! })));
        var actual = await Task.WhenAll(keys.Select(key => ours.ProduceAsync(topic, new() { Key = key! })));

        Assert.Equal(expected.Select(one => one.Partition.Value), actual.Select(one => one.Partition.Value));
    }

    [Fact]
    public async Task A_few_records_without_a_key_reach_all_partitions()
    {
        string topic = await broker.Cluster.NewTopicAsync(2);
        using var producer = broker.Producer("linger.ms=5").Build(); // so that the calls outlast sticky.partitioning.linger.ms
        HashSet<int> used = [];

        for (int i = 0; i < 100 && used.Count < 2; i++) used.Add((await producer.ProduceAsync(topic, Text("a"))).Partition);

        Assert.Equal(2, used.Count);
    }

    [Fact]
    public async Task Records_that_wait_for_a_broker_keep_their_bytes_and_order_and_are_reported_to_whoever_polls()
    {
        string topic = await broker.Cluster.NewTopicAsync();
        using var owner = broker.Producer($"{Nowhere} dotnet.producer.enable.background.poll=false").Build();
        using var producer = new DependentProducerBuilder<Null, byte[]>(owner.Handle).Build();
        List<Thread> threads = [];
        for (byte[] reused = [(byte)'a']; reused[0] <= 'c'; reused[0]++)
            producer.Produce(topic, new() { Value = reused }, _ => threads.Add(Thread.CurrentThread));

        Assert.Equal(1, producer.AddBrokers(broker.Cluster.BootstrapServers));

        Assert.Equal(0, owner.Flush(Patience));
        Assert.Equal(Enumerable.Repeat(Thread.CurrentThread, 3), threads);
        Assert.Equal(["a", "b", "c"], (await broker.Cluster.Topic(topic).ReadAsync<string>()).Select(one => one.Value));
    }

    [Fact]
    public async Task Without_brokers_records_time_out_and_the_error_handler_hears_why()
    {
        ConcurrentBag<ErrorCode> errors = [];
        using var producer = broker.Producer($"{Nowhere} message.timeout.ms=50").SetErrorHandler((_, error) => errors.Add(error)).Build();

        Assert.Equal(ErrorCode.Local_MsgTimedOut, await FailureAsync(producer.ProduceAsync("t", Text("a"))));
        Until(() => errors.Contains(ErrorCode.Local_Transport) && errors.Contains(ErrorCode.Local_AllBrokersDown));
    }

    [Fact]
    public void A_record_that_fails_without_a_handler_is_an_error_in_the_log()
    {
        string? line = null;
        using var producer = broker.Producer("allow.auto.create.topics=false topic.metadata.propagation.max.ms=0 log_level=3")
            .SetLogHandler((_, message) => line = message.Message).Build();

        producer.Produce("missing", Text("a"));

        Until(() => line?.StartsWith("SLU2017 The producer could not deliver a record to \"missing\"", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task A_topic_that_may_not_be_created_fails_its_records()
    {
        using var producer = broker.Producer("allow.auto.create.topics=false topic.metadata.propagation.max.ms=0").Build();

        Assert.Equal(ErrorCode.UnknownTopicOrPart, await FailureAsync(producer.ProduceAsync("missing", Text("a"))));
    }

    [Fact]
    public async Task A_full_queue_refuses_records_and_Dispose_waits_for_those_in_it()
    {
        string topic = await broker.Cluster.NewTopicAsync();
        broker.Cluster.Faults.On(ApiKey.Produce).FromClient("stuck").Times(int.MaxValue).FailWith(Sluice.ErrorCode.NotEnoughReplicas);
        TaskCompletionSource isWaiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var producer = broker.Producer("client.id=stuck queue.buffering.max.messages=1 log_level=4").SetLogHandler((_, line) =>
        {
            if (line.Facility == "TERMINATE") isWaiting.SetResult();
        }).Build();
        Task first = producer.ProduceAsync(topic, Text("a"));

        Assert.Equal(ErrorCode.Local_QueueFull, Refusal(() => producer.Produce(topic, Text("b"))));
        Assert.Equal(1, producer.Flush(TimeSpan.Zero));
        Assert.Throws<OperationCanceledException>(() => producer.Flush(new CancellationToken(canceled: true)));
        Task disposal = Task.Run(producer.Dispose);
        await Task.WhenAny(isWaiting.Task, disposal).WaitAsync(Patience);
        Assert.True(isWaiting.Task.IsCompleted);
        broker.Cluster.Faults.Clear();
        await Task.WhenAll(disposal, first).WaitAsync(Patience);
    }

    [Fact]
    public async Task A_failed_record_requires_an_abort_and_the_next_transaction_commits_records_and_offsets()
    {
        string topic = await broker.Cluster.NewTopicAsync();
        using var producer = broker.Producer($"transactional.id={topic}").Build();
        using var consumer = broker.Consumer(topic, "enable.partition.eof=true").Build();
        producer.InitTransactions(Patience);
        Assert.Equal(ErrorCode.Local_State, Refusal(() => producer.Produce(topic, Text("early"))));
        producer.BeginTransaction();
        await producer.ProduceAsync(topic, Text("aborted"));
        producer.Produce(new TopicPartition(topic, 9), Text("failed"));

        Assert.Throws<KafkaTxnRequiresAbortException>(producer.CommitTransaction);
        producer.AbortTransaction();
        producer.BeginTransaction();
        producer.Produce(topic, Text("kept"));
        producer.SendOffsetsToTransaction([new(topic, 0, 1), new(topic, 1, Offset.Unset)], consumer.ConsumerGroupMetadata, Patience);
        producer.CommitTransaction();

        Until(() => consumer.QueryWatermarkOffsets(new(topic, 0), Patience).High == 4);
        consumer.Assign(new TopicPartitionOffset(topic, 0, 0));
        Assert.Equal("kept", consumer.Consume(Patience).Message.Value);
        Assert.True(consumer.Consume(Patience) is { IsPartitionEOF: true, Offset.Value: 4 });
        Assert.Equal([new(topic, 0, 1)], consumer.Committed(Patience));
        Assert.Equal([new(topic, 0, 4)], consumer.Commit());
    }

    [Fact]
    public async Task InitTransactions_fences_the_earlier_producer()
    {
        string topic = await broker.Cluster.NewTopicAsync();
        using var first = broker.Producer($"transactional.id={topic}").Build();
        using var second = broker.Producer($"transactional.id={topic}").Build();
        first.InitTransactions(Patience);
        first.BeginTransaction();
        await first.ProduceAsync(topic, Text("a"));

        second.InitTransactions(Patience);

        Assert.True(Assert.Throws<KafkaException>(first.CommitTransaction).Error is { Code: ErrorCode.Local_Fenced, IsFatal: true });
    }

    [Theory]
    [InlineData("security.protocol=ssl ssl.curves.list=P-384", "ssl.curves.list")]
    [InlineData("security.protocol=ssl ssl.cipher.suites=HIGH:!aNULL", "ssl.cipher.suites")]
    [InlineData("security.protocl=ssl", "security.protocol")]
    [InlineData("bootstrap.servers=SSL://host:9093", "security.protocol")]
    [InlineData("enable.gapless.guarantee=true", "enable.gapless.guarantee")]
    [InlineData("enable.idempotence=true acks=1", "acks")]
    public void A_protection_that_would_have_no_effect_is_refused(string settings, string named) =>
        Assert.Contains(named, Assert.ThrowsAny<SystemException>(broker.Producer(settings).Build).Message, StringComparison.Ordinal);

    [Fact]
    public void Without_brokers_a_token_is_asked_for_and_metadata_fails_with_the_transport()
    {
        ConcurrentBag<string> reasons = [];
        using var producer = broker
            .Producer($"{Nowhere} security.protocol=sasl_plaintext sasl.mechanism=OAUTHBEARER sasl.oauthbearer.config=mine")
            .SetOAuthBearerTokenRefreshHandler((client, text) => client.OAuthBearerSetTokenFailure(text))
            .SetErrorHandler((_, error) => reasons.Add(error.Reason)).Build();
        using var admin = new DependentAdminClientBuilder(producer.Handle).Build();

        Until(() => reasons.Contains("The application has no OAuth token: mine"));
        Assert.Equal(ErrorCode.Local_Transport, Refusal(() => admin.GetMetadata(TimeSpan.FromMilliseconds(10))));
    }

    [Fact]
    public void The_first_lines_of_the_log_come_with_a_complete_client()
    {
        List<string> names = [];

        using var admin = new AdminClientBuilder(broker.Configure("debug=all batch.num.messages=1"))
            .SetLogHandler((client, _) => names.Add(client.Name)).Build();

        Assert.Equal([admin.Name, admin.Name], names);
    }

    internal static async Task<ErrorCode> FailureAsync(Task call) =>
        (await Assert.ThrowsAnyAsync<KafkaException>(() => call.WaitAsync(Patience))).Error.Code;
}
