using Sluice.Metadata.Voters;

namespace Sluice.Cli.Engines.Membership;

/// <summary>What becomes of the controller quorum without a node. <see cref="VoterSurvey"/> reads it.</summary>
/// <param name="Nodes">The voters, and the nodes that could become voters.</param>
/// <param name="IsManaged">True if the active controller changes the voters by itself.</param>
internal sealed record VoterOutlook(IReadOnlyList<VoterCandidate> Nodes, bool IsManaged)
{
    public VoterCandidate[] Voters => [.. Nodes.Where(static node => node.IsVoter)];

    /// <summary>Returns true if the controller has a change to make, once this node is cordoned and empty.</summary>
    public bool IsChangeDue(int? leaving = null) => IsManaged && VoterRule.FindNextStep([.. Nodes.Select(node =>
        node.Id == leaving && node.IsRunning ? node with { Condition = VoterCondition.Leaving } : node)]) is not null;

    /// <summary>Returns the voters that the cluster ends up with when the node is removed.</summary>
    public VoterCandidate[] PredictWithout(int nodeId)
    {
        VoterCandidate[] others = [.. Nodes.Where(node => node.Id != nodeId)];
        if (!IsManaged) return [.. others.Where(static node => node.IsVoter)];

        // A small quorum keeps its size if the node can hand its vote over.
        List<VoterCandidate> kept = VoterRule.Choose(
            [.. Nodes.Select(node => node.Id == nodeId && node.IsRunning ? node with { Condition = VoterCondition.Leaving } : node)]);
        return [.. kept.Exists(node => node.Id == nodeId) ? VoterRule.Choose(others) : kept];
    }

    /// <summary>Returns what the quorum lacks while the node is stopped, or null if the node doesn't vote.</summary>
    public string? DescribeStop(int nodeId)
    {
        VoterCandidate[] voters = Voters;
        if (!Array.Exists(voters, voter => voter.Id == nodeId)) return null;
        int spare = CountSpareWithout(nodeId);
        string consequence = spare switch
        {
            < 0 => "the quorum has no majority, so that no leader can be elected and no topic changed",
            0 => "no other voter may fail",
            _ => $"{spare} more may fail",
        };
        string role = voters.Length == 1 ? "the only voter" : $"one of the {voters.Length} voters";
        return $"Node {nodeId} is {role} of the controller quorum. While it is stopped, {consequence}.";
    }

    /// <summary>Returns how many more voters may fail while the node is stopped. It is negative if the others are no majority.</summary>
    public int CountSpareWithout(int nodeId) => Voters.Count(voter => voter.Id != nodeId && voter.IsRunning) - (Voters.Length / 2) - 1;

    public static string Name(IEnumerable<VoterCandidate> nodes) => string.Join(", ", nodes.Select(static node => node.Id).Order());
}
