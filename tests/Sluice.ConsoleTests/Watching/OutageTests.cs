using System.Text.Json.Nodes;
using Sluice.Operations.Health;
using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

public sealed class OutageTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pages_say_which_topics_refuse_writes_and_that_a_lag_is_incomplete()
    {
        await using TestConsole console =
            await TestConsole.StartAsync(options => options.Topic("single", 3, 1).Topic("lenient", 1, 3).Brokers = 3);
        Dictionary<string, string> settings = new() { ["min.insync.replicas"] = "3" };
        await console.Kafka.Admin.CreateTopicAsync("strict", 1, 3, configs: settings, cancellationToken: Token);
        await console.Kafka.Admin.AlterGroupOffsetsAsync("billing", [new("single", 0, 0)], Token);
        TestBroker stopped = await console.Cluster.Topic("single").GetLeaderAsync(0, Token);

        await stopped.StopAsync(Token);

        await WaitForTextAsync(console, "overview", $"down or starting: node {stopped.Id}.", "replicas: strict-0", "lenient-0");
        await WaitForTextAsync(console, "topics?search=lenient", "1 under-replicated", "\"isFailing\":false");
        await WaitForTextAsync(console, "topics/strict", "1 below min.insync.replicas", "\"isFailing\":true");
        await WaitForTextAsync(console, "groups", "the whole lag");
        await WaitForTextAsync(console, "topics/single/messages", "Partitions without a leader are left out (1 of 3): 0.");
        await WaitForTextAsync(console, "overview", $"sluice cluster remove {stopped.Id}");
    }

    [Fact]
    public async Task A_partition_whose_leader_tells_no_offsets_is_not_called_in_sync()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders", 2, 1));
        await WaitForTextAsync(console, "topics/orders", "\"warnings\":[]", "\"state\":\"InSync\"");

        console.Cluster.Faults.On(ApiKey.ListOffsets).Times(int.MaxValue).FailWith(ErrorCode.UnknownServerError);

        await WaitForTextAsync(console, "topics/orders", "\"warnings\":[\"2 not checked\"]", "\"state\":\"Unchecked\"");
    }

    [Fact]
    public async Task The_overview_counts_internal_partitions_in_its_sentence_as_in_its_figures()
    {
        await using TestConsole console = await TestConsole.StartAsync(options => options.Topic("orders", 2, 3).Brokers = 3);
        await console.Kafka.Admin.AlterGroupOffsetsAsync("billing", [new("orders", 0, 0)], Token);
        int internals = (await console.Kafka.Admin.DescribeTopicAsync("__consumer_offsets", Token)).Partitions.Count;

        await console.Cluster.Brokers[2].StopAsync(Token);

        await WaitForTextAsync(
            console, "overview", $"and 2 partitions and {internals} internal partition", "are under-replicated",
            $"\"partitions\":2,\"internalPartitions\":{internals},");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_leader_that_responds_with_storage_errors_is_a_problem_for_the_console_and_the_commands()
    {
        await using TestConsole console = await TestConsole.StartAsync(options => options.Topic("orders"));
        console.Cluster.Faults.On(ApiKey.ListOffsets).Times(int.MaxValue).FailWith(ErrorCode.KafkaStorageError);
        var reader = new HealthReader(console.Kafka.Admin, console.Kafka.Admin, TestConsole.Patience, TimeProvider.System);

        HealthReport report = HealthJudge.Judge((await reader.ReadAsync(Token))!);

        Assert.Equal(("not-served", "Partitions whose leader can't use its log: orders-0."), Assert.Single(report.Problems));
        await WaitForTextAsync(console, "overview", "\"level\":\"error\"", "not-served", "orders-0");
        await WaitForTextAsync(console, "topics", "1 not served", "\"isFailing\":true");
    }

    [Fact]
    public async Task Any_page_names_the_broker_that_has_not_responded()
    {
        var clock = new StillClock();
        await using TestConsole console = await TestConsole.StartAsync(console: options => options.Time = clock);
        await console.GetAsync("overview");
        FaultGate gate = console.Cluster.Faults.On(ApiKey.DescribeLogDirs).Hold();
        int broker = console.Cluster.Brokers[0].Id;

        var call = console.TryAsync("GET", $"brokers/{broker}/directories");
        await gate.Entered;
        while (!call.IsCompleted)
        {
            clock.Now += ConsoleLimits.SilenceTime;
            clock.FireTimers();
            await Task.WhenAny(call, Task.Delay(20, Token));
        }

        (int status, JsonNode problem) = await call;
        gate.Release();
        Assert.Equal(504, status);
        Assert.Matches($"^Broker {broker} at .* has not responded", (string?)problem["detail"]);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Pages_say_that_no_controller_responds()
    {
        await using TestConsole console = await TestConsole.StartAsync();
        console.Cluster.Faults.On(ApiKey.DescribeQuorum).Times(int.MaxValue).DropConnection();

        var quorum = console.TryAsync("GET", "quorum");

        await WaitForTextAsync(console, "brokers", "\"lacksController\":true");
        Assert.StartsWith("No controller responds.", (string?)(await quorum).Body["detail"], StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Lists_of_a_large_cluster_are_refreshed_rarely_until_it_stops_responding()
    {
        await using TestConsole console = await TestConsole.StartAsync(options => options.Topic("orders", 50, 1));
        TopicPartitionOffset[] offsets = [.. Enumerable.Range(0, 50).Select(static id => new TopicPartitionOffset("orders", id, 0))];
        for (int group = 0; group < 50; group++) await console.Kafka.Admin.AlterGroupOffsetsAsync($"{group}", offsets, Token);

        await console.WaitForAsync("groups", static page => (long)page["freshness"]!["nextSnapshotInMs"]! > 10_000);
        Assert.Equal(30_000, (long)(await console.GetAsync("overview/throughput"))["freshness"]!["intervalMs"]!);

        // An election makes the next look wait for a new snapshot.
        await console.TryAsync("POST", "balance/leaders");
        console.Cluster.Faults.On(ApiKey.DescribeCluster).Times(int.MaxValue).DropConnection();
        await WaitForTextAsync(console, "overview", "The cluster does not respond.");
        Assert.InRange((long)(await console.GetAsync("overview"))["freshness"]!["intervalMs"]!, 2000, 10_000);
    }

    private static async Task WaitForTextAsync(TestConsole console, string path, params string[] parts) =>
        await console.WaitForAsync(path, page => parts.All(part => page.ToJsonString().Contains(part, StringComparison.Ordinal)));
}
