using System.Text.Json.Nodes;
using Xunit;

namespace Sluice.ConsoleTests;

public sealed class BrokersTests
{
    [Fact]
    public async Task A_broker_shows_its_replicas_and_directories()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders", 3).Topic("other"));
        string path = $"brokers/{console.Cluster.Brokers[0].Id}";
        JsonNode broker = await WaitForAsync(console, path, row => (int)row["leaders"]! == 4);
        Assert.Equal((console.Cluster.Brokers[0].Address, 4), ((string)broker["address"]!, (int)broker["replicas"]!));
        JsonNode replicas = await console.GetAsync($"{path}/replicas?search=ORD%20&skip=2");
        Assert.Equal((3, 2), ((int)replicas["total"]!, (int)replicas["items"]![0]!["partition"]!));
        Assert.True((long)(await console.GetAsync($"{path}/directories"))[0]!["freeBytes"]! > 0);
        Assert.NotNull((await console.GetAsync("brokers"))["freshness"]);
        Assert.Equal(404, (await console.TryAsync("GET", "brokers/77/directories")).Status);
    }

    [Fact]
    public async Task Moves_are_refused_if_their_plan_is_out_of_date_or_wrong()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders"));
        int id = console.Cluster.Brokers[0].Id;
        Assert.Equal(1, (int)(await console.GetAsync("balance"))["brokers"]![0]!["after"]!["replicas"]!);
        Assert.Equal(409, await MoveAsync([77], [id]));
        Assert.Equal(400, await MoveAsync([id], []));
        Assert.Equal(400, await MoveAsync([id], [77]));
        Assert.Equal(400, (await console.TryAsync("POST", "balance/moves", new object?[] { null })).Status);

        async Task<int> MoveAsync(int[] from, int[] to) =>
            (await console.TryAsync("POST", "balance/moves", new[] { new { topic = "orders", partition = 0, from, to } })).Status;
    }

    [Fact]
    public async Task A_move_to_a_directory_that_the_broker_lacks_is_refused_and_counts_as_failed()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders"));
        int broker = console.Cluster.Brokers[0].Id;
        var directoryMoves = new[] { new { broker, topic = "orders", partition = 0, from = "/a", to = "/b" } };

        JsonNode page = (await console.TryAsync("POST", "balance/copies", new { directoryMoves, waitingBytes = 7 })).Body;

        Assert.Equal((7, 1), ((int)page["forecast"]!["bytesLeft"]!, page["failed"]!.AsArray().Count));
        Assert.Equal(200, (await console.TryAsync("POST", "balance/copies", new { directoryMoves, forecast = page["forecast"] })).Status);
        Assert.InRange((await console.TryAsync("POST", "balance/directories", directoryMoves)).Status, 400, 499);
        Assert.Equal(400, (await console.TryAsync("POST", "balance/directories", new object?[] { null })).Status);
    }

    [Fact]
    public async Task The_server_judges_the_moves_of_a_tab_and_starts_none()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("orders"));
        int id = console.Cluster.Brokers[0].Id;

        JsonNode finished = await JudgeAsync(from: 77, to: id, hasStarted: true, mismatches: 0);
        JsonNode held = await JudgeAsync(from: id, to: 77, hasStarted: false, mismatches: 0);
        JsonNode doubted = await JudgeAsync(from: id, to: 77, hasStarted: true, mismatches: 0);
        JsonNode cancelled = await JudgeAsync(from: id, to: 77, hasStarted: true, mismatches: 100);

        Assert.Equal((0, 0), (finished["copying"]!.AsArray().Count, finished["superseded"]!.AsArray().Count));
        Assert.Equal((0, 1), (held["start"]!.AsArray().Count, held["waiting"]!.AsArray().Count));
        Assert.StartsWith("Moves wait for broker 77, which is down.", (string)held["waits"]![0]!, StringComparison.Ordinal);
        Assert.Equal(1, (int)doubted["copying"]![0]!["mismatches"]!);
        Assert.True((bool)cancelled["isOverruled"]!);
        Assert.Equal(400, (await console.TryAsync("POST", "balance/progress", new object?[] { null })).Status);

        async Task<JsonNode> JudgeAsync(int from, int to, bool hasStarted, int mismatches)
        {
            var move = new { topic = "orders", partition = 0, from = new[] { from }, to = new[] { to } };
            return (await console.TryAsync("POST", "balance/progress", new[] { new { move, hasStarted, mismatches } })).Body;
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_stopped_node_is_down_and_lags_and_a_move_to_it_waits()
    {
        await using TestConsole console =
            await TestConsole.StartAsync(cluster => cluster.Topic("orders", 1, 3).Topic("moving", 1, 1).Brokers = 3);
        int controller = (await console.Cluster.GetControllerAsync()).Id;
        int owner = (await console.Cluster.Topic("moving").GetLeaderAsync()).Id;
        var stopped = console.Cluster.Brokers.First(one => one.Id != controller && one.Id != owner);
        await stopped.StopAsync();
        await console.Kafka.Admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicPartition, IReadOnlyList<int>?> { [new("moving", 0)] = [stopped.Id] });

        JsonNode broker =
            await WaitForAsync(console, $"brokers/{stopped.Id}", row => (bool)row["isFenced"]! && (int)row["outOfSync"]! == 2);
        Assert.Equal(0, (int)broker["leaders"]!);
        Assert.Equal(503, (await console.TryAsync("GET", $"settings?broker={stopped.Id}")).Status);
        JsonArray voters = (await console.WaitForAsync("quorum", _ => true))["voters"]!.AsArray();
        Assert.True((long?)voters.Single(voter => (int)voter!["id"]! == stopped.Id)!["lag"] is null or > 0);
        JsonNode move = Assert.Single((await console.WaitForAsync("reassignments", _ => true))["items"]!.AsArray())!;
        Assert.Equal((stopped.Id, owner), ((int)move["adding"]![0]!, (int)move["removing"]![0]!));
        Assert.Contains((await console.GetAsync("features")).AsArray(), feature => (string?)feature!["name"] == "metadata.version");
    }

    [Fact]
    public async Task A_planned_move_is_begun()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t", 1, 1).Brokers = 2);
        int from = (await console.Cluster.Topic("t").GetLeaderAsync()).Id, to = console.Cluster.Brokers.Single(one => one.Id != from).Id;
        object[] move = [new { topic = "t", partition = 0, from = (int[])[from], to = (int[])[to] }];

        await console.SendAsync("POST", "balance/moves", move);

        await console.Cluster.WaitForBrokersAsync(CancellationToken.None);
        Assert.Contains(to, (await console.Kafka.Admin.DescribeTopicAsync("t")).Partitions[0].Replicas);
    }

    private static async Task<JsonNode> WaitForAsync(TestConsole console, string path, Func<JsonNode, bool> condition) =>
        (await console.WaitForAsync(path, list => condition(list["items"]![0]!)))["items"]![0]!;
}
