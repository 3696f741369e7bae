namespace Sluice.Scenarios.Outages;

/// <summary>Which node has which part in a round.</summary>
/// <param name="Cluster">All nodes.</param>
/// <param name="Sick">The node that gets the fault, S. If it is a broker, it leads the first partition and follows in the others.</param>
/// <param name="Peer">The broker at the other end of a link that fails. It is not the active controller.</param>
/// <param name="Witness">A broker that no fault hits.</param>
internal sealed record Cast(OutageCluster Cluster, NamespaceNode Sick, NamespaceNode Peer, NamespaceNode Witness)
{
    private const int ReplicationFactor = 3;

    public SickMachine Machine => Cluster.Machines[Sick.Id - 1];

    public IEnumerable<NamespaceNode> Others => Cluster.All.Where(node => node != Sick);

    /// <summary>Chooses the nodes. The round decides among those that fit, so that they take turns.</summary>
    public static async Task<Cast> ChooseAsync(OutageCluster cluster, int round)
    {
        NamespaceNode active = cluster[(await cluster.FindActiveControllerAsync()).Id];
        NamespaceNode[] plain = [.. cluster.Brokers.Where(broker => broker != active)];
        NamespaceNode sick = cluster.Options.HitsActiveController ? active : plain[round % plain.Length];
        NamespaceNode peer = plain[(round + 1) % plain.Length];
        return new Cast(cluster, sick, peer, cluster.Brokers.First(broker => broker != sick && broker != peer));
    }

    /// <summary>Returns the replicas of the partitions. Each broker leads one, and S has a replica of all.</summary>
    public IReadOnlyList<int>[] PlaceReplicas()
    {
        int[] ring = [.. new[] { Sick, Peer }.Where(static node => node.IsBroker).Union(Cluster.Brokers).Select(static node => node.Id)];
        return [.. ring.Select((leader, index) => FirstDistinct(leader, At(index + 1), ring[0], At(index + 2)))];

        int At(int index) => ring[index % ring.Length];

        static IReadOnlyList<int> FirstDistinct(params int[] ids) => [.. ids.Distinct().Take(ReplicationFactor)];
    }
}
