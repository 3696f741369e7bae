using System.Text.Json.Nodes;
using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole;
using Xunit;

namespace Sluice.ConsoleTests.Messages;

/// <summary>The topic has eight partitions on two brokers, and one message in each.</summary>
public sealed class SilentLeaderTests
{
    private const string Messages = "topics/orders/messages";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>It needs the real clock, by which the client keeps asking the other broker about the silent one.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_list_shows_the_other_partitions_and_names_those_of_a_leader_that_tells_no_offsets()
    {
        await using TestConsole console = await StartAsync(TimeProvider.System);
        (int silent, int[] led) = await ChooseLeaderAsync(console);
        FaultGate gate = console.Cluster.Faults.On(ApiKey.ListOffsets).ToBroker(silent).Times(int.MaxValue).Hold();

        JsonNode page = await console.WaitForAsync(Messages, static _ => true);

        await console.WaitForAsync("topics/orders", static one => one["topic"]!["warnings"]!.ToJsonString() == """["4 not checked"]""");
        gate.Release();
        Assert.Equal(Enumerable.Range(0, 8).Except(led), ListPartitions(page));
        Assert.Equal(
            $"Partitions that can't be read are left out (4 of 8): {string.Join(", ", led)}. Broker {silent} has not responded.",
            (string?)Assert.Single(page["leftOut"]!.AsArray()));
    }

    [Fact]
    public async Task A_leader_that_sends_no_records_is_waited_for_once_and_its_messages_come_with_the_next_page()
    {
        var clock = new StillClock();
        await using TestConsole console = await StartAsync(clock);
        (int silent, int[] led) = await ChooseLeaderAsync(console);
        FaultGate gate = console.Cluster.Faults.On(ApiKey.Fetch).ToBroker(silent).Times(int.MaxValue).Hold();

        Task<JsonNode> listing = console.GetAsync(Messages);
        await gate.Entered;
        clock.Now += ConsoleLimits.SilenceTime;
        clock.FireTimers();
        JsonNode page = await listing;

        gate.Release();
        Assert.Equal(Enumerable.Range(0, 8).Except(led), ListPartitions(page));
        Assert.Equal(
            $"Broker {silent} has not responded, so its partitions are left out for now: {string.Join(", ", led)}.",
            (string?)Assert.Single(page["notes"]!.AsArray()));
        Assert.Equal(led, ListPartitions(await console.GetAsync($"{Messages}?cursor={page["cursor"]}")));
    }

    [Fact]
    public async Task A_tail_names_the_leader_for_which_it_waits()
    {
        var clock = new StillClock();
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t"), options => options.Time = clock);
        FaultGate gate = console.Cluster.Faults.On(ApiKey.ListOffsets).Times(int.MaxValue).Hold();
        using TestSocket tail = await console.SubscribeAsync("tail", new { topic = "t" });

        await gate.Entered;
        clock.Now += ConsoleLimits.SilenceTime;
        clock.FireTimers();

        Assert.StartsWith("The tail is waiting. SLU4011 Broker 1 has not responded.", Assert.Single((await tail.ReadPageAsync()).Notes));
        gate.Release();
    }

    private static async Task<TestConsole> StartAsync(TimeProvider time)
    {
        TestConsole console =
            await TestConsole.StartAsync(cluster => cluster.Topic("orders", 8, 1).Brokers = 2, options => options.Time = time);
        await console.WriteAsync(Enumerable.Range(0, 8).Select(static id =>
            new ProducerRecord<string, string>("orders", null, $"{id}") { Partition = id }));
        return console;
    }

    private static async Task<(int Leader, int[] Partitions)> ChooseLeaderAsync(TestConsole console)
    {
        IReadOnlyList<PartitionDescription> partitions = (await console.Kafka.Admin.DescribeTopicAsync("orders", Token)).Partitions;
        int leader = partitions[0].Leader!.Value;
        return (leader, [.. from one in partitions where one.Leader == leader select one.Id]);
    }

    private static IEnumerable<int> ListPartitions(JsonNode page) =>
        page["messages"]!.AsArray().Select(static message => (int)message!["partition"]!).Order();
}
