using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Protocol.Errors;
using Sluice.Replication.Isr;
using Sluice.Server.Network.Quotas;
using Sluice.Storage.Logs;

namespace Sluice.Server.Replicas.Partitions;

/// <content>What a leader does for its followers, and what a follower does.</content>
internal sealed partial class Partition
{
    private const int NotFollowing = -1;

    private int _followedEpoch = NotFollowing;
    private long _leaderHighWatermark;
    private volatile bool _isLossHandled;
    private long _repairOffset = -1; // the highest that a repair of another replica has read since the last removal
    private int _repairRemovalCount;
    private Instant _repairReadAt;

    /// <summary>How many committed records this follower does not have yet; 0 for a leader.</summary>
    public long Lag => _leader is null && _log is not null ? Math.Max(0, Volatile.Read(ref _leaderHighWatermark) - _log.LogEndOffset) : 0;

    /// <summary>
    /// True if the log was opened with less than its recovery point, until the replica leads or the checkpoints have its end. Until then
    /// it must not fetch, because new records would count as flushed.
    /// </summary>
    public bool HasLostRecords => _log?.FirstLostOffset is not null && !_isLossHandled;

    /// <summary>True if the metadata says that all replicas are in sync. Followers know that, too.</summary>
    public bool AreAllInSync { get; set; }

    /// <summary>True once the metadata has shown this replica in sync with a leader, since its log was opened.</summary>
    public bool HasBeenInSync { get; set; }

    /// <summary>True once this follower has had all committed records of a leader, in the ISR or not.</summary>
    public bool HasReachedLeader { get; private set; }

    /// <summary>Limits how fast followers copy the log from here. Null if the replica is not throttled (KIP-73).</summary>
    public ReplicationThrottle? LeaderThrottle =>
        _rules.Log.IsLeaderThrottled is { } isThrottled && isThrottled(Name.Partition) ? Services.LeaderThrottle : null;

    /// <summary>Limits how fast this follower copies the log of its leader. Null if the replica is not throttled.</summary>
    public ReplicationThrottle? FollowerThrottle =>
        _rules.Log.IsFollowerThrottled is { } isThrottled && isThrottled(Name.Partition) ? Services.FollowerThrottle : null;

    /// <summary>
    /// Makes the replica a follower of the leader in this epoch. If it was the leader, the requests that wait for it get an error.
    /// </summary>
    public void Follow(int leaderEpoch, WakeList wake)
    {
        if (leaderEpoch == _followedEpoch) return;
        EndLeading(ErrorCode.NotLeaderOrFollower, wake);
        using var held = _lock.EnterScope();
        _followedEpoch = leaderEpoch;
        _waiters.OnChanged();
        if (_log is null) return;
        _seenHighWatermark = _log.HighWatermark;
        _visibleBytes = _log.AppendedBytes;
    }

    /// <summary>
    /// Calls <paramref name="use"/> under the lock if this node leads the partition or follows its leader. Otherwise returns the reason.
    /// Consumers can read from followers (KIP-392).
    /// </summary>
    public ErrorCode UseLogAsReplica<TState>(int currentLeaderEpoch, ref TState state, LogUse<TState> use)
    {
        using var held = _lock.EnterScope();
        if (CheckReplica(currentLeaderEpoch) is var error && error != ErrorCode.None) return error;
        use(_log!, _leader, ref state);
        return ErrorCode.None;
    }

    /// <summary>
    /// A follower has fetched, which shows how far its log is. That can commit records, and bring the follower back into sync. Returns the
    /// reason if the fetch is refused, which includes a leader epoch that is not the current one: the offset then belongs to another log.
    /// </summary>
    public ErrorCode OnFollowerFetch(in ReplicaFetch fetch, int currentLeaderEpoch, Instant now, WakeList wake)
    {
        IsrProposal? proposal;
        using (_lock.EnterScope())
        {
            if (CheckLeader(currentLeaderEpoch) is var error && error != ErrorCode.None) return error;
            PartitionLeader leader = _leader!;

            // This may be a late request of a former session. Then the current one must say again how far the follower is.
            if (leader.FindRepeatedFetch(fetch.ReplicaId) is PartitionWatch other && !ReferenceEquals(other, fetch.Repeats)
                && other.Watched == this) other.OnChanged(bytes: 0, wake: null);

            // Followers can read appended records before the writer reports them to the leader, which must not refuse their next fetch.
            if (_log!.LogEndOffset > leader.LogEndOffset) OnLogChanged(_log, leader, now, wake);
            ReplicaFetchOutcome outcome = leader.OnFollowerFetch(fetch, now, out bool hasAdvanced);
            if (outcome == ReplicaFetchOutcome.OutOfRange) return ErrorCode.OffsetOutOfRange;
            if (outcome != ReplicaFetchOutcome.Accepted) return ErrorCode.NotLeaderOrFollower;
            if (hasAdvanced) OnLogChanged(_log, leader, now, wake);
            proposal = leader.TryProposeExpand(fetch.ReplicaId);
        }
        Propose(proposal);
        return ErrorCode.None;
    }

    /// <summary>The metadata says that a follower outside the ISR may not join it. That can commit the records that it lacks.</summary>
    public void OnFollowerIneligible(int replicaId, Instant now, WakeList wake)
    {
        using var held = _lock.EnterScope();
        if (_leader is { } leader && _log is { } log && leader.OnFollowerIneligible(replicaId, now)) OnLogChanged(log, leader, now, wake);
    }

    /// <summary>Returns true if compaction should remove no tombstone or marker now, because a replica is copying the log.</summary>
    public bool PostponesRemovals(Instant now)
    {
        using var held = _lock.EnterScope();
        bool servesRepair = _repairOffset >= 0 && now.MsSince(_repairReadAt) < PartitionLeader.CopyTimeoutMs;
        return servesRepair || _leader?.PostponesRemovals(now) == true;
    }

    /// <summary>Under the lock. A repair that only repeats its reads makes no progress, and must not postpone removals for ever.</summary>
    public void OnReadForRepair(long offset, int removalCount, Instant now)
    {
        if (offset <= _repairOffset && removalCount == _repairRemovalCount) return;
        _repairOffset = offset;
        _repairRemovalCount = removalCount;
        _repairReadAt = now;
    }

    /// <inheritdoc cref="LogRemovals.Covers"/>
    public bool CoversRemovals(long endOffset, int leaderEpoch)
    {
        using var held = _lock.EnterScope();
        return _log?.Covers(endOffset, leaderEpoch) != false;
    }

    /// <summary>Asks the controller to remove the followers that have been behind for too long from the in-sync replicas.</summary>
    public void RemoveLaggingReplicas(Instant now)
    {
        if (_leader is not { Replicas.Length: > 1 }) return;
        IsrProposal? proposal;
        using (_lock.EnterScope()) proposal = _leader?.TryProposeShrink(now);
        Propose(proposal);
    }

    /// <summary>The controller has responded to a proposal. Returns true if the same proposal must be sent again.</summary>
    public bool OnProposalResolved(IsrProposal proposal, IsrProposalResult result, Instant now, WakeList wake)
    {
        using var held = _lock.EnterScope();
        if (_leader is not { } leader || leader.LeaderEpoch != proposal.LeaderEpoch || _log is not { } log) return false;
        bool mustRepeat = leader.OnProposalResolved(proposal, result);
        if (leader.TryAdvanceHighWatermark(now)) OnLogChanged(log, leader, now, wake);
        return mustRepeat;
    }

    /// <summary>
    /// Appends what the leader has sent. Only for <see cref="PartitionWork"/>, which the partition runs. Returns the reason if not all of
    /// it is in the log. <paramref name="offset"/> is where the log ended when the records were requested: if it has changed since, they
    /// could leave a gap.
    /// </summary>
    public ErrorCode AppendReplicated(
        Span<BatchAppend> batches, long offset, int leaderEpoch, long leaderStart, Lane lane, out bool hasRolled)
    {
        hasRolled = false;
        if (!IsFollowing(leaderEpoch)) return ErrorCode.NotLeaderOrFollower;
        PartitionLog log = _log!;
        if (log.LogEndOffset != offset) return ErrorCode.OffsetOutOfRange;
        ref BatchAppend first = ref batches[0];
        bool isAllDeleted = log.LogStartOffset == log.LogEndOffset || leaderStart == log.LogEndOffset;
        bool startsInBatch = isAllDeleted
            && first.Header.BaseOffset < log.LogEndOffset && first.Header.LastOffset >= log.LogEndOffset;

        // After DeleteRecords, the leader's log can start inside a batch, and the leader sends that whole batch. The records before that
        // point are deleted anyway, so this log restarts at the base offset of the batch.
        if (startsInBatch) log.TruncateFullyAndStartAt(first.Header.BaseOffset, lane.NowMs);
        int segments = log.SegmentCount;
        int done = 0;
        while (done < batches.Length && (done == 0 || batches[done - 1].Error == ErrorCode.None))
        {
            int count = CountForOneAppend(batches[done..]);
            Write(batches.Slice(done, count), leaderEpoch, AppendOrigin.Replica, lane.NowMs, lane);
            done += count;
        }
        hasRolled = log.SegmentCount != segments;
        Traffic.OnReplicated(batches[..done]);
        return batches[done - 1].Error;
    }

    /// <summary>
    /// Lets a follower wait until its records are on the disk. Returns false if it need not wait. Then <see cref="AckWaiter.Error"/> is the
    /// result.
    /// </summary>
    public bool TryWaitForFlush(AckWaiter waiter, int leaderEpoch)
    {
        using var held = _lock.EnterScope();
        waiter.Error = !IsFollowing(leaderEpoch) ? ErrorCode.NotLeaderOrFollower
            : _log!.Directory.IsOffline ? ErrorCode.KafkaStorageError
            : ErrorCode.None;
        return waiter.Error == ErrorCode.None && _waiters.TryAdd(waiter, _log!);
    }

    /// <summary>Reports what was found when the log was opened.</summary>
    public void BeginRepair()
    {
        using var held = _lock.EnterScope();
        if (_log is { NeedsRepair: true }) Services.OnDamageFound?.Invoke(this);
    }

    /// <summary>Lets the followers hear at once that the log starts at another offset.</summary>
    public void WakeFollowers()
    {
        var wake = new WakeList();
        using (_lock.EnterScope()) _waiters.WakeFollowers(wake);
        wake.PostAll();
    }

    /// <summary>Lets the consumers that wait read again, because records have arrived from tiered storage.</summary>
    public void WakeConsumers()
    {
        var wake = new WakeList();
        using (_lock.EnterScope()) _waiters.OnVisibleBytes(int.MaxValue, wake);
        wake.PostAll();
    }

    /// <summary>
    /// The leader says which records are committed, and where its log starts. Returns true if the log of this replica starts at another
    /// offset now.
    /// </summary>
    public bool OnLeaderOffsets(int leaderEpoch, long highWatermark, long logStartOffset)
    {
        bool hasNewStart;
        WakeList? wake = null;
        using (_lock.EnterScope())
        {
            if (!IsFollowing(leaderEpoch)) return false;
            _leaderHighWatermark = highWatermark;
            HasReachedLeader |= _log!.LogEndOffset >= highWatermark;
            long before = _log.HighWatermark; // a truncation may have lowered it
            _log.UpdateHighWatermark(highWatermark);
            hasNewStart = _log.AdvanceLogStart(logStartOffset);
            if (_log.HighWatermark == before && before == _seenHighWatermark) return hasNewStart;
            int bytes = TakeVisibleBytes(_log);
            if (_waiters.HasConsumers) _waiters.OnVisibleBytes(bytes, wake = new WakeList());
        }
        wake?.PostAll();
        return hasNewStart;
    }

    /// <summary>Like <see cref="CheckLeader"/>, but also allows a replica that follows its leader.</summary>
    private ErrorCode CheckReplica(int currentLeaderEpoch = -1) =>
        _followedEpoch >= 0 && IsFollowing(_followedEpoch) && !_log!.Directory.IsOffline
            ? CompareEpochs(currentLeaderEpoch, _followedEpoch)
            : CheckLeader(currentLeaderEpoch);

    public bool IsFollowing(int leaderEpoch) => _followedEpoch == leaderEpoch && _leader is null && !_isRetired && _log is not null;

    private void Propose(IsrProposal? proposal)
    {
        if (proposal is not null) Services.OnIsrProposed?.Invoke(this, proposal);
    }
}
