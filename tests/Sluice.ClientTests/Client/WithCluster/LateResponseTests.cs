using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

/// <summary>
/// A client leaves a silent broker that was replaced, and stays with a slow one. The sick broker is its only bootstrap server. Its
/// timeouts are longer than a test, so it can only go on by asking another broker.
/// </summary>
public sealed class LateResponseTests : IAsyncLifetime
{
    private const string Topic = "orders";
    private const int HourMs = 3_600_000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Slowness = TimeSpan.FromSeconds(10);

    private TestCluster _cluster = null!;
    private TestBroker _sick = null!;
    private KafkaClient _kafka = null!;
    private KafkaClient _other = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(
            static options =>
            {
                options.Topic(Topic, partitions: 2).Brokers = 3;
                options.BrokerConfig["broker.session.timeout.ms"] = "3500";
                options.BrokerConfig["broker.heartbeat.interval.ms"] = "250";
            },
            Token);
        TestBroker controller = await _cluster.GetControllerAsync(Token);
        _sick = _cluster.Brokers.First(broker => broker != controller);
        await LeadAsync(Topic);
        _other = _cluster.CreateClient(config => config.BootstrapServers = controller.Address);
        _kafka = _cluster.CreateClient(config =>
        {
            config.BootstrapServers = _sick.Address;
            (config.RequestTimeoutMs, config.SocketConnectionSetupTimeoutMs) = (HourMs, HourMs);
            config.Set("default.api.timeout.ms", "3600000");
        });
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.Network.HealAsync();
        await _kafka.DisposeAsync();
        await _other.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_producer_leaves_a_silent_leader(bool isConnected)
    {
        await using IProducer<string, string> producer = CreateProducer(isIdempotent: true);
        await _kafka.PingAsync(Token);
        if (isConnected) await WriteAsync(producer, "a");
        await SilenceAsync();
        await AdvanceUntilEndAsync(Task.WhenAll(WriteAsync(producer, "b"), WriteAsync(producer, "c")));
        Assert.Equal(isConnected ? ["a", "b", "c"] : ["b", "c"], await ReadAllAsync());
    }

    [Fact]
    public async Task A_producer_without_acknowledgements_leaves_a_silent_leader()
    {
        await using IProducer<string, string> producer = CreateProducerWithoutAcks();
        await WriteAsync(producer, "a");
        await SilenceAsync();
        Task arrival = Task.WhenAny(
            from broker in _cluster.Brokers
            where broker != _sick
            select _cluster.Faults.On(ApiKey.Produce).ToBroker(broker.Id).Hold().Entered);
        long start = _cluster.Time.GetTimestamp();

        while (!arrival.IsCompleted)
        {
            Assert.True(_cluster.Time.GetElapsedTime(start) < Patience / 5, "The producer still writes to the silent broker.");
            await WriteAsync(producer, "b");
            await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(250), Token);
        }
    }

    [Fact]
    public async Task A_producer_without_acknowledgements_asks_a_healthy_leader_once_a_second_and_nobody_for_metadata()
    {
        await using IProducer<string, string> producer = CreateProducerWithoutAcks();
        await WriteAsync(producer, "a");
        (int probes, int refreshes) = (_cluster.Faults.Count(ApiKey.ApiVersions), _cluster.Faults.Count(ApiKey.Metadata));
        long start = _cluster.Time.GetTimestamp();

        for (int record = 0; record < 50; record++)
        {
            await WriteAsync(producer, "b");
            await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100), Token);
        }

        Assert.InRange(_cluster.Faults.Count(ApiKey.ApiVersions) - probes, 1, _cluster.Time.GetElapsedTime(start).TotalSeconds);
        Assert.Equal(refreshes, _cluster.Faults.Count(ApiKey.Metadata));
    }

    [Fact]
    public async Task The_first_change_of_a_client_gets_past_a_bootstrap_server_that_tells_only_its_versions()
    {
        await using KafkaClient fresh = _cluster.CreateClient(config =>
        {
            config.BootstrapServers = $"{_sick.Address},{_cluster.BootstrapServers}";
            config.RequestTimeoutMs = HourMs;
            config.Set("default.api.timeout.ms", "3600000");
        });
        _cluster.Faults.On(ApiKey.Metadata).ToBroker(_sick.Id).Hold();
        _cluster.Faults.On(ApiKey.CreateTopics).ToBroker(_sick.Id).Hold();

        await AdvanceUntilEndAsync(fresh.Admin.CreateTopicAsync("new", cancellationToken: Token));
    }

    [Fact]
    public async Task With_little_patience_a_broker_that_takes_no_connection_costs_only_its_own_result()
    {
        await _other.PingAsync(Token);
        await _cluster.Network.CutOffClientsAsync(_sick);

        var reading = _other.Admin.WithPatience(TimeSpan.FromSeconds(2)).DescribeLogDirectoriesAsync(null, Token);
        await AdvanceUntilEndAsync(reading);

        Assert.Equal("SLU4011", Assert.Single(await reading, static broker => !broker.IsSuccess).Error!.Id);
    }

    [Fact]
    public async Task A_transactional_producer_leaves_a_silent_leader_and_coordinator()
    {
        await using var producer = _kafka.CreateProducer<string, string>(new() { TransactionalId = "t", DeliveryTimeoutMs = 2 * HourMs });
        await CommitAsync("a");
        await LeadAsync("__transaction_state");
        await CommitAsync("b");
        await SilenceAsync();
        await AdvanceUntilEndAsync(CommitAsync("c"));

        async Task CommitAsync(string value)
        {
            await using var transaction = await producer.BeginTransactionAsync(Token);
            await transaction.EnqueueAsync(Topic, "key", value, Token);
            await transaction.CommitAsync(Token);
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    [Trait("Category", "Slow")]
    public async Task A_consumer_leaves_a_silent_leader_and_coordinator(GroupProtocol? protocol)
    {
        await using IProducer<string, string> producer = CreateProducer(isIdempotent: true);
        await using IConsumer<string, string> consumer = CreateConsumer(protocol);
        if (protocol is null) consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Beginning));
        else consumer.Subscribe(Topic);
        await RelayAsync("a");
        await LeadAsync("__consumer_offsets");
        await RelayAsync("b");
        await SilenceAsync();
        await AdvanceUntilEndAsync(RelayAsync("c"));

        async Task RelayAsync(string value)
        {
            await WriteAsync(producer, value);
            Assert.Equal(value, (await consumer.ConsumeOneAsync(Patience, Token))?.Value);
            await consumer.CommitAsync(Token);
        }
    }

    [Fact]
    public async Task A_member_that_waits_to_join_leaves_a_silent_coordinator()
    {
        await _other.ProduceAsync(Topic, "a", Token);
        await _other.Admin.AlterGroupOffsetsAsync("other", [new(Topic, 0, 0)], Token); // creates the topic of the offsets
        await LeadAsync("__consumer_offsets");
        FaultGate join = _cluster.Faults.On(ApiKey.JoinGroup).Hold();
        await using IConsumer<string, string> consumer = CreateConsumer(GroupProtocol.Classic);
        consumer.Subscribe(Topic);
        Task reading = consumer.ConsumeOneAsync(Patience, Token).AsTask();
        await join.Entered;
        await SilenceAsync();
        await AdvanceUntilEndAsync(reading);
    }

    [Fact]
    public async Task A_share_consumer_leaves_a_silent_leader()
    {
        var changes = new Dictionary<ConfigTarget, IReadOnlyList<ConfigChange>>
        {
            [ConfigTarget.Group("g")] = [ConfigChange.Set("share.auto.offset.reset", "earliest")],
        };
        await _other.Admin.AlterConfigsAsync(changes, cancellationToken: Token);
        await using IProducer<string, string> producer = CreateProducer(isIdempotent: true);
        await using IShareConsumer<string, string> consumer = _kafka.CreateShareConsumer<string, string>(
            new() { GroupId = "g", ShareAcknowledgementMode = ShareAcknowledgementMode.Implicit });
        consumer.Subscribe(Topic);
        await AdvanceUntilEndAsync(RelayAsync("a"));
        await SilenceAsync();
        await AdvanceUntilEndAsync(RelayAsync("b"));

        async Task RelayAsync(string value)
        {
            await WriteAsync(producer, value);
            await foreach (ShareRecord<string, string> record in consumer.ConsumeAsync(Token))
            {
                if (record.Value == value) break;
            }
        }
    }

    [Fact]
    public async Task Admin_calls_leave_a_silent_broker()
    {
        await ListEndAsync();
        await SilenceAsync();
        await AdvanceUntilEndAsync(Task.WhenAll(
            _kafka.Admin.CreateTopicAsync("new", replicationFactor: 2, cancellationToken: Token),
            _kafka.Admin.DescribeTopicAsync(Topic, Token),
            ListEndAsync()));

        async Task ListEndAsync() => Assert.Null(
            Assert.Single(await _kafka.Admin.ListOffsetsAsync([new(Topic, 0)], OffsetSpec.Latest, cancellationToken: Token)).Error);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Slow")]
    public async Task Brokers_that_failed_for_a_moment_are_asked_again_while_the_last_one_is_silent(bool isRefusal)
    {
        await _other.Admin.AlterGroupOffsetsAsync("g", [new(Topic, 0, 0)], Token); // creates the topic of the offsets
        await _kafka.PingAsync(Token);
        await SilenceAsync();
        foreach (TestBroker healthy in _cluster.Brokers.Where(broker => broker != _sick))
        {
            FaultRule rule = _cluster.Faults.On(ApiKey.FindCoordinator).ToBroker(healthy.Id).Times(2);
            if (isRefusal) rule.FailWith(ErrorCode.CoordinatorNotAvailable);
            else rule.DropConnection();
        }
        await using IConsumer<string, string> consumer = CreateConsumer(GroupProtocol.Consumer);
        await AdvanceUntilEndAsync(_other.ProduceAsync(Topic, "a", Token).AsTask());
        consumer.Subscribe(Topic);
        await AdvanceUntilEndAsync(consumer.ConsumeOneAsync(Patience, Token).AsTask());
    }

    [Fact]
    public async Task A_change_is_not_sent_to_a_second_broker_while_the_first_is_only_slow()
    {
        await _kafka.PingAsync(Token);
        int before = _cluster.Faults.Count(ApiKey.CreateTopics);
        _cluster.Faults.On(ApiKey.CreateTopics).Delay(Slowness);
        await AdvanceUntilEndAsync(_kafka.Admin.CreateTopicAsync("new", cancellationToken: Token));
        Assert.Equal(before + 1, _cluster.Faults.Count(ApiKey.CreateTopics));
    }

    [Fact]
    public async Task A_slow_leader_keeps_its_requests_and_the_others_get_two_questions_a_second_at_most()
    {
        await using IProducer<string, string> producer = CreateProducer(isIdempotent: false);
        await WriteAsync(producer, "a");
        (int before, long start) = (_cluster.Faults.Count(ApiKey.Metadata), _cluster.Time.GetTimestamp());
        _cluster.Faults.On(ApiKey.Produce).Delay(Slowness);
        await AdvanceUntilEndAsync(WriteAsync(producer, "b"));
        Assert.InRange(_cluster.Faults.Count(ApiKey.Metadata) - before, 1, 2 * _cluster.Time.GetElapsedTime(start).TotalSeconds);
        Assert.Equal(2, _cluster.Faults.Count(ApiKey.Produce));
        Assert.Equal(["a", "b"], await ReadAllAsync());
    }

    [Fact]
    public async Task Without_idempotence_a_slow_broker_keeps_the_requests_while_it_leads_one_of_their_partitions()
    {
        await _cluster.Topic(Topic).MoveLeaderAsync(_sick, partition: 1, Patience, Token);
        await using IProducer<string, string> producer = CreateProducer(isIdempotent: false);
        await WriteAsync(producer, "a");
        FaultGate gate = _cluster.Faults.On(ApiKey.Produce).Hold();
        Task staying = WriteAsync(producer, "stays");
        await gate.Entered;
        Task moving = WriteAsync(producer, "moves", partition: 1);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        await _cluster.Topic(Topic).MoveLeaderAsync(_cluster.Brokers.First(broker => broker != _sick), partition: 1, Patience, Token);
        await _cluster.AdvanceAsync(Slowness, Token);
        Assert.False(staying.IsCompleted);
        gate.Release();
        await AdvanceUntilEndAsync(Task.WhenAll(staying, moving));
        Assert.Equal(["a", "moves", "stays"], (await ReadAllAsync()).Order());
    }

    [Fact]
    public async Task A_long_poll_is_not_late_before_its_wait_is_over()
    {
        await using IConsumer<string, string> consumer = _kafka.CreateConsumer<string, string>(new() { FetchMaxWaitMs = HourMs / 2 });
        FaultGate fetch = _cluster.Faults.On(ApiKey.Fetch).Hold();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, 0));
        await fetch.Entered;
        await _cluster.AdvanceAsync(Slowness, Token);
        int before = _cluster.Faults.Count(ApiKey.Metadata);
        await _cluster.AdvanceAsync(Slowness, Token);
        Assert.Equal(before, _cluster.Faults.Count(ApiKey.Metadata));
    }

    private static async Task WriteAsync(IProducer<string, string> producer, string value, int partition = 0) =>
        await producer.ProduceAsync(new ProducerRecord<string, string>(Topic, "key", value) { Partition = partition }, Token);

    private IProducer<string, string> CreateProducer(bool isIdempotent) =>
        _kafka.CreateProducer<string, string>(new() { EnableIdempotence = isIdempotent, DeliveryTimeoutMs = 2 * HourMs });

    private IProducer<string, string> CreateProducerWithoutAcks() =>
        _kafka.CreateProducer<string, string>(new() { Acks = Acks.None, EnableIdempotence = false, DeliveryTimeoutMs = 2 * HourMs });

    private IConsumer<string, string> CreateConsumer(GroupProtocol? protocol) => _kafka.CreateConsumer<string, string>(
        new() { GroupId = "g", GroupProtocol = protocol, AutoOffsetReset = AutoOffsetReset.Earliest });

    private Task LeadAsync(string topic) => _cluster.Topic(topic).MoveLeaderAsync(_sick, partition: 0, Patience, Token);

    private async Task SilenceAsync()
    {
        await _cluster.Network.IsolateAsync(_sick);
        await _cluster.Network.CutOffClientsAsync(_sick);
    }

    private async Task<List<string?>> ReadAllAsync()
    {
        await _cluster.Network.HealAsync();
        return [.. (await _cluster.Topic(Topic).ReadAsync<string>(Token)).Select(static record => record.Value)];
    }

    private async Task AdvanceUntilEndAsync(Task task)
    {
        long start = _cluster.Time.GetTimestamp();
        while (!task.IsCompleted)
        {
            Assert.True(_cluster.Time.GetElapsedTime(start) < Patience / 5, "The client still waits for the broker.");
            await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(250), Token);
        }
        await task;
    }
}
