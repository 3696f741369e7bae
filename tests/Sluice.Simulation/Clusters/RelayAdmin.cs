using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Relay;

namespace Sluice.Simulation.Clusters;

/// <summary>Turns replication through the store off and on, so that partitions go to other fetchers during their downloads.</summary>
internal sealed class RelayAdmin(ClusterWorld world, string name) : ClusterClient(world, name)
{
    private const int Turns = 40;

    protected override void Act()
    {
        if (World.Random.NextInt(Turns) > 0) return;
        string value = World.Random.NextInt(5) > 0 ? "true" : "false";
        var topic = new IncrementalAlterConfigsRequestResource
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = ClusterPlan.Topic,
            Configs = [new() { Name = RelayTopics.Setting, Value = value }],
        };
        Ask<IncrementalAlterConfigsResponse>(
            AnyBroker(), ApiKey.IncrementalAlterConfigs, 1, new IncrementalAlterConfigsRequest { Resources = [topic] },
            response => World.Trace.Add($"{Name} sets {value}: {(ErrorCode)response.Responses[0].ErrorCode}"));
    }
}
