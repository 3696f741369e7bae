using Sluice.Metadata.Records;
using Sluice.Metadata.Snapshots;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Client.Consuming.Groups;

namespace Sluice.CliTests.Backups.Rules;

/// <summary>The metadata that the broker of a <see cref="PlayedCluster"/> exports.</summary>
internal static class PlayedMetadata
{
    public static byte[] Export(FakeBroker broker, int firstLeader) =>
        [.. SnapshotFormat.Write(new SnapshotContent(0, null, [.. ListRecords(broker, firstLeader)]), 0, 0).SelectMany(batch => batch)];

    private static IEnumerable<MetadataRecord> ListRecords(FakeBroker broker, int firstLeader)
    {
        foreach ((int index, (string topic, int partitions)) in broker.Topics.Index())
        {
            Uuid id = FakeBroker.IdOf(index);
            yield return MetadataRecord.V0(new TopicRecord { Name = topic, TopicId = id });
            var target = new ConfigRecord { ResourceType = 2, ResourceName = topic, Name = "sluice.schedule.target", Value = "t" };
            if (topic == PlayedCluster.ScheduleName) yield return MetadataRecord.V0(target);
            for (int i = 0; i < partitions; i++)
            {
                int leader = topic == "t" && i == 0 ? firstLeader : 1;
                yield return MetadataRecord.V0(
                    new PartitionRecord { TopicId = id, PartitionId = i, Replicas = [1], Isr = [1], Leader = leader, LeaderEpoch = 0 });
            }
        }
    }
}
