using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Mirroring;

public sealed class MirrorOutageTests : MirrorPair
{
    [Fact]
    public async Task A_mirror_starts_while_a_broker_of_the_target_is_down()
    {
        await using TestCluster target = await StartTwoBrokersAsync();
        await StopSecondBrokerAsync(target);
        await WriteAsync(Old, "ab");

        Mirror(Old, target);

        Assert.Equal("a0 b1", await ReadAsync(target));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_mirror_has_not_caught_up_while_a_coordinator_of_the_source_is_down()
    {
        await using TestCluster source = await StartTwoBrokersAsync();
        Assert.Equal(0, RunningCommand.Run(
            $"kafka-topics --bootstrap-server {source.BootstrapServers} --create --topic {Topic} --replica-assignment 1").ExitCode);
        await WriteAsync(source, "ab");
        Mirror(source, New);
        await CommitAsync(source, "a", 1);
        await CommitAsync(source, "b", 2);
        await StopSecondBrokerAsync(source);

        ProgramResult result = RunningCommand.Run($"{Command(source, New)} --until-caught-up --timeout 1ms");

        Assert.Equal(5, result.ExitCode);
        Assert.Contains("no coordinator", result.Error, StringComparison.Ordinal);
        await source.Brokers[1].StartAsync(Token);
        Mirror(source, New);
        Assert.Equal((1, 2), (await FindPositionAsync(New, "a"), await FindPositionAsync(New, "b")));
    }

    [Fact]
    public async Task A_mirror_has_not_caught_up_while_a_coordinator_lists_nothing_because_it_has_not_loaded_its_groups()
    {
        using var files = new TemporaryDirectory();
        File.WriteAllText(files["hasty"], "default.api.timeout.ms=1000");
        await Admin(Old).ListGroupOffsetsAsync("billing", null, Token);
        Mirror(Old, New);
        Old.Faults.On(ApiKey.OffsetFetch).Times(int.MaxValue).FailWith(ErrorCode.NotCoordinator);

        ProgramResult result = RunningCommand.Run($"{Command(Old, New)} --until-caught-up --timeout 1ms --from-config {files["hasty"]}");

        Assert.Equal(5, result.ExitCode);
    }

    [Fact]
    public async Task A_topic_whose_copy_could_not_begin_is_not_shown_as_done()
    {
        Mirror(Old, New, $"--exclude-topics {Topic}");
        await WriteAsync(Old, "ab");

        ProgramResult result = RunningCommand.Run($"{Command(Old, New)} --until-caught-up --timeout 1ms --replicas 3");

        Assert.Matches(@"orders\t1\t0\t\D*\twaiting", result.Out);
    }

    private static Task<TestCluster> StartTwoBrokersAsync() => TestCluster.StartAsync(
        static options =>
        {
            (options.Brokers, options.UseTcp) = (2, true);
            options.BrokerConfig["offsets.topic.num.partitions"] = "2";
            options.BrokerConfig["offsets.topic.replication.factor"] = "1";
        },
        Token);

    private static async Task StopSecondBrokerAsync(TestCluster cluster)
    {
        await cluster.Brokers[1].StopAsync(Token);
        IAdminClient admin = Admin(cluster);
        WaitFor(async () => (await admin.DescribeClusterAsync(Token)).Brokers[1].IsFenced);
    }
}
