using System.Text.Json.Nodes;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>What a broker can't tell is left out by itself, and without waiting until all is given up.</summary>
public sealed class MissingBrokerTests
{
    private const string LongWait = "has not answered within";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_partition_without_a_leader_takes_away_only_its_own_lag()
    {
        await using TestCluster cluster = await StartAsync();
        await using KafkaClient kafka = cluster.CreateClient();
        await kafka.Admin.AlterGroupOffsetsAsync("both", [new("safe", 0, 0), new("single", 0, 0)], Token);
        await kafka.Admin.AlterGroupOffsetsAsync("other", [new("safe", 0, 0)], Token);
        await kafka.ProduceAsync("safe", "value", Token);
        TestBroker stopped = await cluster.Topic("single").GetLeaderAsync(0, Token);
        await stopped.StopAsync(Token);
        while ((await kafka.Admin.DescribeTopicAsync("single", Token)).Partitions[0].Leader is not null)
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        string flags = $"-b {cluster.Brokers.First(broker => broker != stopped).Address} -X default.api.timeout.ms=600000";

        ProgramResult list = Succeed($"group list {flags} -o json");
        ProgramResult described = Succeed($"group describe both {flags} -o table");
        ProgramResult lag = Succeed($"group lag both {flags} -o json");

        Assert.Equal(new long?[] { null, 1 }, ReadColumn(list, "lag"));
        Assert.Matches("lag +at least 1\n", described.Out.ReplaceLineEndings("\n"));
        Assert.Equal(new long?[] { 1, null }, ReadColumn(lag, "lag"));
        foreach (ProgramResult result in (ProgramResult[])[list, described, lag])
            Assert.Contains("The lag is unknown in single-0,", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_broker_that_cannot_be_asked_takes_away_only_its_own_size()
    {
        await using TestCluster cluster = await StartAsync();
        cluster.Faults.On(ApiKey.DescribeLogDirs).ToBroker(cluster.Brokers[1].Id).Times(int.MaxValue).DropConnection();

        ProgramResult result = Succeed($"cluster brokers -b {cluster.Brokers[0].Address} -o json");

        Assert.Equal([true, false, true], ReadColumn(result, "sizeBytes").Select(static size => size is not null));
        Assert.Contains("Some sizes and versions are left out.", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task While_groups_are_missing_from_the_list_a_reset_moves_offsets_but_deletes_no_state()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            static options =>
            {
                options.Topic("safe", 1, 3).Topic("shop-eu-sums-changelog", 1, 3);
                options.BrokerConfig["offsets.topic.num.partitions"] = "2";
                options.BrokerConfig["offsets.topic.replication.factor"] = "1";
                (options.Brokers, options.UseTcp) = (3, true);
            },
            Token);
        await using KafkaClient kafka = cluster.CreateClient();
        await kafka.ProduceAsync("safe", "value", Token);
        TestBroker own = await CreateGroupAsync("shop"), other = await CreateGroupAsync("shop-eu");
        Assert.NotSame(own, other);
        string flags = $"--yes -b {own.Address}";

        cluster.Faults.On(ApiKey.ListGroups).ToBroker(other.Id).Times(int.MaxValue).DropConnection();
        ProgramResult plain = RunningCommand.Run($"group reset shop --to end {flags}");
        await other.StopAsync(Token);
        while ((await kafka.Admin.DescribeClusterAsync(Token)).Brokers.Any(broker => broker.Id == other.Id && !broker.IsFenced))
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        ProgramResult withoutCoordinator = RunningCommand.Run($"group reset shop --to start --state {flags}");

        Assert.True((plain.ExitCode, withoutCoordinator.ExitCode) == (0, 1), $"{plain}\n{withoutCoordinator}");
        Assert.Contains("Cannot tell the topics", withoutCoordinator.Error, StringComparison.Ordinal);
        Assert.Contains("shop-eu-sums-changelog", await kafka.Admin.ListTopicsAsync(includeInternal: false, Token));
        Assert.Equal(1, Assert.Single(await kafka.Admin.ListGroupOffsetsAsync("shop", cancellationToken: Token)).Offset.Value);

        async Task<TestBroker> CreateGroupAsync(string name)
        {
            await kafka.Admin.AlterGroupOffsetsAsync(name, [new("safe", 0, 0)], Token);
            int coordinator = (await kafka.Admin.DescribeGroupAsync(name, Token)).CoordinatorId;
            return cluster.Brokers.Single(broker => broker.Id == coordinator);
        }
    }

    private static Task<TestCluster> StartAsync() => TestCluster.StartAsync(
        static options =>
        {
            options.Topic("safe", 1, 3).Topic("single", 1, 1);
            (options.Brokers, options.UseTcp) = (3, true);
        },
        Token);

    private static IEnumerable<long?> ReadColumn(ProgramResult result, string name) =>
        JsonNode.Parse(result.Out)!.AsArray().Select(row => (long?)row![name]);

    private static ProgramResult Succeed(string commandLine)
    {
        ProgramResult result = RunningCommand.Run(commandLine);
        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.DoesNotContain(LongWait, result.Error, StringComparison.Ordinal);
        return result;
    }
}
