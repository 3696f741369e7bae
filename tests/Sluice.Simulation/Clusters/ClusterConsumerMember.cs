using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Simulation.Workloads;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// A member of a consumer group (KIP-848). It takes its time to give up partitions, and nobody else may have them before it says that it
/// did. A static member (KIP-345) leaves only for a moment, and returns with another member id to the partitions that it had.
/// </summary>
internal sealed class ClusterConsumerMember(
    ClusterWorld world, string name, MemberPlan plan, string topic, Uuid topicId, OwnerModel owners, bool isStatic = false)
    : ClusterMember(world, name, plan.Group, topic, owners)
{
    private const int LeaveEpoch = -1;
    private const int StaticLeaveEpoch = -2;

    private readonly OwnerModel _owners = owners;
    private readonly string _topic = topic;
    private readonly string? _instanceId = isStatic ? name : null;
    private readonly Dictionary<int, int> _since = []; // the epochs in which the member got its partitions
    private List<int> _assigned = [];
    private List<int> _owned = []; // the assigned partitions, and those that are not given up yet
    private string _memberId = name;
    private int _starts;
    private int _epoch;
    private bool _mustTell = true; // the coordinator may not know what the member has
    private bool _isConfirmed;
    private Instant _lastHeartbeat;

    public override int Epoch => _epoch;

    public override IReadOnlyList<int> Owned => _owned;

    public override bool IsConfirmed => _isConfirmed;

    protected override string MemberId => _memberId;

    protected override string Owner => Name;

    protected override bool CanKeepEpoch => true;

    private bool IsGivingUp => _owned.Except(_assigned).Any();

    public override void BeginLast()
    {
        base.BeginLast();
        _isConfirmed = false;
    }

    protected override void OnNoResponse()
    {
        base.OnNoResponse();
        _mustTell = true;
    }

    protected override void TakePart(SteppedMember coordinator)
    {
        if (IsGivingUp && World.Random.NextInt(4) == 0) (_owned, _mustTell) = (_assigned, true);
        if (!_mustTell && World.Cluster.Time.Now.MsSince(_lastHeartbeat) < plan.HeartbeatMs) return;
        if (_epoch > 0 && !IsEnding && World.Random.NextInt(40) == 0) Leave(coordinator);
        else Heartbeat(coordinator);
    }

    protected override int OwnedSince(int partition) => _since[partition];

    protected override bool Check(short code)
    {
        var error = (ErrorCode)code;
        if (error == ErrorCode.None) return true;
        _isConfirmed = false;
        if (error is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound) JoinAgain();
        else if (error == ErrorCode.StaleMemberEpoch) _mustTell = true; // a response with a newer epoch was lost
        else if (isStatic && error == ErrorCode.UnreleasedInstanceId) _mustTell = true; // the coordinator doesn't know that it had left
        else IsElsewhere(code);
        return false;
    }

    private void JoinAgain()
    {
        (_epoch, _assigned, _owned) = (0, [], []);
        _mustTell = true;
    }

    private void Heartbeat(SteppedMember coordinator)
    {
        _lastHeartbeat = World.Cluster.Time.Now;
        var request = new ConsumerGroupHeartbeatRequest
        {
            GroupId = plan.Group, MemberId = _memberId, MemberEpoch = _epoch, InstanceId = _instanceId,
        };
        if (_mustTell)
        {
            request.RebalanceTimeoutMs = plan.RebalanceTimeoutMs;
            request.SubscribedTopicNames = [_topic];
            request.TopicPartitions = _owned.Count == 0 ? [] : [new() { TopicId = topicId, Partitions = _owned }];
        }
        _mustTell = false;
        Ask<ConsumerGroupHeartbeatResponse>(coordinator, ApiKey.ConsumerGroupHeartbeat, 1, request, response =>
        {
            if (!Check(response.ErrorCode)) _mustTell = true;
            else OnAccepted(response);
        });
    }

    private void OnAccepted(ConsumerGroupHeartbeatResponse response)
    {
        if (response.MemberEpoch < _epoch)
            throw new ViolationException("epoch-falls", $"{Name} has epoch {response.MemberEpoch} after {_epoch}");
        _epoch = response.MemberEpoch;
        if (response.Assignment is { } assignment)
        {
            List<int> before = _assigned;
            _assigned = [.. assignment.TopicPartitions.SelectMany(static one => one.Partitions).Order()];
            foreach (int partition in _assigned.Except(before)) _since[partition] = _epoch;
            World.Trace.Add($"{Name} is assigned [{string.Join(' ', _assigned)}] in epoch {_epoch}, has [{string.Join(' ', _owned)}]");
            World.Tally.Count(Counter.Assignments);
        }
        _owners.Assigned(_epoch, Name, _assigned);
        _isConfirmed = _owned.SequenceEqual(_assigned);
        if (!_isConfirmed && !IsGivingUp) (_owned, _mustTell) = (_assigned, true);
    }

    private void Leave(SteppedMember coordinator)
    {
        var request = new ConsumerGroupHeartbeatRequest
        {
            GroupId = plan.Group, MemberId = _memberId, MemberEpoch = isStatic ? StaticLeaveEpoch : LeaveEpoch, InstanceId = _instanceId,
        };
        JoinAgain();
        if (isStatic) _memberId = $"{Name}-{++_starts}";
        Ask<ConsumerGroupHeartbeatResponse>(
            coordinator, ApiKey.ConsumerGroupHeartbeat, 1, request, response => Check(response.ErrorCode));
    }
}
