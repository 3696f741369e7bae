using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Sluice.Protocol;
using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class TopicChecksTests : ShopFixture
{
    [Fact]
    public async Task Joined_inputs_with_different_partition_counts_fail_the_start_with_the_remedy()
    {
        var failure = await Assert.ThrowsAsync<StreamsFailedException>(() =>
            StartAsync(streams => streams.From<string, string>("in").Join(streams.Table<string, string>("out")).To("joined")));

        Assert.Matches("SLU5300.*in has 2, out has 1.*Repartition", failure.Message);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_changed_partition_count_fails_the_start_and_the_remedy_keeps_the_state()
    {
        await CountOneAndStopAsync();
        await Kafka.Admin.CreatePartitionsAsync("in", 3, cancellationToken: Token);
        await SendAsync([new("in", A, "x") { Partition = 2 }]);

        Assert.Matches(@"SLU5301.*Repartition\(""name"", 2\)", await FailToStartAsync());
        Instance shop = await StartAsync(streams => streams.From<string, string>("in").Repartition("name", 2).GroupByKey().Count("counts"));
        await shop.IdleAsync();
        Assert.Equal(2, await shop.CountAsync(A));
    }

    [Fact]
    public async Task A_changelog_that_would_delete_old_state_fails_the_start()
    {
        await Kafka.Admin.CreateTopicAsync(Changelog, 2, cancellationToken: Token);

        Assert.Matches("SLU5302.*cleanup.policy=compact", await FailToStartAsync());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_deleted_or_emptied_changelog_is_refused_until_the_offsets_are_reset()
    {
        await CountOneAndStopAsync();
        await Kafka.Admin.DeleteTopicAsync(Changelog, Token);
        Assert.Matches("SLU5303.*was deleted", await FailToStartAsync());

        await Kafka.Admin.CreateTopicAsync(Changelog, 2, -1, new Dictionary<string, string> { ["cleanup.policy"] = "compact" }, Token);
        Instance shop = await StartAsync(Count);
        Assert.Matches("SLU5303.*ends at offset 0", (await Assert.ThrowsAsync<StreamsFailedException>(shop.IdleAsync)).Message);

        await Kafka.Admin.AlterGroupOffsetsAsync("shop", [new("in", 0, 1)], Token);
        shop = await StartAsync(Count);
        await shop.IdleAsync();
        Assert.Equal(0, await shop.CountAsync(A));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_changelog_that_is_deleted_under_a_running_application_stops_the_host()
    {
        Instance shop = await StartAsync(Count, configure: Quiet);
        await shop.IdleAsync();
        await Kafka.Admin.DeleteTopicAsync(Changelog, Token);

        var lifetime = shop.Host.Services.GetRequiredService<IHostApplicationLifetime>();
        await AdvanceUntilAsync(() => Task.FromResult(lifetime.ApplicationStopping.IsCancellationRequested));
        Assert.Matches($"SLU5304.*{Changelog}", shop.Status.LastError!.Message);
        Assert.Equal(HealthStatus.Unhealthy, (await shop.CheckHealthAsync()).Status);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Input_that_was_deleted_too_early_is_counted_and_shown_or_refused()
    {
        await CountOneAndStopAsync();
        await SendAsync(A, "x", "x", "x");
        await Kafka.Admin.DeleteRecordsAsync([new("in", 0, 3)], Token);

        Instance strict = await StartAsync(Count, configure: options => options.Consumer.AutoOffsetReset = AutoOffsetReset.None);
        Assert.Matches("SLU5305.*offsets 1 to 2", (await Assert.ThrowsAsync<StreamsFailedException>(strict.IdleAsync)).Message);

        Instance shop = await StartAsync(Count, configure: options => options.Consumer.AutoOffsetReset = AutoOffsetReset.Latest);
        await shop.IdleAsync();
        HealthReportEntry health = await shop.CheckHealthAsync();
        Assert.Equal((2, HealthStatus.Degraded, 2), (await shop.CountAsync(A), health.Status, (long)health.Data["dropped.out_of_range"]));
    }

    [Fact]
    public async Task Input_that_is_deleted_ahead_of_a_running_task_is_counted()
    {
        var fetch = Cluster.Faults.On(ApiKey.Fetch).Hold();
        await SendAsync(A, "1", "2", "3");
        Instance shop = await StartAsync(streams => streams.From<string, string>("in").To("out"));
        await fetch.Entered;
        await UntilAsync(() => shop.Status.State == StreamsState.Running);
        await Kafka.Admin.DeleteRecordsAsync([new("in", 0, 2)], Token);
        fetch.Release();
        await shop.IdleAsync();

        Assert.Equal(("3", 2), (await ReadOutputAsync<string>(), shop.Status.Dropped["out_of_range"]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_repartition_topic_is_purged_up_to_what_is_committed_and_no_further()
    {
        await SendAsync(A, "good", "bad");
        Instance shop = await StartAsync(
            streams => streams.From<string, string>("in").Repartition("all", 1).ForEach((_, value) => Assert.Equal("good", value)),
            configure: Quiet);
        await UntilAsync(() => shop.Status is { Blocked.Count: 1, Processed: 3 });

        await AdvanceUntilAsync(async () => (await ReadAsync<string>("shop-all-repartition")).Count < 2);
        Assert.Equal("bad", Assert.Single(await ReadAsync<string>("shop-all-repartition")).Value);
        Assert.Equal(2, (await ReadAsync<string>("in")).Count);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_missing_input_is_awaited_and_named_by_the_health_check()
    {
        await Kafka.Admin.DeleteTopicAsync("in", Token);
        Instance shop = await StartAsync(Count);
        await UntilAsync(() => shop.Status.LastError is not null);
        HealthReportEntry health = await shop.CheckHealthAsync();
        Assert.Matches("Unhealthy.*The topic in doesn't exist", $"{health.Status} {health.Description}");
        await Assert.ThrowsAsync<StateUnavailableException>(() => shop.CountAsync(A));

        await Kafka.Admin.CreateTopicAsync("in", 3, cancellationToken: Token);
        await shop.IdleAsync();
        Assert.Equal(HealthStatus.Healthy, (await shop.CheckHealthAsync()).Status);
        Assert.Equal(3, (await Kafka.Admin.DescribeTopicAsync(Changelog, Token)).Partitions.Count);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_application_without_state_reads_partitions_that_are_added()
    {
        Instance shop = await StartAsync(streams => streams.From<string, string>("in").To("out"), configure: Quiet);
        await shop.IdleAsync();
        await Kafka.Admin.CreatePartitionsAsync("in", 3, cancellationToken: Token);

        await AdvanceUntilAsync(() => Task.FromResult(shop.Status.Partitions.Count == 3));
        await SendAsync([new("in", A, "new") { Partition = 2 }]);
        await shop.IdleAsync();
        Assert.Equal("new", await ReadOutputAsync<string>());
    }

    /// <summary>Skipping time costs a step for each request.</summary>
    private static void Quiet(StreamsOptions options) =>
        (options.Consumer.HeartbeatIntervalMs, options.Consumer.FetchMaxWaitMs) = (1000, 500);

    private async Task AdvanceUntilAsync(Func<Task<bool>> condition)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!await condition()) await Cluster.AdvanceAsync(TimeSpan.FromSeconds(4), limit.Token);
    }

    private async Task<string> FailToStartAsync() =>
        (await Assert.ThrowsAsync<StreamsFailedException>(() => StartAsync(Count))).Message;

    private async Task CountOneAndStopAsync()
    {
        await SendAsync(A, "x");
        Instance shop = await StartAsync(Count);
        await shop.IdleAsync();
        await shop.StopAsync();
    }
}
