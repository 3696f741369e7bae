using Sluice.Metadata.Images;

namespace Sluice.Cli.Engines.Membership;

/// <summary>Decides whether a broker may be drained, and how far its drain is.</summary>
internal static class DrainRules
{
    /// <summary>Returns true if no other broker would be left to lead.</summary>
    public static bool IsLastBroker(int brokerId, ClusterDescription cluster, DemotedBrokers demoted) =>
        !cluster.Brokers.Any(broker => broker.Id != brokerId && !broker.IsFenced && !demoted.Contains(broker.Id));

    public static DrainState Judge(int brokerId, HeldPartition partition, DemotedBrokers demoted)
    {
        PartitionDescription state = partition.State;

        // This comes first, because a broker that is down may have left the ISR even of its single replicas.
        if (state.Replicas.Count == 1) return DrainState.OnlyReplica;
        if (!state.InSync.Contains(brokerId)) return DrainState.Released;

        int[] others = [.. state.InSync.Where(id => id != brokerId)];
        if (state.Leader == brokerId) return others.All(demoted.Contains) ? DrainState.NoOtherLeader : DrainState.Pending;
        return demoted.AreDispensableIn(others, partition.MinInSync) ? DrainState.Pending : DrainState.NeededInSync;
    }

    /// <summary>Returns a word for scripts and the start of a sentence for people, for a state in which the broker stays needed.</summary>
    public static (string Kind, string What) Describe(DrainState state) => state switch
    {
        DrainState.OnlyReplica => ("single-replica", "It has the only replica of"),
        DrainState.NoOtherLeader => ("no-other-leader", "No other replica is in sync and may lead, so it stays the leader of"),
        DrainState.NeededInSync => ("min-insync-replicas", "For min.insync.replicas, it stays in the ISR of"),
        _ => throw new ArgumentOutOfRangeException(nameof(state)),
    };
}
