using Sluice.Base;

namespace Sluice.Replication.Isr;

/// <summary>
/// Decides for the leader of one partition: how far the log is committed, and which followers are in sync. It does no I/O and has no lock;
/// the lock of the partition protects it.
/// <para>Within one leader epoch, the high watermark never goes back. It never passes the end of the log of an in-sync replica, and it does
/// not move while there are fewer in-sync replicas than <c>min.insync.replicas</c> or than the partition has replicas, whichever is less
/// (KIP-966).</para>
/// </summary>
public sealed class PartitionLeader
{
    private readonly int _localId;
    private readonly bool _flushBeforeAck;
    private PartitionAssignment _assignment;
    private FollowerState[] _followers = [];

    /// <summary>
    /// Creates the leader of a partition. <paramref name="log"/> describes its log at this moment. If <paramref name="flushBeforeAck"/> is
    /// true (<c>sluice.log.flush.before.ack</c>), the leader's own records count for the high watermark only after they are flushed.
    /// </summary>
    public PartitionLeader(int localId, bool flushBeforeAck, PartitionAssignment assignment, in LeaderLogState log, Instant now)
    {
        _localId = localId;
        _flushBeforeAck = flushBeforeAck;
        _assignment = assignment;
        LogEndOffset = log.LogEndOffset;
        FlushedEndOffset = log.FlushedEndOffset;
        HighWatermark = log.HighWatermark;
        Adopt(assignment, newEpoch: true, now);
    }

    /// <summary>The current leader epoch.</summary>
    public int LeaderEpoch => _assignment.LeaderEpoch;

    /// <summary>The version of the partition's state that the leader knows.</summary>
    public int PartitionEpoch => _assignment.PartitionEpoch;

    /// <summary>The assigned replicas.</summary>
    public int[] Replicas => _assignment.Replicas;

    /// <summary>The end of the log when this leader epoch began. A follower must have all records below it to become in-sync.</summary>
    public long EpochStartOffset { get; private set; }

    /// <summary>The end of the leader's log.</summary>
    public long LogEndOffset { get; private set; }

    /// <summary>All records of the leader below this offset are on disk.</summary>
    public long FlushedEndOffset { get; private set; }

    /// <summary>All records below this offset are committed.</summary>
    public long HighWatermark { get; private set; }

    /// <summary>The setting <c>min.insync.replicas</c>.</summary>
    public int MinInSyncReplicas { get; set; } = 1;

    /// <summary>The setting <c>replica.lag.time.max.ms</c>.</summary>
    public long LagMaxMs { get; set; } = 30_000;

    /// <summary>The in-sync replicas.</summary>
    public InSyncReplicas InSync { get; } = new();

    /// <summary>The number of in-sync replicas that are necessary to commit records (KIP-966).</summary>
    public int EffectiveMinIsr => Math.Min(MinInSyncReplicas, _assignment.Replicas.Length);

    /// <summary>False if there are too few in-sync replicas to commit records.</summary>
    public bool HasEnoughInSync => InSync.Committed.Length >= EffectiveMinIsr;

    /// <summary>
    /// Applies a newer state of the partition while this node stays the leader. Returns false if the state is not newer. This ends a
    /// pending proposal. With a new leader epoch, the progress of the followers is unknown again. Call
    /// <see cref="TryAdvanceHighWatermark"/> afterwards.
    /// </summary>
    public bool Update(PartitionAssignment assignment, Instant now)
    {
        if (assignment.PartitionEpoch <= _assignment.PartitionEpoch || assignment.LeaderEpoch < _assignment.LeaderEpoch) return false;
        Adopt(assignment, assignment.LeaderEpoch != _assignment.LeaderEpoch, now);
        return true;
    }

    /// <summary>Called after the leader has appended records. Returns true if the high watermark has moved.</summary>
    public bool OnAppended(long logEndOffset, Instant now)
    {
        Check.That(logEndOffset >= LogEndOffset);
        LogEndOffset = logEndOffset;
        return (!_flushBeforeAck || FlushedEndOffset == logEndOffset) && TryAdvanceHighWatermark(now);
    }

    /// <summary>Called after the leader has flushed its log. Returns true if the high watermark has moved.</summary>
    public bool OnFlushed(long flushedEndOffset, Instant now)
    {
        if (flushedEndOffset <= FlushedEndOffset) return false;
        Check.That(flushedEndOffset <= LogEndOffset);
        FlushedEndOffset = flushedEndOffset;
        return _flushBeforeAck && TryAdvanceHighWatermark(now);
    }

    /// <summary>
    /// Called when a follower fetches records, which shows how far its log is. <paramref name="advanced"/> is true if the high watermark
    /// has moved. Call <see cref="TryProposeExpand"/> afterwards.
    /// </summary>
    public ReplicaFetchOutcome OnFollowerFetch(in ReplicaFetch fetch, Instant now, out bool advanced)
    {
        advanced = false;
        FollowerState? follower = Find(fetch.ReplicaId);
        if (follower is null) return ReplicaFetchOutcome.NotAReplica;
        if (fetch.FetchOffset > LogEndOffset) return ReplicaFetchOutcome.OutOfRange;
        follower.OnFetch(fetch, LogEndOffset, now);
        advanced = TryAdvanceHighWatermark(now);
        return ReplicaFetchOutcome.Accepted;
    }

    /// <summary>
    /// Moves the high watermark to the offset that all in-sync replicas have reached. Replicas that are about to become in-sync count, too.
    /// Returns true if it has moved.
    /// </summary>
    public bool TryAdvanceHighWatermark(Instant now)
    {
        if (!HasEnoughInSync) return false;
        long end = _flushBeforeAck ? FlushedEndOffset : LogEndOffset;
        foreach (FollowerState follower in _followers)
        {
            bool counts = InSync.MayContain(follower.Id)
                || (follower.IsEligible && follower.IsCaughtUp(LogEndOffset, now, LagMaxMs));
            if (counts && follower.LogEndOffset < end) end = follower.LogEndOffset;
        }

        if (end <= HighWatermark) return false;
        HighWatermark = end;
        return true;
    }

    /// <summary>
    /// Finds the in-sync follower among <paramref name="candidates"/> that a consumer can read from this offset on, and that has the most
    /// records (KIP-392). Returns null if there is none.
    /// </summary>
    public int? FindReadReplica(ReadOnlySpan<int> candidates, long offset)
    {
        FollowerState? best = null;
        foreach (FollowerState follower in _followers)
        {
            bool isReadable = follower.LogStartOffset <= offset && offset <= follower.LogEndOffset
                && candidates.Contains(follower.Id) && Array.IndexOf(_assignment.Isr, follower.Id) >= 0;
            if (isReadable && (best is null || follower.LogEndOffset > best.LogEndOffset)) best = follower;
        }

        return best?.Id;
    }

    /// <summary>
    /// Returns the offset below which no replica on a living broker has records, or −1 if a follower has not said yet where its log starts.
    /// </summary>
    public long FindLowWatermark(long ownStartOffset, Func<int, bool> isAlive)
    {
        long low = ownStartOffset;
        foreach (FollowerState follower in _followers)
        {
            if (follower.LogStartOffset < low && isAlive(follower.Id)) low = follower.LogStartOffset;
        }

        return low;
    }

    /// <summary>Proposes to add a follower to the in-sync replicas if it has caught up. Otherwise returns null.</summary>
    public IsrProposal? TryProposeExpand(int replicaId)
    {
        if (InSync.IsPending || InSync.MayContain(replicaId)) return null;
        FollowerState? follower = Find(replicaId);
        if (follower is null || !follower.IsEligible) return null;
        if (follower.LogEndOffset < HighWatermark || follower.LogEndOffset < EpochStartOffset) return null;
        return Propose(InSync.With(replicaId));
    }

    /// <summary>
    /// Proposes to remove the in-sync replicas that have been behind for longer than <see cref="LagMaxMs"/>. Returns null if there are
    /// none.
    /// </summary>
    public IsrProposal? TryProposeShrink(Instant now)
    {
        if (InSync.IsPending) return null;
        int lagging = 0;
        foreach (int id in InSync.Committed) lagging += IsLagging(id, now) ? 1 : 0;
        if (lagging == 0) return null;
        var left = new int[InSync.Committed.Length - lagging];
        int next = 0;
        foreach (int id in InSync.Committed)
        {
            if (!IsLagging(id, now)) left[next++] = id;
        }

        return Propose(left);
    }

    /// <summary>
    /// After an unclean election, proposes the same in-sync replicas, by which the leader reports that it has recovered (KIP-704).
    /// </summary>
    public IsrProposal? TryProposeRecovered() =>
        _assignment.IsRecovering && !InSync.IsPending ? Propose(InSync.Committed.ToArray()) : null;

    /// <summary>
    /// Called with the controller's response to a proposal. Returns true if the caller must send the same proposal again. Call
    /// <see cref="TryAdvanceHighWatermark"/> afterwards.
    /// <para>An accepted proposal takes effect only when it arrives with the metadata. The response can overtake an earlier change of
    /// <see cref="MinInSyncReplicas"/>. The leader would then commit records without replicas that the controller keeps eligible.</para>
    /// </summary>
    public bool OnProposalResolved(IsrProposal proposal, IsrProposalResult result)
    {
        // The metadata has already ended this proposal. Another one may be pending, and the controller may have accepted that.
        if (proposal.PartitionEpoch != _assignment.PartitionEpoch) return false;
        if (result == IsrProposalResult.Unchanged) InSync.RollBack();
        return result == IsrProposalResult.Retry && InSync.IsPending;
    }

    private bool IsLagging(int id, Instant now)
    {
        if (id == _localId) return false;
        FollowerState? follower = Find(id);
        return follower is null || !follower.IsCaughtUp(LogEndOffset, now, LagMaxMs);
    }

    private IsrProposal Propose(int[] isr)
    {
        InSync.Propose(isr);
        var epochs = new long[isr.Length];
        for (int i = 0; i < isr.Length; i++) epochs[i] = isr[i] == _localId ? -1 : Find(isr[i])?.BrokerEpoch ?? -1;
        return new IsrProposal(_assignment.LeaderEpoch, _assignment.PartitionEpoch, isr, epochs);
    }

    private FollowerState? Find(int id)
    {
        foreach (FollowerState follower in _followers)
        {
            if (follower.Id == id) return follower;
        }

        return null;
    }

    private void Adopt(PartitionAssignment assignment, bool newEpoch, Instant now)
    {
        int others = 0;
        foreach (int id in assignment.Replicas) others += id == _localId ? 0 : 1;
        var followers = new FollowerState[others];
        int next = 0;
        foreach (int id in assignment.Replicas)
        {
            if (id == _localId) continue;
            FollowerState? known = Find(id);
            FollowerState follower = known ?? new FollowerState(id);
            bool isInSync = Array.IndexOf(assignment.Isr, id) >= 0;
            if (newEpoch || known is null) follower.Restart(isInSync, now);
            else if (!isInSync && InSync.Committed.Contains(id)) follower.OnRemoved();
            followers[next++] = follower;
        }

        _followers = followers;
        _assignment = assignment;
        InSync.Commit(assignment.Isr);
        if (newEpoch) EpochStartOffset = LogEndOffset;
    }
}
