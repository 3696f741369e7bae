using Sluice.Server.Settings;
using Sluice.Tests.Server.Quorum;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A broker's metadata is only a copy. It is fetched again, and the broker keeps its partitions.</summary>
public sealed class BrokerMetadataRepairTests
{
    private const string Topic = "t";

    [Theory]
    [InlineData(MetadataHarm.BitInRecords, false, false)]
    [InlineData(MetadataHarm.DigitInQuorumState, false, true)]
    [InlineData(MetadataHarm.CutBetweenBatches, false, true)]
    [InlineData(MetadataHarm.DiskGone, false, false)]
    [InlineData(MetadataHarm.DiskGone, false, true)]
    [InlineData(MetadataHarm.BitInRecords, true, true)]
    [InlineData(MetadataHarm.DiskGone, true, false)]
    [Trait("Category", "Slow")]
    public void A_broker_keeps_its_partitions_when_its_metadata_is_lost(MetadataHarm harm, bool isVoter, bool isDynamic)
    {
        SteppedCluster cluster = ClusterFixture.Run(
            3, id => isVoter || id == 1 ? ProcessRoles.Broker | ProcessRoles.Controller : ProcessRoles.Broker, isDynamic,
            ("metadata.log.dir", "/meta"));
        SteppedMember broker = cluster.Members[2];
        cluster.Members[0].Connect().CreateTopic(Topic, 3);
        Assert.True(cluster.RunUntil(() => broker.Broker!.View.Image.Topics.Find(Topic) is not null));
        int partition = Enumerable.Range(0, 3).Single(i => broker.Metadata!.Image.Topics.Partition(Topic, i)!.Replicas.Contains(broker.Id));
        Assert.Equal(0, broker.Connect().Produce(Topic, partition, Batches.Of("a")).ErrorCode);
        broker.BeginStop();
        Assert.True(cluster.RunUntil(() => broker.HasStopped));
        broker.Kill();
        if (harm == MetadataHarm.DiskGone) broker.ReplaceMetadataDisk();
        else MetadataHarms.Do(broker, harm);

        broker.Start();

        ClusterFixture.WaitForBrokers(cluster);
        Assert.Equal([(0, "a")], broker.Connect().ReadAll(Topic, partition));
        Assert.True(cluster.RunUntil(() => MetadataHarms.CountStrays(broker) == 0 && !broker.Metadata!.Node.Recovery.IsUnderWay));
    }

    [Fact]
    public void Controllers_with_new_disks_found_no_empty_cluster_while_a_broker_has_metadata()
    {
        SteppedCluster cluster = ClusterFixture.Run(4, static id => id == 4 ? ProcessRoles.Broker : ProcessRoles.Controller);
        foreach (SteppedMember controller in cluster.Members.Take(3)) controller.Kill();

        foreach (SteppedMember controller in cluster.Members.Take(2))
        {
            controller.ReplaceDisk();
            controller.Start();
        }

        Assert.False(cluster.RunUntil(() => cluster.Leader is not null, maxMs: 10_000));
    }
}
