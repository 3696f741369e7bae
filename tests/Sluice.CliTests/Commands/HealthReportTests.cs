using Sluice.Cli.Commands.Clusters;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class HealthReportTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);

    [Fact]
    public void A_cluster_whose_nodes_all_run_is_healthy() =>
        Assert.True(Judge(isFenced: false, Quorum(silentSeconds: 1), new PartitionDescription(0, 1, [1, 2], [2, 1])).IsHealthy);

    [Fact]
    public void Each_kind_of_problem_is_named_once()
    {
        HealthReport report = Judge(isFenced: true, Quorum(silentSeconds: 60), new(0, 1, [1, 2], [1]), new(1, null, [2], []));

        Assert.Equal(
            ["controller-silent 2.", "broker-down 2.", "no-leader a-1.", "under-replicated a-0."],
            report.Problems.Select(static one => one.Kind + one.Text.Split(':')[1]));
    }

    [Fact]
    public void A_cluster_without_a_controller_is_not_healthy() =>
        Assert.Equal("no-controller", Assert.Single(Judge(isFenced: false, null).Problems).Kind);

    private static MetadataQuorum Quorum(int silentSeconds) => new(
        1, 1, 9, [new(1, Uuid.Zero, 9) { LastFetch = Now }, new(2, Uuid.Zero, 9) { LastFetch = Now.AddSeconds(-silentSeconds) }], []);

    private static HealthReport Judge(bool isFenced, MetadataQuorum? quorum, params PartitionDescription[] partitions)
    {
        var cluster = new ClusterDescription("id", 1, [new(1, "one", 1, null, false), new(2, "two", 1, null, isFenced)]);
        return HealthReport.Judge(cluster, [new("a", Uuid.Zero, false, partitions)], quorum);
    }
}
