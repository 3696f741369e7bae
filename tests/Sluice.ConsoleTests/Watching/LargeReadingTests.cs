using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole.Watching;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

public sealed class LargeReadingTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Described_partitions_need_no_search_for_their_leaders_and_share_one_request_for_sizes()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders", 501).Topic("other"), Token);
        await using KafkaClient kafka = cluster.CreateClient();
        await kafka.ProduceAsync("other", "value", Token);
        var reading = new Reading(kafka.Admin, new StillClock(), Token);
        var topics = new TopicReader(reading, [await kafka.Admin.DescribeTopicAsync("orders", Token)]);
        ApiKey[] apis = [ApiKey.Metadata, ApiKey.ListOffsets, ApiKey.DescribeLogDirs];
        int[] before = [.. apis.Select(api => cluster.Faults.Count(api))];

        await topics.ReadOffsetsAsync();
        BrokerStorage[] storage = await topics.ReadSizesAsync([cluster.Brokers[0].Id], isDenied: false);

        Assert.Equal([1, 2, 1], apis.Select((api, i) => cluster.Faults.Count(api) - before[i]));
        Assert.Equal(0, topics.Topics["orders"].Sum(static partition => partition.End + partition.SizeBytes));
        Assert.Equal(0, Assert.Single(storage).UsedBytes);
    }

    [Fact]
    public async Task A_leader_that_has_moved_since_the_description_is_searched_for()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("orders").Brokers = 2, Token);
        await using KafkaClient kafka = cluster.CreateClient();
        await kafka.ProduceAsync("orders", "value", Token);
        TopicDescription described = await kafka.Admin.DescribeTopicAsync("orders", Token);
        await cluster.Topic("orders").MoveLeaderAsync(
            cluster.Brokers.Single(broker => broker.Id != described.Partitions[0].Leader), cancellationToken: Token);
        var reading = new Reading(kafka.Admin, new StillClock(), Token);
        var topics = new TopicReader(reading, [described]);

        await topics.ReadOffsetsAsync();

        Assert.Equal(1, topics.GetContents(new TopicPartition("orders", 0)).End);
        Assert.Empty(reading.ListNotes());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_broker_that_does_not_list_its_groups_is_named_and_the_others_keep_their_lags()
    {
        await using TestConsole console = await TestConsole.StartAsync(options => options.Topic("orders").Brokers = 2);
        await console.Kafka.Admin.AlterGroupOffsetsAsync("billing", [new("orders", 0, 0)], Token);
        int coordinator = (await console.Kafka.Admin.DescribeGroupAsync("billing", Token)).CoordinatorId;
        int other = console.Cluster.Brokers.Single(broker => broker.Id != coordinator).Id;
        console.Cluster.Faults.On(ApiKey.ListGroups).ToBroker(other).Times(int.MaxValue).DropConnection();

        var list = await console.WaitForAsync("groups", static page => page["items"]!.AsArray().Any(static row => (long?)row!["lag"] == 0));

        Assert.Contains($"The groups of broker {other} are left out.", $"{list["freshness"]}", StringComparison.Ordinal);
        await console.WaitForAsync("topics/orders", static page => $"{page["freshness"]}".Contains("all groups", StringComparison.Ordinal));
    }
}
