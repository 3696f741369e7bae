using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Simulation.Clusters;

/// <summary>Turns a setting of the topic off and on, while partitions are in the middle of their downloads or flushes.</summary>
internal sealed class SwitchAdmin(ClusterWorld world, string name, string setting) : ClusterClient(world, name)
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
            Configs = [new() { Name = setting, Value = value }],
        };
        Ask<IncrementalAlterConfigsResponse>(
            AnyBroker(), ApiKey.IncrementalAlterConfigs, 1, new IncrementalAlterConfigsRequest { Resources = [topic] },
            response => World.Trace.Add($"{Name} sets {value}: {(ErrorCode)response.Responses[0].ErrorCode}"));
    }
}
