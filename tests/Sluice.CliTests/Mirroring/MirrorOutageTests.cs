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
