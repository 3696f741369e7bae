using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.Shares;

/// <summary>Asks again and again how far a share group is.</summary>
internal sealed class ShareWatcher(ClusterWorld world, SimulatedShareGroup group) : ClusterClient(world, $"{group.Id}-watcher")
{
    private const int PauseMs = 200;

    private long _nextMs;
    private bool _hasNoLag;

    public bool IsAtEnd => _hasNoLag && group.Models.All(static one => one.StartOffset >= one.Log.End);

    public override string ToString() =>
        $"{group.Id} is at {string.Join(", ", group.Models.Select(static one => $"{one.StartOffset} of {one.Log.End}"))}";

    protected override void Act()
    {
        if (World.Cluster.NowMs < _nextMs) return;
        _nextMs = World.Cluster.NowMs + PauseMs;
        SteppedMember broker = AnyBroker();
        var request = new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = group.Id, Topics = null }] };
        Ask<DescribeShareGroupOffsetsResponse>(broker, ApiKey.DescribeShareGroupOffsets, 1, request, response =>
        {
            if (response.Groups[0] is not { ErrorCode: 0, Topics: [var topic] }) return;
            foreach (DescribeShareGroupOffsetsResponsePartition one in topic.Partitions.Where(static one => one.ErrorCode == 0))
            {
                World.Trace.Add($"{Name}: {one.PartitionIndex} begins at {one.StartOffset}, with a lag of {one.Lag}");
                group.Models[one.PartitionIndex].ShowStart(one.StartOffset, World.Cluster.NowMs);
            }
            _hasNoLag = topic.Partitions.TrueForAll(static one => one is { ErrorCode: 0, Lag: 0 });
        });
    }
}
