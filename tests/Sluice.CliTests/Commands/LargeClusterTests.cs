using System.Text.Json.Nodes;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>Commands ask for many things with each request, and say what their answer lacks.</summary>
public sealed class LargeClusterTests(LargeClusterTests.Crowd crowd) : IClassFixture<LargeClusterTests.Crowd>
{
    private const int Groups = 150;
    private const int Topics = 30;

    /// <summary>Fewer than there are of any kind of thing.</summary>
    private const int MostRequests = 25;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("group list", "billing-149")]
    [InlineData("group lag", "billing-149")]
    [InlineData("share-group list", "mailers-29")]
    [InlineData("topic describe orders", "mailers-29")]
    [InlineData("topic list", "t29.DLT")]
    [InlineData("topic describe t*", "t29.DLT")]
    [InlineData("topic alter t* -c retention.ms=30d --yes", "t29.DLT")]
    [InlineData("topic delete t* --dry-run", "t29.DLT")]
    [InlineData("group describe billing-*", "billing-149")]
    [InlineData("group delete billing-* --dry-run", "billing-149")]
    [InlineData("group reset billing-* --to start --dry-run", "billing-149")]
    [InlineData("dlt list", "t29.DLT")]
    [InlineData("kafka-share-groups --describe --all-groups --timeout 600000", "mailers-29")]
    [InlineData("kafka-consumer-groups --reset-offsets --all-groups --all-topics --shift-by 1 --dry-run --timeout 600000", "billing-149")]
    [InlineData("kafka-consumer-groups --reset-offsets --all-groups --topic orders --by-duration P1D --dry-run --timeout 600000", "-149")]
    [Trait("Category", "Slow")]
    public void A_command_needs_no_request_for_each_group_or_topic(string command, string expected)
    {
        int before = CountRequests(crowd.Cluster);

        ProgramResult result = Run(crowd.Cluster, command);

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.Contains(expected, result.Out, StringComparison.Ordinal);
        Assert.InRange(CountRequests(crowd.Cluster) - before, 1, MostRequests);
    }

    [Fact]
    public void Each_of_many_groups_gets_its_own_lag()
    {
        Dictionary<string, long?> lags = ReadLags(Run(crowd.Cluster, "group list -o json"));

        Assert.All(Enumerable.Range(0, Groups), i => Assert.Equal(2 - (i % 3), lags[$"billing-{i}"]));
        Assert.All(Enumerable.Range(0, Topics), i => Assert.Equal(2 - (i % 3), lags[$"mailers-{i}"]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_coordinator_that_fails_takes_away_only_its_own_groups_and_is_named()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            static options =>
            {
                options.Topic("orders").BrokerConfig["offsets.topic.num.partitions"] = "2";
                (options.Brokers, options.UseTcp) = (2, true);
            },
            Token);
        await using KafkaClient kafka = cluster.CreateClient();
        string[] names = [.. Enumerable.Range(0, 8).Select(static i => $"billing-{i}")];
        await Task.WhenAll(names.Select(name => kafka.Admin.AlterGroupOffsetsAsync(name, [new("orders", 0, 0)], Token)));
        var groups = await kafka.Admin.DescribeGroupsAsync(names, Token);
        int failing = groups[0].EnsureSuccess().CoordinatorId;
        string[] spared = [.. from one in groups where one.EnsureSuccess().CoordinatorId != failing select one.Item];
        Assert.NotEmpty(spared);

        cluster.Faults.On(ApiKey.OffsetFetch).ToBroker(failing).Times(int.MaxValue).FailWith(ErrorCode.UnknownServerError);
        ProgramResult withoutOffsets = Run(cluster, "group list -o json");
        ProgramResult lag = Run(cluster, "group lag -o json");
        cluster.Faults.On(ApiKey.ListGroups).ToBroker(failing).Times(int.MaxValue).DropConnection();

        // On a machine that stalls, the other broker can miss the short limit too.
        string impatient = $"group list -o json -b {cluster.Brokers[0].Address} -X default.api.timeout.ms=1000";
        ProgramResult withoutList = Enumerable.Repeat(impatient, 20).Select(static command => RunningCommand.Run(command))
            .First(static result => result.Out.Length > 0);

        Assert.Equal(spared, from row in ReadLags(withoutOffsets) where row.Value is not null select row.Key);
        Assert.Contains("The lags are left out for billing-0", withoutOffsets.Error, StringComparison.Ordinal);
        Assert.Equal(spared, ReadLags(lag).Keys);
        Assert.Equal(spared, ReadLags(withoutList).Keys);
        Assert.Contains($"The groups of broker {failing} are left out.", withoutList.Error, StringComparison.Ordinal);
        Assert.Equal((0, 6, 6), (withoutOffsets.ExitCode, lag.ExitCode, withoutList.ExitCode));
    }

    private static int CountRequests(TestCluster cluster) =>
        Enum.GetValues<ApiKey>().Where(static key => key != ApiKey.ApiVersions).Sum(key => cluster.Faults.Count(key));

    private static Dictionary<string, long?> ReadLags(ProgramResult result) =>
        JsonNode.Parse(result.Out)!.AsArray().ToDictionary(static row => (string)row!["group"]!, static row => (long?)row!["lag"]);

    private static ProgramResult Run(TestCluster cluster, string command)
    {
        string patience = command.StartsWith("kafka-", StringComparison.Ordinal) ? "" : " -X default.api.timeout.ms=600000";
        return RunningCommand.Run($"{command} --bootstrap-server {cluster.Brokers[0].Address}{patience}");
    }

    public sealed class Crowd : IAsyncLifetime
    {
        public TestCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Cluster = await TestCluster.StartAsync(static options => options.Topic("orders").UseTcp = true, Token);
            await using KafkaClient kafka = Cluster.CreateClient();
            IAdminClient admin = kafka.Admin;
            await admin.CreateTopicsAsync(Enumerable.Range(0, Topics).Select(static i => new NewTopic($"t{i}.DLT", 1, 1)), false, Token);
            await kafka.ProduceAsync("orders", "first", Token);
            await kafka.ProduceAsync("orders", "second", Token);
            for (int i = 0; i < Groups; i++) await admin.AlterGroupOffsetsAsync($"billing-{i}", [new("orders", 0, i % 3)], Token);
            for (int i = 0; i < Topics; i++) await admin.AlterShareGroupOffsetsAsync($"mailers-{i}", [new("orders", 0, i % 3)], Token);
        }

        public ValueTask DisposeAsync() => Cluster.DisposeAsync();
    }
}
