using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.Restores;

/// <summary>Writes to each topic that has a name and was not restored, and notes how far that was acknowledged.</summary>
internal sealed class SuccessorWriter(ClusterWorld world, string topic) : ClusterClient(world, $"writer-{topic}")
{
    private const short ProduceVersionWithIds = 13;

    public Dictionary<Uuid, long> AcknowledgedEnds { get; } = [];

    protected override void Act()
    {
        if (World.Random.NextInt(4) > 0 || World.NewestImage?.Topics.Find(topic) is not { Restoration: null } successor) return;
        ProduceRequest request = SteppedRequests.ProduceOf(topic, 0, Batches.Of(new(), World.Cluster.NowMs, "x"), timeoutMs: 1000);
        request.TopicData[0].TopicId = successor.Id;

        // Any broker may still take itself for the leader.
        Ask<ProduceResponse>(AnyBroker(), ApiKey.Produce, ProduceVersionWithIds, request, response =>
        {
            if (response.Responses[0].PartitionResponses[0] is { ErrorCode: 0, BaseOffset: long offset })
                AcknowledgedEnds[successor.Id] = Math.Max(offset + 1, AcknowledgedEnds.GetValueOrDefault(successor.Id));
        });
    }
}
