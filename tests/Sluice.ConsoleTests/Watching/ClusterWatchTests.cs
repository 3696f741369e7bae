using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Operations.Health;
using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole.Watching;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

public sealed class ClusterWatchTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Many_groups_take_few_requests_and_another_look_takes_none()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders"), Token);
        await using KafkaClient kafka = cluster.CreateClient();
        await Task.WhenAll(Enumerable.Range(0, 150).Select(i => kafka.Admin.AlterGroupOffsetsAsync($"{i}", [new("orders", 0, i)], Token)));
        await using var watch = new ClusterWatch(kafka, new StillClock(), NullLogger.Instance);

        ClusterSnapshot snapshot = await watch.GetAsync(Token);

        Assert.Same(snapshot, await watch.GetAsync(Token));
        Assert.Equal(150, snapshot.Groups.Count(static one => one.Key == $"{one.Value.Positions.Single().Committed}"));
        Assert.Equal(2, cluster.Faults.Count(ApiKey.OffsetFetch));
    }

    [Fact]
    public async Task Tabs_learn_how_long_the_snapshot_stays_the_same()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders"), Token);
        await using KafkaClient kafka = cluster.CreateClient();
        var clock = new StillClock();
        await using var watch = new ClusterWatch(kafka, clock, NullLogger.Instance);
        ClusterSnapshot first = await watch.GetAsync(Token);

        clock.Now += TimeSpan.FromMilliseconds(300);
        Assert.Equal(1700, watch.DescribeFreshness(first).NextSnapshotInMs);

        watch.OnChanged();
        Assert.Equal(0, watch.DescribeFreshness(first).NextSnapshotInMs);

        ClusterSnapshot second = await watch.GetAsync(Token);
        Assert.Equal((0, 2000), (watch.DescribeFreshness(first).NextSnapshotInMs, watch.DescribeFreshness(second).NextSnapshotInMs));
    }

    [Fact]
    public async Task The_health_asks_the_controllers_through_their_own_client_and_no_leader_for_offsets()
    {
        await using DirectCalls calls = await DirectCalls.StartAsync();
        ClientConfig config = calls.Cluster.CreateClientConfig();
        config.ClientId = "controllers";
        await using var controllers = new KafkaClient(config, calls.Cluster.CreateClientOptions());
        FaultGate gate = calls.Cluster.Faults.On(ApiKey.DescribeQuorum).FromClient("controllers").Hold();
        gate.Release();

        Assert.NotNull(await new Reading(calls.User.Kafka.Admin, new StillClock(), Token).ReadHealthAsync(controllers.Admin));

        Assert.Equal((true, 0), (gate.Entered.IsCompleted, calls.Cluster.Faults.Count(ApiKey.ListOffsets)));
    }

    [Fact]
    public async Task A_series_of_changes_ends_the_routine_pause_but_not_the_necessary_one()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders", 50), Token);
        await using KafkaClient kafka = cluster.CreateClient();
        TopicPartitionOffset[] offsets = [.. Enumerable.Range(0, 50).Select(static id => new TopicPartitionOffset("orders", id, 0))];
        for (int group = 0; group < 20; group++) await kafka.Admin.AlterGroupOffsetsAsync($"{group}", offsets, Token);
        var clock = new StillClock();
        await using var watch = new ClusterWatch(kafka, clock, NullLogger.Instance);
        await watch.GetAsync(Token);
        watch.OnChanged();
        ClusterSnapshot snapshot = await watch.GetAsync(Token);
        Assert.InRange(watch.DescribeFreshness(snapshot).NextSnapshotInMs, 5000, 30_000);

        watch.EndRoutinePause();

        Assert.Equal(2000, watch.DescribeFreshness(snapshot).NextSnapshotInMs);
        clock.Now += TimeSpan.FromSeconds(2);
        ClusterSnapshot next = await watch.GetAsync(Token);
        Assert.NotSame(snapshot, next);
        Assert.InRange(watch.DescribeFreshness(next).NextSnapshotInMs, 5000, 30_000);
    }

    [Fact]
    public async Task Rates_and_lags_follow_the_offsets()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders"), Token);
        await using KafkaClient kafka = cluster.CreateClient();
        var clock = new StillClock();
        await using var watch = new ClusterWatch(kafka, clock, NullLogger.Instance);
        await kafka.Admin.AlterGroupOffsetsAsync("billing", [new("orders", 0, 0)], Token);
        await watch.GetAsync(Token);

        for (int i = 0; i < 10; i++) await kafka.ProduceAsync("orders", "value", Token);
        await kafka.Admin.AlterGroupOffsetsAsync("billing", [new("orders", 0, 2)], Token);
        clock.Now += TimeSpan.FromSeconds(4);
        ClusterSnapshot snapshot = await watch.GetAsync(Token);

        Assert.Equal((2.5, 0.5), (snapshot.RecordsInPerSecond, snapshot.RecordsOutPerSecond));
        TopicRow topic = snapshot.TopicRows.Single(static row => !row.IsInternal);
        Assert.Equal((10, 2.5, 1, 8), (topic.Records, topic.RecordsPerSecond, topic.Groups, topic.Lag));
        Assert.Equal((3, Accuracy.About), (snapshot.GroupRows[0].LagSeconds, snapshot.GroupRows[0].LagSecondsAccuracy));
        Assert.Equal([0, 8], watch.Histories.ReadLag("billing", wholeDay: false).Records);
        Assert.Equal(0, cluster.Faults.Count(ApiKey.Fetch));
    }

    [Fact]
    public async Task A_record_from_before_the_watch_is_fetched_once_for_its_age()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders"), Token);
        await using KafkaClient kafka = cluster.CreateClient();
        DeliveryResult record = await kafka.ProduceAsync("orders", "value", Token);
        await kafka.Admin.AlterGroupOffsetsAsync("billing", [new("orders", 0, 0)], Token);
        var clock = new StillClock { Now = record.Timestamp.Utc.AddHours(1) };
        await using var watch = new ClusterWatch(kafka, clock, NullLogger.Instance);

        Assert.Equal(3600, (await watch.GetAsync(Token)).GroupRows[0].LagSeconds);
        clock.Now += TimeSpan.FromSeconds(5);
        Assert.Equal(3605, (await watch.GetAsync(Token)).GroupRows[0].LagSeconds);
        Assert.Equal(1, cluster.Faults.Count(ApiKey.Fetch));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_broker_that_does_not_respond_takes_away_only_its_own_figures()
    {
        await using TestConsole console = await TestConsole.StartAsync(options => options.Topic("orders", 2, 1).Brokers = 2);
        int silent = (await console.Cluster.Topic("orders").GetLeaderAsync(1, Token)).Id;
        console.Cluster.Faults.On(ApiKey.ListOffsets).ToBroker(silent).Times(int.MaxValue).DropConnection();

        var page = await console.WaitForAsync("topics/orders", static page => page["partitions"]![0]!["end"] is not null);

        Assert.Null(page["partitions"]![1]!["end"]);
        Assert.Contains($"the offsets on broker {silent}", page["freshness"]!["notes"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_controller_that_does_not_respond_holds_up_no_other_page()
    {
        await using TestConsole console = await TestConsole.StartAsync(
            options => options.Topic("orders"), options => options.Client.Set("request.timeout.ms", "3600000"));
        FaultGate gate = console.Cluster.Faults.On(ApiKey.DescribeQuorum).Hold();

        await console.WaitForAsync(
            "overview", static page => $"{page["health"]}".Contains("No controller responds", StringComparison.Ordinal));
        await console.WaitForAsync("topics/orders", static page => page["topic"]!["records"] is not null);
        gate.Release();
    }

    [Fact]
    public async Task A_topic_that_would_not_survive_the_loss_of_a_broker_is_shown_with_its_remedy()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders", 1, 1).Brokers = 2, Token);
        await using KafkaClient kafka = cluster.CreateClient();
        HealthSnapshot? snapshot = await new Reading(kafka.Admin, new StillClock(), Token).ReadHealthAsync(kafka.Admin);

        FindingRow finding = Assert.Single(Health.Describe(snapshot!, now: 0).Findings, row => row.Kind == "partitions-need-node");

        Assert.Equal("info", finding.Level);
        Assert.EndsWith("--replicas 2'.", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_partition_without_a_leader_is_an_error()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders"), Token);
        await using KafkaClient kafka = cluster.CreateClient();
        TopicDescription topic = await kafka.Admin.DescribeTopicAsync("orders", Token);
        HealthSnapshot? snapshot = await new Reading(kafka.Admin, new StillClock(), Token).ReadHealthAsync(kafka.Admin);

        TopicDescription leaderless = topic with { Partitions = [topic.Partitions[0] with { Leader = null }] };
        Health health = Health.Describe(snapshot! with { Topics = [leaderless] }, now: 0);

        Assert.Equal(("error", "The broker is up, and 1 partition has no leader."), (health.Level, health.Sentence));
    }

    [Fact]
    public void A_partition_without_an_end_does_not_count_as_read()
    {
        var listing = new GroupListing("billing", GroupKind.Classic, GroupState.Empty, "consumer");

        GroupRow row = new WatchedGroup(listing, 0, [new(new("orders", 0), 5) { Lag = 0 }, new(new("orders", 1), 5)]).ToRow(now: 0);

        Assert.Equal((null, null, 0), (row.Lag, row.LagSeconds, row.LagAtLeast));
    }

    [Fact]
    public void A_lag_that_is_only_a_lower_bound_is_still_a_number()
    {
        var listing = new GroupListing("billing", GroupKind.Classic, GroupState.Stable, "consumer");
        var group = new WatchedGroup(listing, 1, [new(new("orders", 0), 5) { Lag = 40 }]) { Uncommitted = [new("orders", 1)] };

        GroupRow row = group.ToRow(now: 0);

        Assert.Equal((40, 40), (row.Lag, row.LagAtLeast));
    }

    [Fact]
    public async Task Calls_with_little_patience_get_past_a_silent_broker()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Brokers = 2, Token);
        await using KafkaClient kafka = cluster.CreateClient(config => config.Set("request.timeout.ms", "3600000"));
        await kafka.Admin.ListTopicsAsync(cancellationToken: Token);
        FaultGate gate = cluster.Faults.On(ApiKey.DescribeCluster).Hold();

        bool hasResponse = false;
        for (int limitMs = 100; limitMs < 5000 && !hasResponse; limitMs += 100)
        {
            using var limit = new CancellationTokenSource(limitMs);
            hasResponse = await Record.ExceptionAsync(() => kafka.Admin.DescribeClusterAsync(limit.Token)) is null;
        }

        Assert.True(hasResponse);
        gate.Release();
    }
}
