using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Asks for an unclean election, as an operator must, if a partition was created while only one of its brokers ran, and that one has lost
/// its disk. Such a partition never had enough replicas in sync to acknowledge a record.
/// </summary>
internal sealed class ElectionAdmin(ClusterWorld world, string name) : ClusterClient(world, name)
{
    private const sbyte Unclean = 1;

    protected override void Act()
    {
        if (World.NewestImage is not { } image) return;
        foreach (TopicImage topic in image.Topics.ByName.Values)
        {
            if (topic.Partitions[0] is not { HasLeader: false, LeaderEpoch: 1, EligibleLeaderReplicas: [], LastKnownElr: [int last] })
                continue;

            // A broker that is only away brings its records back.
            if (!World.WithNewDisk.Contains(last) || !image.Cluster.IsActive(last)) continue;
            if (topic.Name == ClusterPlan.Topic) continue; // it was created while all brokers ran
            var request = new ElectLeadersRequest
            {
                ElectionType = Unclean, TimeoutMs = 3000, TopicPartitions = [new() { Topic = topic.Name, Partitions = [0] }],
            };
            Ask<ElectLeadersResponse>(AnyBroker(), ApiKey.ElectLeaders, 2, request, static _ => { });
            return;
        }
    }
}
