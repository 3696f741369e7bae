using Sluice.Metadata.Images;
using Sluice.Metadata.Records;

namespace Sluice.Metadata.Controller;

/// <summary>
/// Changes the partitions when a broker comes, goes or loses directories: the broker leaves the ISR, and partitions without a leader get
/// one. The records don't depend on one another, so they may be in several batches. They are in the order of the topic names, which is the
/// same in every process.
/// </summary>
internal static class LeaderAndIsrChanges
{
    /// <summary>
    /// A broker has ended, or must not lead any more. If it has not stopped in order, it also is no eligible leader replica any more
    /// (KIP-966).
    /// </summary>
    public static void AddBrokerLeft(ControllerView view, int brokerId, bool uncleanly, List<MetadataRecord> records) =>
        AddLeaving(view, brokerId, uncleanly, partition => partition.Isr.Contains(brokerId) || partition.Leader == brokerId
            || (uncleanly && partition.EligibleLeaderReplicas.Contains(brokerId)), records);

    /// <summary>
    /// Some directories of a broker went offline, with the replicas in them. <paramref name="after"/> is the broker with the directories
    /// that are left.
    /// </summary>
    public static void AddDirectoriesLost(ControllerView view, BrokerImage after, List<MetadataRecord> records) =>
        AddLeaving(view, after.Id, uncleanly: false, partition => (partition.Isr.Contains(after.Id) || partition.Leader == after.Id)
            && !ControllerView.HasDirectory(partition, after), records);

    /// <summary>A broker is being unfenced, so partitions without a leader may get one.</summary>
    public static void AddBrokerUnfenced(ControllerView view, int brokerId, List<MetadataRecord> records)
    {
        BrokerImage? broker = view.Image.Cluster.Broker(brokerId);
        foreach (TopicImage topic in view.Image.Topics.ByName.Values)
        {
            ElectionKind? election = null;
            for (int i = 0; i < topic.Partitions.Length; i++)
            {
                PartitionImage partition = topic.Partitions[i];
                if (partition.HasLeader) continue;
                var change = new PartitionChange(view, topic.Name, topic.Id, i, partition)
                {
                    IsAcceptable = replica => replica == brokerId
                        ? broker is not null && ControllerView.HasDirectory(partition, broker)
                        : view.IsOnline(partition, replica),
                    Election = election ??= view.ElectionFor(topic.Name),
                };
                if (change.Build() is { } record) records.Add(record);
            }
        }
    }

    /// <summary>Lets the demoted brokers give up the leaderships and the ISRs that can do without them.</summary>
    public static void AddDemoted(ControllerView view, IReadOnlyList<int> behind, List<MetadataRecord> records)
    {
        if (view.Demoted.IsEmpty) return;
        foreach (TopicImage topic in view.Image.Topics.ByName.Values)
        {
            for (int i = 0; i < topic.Partitions.Length; i++)
            {
                PartitionImage partition = topic.Partitions[i];
                if (!partition.HasLeader || !partition.Isr.Any(view.Demoted.Contains)) continue;
                var change = new PartitionChange(view, topic.Name, topic.Id, i, partition) { Behind = behind };
                if (change.Build() is { } record) records.Add(record);
            }
        }
    }

    /// <summary>Returns true if the broker leads any partition.</summary>
    public static bool LeadsAny(MetadataImage image, int brokerId)
    {
        foreach (TopicImage topic in image.Topics.ByName.Values)
            foreach (PartitionImage partition in topic.Partitions)
                if (partition.Leader == brokerId) return true;
        return false;
    }

    private static void AddLeaving(
        ControllerView view, int brokerId, bool uncleanly, Func<PartitionImage, bool> isAffected, List<MetadataRecord> records)
    {
        foreach (TopicImage topic in view.Image.Topics.ByName.Values)
        {
            ElectionKind? election = null;
            for (int i = 0; i < topic.Partitions.Length; i++)
            {
                PartitionImage partition = topic.Partitions[i];
                if (!isAffected(partition)) continue;
                var change = new PartitionChange(view, topic.Name, topic.Id, i, partition)
                {
                    IsAcceptable = replica => replica != brokerId && view.IsOnline(partition, replica),
                    Election = election ??= view.ElectionFor(topic.Name),
                    UncleanlyStopped = uncleanly ? brokerId : null,
                };
                change.TargetIsr.Remove(brokerId);
                if (change.Build() is { } record) records.Add(record);
            }
        }
    }
}
