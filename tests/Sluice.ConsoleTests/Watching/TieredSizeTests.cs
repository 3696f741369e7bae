using System.Text.Json.Nodes;
using Sluice.ConsoleTests.Messages;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

public sealed class TieredSizeTests
{
    [Fact]
    public async Task The_size_of_a_topic_counts_each_byte_once_wherever_it_is()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster =>
        {
            cluster.BrokerConfig["log.retention.check.interval.ms"] = "1000";
            cluster.BrokerConfig["remote.log.manager.task.interval.ms"] = "1000";
            cluster.BrokerConfig["remote.log.storage.system.enable"] = "true";
            cluster.BrokerConfig["sluice.remote.storage.url"] = "file:///data"; // the only folder on the disk in memory
        });
        Dictionary<string, string> settings = new()
        {
            ["remote.storage.enable"] = "true", ["segment.bytes"] = "1048576", ["local.retention.bytes"] = "1000000",
        };
        await console.Kafka.Admin.CreateTopicAsync("t", 1, configs: settings);
        await console.WriteAsync(MessageCalls.Numbers(4, size: 600_000)); // a segment for each
        long size = (await ReadAsync()).Size!.Value;

        for (int step = 0; step < 100 && (await ReadAsync()).Tiered < size / 2; step++)
            await console.Cluster.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.Equal((size, size / 2), await ReadAsync());

        await console.Kafka.Admin.DeleteRecordsAsync([new TopicPartitionOffset("t", 0, 1)]);
        Assert.Equal((size / 4 * 3, size / 4), await ReadAsync());

        async Task<(long? Size, long? Tiered)> ReadAsync()
        {
            JsonNode page = await console.WaitForAsync("topics/t", one => one["topic"]!["sizeBytes"] is not null);
            Assert.Equal((long?)page["topic"]!["tieredBytes"], (long?)page["partitions"]![0]!["tieredBytes"]);
            return ((long?)page["topic"]!["sizeBytes"], (long?)page["topic"]!["tieredBytes"]);
        }
    }
}
