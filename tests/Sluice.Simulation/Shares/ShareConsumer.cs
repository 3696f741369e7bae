using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.Shares;

/// <summary>A member of a share group. It sends heartbeats, and has a session with each broker.</summary>
internal sealed class ShareConsumer : CoordinatorClient
{
    private readonly ShareFetcher[] _fetchers;
    private readonly List<int> _assigned = [];
    private int _epoch;
    private long _nextHeartbeatMs;
    private bool _needsAssignment = true;

    public ShareConsumer(ClusterWorld world, SimulatedShareGroup group, string id)
        : base(world, id, group.Id) =>
        _fetchers = [.. world.Brokers.Select(broker => new ShareFetcher(world, group, id, broker, _assigned))];

    /// <summary>Until when the whole process stands still.</summary>
    public long PausedUntilMs { get; set; }

    public void TurnAll()
    {
        if (World.Cluster.NowMs < PausedUntilMs) return;
        Turn();
        foreach (ShareFetcher fetcher in _fetchers) fetcher.Turn();
    }

    /// <summary>The process ends: in order, by a kill, or with its machine, which leaves the connections open.</summary>
    public void End()
    {
        int way = World.Random.NextInt(3);
        World.Trace.Add($"{Name} {(way == 0 ? "leaves" : way == 1 ? "is killed" : "vanishes")}");
        if (way == 2) return;
        foreach (ShareFetcher fetcher in _fetchers) fetcher.Disconnect();
        Disconnect();
        _epoch = -1;
        if (way == 0 && Coordinator is not null) SendHeartbeat(Coordinator);
    }

    protected override void Act(SteppedMember coordinator)
    {
        if (World.Cluster.NowMs >= _nextHeartbeatMs) SendHeartbeat(coordinator);
    }

    private void SendHeartbeat(SteppedMember coordinator)
    {
        var request = new ShareGroupHeartbeatRequest
        {
            GroupId = Group,
            MemberId = Name,
            MemberEpoch = _epoch,
            SubscribedTopicNames = _needsAssignment ? [SharePlan.Topic] : null,
        };
        _needsAssignment = true; // After a failure, real clients send all fields too.
        Ask<ShareGroupHeartbeatResponse>(coordinator, ApiKey.ShareGroupHeartbeat, 1, request, OnHeartbeat);
    }

    private void OnHeartbeat(ShareGroupHeartbeatResponse response)
    {
        if ((ErrorCode)response.ErrorCode is ErrorCode.UnknownMemberId or ErrorCode.FencedMemberEpoch or ErrorCode.GroupIdNotFound)
        {
            _epoch = 0;
            _assigned.Clear();
            return;
        }
        if (IsElsewhere(response.ErrorCode)) return;
        (_epoch, _nextHeartbeatMs, _needsAssignment) = (response.MemberEpoch, World.Cluster.NowMs + response.HeartbeatIntervalMs, false);
        if (response.Assignment is not { } assignment) return;
        _assigned.Clear();
        _assigned.AddRange(assignment.TopicPartitions.SelectMany(static topic => topic.Partitions));
        World.Trace.Add($"{Name} has [{string.Join(' ', _assigned)}] in epoch {_epoch}");
    }
}
