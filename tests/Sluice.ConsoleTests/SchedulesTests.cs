using System.Text.Json.Nodes;
using Xunit;

namespace Sluice.ConsoleTests;

public sealed class SchedulesTests
{
    private const string Scheduled = "topics/later/scheduled";

    private static readonly object SetTarget = new { name = "sluice.schedule.target", value = "orders" };

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_topic_gets_a_target_and_its_pending_records_are_paged_and_cancelled()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders").Topic("later"));
        var headers = new[] { new { key = "sluice-deliver-at", value = new { text = "2999-01-01T00:00:00Z" } } };
        await console.SendAsync("POST", "topics/later/messages", new { value = new { text = "tea {{seq}}" }, headers, count = 51 });
        JsonArray settings = (await console.GetAsync("settings?topic=later")).AsArray();
        Assert.Contains(settings, static row => (string?)row!["name"] == "sluice.schedule.target");
        Assert.Contains("scheduled too", (string?)(await console.SendAsync("POST", "settings/preview?topic=later", SetTarget))["note"]);
        await console.SendAsync("PUT", "settings?topic=later", SetTarget);
        await console.WaitForAsync("schedule-targets", static targets => (string?)targets["later"] == "orders");

        JsonNode first = await console.GetAsync(Scheduled);
        Assert.Equal(("orders", 51, true), ((string?)first["target"], (int)first["pending"]!, (bool)first["hasMore"]!));
        JsonNode last = first["items"]![49]!;
        JsonNode second = await console.GetAsync($"{Scheduled}?afterPartition=0&afterOffset={last["offset"]}&afterDue={last["due"]}");
        Assert.Equal("tea 51", (string?)Assert.Single(second["items"]!.AsArray())!["value"]);

        Assert.Equal("Cancelled", (string?)(await console.SendAsync("DELETE", $"{Scheduled}?partition=0&offset=50"))["outcome"]);
        Assert.Equal("NotPending", (string?)(await console.SendAsync("DELETE", $"{Scheduled}?partition=0&offset=50"))["outcome"]);
        Assert.Equal(400, (await console.TryAsync("DELETE", $"{Scheduled}?partition=0")).Status);
    }

    [Fact]
    public async Task A_read_only_console_cancels_nothing()
    {
        await using TestConsole console = await TestConsole.StartAsync(console: options => options.ReadOnly = true);

        Assert.Equal(403, (await console.TryAsync("DELETE", $"{Scheduled}?partition=0&offset=0")).Status);
    }
}
