using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;
using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Coordination.SharePartitions;
using Sluice.Replication.Isr;
using Sluice.Server.Replicas.Partitions;

namespace Sluice.Server.Shares;

/// <summary>
/// Drives a <see cref="SharePartition"/> during one leadership of its partition, and is its only timer. It stays in memory while sessions
/// name it, members hold records of it, changes are not stored, or records wait for dead letters. Owned by the loop of its group.
/// </summary>
internal sealed partial class SharePartitionHost : LaneTimer
{
    private const int OwnBytes = 2_000;
    private const int BytesOfRange = 128;

    /// <summary>While the memory is used up, a share partition is not divided into more ranges than this.</summary>
    private const int FewRanges = 16;

    /// <summary>If no fetch has come for so long, the group may have been empty.</summary>
    private const int PauseMs = 1_000;

    private readonly ServedShareGroup _group;
    private readonly PartitionKey _key;
    private readonly Partition _partition;
    private readonly PartitionLeader? _leadership;
    private readonly ShareLogReader _reader;
    private SharePartition? _state;
    private MissedOffsets _missed;
    private int _leaderEpoch;
    private int _sessions;
    private long _heldBytes = OwnBytes;
    private bool _isClosed;

    private SharePartitionHost(ServedShareGroup group, PartitionKey key, Partition partition)
    {
        (_group, _key, _partition, _leadership) = (group, key, partition, partition.Leader);
        _leaderEpoch = _leadership?.LeaderEpoch ?? -1;
        Line = new ShareFetchLine(this, partition, Loop.Lane);
        _reader = new ShareLogReader(partition, Loop.Processor, Line);
    }

    public ShareFetchLine Line { get; }

    /// <summary>When a fetch has last asked for records.</summary>
    public Instant LastFetch { get; set; }

    public bool IsLoaded => _state is not null;

    private ShareLoop Loop => _group.Loop;

    /// <summary>True if nothing would be lost with this object.</summary>
    private bool IsAtRest =>
        !_isBusy && _letters is not { IsBusy: true } && (_state is null || (!_state.HasChanges && _state.NextLockEnd == Instant.Never));

    /// <summary>Returns null if there is no memory.</summary>
    public static SharePartitionHost? TryCreate(ServedShareGroup group, PartitionKey key, Partition partition) =>
        group.Loop.Delivery.Memory.TryHold(OwnBytes) ? group.Hosts[key] = new SharePartitionHost(group, key, partition) : null;

    /// <summary>
    /// Reads the state again if it can. Nobody tells a leader that the offsets of an empty group were changed, and the session of a former
    /// member may have kept the old ones here.
    /// </summary>
    public void AddSession()
    {
        _sessions++;
        if (Verify() && IsAtRest) Load();
    }

    /// <summary>
    /// Does the same after a pause, because a member keeps its session when it leaves its group and comes back. Returns true if the
    /// operation will be told when the state is read.
    /// </summary>
    public bool TryRefresh(ShareOperation operation)
    {
        if (Loop.Lane.Now.MsSince(LastFetch) < PauseMs || !Verify() || !IsAtRest) return false;
        _forLoad = operation;
        Load();
        return true;
    }

    public void RemoveSession()
    {
        _sessions--;
        if (Verify()) OnChanged();
    }

    /// <summary>Returns false, and closes the share partition, if another broker may have led the partition since it was read.</summary>
    public bool Verify()
    {
        int epoch = _partition.LeaderEpoch;
        bool isLeader = _partition.CheckLeader() == ErrorCode.None && ReferenceEquals(_partition.Leader, _leadership);
        if (!isLeader || epoch - _leaderEpoch is not (0 or 1)) Close(ErrorCode.NotLeaderOrFollower);
        _leaderEpoch = epoch;
        return !_isClosed;
    }

    /// <summary>Looks at the log, and returns true if it has records that nobody holds.</summary>
    public bool HasAvailable()
    {
        if (UseState() is not { } state) return false;
        long logStart = _reader.Look(_group.Settings.ReadsCommitted);
        if (state.OnLogStart(logStart) is > 0 and var missed)
        {
            _missed = new MissedOffsets(_missed.Count + missed, logStart);
            JobsWereMissed(Loop.Delivery.View.Loggers.Groups, missed, _partition.Name, _group.Id, logStart);
        }
        if (state.HasChanges && !_hasFailed && Line.SeenEnd > 0) OnChanged();
        return _isStartStored && state.FindAvailable() < _reader.End;
    }

    /// <summary>Returns the loss of which no member has been told yet.</summary>
    public MissedOffsets TakeMissed()
    {
        MissedOffsets missed = _missed;
        _missed = default;
        return missed;
    }

    /// <summary>Returns about how many bytes a fetch could get.</summary>
    public int MeasureAvailable() => HasAvailable() ? _reader.Measure(_state!.FindAvailable()!.Value) : 0;

    /// <summary>Acquires records, right after <see cref="HasAvailable"/> has returned true.</summary>
    public ErrorCode Acquire(Acquisition fetch, int maxBytes, bool wholeFirstBatch, out FileRegion? records)
    {
        ErrorCode error = _reader.Acquire(_state!, fetch, maxBytes, wholeFirstBatch, out records);
        OnChanged();
        return error;
    }

    /// <summary>Applies acknowledgements. Returns true if the operation must wait until it is told that they are stored.</summary>
    public bool Acknowledge(string member, List<Acknowledgement> ranges, ShareResult result, ShareOperation operation)
    {
        long start = _state?.StartOffset ?? 0;
        (ErrorCode error, string? message) = UseState() is not { } state ? (ErrorCode.InvalidRecordState, null)
            : ranges.Count > 1 && LacksMemory(ranges.Count) ? (ErrorCode.CoordinatorNotAvailable, "The broker has too little memory.")
            : state.Acknowledge(member, CollectionsMarshal.AsSpan(ranges), Loop.Lane.Now);
        result.OnAcknowledged(error, message);
        if (error != ErrorCode.None) return false;
        foreach ((long first, long last, AcknowledgementType type) in ranges)
            Loop.Counters.Acknowledged[(int)type] += Math.Max(0, last - Math.Max(first, start) + 1);

        // An acknowledgement that changes nothing may repeat one that is being written.
        List<IStateWaiter>? waiting = _state!.HasChanges ? _forNextWrite : _isBusy ? _forThisWrite : null;
        waiting?.Add(operation);
        OnChanged();
        Line.Wake();
        return waiting is not null;
    }

    public void ReleaseAll(string member)
    {
        if (!Verify()) return;
        UseState()?.ReleaseAll(member);
        OnChanged();
        Line.Wake();
    }

    /// <summary>A lock may have ended, or a read or write of the state is due.</summary>
    public override void Fire(Lane lane)
    {
        if (!Verify()) return;
        if (UseState() is { } state) state.Expire(lane.Now);
        else if (!_isBusy) Load();
        OnChanged();
        Line.Wake();
    }

    [LoggerMessage(9626, LogLevel.Warning,
        "{Count} offsets of {Partition} were deleted before share group {Group} had finished them. The group goes on at offset {LogStart}. "
        + "Raise the topic's retention, or keep the group's lag smaller.")]
    private static partial void JobsWereMissed(ILogger log, long count, TopicPartition partition, string group, long logStart);

    /// <summary>Returns the state with the group's newest rules, or null if it is not loaded.</summary>
    private SharePartition? UseState()
    {
        _state?.Rules = LacksMemory(0) ? _group.Settings.Rules with { MaxLocks = 1 } : _group.Settings.Rules;
        return _state;
    }

    private bool LacksMemory(int moreRanges) =>
        _state!.RangeCount + moreRanges > FewRanges && !Loop.Delivery.Memory.Admits(0, MemoryNeed.Pressing);

    private void OnChanged()
    {
        if (_state is { } state)
        {
            ContinueLetters(state);
            if (state.HasChanges && !_isBusy) Write(state);
            FireBy(state.NextLockEnd);
            Hold(OwnBytes + ((long)(state.RangeCount / FewRanges) * FewRanges * BytesOfRange));
        }
        if (_sessions == 0 && IsAtRest && _state is not { AwaitsLetters: true }) Close(ErrorCode.None);
    }

    /// <summary>The timer is never put off. Most locks end by an acknowledgement, and to fire in vain now and then costs less.</summary>
    private void FireBy(Instant due)
    {
        if (due < (IsArmed ? Due : Instant.Never)) Loop.Lane.Arm(this, due);
    }

    private void Hold(long bytes)
    {
        if (bytes != _heldBytes) Loop.Delivery.Memory.Add(bytes - _heldBytes);
        _heldBytes = bytes;
    }

    /// <summary>Forgets all locks. Sessions that still name the partition get a new share partition.</summary>
    private void Close(ErrorCode error)
    {
        if (_isClosed) return;
        (_isClosed, _state) = (true, null);
        Hold(0);
        _letters?.Close();
        Loop.Lane.Disarm(this);
        _partition.StopWaiting(Line);
        _group.Hosts.Remove(_key);
        _group.Hosts.TrimIfSparse();
        Loop.RemoveIfEmpty(_group);
        Line.Wake();
        if (_forNextWrite.Count > 0) Loop.Lane.Post(_ => Confirm(_forNextWrite, error));
    }
}
