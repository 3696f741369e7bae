using Sluice.Metadata.Balancing;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Runtime;

namespace Sluice.Server.Replicas;

/// <summary>Tells a controller that balances the cluster what this broker stores. It waits for no disk, so any lane may call it.</summary>
internal static class ReplicaSizes
{
    public static void AddTo(BrokerHeartbeatRequest heartbeat, IEnumerable<HostedTopic> topics, IEnumerable<SpaceGauge> spaces)
    {
        PlannedDisk disk = default;
        foreach (SpaceGauge gauge in spaces)
            if (gauge.Last is { } space) disk = disk.Plus(space.TotalBytes, space.UsableBytes);
        (heartbeat.TotalBytes, heartbeat.UsableBytes) = (disk.TotalBytes, disk.TotalBytes - disk.UsedBytes);
        heartbeat.ReplicaSizes = [];
        foreach (HostedTopic topic in topics)
        {
            for (int i = 0; i < topic.PartitionCount; i++)
            {
                long bytes = 0;
                topic[i]?.UseLog(ref bytes, static (log, _, ref size) => size = log.SizeBytes);
                if (bytes > 0) heartbeat.ReplicaSizes.Add(new() { TopicId = topic.Id, PartitionIndex = i, Bytes = bytes });
            }
        }
    }
}
