using System.Globalization;
using Sluice.Protocol;
using Sluice.Server.Settings;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Testing;

public sealed class TestClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_record_that_was_sent_can_be_read()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders", partitions: 2), Token);
        await using KafkaClient client = cluster.CreateClient();
        await client.ProduceAsync("orders", "1", "paid", cancellationToken: Token);

        ConsumeResult<string?, string> record = Assert.Single(await cluster.Topic("orders").WaitForAsync<string>(1));
        Assert.Equal(("1", "paid"), (record.Key, record.Value));
        Assert.Single(await cluster.Topic("orders").ReadAsync<string>(Token));
    }

    [Fact]
    public async Task Each_cluster_has_its_own_id()
    {
        Assert.NotEqual(await StartAndReadIdAsync(), await StartAndReadIdAsync());

        static async Task<string> StartAndReadIdAsync()
        {
            await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
            await using KafkaClient client = cluster.CreateClient();
            return (await client.Admin.DescribeClusterAsync(Token)).Id;
        }
    }

    [Fact]
    public async Task A_lost_response_repeats_no_record()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        string topic = await cluster.NewTopicAsync();
        cluster.Faults.On(ApiKey.Produce).DropConnection(DropPoint.AfterProcessing);
        await using KafkaClient client = cluster.CreateClient();
        await client.ProduceAsync(topic, "paid", cancellationToken: Token);

        Assert.Equal(2, cluster.Faults.Count(ApiKey.Produce));
        Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));
    }

    [Fact]
    public async Task A_rule_for_one_topic_leaves_the_others_alone()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            static options => options.Topic("orders").Topic("events"), Token);
        cluster.Faults.On(ApiKey.Produce).ForTopic("orders").FailWith(ErrorCode.NotLeaderOrFollower);
        await using KafkaClient client = cluster.CreateClient();
        await client.ProduceAsync("events", "seen", cancellationToken: Token);
        await client.ProduceAsync("orders", "paid", cancellationToken: Token);

        Assert.Equal(1, cluster.Faults.Count(ApiKey.Produce, "events"));
        Assert.Equal(2, cluster.Faults.Count(ApiKey.Produce, "orders"));
        Assert.Throws<NotSupportedException>(() => cluster.Faults.Count(ApiKey.Fetch, "orders"));
    }

    [Fact]
    public async Task A_refused_request_is_sent_again()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        string topic = await cluster.NewTopicAsync();
        cluster.Faults.On(ApiKey.Produce).Times(2).FailWith(ErrorCode.NotLeaderOrFollower);
        await using KafkaClient client = cluster.CreateClient();
        await client.ProduceAsync(topic, "paid", cancellationToken: Token);

        Assert.Equal(3, cluster.Faults.Count(ApiKey.Produce));
        Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));
    }

    [Fact]
    public async Task A_held_request_waits_for_the_test()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        string topic = await cluster.NewTopicAsync();
        FaultGate gate = cluster.Faults.On(ApiKey.Produce).Hold();
        await using KafkaClient client = cluster.CreateClient();
        Task<DeliveryResult> sending = client.ProduceAsync(topic, "paid", cancellationToken: Token).AsTask();
        await gate.Entered.WaitAsync(Token);
        Assert.Empty(await cluster.Topic(topic).ReadAsync<string>(Token));

        gate.Release();
        await sending;
        Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));
    }

    [Fact]
    public async Task Records_outlive_the_death_of_their_leader()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Brokers = 3, Token);
        string topic = await cluster.NewTopicAsync();
        await using KafkaClient client = cluster.CreateClient();
        await client.ProduceAsync(topic, "before", cancellationToken: Token);
        TestBroker leader = await cluster.Topic(topic).GetLeaderAsync(cancellationToken: Token);
        await leader.KillAsync();
        Assert.False(leader.IsRunning);

        Task<DeliveryResult> sending = client.ProduceAsync(topic, "after", cancellationToken: Token).AsTask();
        while (!sending.IsCompleted) await cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        await sending;
        await leader.StartAsync(Token);
        Assert.Equal(["before", "after"], (await cluster.Topic(topic).ReadAsync<string>(Token)).Select(static record => record.Value));
    }

    [Fact]
    public async Task Time_that_the_test_skips_is_over_for_the_cluster_too()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            static options => options.BrokerConfig["log.retention.check.interval.ms"] = "1000", Token);
        await using KafkaClient client = cluster.CreateClient();
        var configs = new Dictionary<string, string> { ["retention.ms"] = "60000", ["segment.ms"] = "60000" };
        await client.Admin.CreateTopicAsync("events", 1, configs: configs, cancellationToken: Token);
        await client.ProduceAsync("events", "old", cancellationToken: Token);

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2), Token);
        Assert.Empty(await cluster.Topic("events").ReadAsync<string>(Token));
    }

    [Fact]
    public async Task A_consumer_stays_in_its_group_while_the_test_skips_time()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.Topic("orders"), Token);
        await using KafkaClient client = cluster.CreateClient();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        Task reading = ReadAsync();
        TestGroup group = cluster.Group("shipping");
        await group.WaitForMembersAsync(1, cancellationToken: Token);
        string member = (await client.Admin.DescribeGroupAsync("shipping", Token)).Members[0].Id;

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1), Token); // A session lasts 45 seconds.
        await client.ProduceAsync("orders", "paid", cancellationToken: Token);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(10), Token);
        await group.WaitForLagAsync(cancellationToken: Token);
        Assert.Equal(member, (await client.Admin.DescribeGroupAsync("shipping", Token)).Members[0].Id);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);

        async Task ReadAsync()
        {
            await foreach (ConsumeResult<string?, string> _ in client.ConsumeAsync<string>(
                "orders", group: "shipping", from: StartFrom.Beginning, cancellationToken: stop.Token))
            {
            }
        }
    }

    [Fact]
    public async Task An_acknowledged_record_survives_a_power_cut()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        string topic = await cluster.NewTopicAsync();
        await using KafkaClient client = cluster.CreateClient();
        await client.ProduceAsync(topic, "flushed", cancellationToken: Token);
        await cluster.Brokers[0].CutPowerAsync();
        await cluster.Brokers[0].StartAsync(Token);
        Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));
    }

    [Fact]
    public async Task What_was_not_flushed_is_gone_after_a_power_cut()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using KafkaClient client = cluster.CreateClient();
        const string topic = "unflushed";
        await client.Admin.CreateTopicAsync(topic, 1, 1, new Dictionary<string, string> { ["sluice.flush.before.ack"] = "false" }, Token);
        await client.ProduceAsync(topic, "unflushed", cancellationToken: Token);
        await cluster.Brokers[0].KillAsync();
        await cluster.Brokers[0].StartAsync(Token);
        Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));

        await client.ProduceAsync(topic, "also unflushed", cancellationToken: Token);
        await cluster.Brokers[0].CutPowerAsync();
        await cluster.Brokers[0].StartAsync(Token);
        Assert.True((await cluster.Topic(topic).ReadAsync<string>(Token)).Count < 2);
    }

    [Fact]
    public async Task A_request_survives_the_death_of_the_broker_that_was_about_to_get_it()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        string topic = await cluster.NewTopicAsync();
        FaultGate gate = cluster.Faults.On(ApiKey.Produce).Hold();
        await using KafkaClient client = cluster.CreateClient();
        Task<DeliveryResult> sending = client.ProduceAsync(topic, "paid", cancellationToken: Token).AsTask();
        await gate.Entered.WaitAsync(Token);
        await cluster.Brokers[0].KillAsync();
        gate.Release();

        await cluster.Brokers[0].StartAsync(Token);
        await sending;
        Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));
    }

    [Fact]
    public async Task A_broker_that_was_stopped_can_start_again()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.Topic("orders"), Token);
        await cluster.Brokers[0].StopAsync(Token);
        Assert.False(cluster.Brokers[0].IsRunning);
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.Brokers[0].StopAsync(Token));

        await cluster.Brokers[0].StartAsync(Token);
        Assert.Empty(await cluster.Topic("orders").ReadAsync<string>(Token));
    }

    [Fact]
    public async Task A_paused_broker_responds_when_it_goes_on()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.Topic("orders"), Token);
        await using KafkaClient client = cluster.CreateClient();
        await client.ProduceAsync("orders", "first", cancellationToken: Token);
        await cluster.Brokers[0].PauseAsync();
        Task<DeliveryResult> sending = client.ProduceAsync("orders", "second", cancellationToken: Token).AsTask();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        Assert.False(sending.IsCompleted);

        await cluster.Brokers[0].ResumeAsync();
        await sending;
    }

    [Fact]
    public async Task A_broker_gives_up_when_its_disk_is_broken()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        TestBroker broker = cluster.Brokers[0];
        broker.Disk.IsBroken = true;
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2), Token);
        Assert.False(broker.IsRunning);
        Assert.NotNull(broker.Failure);

        broker.Disk.IsBroken = false;
        await broker.StartAsync(Token);
        Assert.Null(broker.Failure);
    }

    [Fact]
    public async Task Whoever_waits_for_a_cluster_hears_of_its_end()
    {
        TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        KafkaClientOptions options = cluster.CreateClientOptions();
        string[] address = cluster.BootstrapServers.Split(':');
        int port = int.Parse(address[1], CultureInfo.InvariantCulture);
        await using Stream stream = await options.Dial!(address[0], port, Token);
        Task<int> reading = stream.ReadAsync(new byte[1], Token).AsTask();
        Task advancing = cluster.AdvanceAsync(TimeSpan.FromDays(10_000), Token);

        await cluster.DisposeAsync();
        await cluster.DisposeAsync();
        Assert.Equal(0, await reading);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => advancing);
        await Assert.ThrowsAsync<IOException>(() => stream.WriteAsync(new byte[1], Token).AsTask());
        await Assert.ThrowsAsync<ObjectDisposedException>(() => options.Dial!(address[0], port, Token).AsTask());
    }

    [Fact]
    public async Task A_wrong_setting_is_reported()
    {
        var failure = await Assert.ThrowsAsync<SettingsException>(() => TestCluster.StartAsync(
            static options =>
            {
                options.UseTcp = true;
                options.BrokerConfig["num.partitions"] = "many";
            },
            Token));
        Assert.Contains("num.partitions", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_clock_is_hardly_ahead_after_the_start()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static options => options.Brokers = 3, Token);
        TimeSpan ahead = cluster.Time.GetUtcNow() - TimeProvider.System.GetUtcNow();
        Assert.InRange(ahead, TimeSpan.FromSeconds(-1), TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task Nothing_goes_wrong_with_what_the_cluster_itself_asks()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        string topic = await cluster.NewTopicAsync();
        cluster.Faults.On(ApiKey.Fetch).Times(int.MaxValue).DropConnection();
        await using KafkaClient client = cluster.CreateClient();
        await client.ProduceAsync(topic, "paid", cancellationToken: Token);
        Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));
        Assert.Equal(0, cluster.Faults.Count(ApiKey.Fetch));
    }

    [Fact]
    public async Task A_test_can_wait_for_a_group_that_does_not_exist_yet()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        TestGroup group = cluster.Group("shipping");
        TimeoutException late = await Assert.ThrowsAsync<TimeoutException>(
            () => group.WaitForMembersAsync(1, TimeSpan.Zero, Token));
        Assert.Matches("^(Group shipping doesn't exist|The cluster doesn't respond)", late.Message); // the latter on a slow machine
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Many_clusters_work_side_by_side()
    {
        await Task.WhenAll(Enumerable.Range(0, 100).Select(static async _ =>
        {
            await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
            string topic = await cluster.NewTopicAsync();
            await using KafkaClient client = cluster.CreateClient();
            await client.ProduceAsync(topic, "one", cancellationToken: Token);
            Assert.Single(await cluster.Topic(topic).ReadAsync<string>(Token));
        }));
    }
}
