using System.Text;
using System.Text.Json.Nodes;
using Sluice.Testing;
using Xunit;

namespace Sluice.ConsoleTests;

public sealed class SchedulesTests
{
    private const string Scheduled = "topics/later/scheduled";

    private static readonly object SetTarget = new { name = "sluice.schedule.target", value = "orders" };

    [Fact]
    public async Task A_topic_gets_a_target_and_its_pending_records_are_paged_and_cancelled()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders").Topic("later"));
        var headers = new[] { new { key = "sluice-deliver-at", value = new { text = "2999-01-01T00:00:00Z" } } };
        await console.SendAsync("POST", "topics/later/messages", new { value = new { text = "tea {{seq}}" }, headers, count = 51 });
        JsonArray settings = (await console.GetAsync("settings?topic=later")).AsArray();
        Assert.Contains(settings, static row => (string?)row!["name"] == "sluice.schedule.target");
        Assert.Contains("scheduled too", $"{await console.SendAsync("PUT", "settings?topic=later&preview=true", SetTarget)}");
        await console.SendAsync("PUT", "settings?topic=later", SetTarget);
        await console.WaitForAsync("topics/later/writing", static writing => (string?)writing["schemaTopic"] == "orders");

        JsonNode first = await console.GetAsync(Scheduled);
        Assert.Equal(("orders", 51, 50), ((string?)first["target"], (int)first["pending"]!, first["items"]!.AsArray().Count));
        Assert.Equal(["tea 51"], ReadValues(await console.GetAsync($"{Scheduled}?{After(first)}")));

        Assert.Equal("Cancelled", (string?)(await console.SendAsync("DELETE", $"{Scheduled}?partition=0&offset=50"))["outcome"]);
        Assert.Equal("NotPending", (string?)(await console.SendAsync("DELETE", $"{Scheduled}?partition=0&offset=50"))["outcome"]);
        Assert.Equal(400, (await console.TryAsync("DELETE", $"{Scheduled}?partition=0")).Status);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_search_finds_a_key_or_an_id_behind_the_first_thousand_records_and_pages_its_matches()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders").Topic("later"));
        await ScheduleAsync(console, new { text = "{{seq}}", format = "int64" }, "filler", count: 1000);
        await ScheduleAsync(console, new { text = "5000", format = "int64" }, "tea {{seq}}", count: 51);
        await ScheduleAsync(console, new { text = "ann" }, new string('차', 400));
        await console.SendAsync("PUT", "settings?topic=later", SetTarget);
        await console.WaitForAsync(Scheduled, static page => (int)page["pending"]! == 1052);

        JsonNode first = await console.GetAsync($"{Scheduled}?key=5000&keyAs=integer");
        Assert.Equal((50, "5000"), (ReadValues(first).Length, (string?)first["items"]![0]!["message"]!["key"]!["number"]));
        Assert.Equal(["tea 51"], ReadValues(await console.GetAsync($"{Scheduled}?key=5000&{After(first)}")));
        Assert.Equal(["filler", "tea 7"], ReadValues(await console.GetAsync($"{Scheduled}?id=id-7")));
        Assert.Equal(["tea 7"], ReadValues(await console.GetAsync($"{Scheduled}?key=5000&id=id-7")));

        JsonNode cut = (await console.GetAsync($"{Scheduled}?key=ann&id=id-1"))["items"]![0]!["message"]!["value"]!;
        Assert.Equal((1200, true), ((int)cut["size"]!, (bool)cut["isText"]!));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_partition_without_a_leader_hides_no_records_of_the_others()
    {
        await using TestConsole console = await TestConsole.StartAsync(static cluster => cluster.Brokers = 3);
        foreach (string topic in (string[])["orders", "later"])
            await console.SendAsync("POST", "topics", new { name = topic, partitions = 3, replicationFactor = 1 });
        await console.SendAsync("PUT", "settings?topic=later", SetTarget);
        for (int partition = 0; partition < 3; partition++) await ScheduleAsync(console, null, $"in {partition}", partition: partition);
        await console.WaitForAsync(Scheduled, static page => (int)page["pending"]! == 3);

        TestBroker leader = await console.Cluster.Topic("later").GetLeaderAsync(1);
        await leader.StopAsync(TestContext.Current.CancellationToken);

        JsonNode page = await console.WaitForAsync(Scheduled, static page => (int)page["pending"]! == 2);
        Assert.Equal(["in 0", "in 2"], ReadValues(page));
        Assert.StartsWith("The pending records of partition 1 are left out.", (string?)Assert.Single(page["leftOut"]!.AsArray()));
        Assert.True((bool)page["isCountPartial"]!);
    }

    [Fact]
    public async Task A_page_begins_behind_any_record_and_shows_only_the_beginning_of_a_long_value()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders").Topic("later"));
        await ScheduleAsync(console, new { text = "ann" }, "tea");
        await ScheduleAsync(console, new { text = "bob" }, new string('차', 400));
        await console.SendAsync("PUT", "settings?topic=later", SetTarget);
        JsonNode page = await console.WaitForAsync(Scheduled, static page => (int)page["pending"]! == 2);
        (JsonNode first, JsonNode cut) = (page["items"]![0]!, page["items"]![1]!["message"]!["value"]!);

        Assert.Equal("0 0 waiting id-1", $"{first["partition"]} {first["offset"]} {first["state"]} {first["id"]}");
        Assert.Equal((1200, true, false, 0), ((int)cut["size"]!, (bool)cut["isText"]!, (bool)page["isCountPartial"]!, (int)page["held"]!));
        JsonNode later = await console.GetAsync($"{Scheduled}?afterOffset=0&afterDue={first["due"]}");
        Assert.Equal("0 1", string.Join(',', later["items"]!.AsArray().Select(static row => $"{row!["partition"]} {row["offset"]}")));
        Assert.Equal(2, ReadValues(await console.GetAsync($"{Scheduled}?afterPartition=0&afterOffset=1&afterDue=0")).Length);
        Assert.Equal(["tea"], ReadValues(await console.GetAsync($"{Scheduled}?key=ann")));
    }

    [Fact]
    public async Task A_read_only_console_cancels_nothing()
    {
        await using TestConsole console = await TestConsole.StartAsync(console: options => options.ReadOnly = true);

        Assert.Equal(403, (await console.TryAsync("DELETE", $"{Scheduled}?partition=0&offset=0")).Status);
    }

    private static Task<JsonNode> ScheduleAsync(TestConsole console, object? key, string text, int count = 1, int partition = 0)
    {
        var headers = new[]
        {
            new { key = "sluice-deliver-at", value = new { text = "2999-01-01T00:00:00Z" } },
            new { key = "sluice-schedule-id", value = new { text = "id-{{seq}}" } },
        };
        var draft = new { key, value = new { text }, headers = key is null ? headers[..1] : headers, count, partition };
        return console.SendAsync("POST", "topics/later/messages", draft);
    }

    private static string After(JsonNode page) =>
        $"afterPartition={page["next"]!["partition"]}&afterOffset={page["next"]!["offset"]}&afterDue={page["next"]!["due"]}";

    private static string[] ReadValues(JsonNode page) =>
    [
        .. from row in page["items"]!.AsArray()
           select Encoding.UTF8.GetString(Convert.FromBase64String((string)row!["message"]!["value"]!["bytes"]!)),
    ];
}
