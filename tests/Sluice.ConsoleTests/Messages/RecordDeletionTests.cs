using Xunit;
using static Sluice.ConsoleTests.Messages.MessageCalls;
using Cuts = System.Collections.Generic.Dictionary<int, long>;

namespace Sluice.ConsoleTests.Messages;

public sealed class RecordDeletionTests
{
    [Fact]
    public async Task Records_are_deleted_before_the_offsets_and_a_wrong_request_deletes_none()
    {
        await using TestConsole console = await StartAsync(2);
        await console.WriteAsync(Numbers(6, 2));
        await console.Kafka.Admin.CreateTopicAsync("c", 1, configs: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        await console.Kafka.Admin.AlterGroupOffsetsAsync("g", [new TopicPartitionOffset("t", 0, 1)]);

        Assert.Equal(400, await DeleteAsync(console, "t", []));
        Assert.Equal(400, await DeleteAsync(console, "t", new() { [0] = -1 }));
        Assert.Equal(400, await DeleteAsync(console, "t", new() { [0] = 1, [1] = 4 }));
        Assert.Equal(404, await DeleteAsync(console, "t", new() { [0] = 1, [2] = 0 }));
        Assert.Equal(409, await DeleteAsync(console, "t", new() { [0] = 1 }, idOf: "c"));
        Assert.Equal(409, await DeleteAsync(console, "c", new() { [0] = 0 }));
        Assert.Equal(409, await DeleteAsync(console, "__consumer_offsets", new() { [0] = 0 }));
        Assert.Equal("5 4 3 2 1 0", (await console.ReadAllAsync()).JoinValues());

        Assert.Equal(204, await DeleteAsync(console, "t", new() { [0] = 1, [1] = 3 }));
        Assert.Equal("4 2", (await console.ReadAllAsync()).JoinValues());
    }

    [Fact]
    public async Task A_read_only_console_deletes_no_records()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t"), options => options.ReadOnly = true);
        await console.WriteAsync(Numbers(1));

        Assert.Equal(403, await DeleteAsync(console, "t", new() { [0] = 1 }));
        Assert.Single(await console.ReadAllAsync());
    }

    private static async Task<int> DeleteAsync(TestConsole console, string topic, Cuts before, string? idOf = null)
    {
        string topicId = (await console.Kafka.Admin.DescribeTopicAsync(idOf ?? topic)).Id.ToString();
        return (await console.TryAsync("POST", $"topics/{topic}/deletions", new { topicId, before })).Status;
    }
}
