using Sluice.Base.Lanes;
using Sluice.Replication.Raft;
using Sluice.Server.Background;

namespace Sluice.Server.Quorum;

/// <summary>
/// Tells the operator when this node has not known the active controller for a while, and what the other members of the quorum say. Owned
/// by the metadata lane.
/// </summary>
internal sealed class LeaderWatch
{
    private const int PatienceMs = 5_000;
    private const int RepeatMs = 60_000;

    private readonly MetadataServices _services;
    private readonly RaftDriver _raft;
    private readonly ActionTimer _timer;
    private bool _isWaiting;
    private bool _hasWarned;

    public LeaderWatch(MetadataServices services, RaftDriver raft)
    {
        _services = services;
        _raft = raft;
        _timer = new ActionTimer(Warn);
    }

    private RaftNode Node => _raft.Node;

    /// <summary>The leader of the quorum has changed, or is unknown now.</summary>
    public void OnLeaderChanged(Lane lane)
    {
        bool wasWaiting = _isWaiting;
        _isWaiting = Node.LeaderId < 0;
        if (_isWaiting)
        {
            if (!wasWaiting) lane.Arm(_timer, lane.Now.PlusMs(PatienceMs));
            return;
        }
        End(lane);
        if (_hasWarned) _services.Log.ControllerFound(Node.LeaderId);
        _hasWarned = false;
    }

    public void End(Lane lane) => lane.Disarm(_timer);

    /// <summary>Returns the reasons that are known, as full sentences.</summary>
    public string Describe()
    {
        VoterSet all = Node.Membership.Voters;
        int voters = all.Count;
        string majority = voters > 1 && all.Find(_services.Settings.NodeId) is not null
            ? $"{all.Majority} of the {voters} controllers must run, reach one another, and have the cluster id {_services.ClusterId}. "
            : "";
        string setting = _services.Settings.Quorum.Voters.Count > 0 ? "controller.quorum.voters" : "controller.quorum.bootstrap.servers";
        string others = _raft.DescribePeers();
        return others.Length == 0 ? majority : $"{majority}{others}. Are the addresses in {setting} right?";
    }

    private void Warn(Lane lane)
    {
        _hasWarned = true;
        _services.Log.NoController(Describe());
        lane.Arm(_timer, lane.Now.PlusMs(RepeatMs));
    }
}
