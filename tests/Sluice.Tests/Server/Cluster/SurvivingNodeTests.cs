using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Vitals;
using Sluice.Stepped;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>After a restore, a node of the lost cluster still knows the addresses, and may connect.</summary>
public sealed class SurvivingNodeTests
{
    private readonly SteppedCluster _cluster = new RackedCluster("ab", voters: 1, deadMs: 900_000).Nodes;

    public SurvivingNodeTests()
    {
        foreach (SteppedMember member in _cluster.Members) member.Start();
        Assert.True(_cluster.RunUntil(() => _cluster.Members.All(static member => member.IsServing)));
        Restored.Kill();
        Restored.ReplaceDisk();
        MetaProperties identity = LogDirectoryIdentity.Read(Restored.Disk, Restored.MetadataLogDir)!;
        Restored.Disk.DeleteFile($"{Restored.MetadataLogDir}/{MetaProperties.FileName}");
        LogDirectoryIdentity.Format(Restored.Disk, Restored.MetadataLogDir, identity with { ClusterId = $"{new Uuid(7, 7)}" }, 0);
        Restored.Start();
        Assert.True(_cluster.RunUntil(() => Restored.IsServing));
    }

    private SteppedMember Restored => _cluster.Members[0];

    private SteppedMember Survivor => _cluster.Members[1];

    [Fact]
    public void It_forwards_no_request_to_the_restored_controller()
    {
        _cluster.Scheduler.RunFor(500, int.MaxValue);
        var request = new CreateTopicsRequest
        {
            TimeoutMs = 10_000, Topics = [new() { Name = "stray", NumPartitions = 1, ReplicationFactor = 1 }],
        };

        Survivor.Connect().Send(ApiKey.CreateTopics, 7, request);

        Assert.False(_cluster.RunUntil(() => Restored.Metadata!.Image.Topics.Find("stray") is not null, maxMs: 10_000));
    }

    [Fact]
    public void The_log_names_it() => Assert.True(_cluster.RunUntil(
        () => _cluster.Log.Lines.Any(static line => line.Contains("A node with the id 2 is refused", StringComparison.Ordinal))));

    [Fact]
    public void Its_vitals_are_refused()
    {
        byte[] vitals = VitalsCodec.Encode(new NodeVitals { NodeId = 2, ClusterId = SteppedNode.ClusterId });

        var response = Restored.Connect(port: SteppedMember.ControllerPort)
            .Call<DescribeClusterResponse>(ApiKey.DescribeCluster, 0, new DescribeClusterRequest { Vitals = vitals });

        Assert.Equal((true, false), (response.Probe.IsOtherCluster, response.Probe.IsIncluded));
    }
}
