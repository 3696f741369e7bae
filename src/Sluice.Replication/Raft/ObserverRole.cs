using Sluice.Base;
using Sluice.Protocol.Errors;

namespace Sluice.Replication.Raft;

/// <summary>
/// A node that does not vote. It copies the leader's log. While it does not know the leader, or the leader is silent, it asks any other
/// member of the quorum. It still responds to requests for votes, because it may not have heard yet that it became a voter.
/// </summary>
internal sealed class ObserverRole(RaftNode node) : FetchingRole(node)
{
    private Instant _leaderGone = Instant.Never;
    private int _lastFetchTarget = QuorumState.NoLeader;

    public override RaftRoleKind Kind => RaftRoleKind.Observer;

    public override void Enter(in RaftStep step)
    {
        _leaderGone = step.Now.PlusMs(Node.Settings.FetchTimeoutMs);
        base.Enter(step);
    }

    public override bool Grants(RaftMessage.Vote vote, bool upToDate) => UnattachedRole.GrantsUnattached(Node, vote, upToDate);

    public override void OnReplied(RaftMessage.Reply reply, int from, in RaftStep step)
    {
        if (reply is not RaftMessage.VoterReply { Error: var error, Reason: var reason }) base.OnReplied(reply, from, step);
        else if (error != RaftError.None)
            step.Effects.Note($"This node can't join the quorum yet: {(reason ?? ((ErrorCode)error).Message()).TrimEnd('.')}");
    }

    protected override void OnLeaderResponded(in RaftStep step) => _leaderGone = step.Now.PlusMs(Node.Settings.FetchTimeoutMs);

    /// <summary>
    /// A fetch from another voter doesn't count, or voters that are gone could keep the leader from being asked. A fetch from the address
    /// of a server does count, because that address may be the leader's.
    /// </summary>
    protected override void OnFetchLost(Instant now)
    {
        bool mayHaveAskedLeader = _lastFetchTarget == Node.LeaderId || _lastFetchTarget <= RaftSettings.FirstServerId;
        if (Node.LeaderId >= 0 && mayHaveAskedLeader) Node.SilentLeader = (Node.LeaderId, now.PlusMs(Node.Settings.FetchTimeoutMs));
    }

    protected override int ChooseFetchTarget(Instant now) => _lastFetchTarget = FindFetchTarget(now);

    private int FindFetchTarget(Instant now)
    {
        if (Node.LeaderId >= 0 && Node.LeaderId != Node.Local.Id && now < _leaderGone) return Node.LeaderId;

        // The other voters are electing a successor now. A fetch from the silent leader would cost another timeout, and a broker with a
        // short session would be fenced meanwhile. The addresses of the servers are left out too, because one of them is the leader's.
        if (Node.SilentLeader is { } silent && now < silent.Until && Node.Voters.Without(silent.Id) is { Count: > 0 } others)
            return others.All[(int)(Node.NextRandom() % (ulong)others.Count)].Key.Id;

        int voters = Node.Voters.Count;
        int known = voters + Node.Settings.ServerCount;
        if (known == 0) return Node.LeaderId;
        int any = (int)(Node.NextRandom() % (ulong)known);
        return any < voters ? Node.Voters.All[any].Key.Id : RaftSettings.FirstServerId - (any - voters);
    }

    /// <summary>Joins the quorum, if the settings say so. A former disk of this node has to leave it first.</summary>
    protected override void SendVoterRequest(in RaftStep step)
    {
        if (!Node.Settings.JoinsQuorum || Node.Membership.KRaftVersion == 0 || Node.Voters.Count == 0) return;
        if (Node.Recovery.IsUnderWay) return; // it may be a voter already, and must not remove itself
        Node.Send(
            Node.Voters.Find(Node.Local.Id) is { } former
                ? new RaftMessage.RemoveVoter(Node.Epoch, former.Key)
                : new RaftMessage.AddVoter(Node.Epoch, Node.Settings.Self, Node.Settings.RequestTimeoutMs, AwaitsCommit: false),
            Node.LeaderId,
            step);
    }
}
