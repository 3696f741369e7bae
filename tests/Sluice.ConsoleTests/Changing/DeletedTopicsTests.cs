using System.Text.Json.Nodes;
using Sluice.ConsoleTests.Messages;
using Xunit;

namespace Sluice.ConsoleTests.Changing;

/// <summary>The clock stands still, so a list changes only if the call that made the change has refreshed it.</summary>
public sealed class DeletedTopicsTests
{
    [Fact]
    public async Task A_deleted_topic_is_named_to_whoever_creates_it_again_and_is_restored_or_purged()
    {
        await using TestConsole console = await TestConsole.StartAsync(
            cluster => cluster.Topic("t").Topic("old").BrokerConfig["sluice.deleted.topic.retention.ms"] = "86400000",
            options => options.Time = new StillClock { RunsPauses = true });
        await console.Kafka.ProduceAsync("t", "tea");
        await console.SendAsync("POST", "topic-deletions", new { names = (string[])["t", "old"] });
        JsonNode kept = await console.WaitForAsync("deleted-topics?name=t", static page => (long?)page["items"]![0]!["sizeBytes"] > 0);
        string restore = $"deleted-topics/{kept["items"]![0]!["id"]}/restorations";

        JsonNode creation = await console.SendAsync("POST", "topics?preview=true", new { name = "t" });
        Assert.StartsWith("An earlier topic of this name has records", Assert.Single(creation.ListWarnings()));

        Assert.Equal(400, (await console.TryAsync("POST", $"{restore}?preview=true", new { name = "a b" })).Status);
        await console.SendAsync("POST", restore, new { name = "t" });
        Assert.Equal("t", (string?)Assert.Single((await console.GetAsync("topics"))["items"]!.AsArray())!["name"]);
        Assert.Equal("tea", (await console.ReadAllAsync()).JoinValues());

        JsonNode other = Assert.Single((await console.GetAsync("deleted-topics"))["items"]!.AsArray())!;
        await console.SendAsync("DELETE", $"deleted-topics/{other["id"]}");
        Assert.Empty((await console.GetAsync("deleted-topics"))["items"]!.AsArray());
    }
}
