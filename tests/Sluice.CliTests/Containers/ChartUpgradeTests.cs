using Sluice.Cli.Containers.Kubernetes;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Containers;

public sealed class ChartUpgradeTests
{
    private static readonly ChartRelease Older =
        new() { Name = "k", Domain = "k.test", ClusterId = "id", Brokers = 3, Controllers = 3, Settings = [], Topics = [] };

    [Fact]
    public void Only_the_upgrade_from_a_chart_that_opened_all_ports_needs_to_know_who_may_reach_them()
    {
        ChartRelease next = Older with { UnnamedPeers = ["clients", "monitoring"] };

        Assert.Matches(
            "Set clients and monitoring to .* Nothing was changed.$",
            Assert.Throws<CommandFailedException>(() => Older.CheckUpgrade(next)).Message);
        Assert.Null(Record.Exception(() => Older.CheckUpgrade(next with { UnnamedPeers = [] })));
        Assert.Null(Record.Exception(() => next.CheckUpgrade(next)));
    }
}
