using System.Text.Json.Nodes;
using Sluice.ConsoleTests.Core;
using Sluice.ConsoleTests.Messages;
using Sluice.Protocol;
using Xunit;
using static Sluice.ConsoleTests.Changing.PageCalls;

namespace Sluice.ConsoleTests.Changing;

public sealed class GuardTests
{
    private static readonly object Tea = new { value = new { text = "tea" } };

    [Fact]
    public async Task No_change_reaches_another_topic_than_the_one_on_the_screen()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t").Topic("earlier"));
        await console.SendAsync("POST", "topics/t/messages", Tea);
        string id = $"{(await console.Kafka.Admin.DescribeTopicAsync("earlier")).Id}";
        (string Method, string Path, object? Body)[] changes =
        [
            ("POST", "topics/t/messages?", Tea), ("POST", "topics/t/message/copies?partition=0&offset=0&", null),
            ("POST", "topics/t/partitions?", new { count = 2 }), ("DELETE", "topics/t?", null),
            ("PUT", "settings?topic=t&", new { name = "retention.ms", value = "-1" }),
            ("DELETE", "topics/t/scheduled?partition=0&offset=0&", null), ("POST", "topics/t/dead-letters/replays?", new { }),
        ];
        foreach ((string method, string path, object? body) in changes)
            Assert.Contains("Another topic", await RefusalAsync(console, method, $"{path}topicId={id}", body));

        JsonNode rows = await console.SendAsync("POST", "topic-deletions", new { names = (string[])["t"], topicIds = new { t = id } });
        Assert.Contains("Another topic", (string?)rows["failures"]![0]!["reason"]);
        Assert.Contains("another message", await RefusalAsync(console, "POST", "topics/t/message/copies?partition=0&offset=0&time=5"));
        long time = Assert.Single(await console.ReadAllAsync()).Time;
        JsonNode receipt = await console.SendAsync("POST", $"topics/t/message/copies?partition=0&offset=0&time={time}");
        Assert.Equal((1, 0, 1), ((int)receipt["count"]!, (int)receipt["partition"]!, (int)receipt["offset"]!));
    }

    [Fact]
    public async Task A_value_that_somebody_has_changed_meanwhile_is_not_overwritten()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t"));
        var edit = new { name = "max.message.bytes", value = "5000", seen = new { own = (string?)null } };
        var quota = new { clients = new { user = "ann" }, limits = new { producer_byte_rate = 1000 }, seen = new { } };
        await console.SendAsync("PUT", "settings?topic=t", edit);
        await console.SendAsync("PUT", "quotas", quota);
        await console.WaitForAsync("quotas", static page => (int)page["total"]! == 1);

        Assert.Contains("from none to 5000", await RefusalAsync(console, "PUT", "settings?topic=t", edit with { value = "6000" }));
        Assert.Contains("from none to 1000", await RefusalAsync(console, "PUT", "quotas", quota));
    }

    [Fact]
    public async Task Names_that_match_nobody_are_refused_and_access_is_guarded_as_in_the_commands()
    {
        await using TestConsole console = await TestConsole.StartAsync(
            cluster => cluster.Topic("t").User("admin", "secret").User("bob", "secret").UseAuthorizer = true);
        await console.LogInAsync("admin", "secret");
        var deny = new
        {
            principal = "User:alice",
            permission = "Deny",
            operation = "Read",
            type = "Topic",
            name = "t",
            pattern = "Literal",
            host = "*",
        };
        var spaced = new { clients = new { user = "alice " }, limits = new { producer_byte_rate = 1 } };

        Assert.Contains("No topic can have", await RefusalAsync(console, "POST", "acls", new[] { deny with { name = "shop.carts " } }));
        Assert.Contains("would mean 10.0.0.1", await RefusalAsync(console, "POST", "acls", new[] { deny with { host = "10.1" } }));
        Assert.Contains("these spaces", await RefusalAsync(console, "PUT", "quotas", spaced));
        foreach (string name in (string[])["*", "alice ", "User:alice"])
            Assert.Equal(400, (await console.TryAsync("POST", "users", new { name, password = "secret" })).Status);
        Assert.Contains("these spaces", await WarningAsync(console, "POST", "acls", new[] { deny with { type = "Group", name = "g " } }));

        await console.SendAsync("POST", "acls", new[] { deny });
        await console.WaitForAsync("audit?search=ALICE", static log => $"{log["items"]}".Contains("acl.create", StringComparison.Ordinal));
        Assert.Contains("stays denied", await WarningAsync(console, "POST", "acls", new[] { deny with { permission = "Allow" } }));
        Assert.Contains("You are logged in as", await WarningAsync(console, "DELETE", "users?name=admin"));

        await console.SendAsync("GET", "rights?operation=Alter");
        await console.SendAsync("POST", "acls", new[] { deny with { principal = "User:bob", permission = "Allow" } });
        await console.WaitForAsync("acls", static page => (int)page["total"]! == 2);
        await console.LogInAsync("bob", "secret");
        Assert.Contains("Alter on the cluster", await RefusalAsync(console, "GET", "rights?operation=Alter"));
        Assert.Contains("Delete on the topic", await RefusalAsync(console, "GET", "rights?operation=Delete&topic=t"));
        Assert.Contains("Write on the topic", (string?)(await console.GetAsync("topics/t/writing"))["obstacle"]);
    }

    [Fact]
    public async Task Changes_of_topics_and_groups_have_the_warnings_of_the_commands()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t").Topic("_schemas"));
        IAdminClient admin = console.Kafka.Admin;
        await admin.CreateTopicAsync("later", 1, configs: new Dictionary<string, string> { ["sluice.schedule.target"] = "t" });
        await admin.CreateTopicAsync("c", 1, configs: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        await admin.AlterGroupOffsetsAsync("sluice-replay.t", [new TopicPartitionOffset("t", 0, 0)]);
        var trim = new { topicId = $"{(await admin.DescribeTopicAsync("later")).Id}", before = new Dictionary<int, long> { [0] = 0 } };
        var thirty = new { name = "retention.ms", value = "30", acceptsDeletion = true };

        Assert.Contains("never be delivered", await WarningAsync(console, "POST", "topics/later/deletions", trim));
        Assert.Contains("target of the schedule topic", await WarningAsync(console, "DELETE", "topics/t"));
        Assert.Contains("is compacted", await WarningAsync(console, "POST", "topics/c/partitions", new { count = 2 }));
        Assert.Contains("counts milliseconds", await WarningAsync(console, "PUT", "settings?topic=t", thirty));
        Assert.Contains("remembers which dead letters", await WarningAsync(console, "DELETE", "group?name=sluice-replay.t"));
        Assert.Contains("only the registry", await RefusalAsync(console, "POST", "topics/_schemas/messages", Tea));
        Assert.Contains("like a time", await RefusalAsync(console, "GET", "group/reset?name=sluice-replay.t&to=offset&value=1800000000"));
    }

    [Fact]
    public async Task A_new_or_growing_topic_is_checked_before_anything_changes()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t").ScheduleTopic("later", "t"));
        var idle = new { name = "new", configs = new JsonObject { ["min.insync.replicas"] = "2" } };

        Assert.Equal(400, (await console.TryAsync("POST", "topics?preview=true", new { name = "a b" })).Status);
        Assert.Equal(409, (await console.TryAsync("POST", "topics?preview=true", new { name = "t" })).Status);
        Assert.Contains("at least one", await RefusalAsync(console, "POST", "topics?preview=true", new { name = "new", partitions = 0 }));
        Assert.Contains("more replicas than the 1", await WarningAsync(console, "POST", "topics", idle));
        Assert.Contains("gets scheduled records", await WarningAsync(console, "POST", "topics/t/partitions", new { count = 2 }));
        Assert.Contains("from 1 to 500", await RefusalAsync(console, "GET", "audit?limit=0"));
        Assert.Contains("Name an operation", await RefusalAsync(console, "GET", "rights?operation=Eat"));
        Assert.Contains("Name the partitions", await RefusalAsync(console, "POST", "balance/leaders", Array.Empty<object>()));
    }

    [Fact]
    public async Task The_log_says_what_each_change_was_about()
    {
        var log = new Probes();
        await using TestConsole console =
            await TestConsole.StartAsync(cluster => cluster.Topic("t").Topic("t.DLT"), options => options.Log = log);
        var trim = new { topicId = "old", before = new Dictionary<int, long> { [0] = 7 } };
        object[] move = [new { topic = "t", partition = 0, from = (int[])[1], to = (int[])[2] }];
        (string Method, string Path, object? Body, string Remark)[] changes =
        [
            ("POST", "topics?", new { name = "new" }, "create the topic new"), ("DELETE", "topics/t?", null, "delete the topic t"),
            ("POST", "topics/t/partitions?", new { count = 2 }, "give the topic t 2 partitions"),
            ("POST", "topics/t/deletions?", trim, "delete the records of t before 0:7"),
            ("POST", "topic-deletions?", new { names = (string[])["t", "u"] }, "delete 2 topics: t, u"),
            ("DELETE", "group?name=g&", null, "delete the group g"),
            ("POST", "group-deletions?", new { names = (string[])["g", "h"] }, "delete 2 groups: g, h"),
            ("POST", "balance/leaders?", move, "return 1 leaderships"), ("POST", "balance/moves?", move, "t-0 to 2"),
            ("POST", "topics/t.DLT/dead-letters/replays?", new { places = (string[])["0/7"] }, "the letters 0/7"),
            ("POST", "topics/t.DLT/dead-letters/replays?", new { ends = new { } }, "the next letters that wait"),
        ];
        foreach ((string method, string path, object? body, string remark) in changes)
        {
            await console.TryAsync(method, $"{path}preview=true", body);

            Assert.Contains(log.Lines, line => line.Contains($"a preview of {remark}: {method} ", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Only_a_shorter_retention_is_a_risk_also_where_it_is_inherited()
    {
        await using TestConsole console = await TestConsole.StartAsync();
        await console.SendAsync("POST", "topics", new { name = "t", configs = new JsonObject { ["retention.ms"] = "1d" } });

        Assert.Null(await FindRiskAsync("", "log.retention.ms", "30d"));
        Assert.NotNull(await FindRiskAsync("", "log.retention.ms", "3d"));
        Assert.Null(await FindRiskAsync("t", "retention.ms", null));

        async Task<JsonNode?> FindRiskAsync(string topic, string name, string? value) =>
            (await console.SendAsync("PUT", $"settings?preview=true{(topic is "" ? "" : $"&topic={topic}")}", new { name, value }))["risk"];
    }

    [Fact]
    public async Task A_write_that_fails_in_one_partition_says_which_messages_were_stored()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t", 2));
        console.Cluster.Faults.On(ApiKey.Produce).Skip(1).FailWith(ErrorCode.TopicAuthorizationFailed);
        var draft = new { key = new { text = "{{seq}}" }, value = new { text = new string('x', 10_000) }, count = 20 };

        string? refusal = await RefusalAsync(console, "POST", "topics/t/messages", draft);

        int stored = (await console.ReadAllAsync()).Count;
        Assert.InRange(stored, 1, 19);
        Assert.StartsWith($"{stored} of 20 records were stored: number ", refusal);
    }

    [Fact]
    public async Task A_balance_after_a_restart_returns_the_leaderships()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Brokers = 3);
        await console.Kafka.Admin.CreateTopicAsync("t", 3, 3);
        await WaitForAsync(static partition => partition["inSync"]!.AsArray().Count == 3);
        await console.Cluster.Brokers[2].StopAsync();
        await WaitForAsync(static partition => partition["inSync"]!.AsArray().Count == 2);
        await console.Cluster.Brokers[2].StartAsync();

        JsonNode plan = await console.WaitForAsync("balance", static page => page["leaderships"]!.AsArray().Count == 1);
        await console.SendAsync("POST", "balance/leaders", plan["leaderships"]);

        await WaitForAsync(static partition => (int?)partition["leader"] == (int)partition["replicas"]![0]!);

        Task WaitForAsync(Func<JsonNode, bool> holds) =>
            console.WaitForAsync("topics/t", page => page["partitions"]!.AsArray().All(partition => holds(partition!)));
    }

    [Fact]
    public async Task A_setting_for_all_brokers_names_those_that_keep_their_own_value()
    {
        await using TestConsole console = await TestConsole.StartAsync();
        await console.Kafka.Admin.AlterConfigAsync(ConfigTarget.Broker(1), [ConfigChange.Set("compression.type", "zstd")]);
        await console.Cluster.WaitForBrokersAsync(CancellationToken.None);

        Assert.Contains("keeps its own", await WarningAsync(console, "PUT", "settings", new { name = "compression.type", value = "lz4" }));
    }

    private static async Task<string?> RefusalAsync(TestConsole console, string method, string path, object? body = null)
    {
        (int status, JsonNode problem) = await console.TryAsync(method, path, body);
        Assert.InRange(status, 400, 499);
        return (string?)problem["detail"];
    }

    /// <summary>A page that shows no warning gets them in place of the change.</summary>
    private static async Task<string> WarningAsync(TestConsole console, string method, string path, object? body = null)
    {
        (int status, JsonNode problem) = await console.TryAsync(Decide(method, path, body));
        Assert.True(status == 409 && problem["warnings"] is not null, $"{status} {problem}");
        return Assert.Single(problem.ListWarnings());
    }
}
