using Xunit;

namespace Sluice.IntegrationTests;

[Trait("Category", "Slow")]
public sealed class ClusterBalanceTests : IDisposable
{
    private const string ClusterId = "AAAAAAAAAAAAAAAAAAAAAQ";

    private readonly TemporaryDirectory _first = new();
    private readonly TemporaryDirectory _second = new();

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    [Fact]
    public void A_new_broker_gets_half_of_the_replicas_and_loses_them_before_it_is_removed()
    {
        ApacheKafka.Require();
        string controller = $"127.0.0.1:{ServerProperties.FreePort()}";
        using NodeProcess first = Start(
            _first, ["--standalone"], $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://{controller}",
            $"controller.quorum.bootstrap.servers={controller}");
        ApacheKafka.Run("kafka-topics", "--bootstrap-server", first.Bootstrap, "--create", "--topic", "orders", "--partitions", "4");
        using NodeProcess second = Start(
            _second, [], "process.roles=broker", "node.id=2", "listeners=PLAINTEXT://127.0.0.1:0",
            $"controller.quorum.bootstrap.servers={controller}");

        ProgramResult added = Balance(first, "--yes", "--throttle", "1000000");
        Assert.True(added.ExitCode == 0 && added.Out.Contains("Replicas to copy: 2 ", StringComparison.Ordinal), added.ToString());
        Assert.DoesNotContain('\r', added.Out);
        Assert.Contains("nothing needs to move", Balance(first, "--dry-run").Out, StringComparison.Ordinal);

        Assert.Equal("Moves that would be cancelled: 0.\n", Balance(first, "--cancel", "--dry-run").Out);

        ProgramResult removed = Balance(first, "--yes", "--remove", "2");
        Assert.True(removed.ExitCode == 0 && removed.Out.Contains("Replicas to copy: 2 ", StringComparison.Ordinal), removed.ToString());
        ProgramResult described = ApacheKafka.Run("kafka-topics", "--bootstrap-server", first.Bootstrap, "--describe");
        Assert.Equal(4, described.Out.Split("Replicas: 1\t").Length - 1);
        Assert.DoesNotContain("throttled", described.Out, StringComparison.Ordinal);

        Assert.Matches("Broker 2 is cordoned", Balance(first, "--dry-run").Out);
        Assert.Contains("sluice config unset --broker 2 cordoned.log.dirs", removed.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Moves_to_a_stopped_broker_do_not_hold_up_its_removal_and_a_standing_throttle_stays()
    {
        const string Standing = "leader.replication.throttled.replicas=*";
        string controller = $"127.0.0.1:{ServerProperties.FreePort()}";
        string quorum = $"controller.quorum.bootstrap.servers={controller}";
        using NodeProcess first = Start(_first, ["--standalone"], $"listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://{controller}", quorum);
        Run("kafka-topics", "--create", "--topic", "t", "--partitions", "50", "--config", Standing);
        using NodeProcess second = Start(_second, [], "process.roles=broker", "node.id=2", "listeners=PLAINTEXT://127.0.0.1:0", quorum);
        second.Stop();
        await using var client = new KafkaClient(first.Bootstrap);
        var moves = Enumerable.Range(0, 50).ToDictionary(static i => new TopicPartition("t", i), static IReadOnlyList<int>? (_) => [2]);
        Assert.All(await client.Admin.AlterPartitionReassignmentsAsync(moves), static result => Assert.Null(result.Error));

        Run("cluster", "remove", "2", "--yes");

        string described = Run("kafka-topics", "--describe");
        Assert.Equal(50, described.Split("Replicas: 1\t").Length - 1);
        Assert.Contains(Standing, described, StringComparison.Ordinal);

        string Run(params string[] words) => SluiceProgram.Succeed(SluiceProgram.Path, [.. words, "--bootstrap-server", first.Bootstrap]);
    }

    [Fact]
    public void A_wrong_address_is_explained()
    {
        string nobody = $"127.0.0.1:{ServerProperties.FreePort()}";
        ProgramResult result = SluiceProgram.Run("cluster", "balance", "--bootstrap-server", nobody);
        Assert.Equal(5, result.ExitCode);
        Assert.StartsWith($"error: Cannot reach a cluster at {nobody}.\n", result.Error, StringComparison.Ordinal);
        Assert.Contains("Connection refused", result.Error, StringComparison.Ordinal);
    }

    private static ProgramResult Balance(NodeProcess node, params string[] more) =>
        SluiceProgram.Run(["cluster", "balance", "--bootstrap-server", node.Bootstrap, .. more]);

    private static NodeProcess Start(TemporaryDirectory directory, string[] format, params string[] settings)
    {
        string file = ServerProperties.Write(directory, settings);
        SluiceProgram.Succeed(SluiceProgram.Path, ["kafka-storage", "format", "-t", ClusterId, "-c", file, .. format]);
        return NodeProcess.Serve("server", file);
    }
}
