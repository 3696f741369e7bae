using Sluice.Stepped;
using Xunit;
using static Sluice.Tests.Server.Cluster.DamagedCluster;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A job that rotates or cleans up <c>*.log</c> files has reached the folder of a running broker.</summary>
public sealed class EmptiedFilesTests
{
    private static readonly long[] Segments = [0, PerSegment, 2 * PerSegment];

    private readonly DamagedCluster _cluster = new();

    public EmptiedFilesTests() => _cluster.Write(18);

    private SteppedMember Harmed => _cluster.Replicas[1];

    [Fact]
    public void The_repair_of_one_emptied_segment_also_brings_the_others_back()
    {
        foreach (long baseOffset in Segments) Shorten(Harmed, baseOffset, batches: 0);

        CheckFirstSegment();

        _cluster.WaitFor(() => _cluster.CountLines("Repaired t-0") > 0);
        AssertWhole();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Deleted_segments_come_back_although_nobody_reads_them()
    {
        foreach (long baseOffset in Segments) Harmed.Disk.DeleteFile(PathOf(baseOffset));

        _cluster.WaitFor(() => _cluster.CountLines("Repaired t-0") > 0);

        AssertWhole();
    }

    [Fact]
    public void A_log_is_not_made_again_where_its_volume_was_mounted()
    {
        var directory = Replica(Harmed).Log!.Directory;
        Harmed.Disk.DeleteDirectory(Folder);
        Harmed.Disk.DeleteFile("/data/meta.properties");

        _cluster.WaitFor(() => directory.IsOffline);

        Assert.False(Harmed.Disk.DirectoryExists(Folder));
    }

    [Fact]
    public void A_serving_broker_is_not_fenced_while_it_reports_a_damaged_replica()
    {
        int epoch = _cluster.State().PartitionEpoch;

        Harmed.Broker!.Parts.Lifecycle.IsReportingLoss = true;
        _cluster.Pass(5_000);

        Assert.Equal(epoch, _cluster.State().PartitionEpoch);
    }

    private void CheckFirstSegment()
    {
        using var check = Replica(Harmed).Log!.BeginCheck(0)!;
        check.Step(int.MaxValue);
    }

    private void AssertWhole() =>
        Assert.All(Segments, baseOffset => Assert.Equal(Read(_cluster.Replicas[0], baseOffset), Read(Harmed, baseOffset)));
}
