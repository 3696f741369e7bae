using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>A client of one partition. It asks any broker who leads the partition, and asks again whenever a request fails.</summary>
internal abstract class PartitionClient(ClusterWorld world, string name, ClusterPartition partition) : ClusterClient(world, name)
{
    private const short MetadataVersion = 12;

    protected ClusterPartition Partition => partition;

    /// <summary>The broker that leads the partition, as far as the client knows.</summary>
    protected SteppedMember? Leader { get; set; }

    /// <summary>The highest leader epoch that the client has heard of, or -1.</summary>
    protected int LeaderEpoch { get; private set; } = -1;

    protected sealed override void Act()
    {
        if (Leader is null) FindLeader();
        else Act(Leader);
    }

    /// <summary>Sends the next request to the leader.</summary>
    protected abstract void Act(SteppedMember leader);

    protected override void OnNoResponse() => Leader = null;

    private void FindLeader()
    {
        var request = new MetadataRequest { Topics = [new() { Name = partition.Topic }] };
        Ask<MetadataResponse>(AnyBroker(), ApiKey.Metadata, MetadataVersion, request, OnMetadata);
    }

    private void OnMetadata(MetadataResponse response)
    {
        if (response.Topics is not [{ ErrorCode: 0 } topic]) return;
        MetadataResponsePartition found = topic.Partitions[partition.Index];
        bool isKnown = (ErrorCode)found.ErrorCode == ErrorCode.None && found.LeaderId > 0;

        // A broker that was cut off may still name a former leader, and real clients don't go back either (KIP-320).
        if (!isKnown || found.LeaderEpoch < LeaderEpoch) return;
        LeaderEpoch = found.LeaderEpoch;
        Leader = World.Cluster.Members[found.LeaderId - 1];
    }
}
