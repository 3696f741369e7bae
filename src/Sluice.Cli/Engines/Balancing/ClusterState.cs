namespace Sluice.Cli.Engines.Balancing;

/// <summary>What a plan is made for: the brokers, the partitions as they will be, and the moves that are already under way.</summary>
internal sealed record ClusterState(PlannedBroker[] Brokers, PlannedPartition[] Partitions, ReplicaMove[] UnderWay)
{
    /// <summary>Asks the cluster.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="leaving">The brokers that are to be emptied.</param>
    public static async Task<ClusterState> ReadAsync(BalancedCluster cluster, int[] leaving)
    {
        // A move that ends between the two requests must still count as under way. Otherwise its partition would seem to have the old
        // and the new replicas for good, and a plan could keep all of them.
        IReadOnlyList<PartitionReassignment> before = await cluster.Admin.ListPartitionReassignmentsAsync();
        Dictionary<TopicPartition, int[]> replicas = await cluster.ReadReplicasAsync();
        var moving = (await cluster.Admin.ListPartitionReassignmentsAsync()).UnionBy(before, static move => move.Partition);
        PlannedBroker[] brokers = AssignRoles(cluster.Brokers, leaving, replicas.Values);

        // The largest replica counts, because the others may still grow to its size.
        Dictionary<TopicPartition, long> sizes = (await cluster.ReadSizesAsync(cluster.LiveBrokers, replicas.Keys))
            .AggregateBy(static one => one.Replica.Partition, 0L, static (most, one) => Math.Max(most, one.Replica.SizeBytes))
            .ToDictionary();
        ReplicaMove[] underWay = [.. moving.Select(move => ReplicaMove.Of(move, sizes.GetValueOrDefault(move.Partition)))];
        foreach (ReplicaMove move in underWay) replicas[move.Partition] = move.To;
        var partitions = replicas.Select(one => new PlannedPartition(one.Key, one.Value, sizes.GetValueOrDefault(one.Key)));
        return new ClusterState(brokers, [.. partitions], underWay);
    }

    /// <summary>Returns the moves that empty the leaving brokers and balance the others.</summary>
    public ReplicaMove[] Plan() => BalancePlanner.Plan(Brokers, Partitions);

    /// <summary>Returns only the moves that empty the leaving brokers, whether they run or not.</summary>
    public ReplicaMove[] PlanRemoval()
    {
        int[] leaving = [.. Brokers.Where(static broker => broker.Role == PlannedBrokerRole.Leaving).Select(static broker => broker.Id)];
        return [.. Plan().Where(move => move.From.Replicas.Intersect(leaving).Any())];
    }

    private static PlannedBroker[] AssignRoles(IReadOnlyList<BrokerDescription> registered, int[] leaving, IEnumerable<int[]> replicas)
    {
        List<PlannedBroker> brokers = [.. registered.Select(broker => new PlannedBroker(
            broker.Id, broker.Rack,
            leaving.Contains(broker.Id) ? PlannedBrokerRole.Leaving
            : broker.IsFenced ? PlannedBrokerRole.Fenced
            : PlannedBrokerRole.Active))];
        int[] known = [.. registered.Select(static broker => broker.Id)];
        foreach (int id in leaving.Except(known))
        {
            // A broker that was unregistered may still have replicas.
            if (!replicas.Any(ids => ids.Contains(id)))
                throw CommandFailedException.Usage($"--remove {id}: the cluster has no such broker, only {string.Join(", ", known)}.");
            brokers.Add(new PlannedBroker(id, Role: PlannedBrokerRole.Leaving));
        }
        return [.. brokers];
    }
}
