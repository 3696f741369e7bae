using Sluice.Metadata.Voters;
using Sluice.Server.Settings;

namespace Sluice.Stepped;

/// <summary>A cluster as <c>cluster init</c> makes it: all nodes have both roles, and the controller chooses the voters.</summary>
internal sealed class RackedCluster
{
    private readonly string _racks;
    private readonly (string Name, string Value)[] _shared;

    /// <param name="racks">A letter for each node, which is its rack.</param>
    /// <param name="voters">So many of the first nodes vote at the beginning.</param>
    /// <param name="deadMs">After this time, a silent voter counts as dead.</param>
    /// <param name="seed">Determines everything random.</param>
    /// <param name="options">What only simulations vary.</param>
    public RackedCluster(string racks, int voters, int deadMs, ulong seed = 1, ClusterOptions? options = null)
    {
        _racks = racks;
        _shared = [(VoterRule.Setting, "true"), ("sluice.balance.dead.broker.ms", $"{deadMs}")];
        Nodes = new SteppedCluster(racks.Length, seed, isDynamic: true, _shared, options, RolesOf, voters);
        foreach (SteppedMember member in Nodes.Members) Configure(member.Id);
    }

    public SteppedCluster Nodes { get; }

    /// <summary>The nodes that lack the controller role from their next <see cref="Configure"/> on.</summary>
    public HashSet<int> OnlyBrokers { get; } = [];

    /// <summary>The committed voters of the active controller, or none if there is no such controller.</summary>
    public int[] Voters =>
        [.. (Nodes.Leader?.Metadata!.Node.CommittedMembership.Voters.All.ToArray() ?? []).Select(static one => one.Key.Id)];

    public SteppedMember this[int id] => Nodes.Members[id - 1];

    public char RackOf(int id) => _racks[id - 1];

    /// <summary>Gives a node more settings, from its next start on.</summary>
    public void Configure(int id, params (string Name, string Value)[] more) =>
        this[id].Configure([.. _shared, ("broker.rack", $"{RackOf(id)}"), .. more]);

    private ProcessRoles RolesOf(int id) => OnlyBrokers.Contains(id) ? ProcessRoles.Broker : ProcessRoles.Broker | ProcessRoles.Controller;
}
