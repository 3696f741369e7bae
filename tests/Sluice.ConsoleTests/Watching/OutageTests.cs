using Sluice.Protocol;
using Sluice.Testing;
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
