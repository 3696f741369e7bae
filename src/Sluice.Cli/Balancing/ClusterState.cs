using System.Globalization;
using Sluice.Protocol.Messages;

namespace Sluice.Cli.Balancing;

/// <summary>What a plan is made for: the brokers, the partitions as they will be, and the moves that are already under way.</summary>
internal sealed record ClusterState(PlannedBroker[] Brokers, PlannedPartition[] Partitions, ReplicaMove[] UnderWay)
{
    /// <summary>Asks the cluster.</summary>
    /// <param name="admin">The cluster.</param>
    /// <param name="leaving">The brokers that are to be emptied.</param>
    /// <param name="output">Gets a warning for each broker that does not tell the sizes of its replicas.</param>
    public static ClusterState Read(BalanceAdmin admin, int[] leaving, Output output)
    {
        // A move that ends between the two requests must still count as under way. Otherwise its partition would seem to have the old
        // and the new replicas for good, and a plan could keep all of them.
        Dictionary<TopicPartition, ListPartitionReassignmentsResponsePartition> reassignments = admin.ListReassignments();
        Dictionary<TopicPartition, int[]> replicas = admin.ReadReplicas();
        foreach (var (partition, begun) in admin.ListReassignments()) reassignments[partition] = begun;
        Dictionary<TopicPartition, long> sizes = ReadSizes(admin, output);
        List<PlannedBroker> brokers = [.. admin.Brokers.Select(broker => new PlannedBroker(
            broker.BrokerId, broker.Rack,
            leaving.Contains(broker.BrokerId) ? PlannedBrokerRole.Leaving
            : broker.IsFenced ? PlannedBrokerRole.Fenced
            : PlannedBrokerRole.Active))];
        foreach (int id in leaving.Except(brokers.Select(static broker => broker.Id)))
        {
            // A broker that was unregistered may still have replicas.
            if (!replicas.Values.Any(ids => ids.Contains(id)))
            {
                string known = string.Join(", ", brokers.Select(static broker => broker.Id).Order());
                throw CommandFailedException.Usage(string.Create(
                    CultureInfo.InvariantCulture, $"--remove {id}: the cluster has no such broker, only {known}."));
            }
            brokers.Add(new PlannedBroker(id, Role: PlannedBrokerRole.Leaving));
        }
        ReplicaMove[] underWay = [.. reassignments.Select(one => new ReplicaMove(
            new PlannedPartition(one.Key, [.. one.Value.Replicas.Except(one.Value.AddingReplicas)], sizes.GetValueOrDefault(one.Key)),
            [.. one.Value.Replicas.Except(one.Value.RemovingReplicas)]))];
        foreach (ReplicaMove move in underWay) replicas[move.Partition] = move.To;
        var partitions = replicas.Select(one => new PlannedPartition(one.Key, one.Value, sizes.GetValueOrDefault(one.Key)));
        return new ClusterState([.. brokers], [.. partitions], underWay);
    }

    /// <summary>The size of each partition's largest replica, because others may still grow to it.</summary>
    private static Dictionary<TopicPartition, long> ReadSizes(BalanceAdmin admin, Output output)
    {
        var sizes = new Dictionary<TopicPartition, long>();
        foreach (int broker in admin.LiveBrokers)
        {
            try
            {
                foreach ((TopicPartition partition, long bytes) in admin.ReadSizes(broker))
                    sizes[partition] = Math.Max(bytes, sizes.GetValueOrDefault(partition));
            }
            catch (IOException e)
            {
                output.Warn($"{e.Message} The sizes of its replicas are unknown.");
            }
        }
        return sizes;
    }
}
