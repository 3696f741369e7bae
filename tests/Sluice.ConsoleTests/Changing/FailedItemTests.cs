using System.Text.Json.Nodes;
using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole;
using Sluice.WebConsole.Changing;
using Xunit;

namespace Sluice.ConsoleTests.Changing;

/// <summary>The cluster refuses items one by one, in a response that succeeds. The console must not call such a change done.</summary>
public sealed class FailedItemTests
{
    private const string Undo = "group/undo?name=billing";

    [Fact]
    public async Task An_undo_says_so_if_its_offsets_are_refused_and_can_be_repeated()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t"));
        await console.Kafka.ProduceAsync("t", "tea");
        await console.Kafka.Admin.AlterGroupOffsetsAsync("billing", [new("t", 0, 1)]);
        await console.SendAsync("POST", "group/reset?name=billing", await console.GetAsync("group/reset?name=billing&to=start"));
        JsonNode preview = await console.WaitForAsync(Undo, static page => page["moves"]!.AsArray().Count == 1);
        console.Cluster.Faults.On(ApiKey.OffsetCommit).FailWith(ErrorCode.GroupAuthorizationFailed);

        Assert.Equal(403, (await console.TryAsync("POST", Undo, preview)).Status);
        Assert.Equal(0, await ReadOffsetAsync());
        await console.SendAsync("POST", Undo, preview);
        Assert.Equal(1, await ReadOffsetAsync());

        async Task<long> ReadOffsetAsync() => Assert.Single(await console.Kafka.Admin.ListGroupOffsetsAsync("billing", null)).Offset.Value;
    }

    [Fact]
    public async Task A_change_of_one_item_fails_if_the_cluster_refuses_it_after_the_plan()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t"));
        await console.Kafka.ProduceAsync("t", "tea");
        await console.Kafka.Admin.AlterGroupOffsetsAsync("billing", [new("t", 0, 1)]);
        JsonNode reset = await console.GetAsync("group/reset?name=billing&to=start");
        console.Cluster.Faults.On(ApiKey.CreateTopics).Skip(1).FailWith(ErrorCode.TopicAuthorizationFailed);
        Assert.Equal(403, (await console.TryAsync("POST", "topics", new { name = "new" })).Status);
        console.Cluster.Faults.On(ApiKey.DeleteTopics).FailWith(ErrorCode.TopicAuthorizationFailed);
        Assert.Equal(403, (await console.TryAsync("DELETE", "topics/t")).Status);
        console.Cluster.Faults.On(ApiKey.OffsetCommit).FailWith(ErrorCode.GroupAuthorizationFailed);
        Assert.Equal(403, (await console.TryAsync("POST", "group/reset?name=billing", reset)).Status);
        Assert.Equal(404, (await console.TryAsync("DELETE", "group?name=gone")).Status);

        FaultGate afterPlan = console.Cluster.Faults.On(ApiKey.CreatePartitions).Skip(1).Times(1).Hold();
        var growth = console.TryAsync("POST", "topics/t/partitions", new { count = 2 });
        await Task.WhenAny(afterPlan.Entered, growth);
        await console.Kafka.Admin.CreatePartitionsAsync("t", 3);
        afterPlan.Release();
        Assert.InRange((await growth).Status, 400, 499);

        var trim = new { topicId = $"{(await console.Kafka.Admin.DescribeTopicAsync("t")).Id}", before = new JsonObject { ["0"] = 1 } };
        FaultGate beforeTrim = console.Cluster.Faults.On(ApiKey.DeleteRecords).Times(1).Hold();
        var trimming = console.TryAsync("POST", "topics/t/deletions", trim);
        await Task.WhenAny(beforeTrim.Entered, trimming);
        await console.Kafka.Admin.AlterConfigAsync(ConfigTarget.Topic("t"), [ConfigChange.Set("cleanup.policy", "compact")]);
        await console.Cluster.WaitForBrokersAsync(CancellationToken.None);
        beforeTrim.Release();
        Assert.InRange((await trimming).Status, 400, 499);
    }

    [Theory]
    [InlineData(ErrorCode.TopicAuthorizationFailed, 403), InlineData(ErrorCode.PolicyViolation, 409)]
    public void A_change_that_is_partly_done_names_both_parts(ErrorCode code, int status)
    {
        AdminResult<int>[] results = [new(1), new(2, new(code, "SLU1", "No.")), new(3)];

        Exception failure = Assert.Throws<ProblemException>(
            () => PartialChanges.EnsureAll(results, "moves have begun", static id => $"t-{id}"));

        Assert.Equal(new Problem(status, "2 of 3 moves have begun: t-1, t-3. This has failed for t-2. No."), Problem.OfExpected(failure));
        Assert.Throws<KafkaException>(() => PartialChanges.EnsureAll(results[1..2], "moves have begun"));
    }

    [Fact]
    public async Task An_election_fails_for_a_chosen_partition_whose_preferred_leader_is_down_but_not_if_it_is_for_all()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t", 3, 1).Brokers = 3);
        TestBroker stopped = await console.Cluster.Topic("t").GetLeaderAsync(0);
        await stopped.StopAsync();
        await console.WaitForAsync("topics/t", static page => page["partitions"]![0]!["leader"] is null);

        (int status, JsonNode problem) = await console.TryAsync(
            "POST", "balance/leaders", new[] { new { topic = "t", partition = 0 }, new { topic = "t", partition = 1 } });

        Assert.Equal(409, status);
        Assert.StartsWith("1 of 2 leaderships have returned: t-1. This has failed for t-0.", (string?)problem["detail"]);
        await console.SendAsync("POST", "balance/leaders");
    }
}
