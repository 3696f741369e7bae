using Sluice.Base;
using Sluice.Coordination.ShareStates;
using Sluice.Protocol.Errors;

namespace Sluice.Coordination.SharePartitions;

/// <summary>
/// Decides which member of a share group gets which records of a partition (KIP-932). Changes apply at once, and are stored afterwards.
/// Nothing is undone if a write fails: the next one repeats it. So the stored state is always one that this object has had, without its
/// locks, and a new leader can only deliver too much, never too little.
/// </summary>
internal sealed partial class SharePartition
{
    /// <summary>How far a batch may reach beyond the limit of locks. So the state fits into one record, however it is divided.</summary>
    private const int MaxOverhang = 16_384;

    private const string NotHeld = "The member does not hold some of the records. Their locks may have ended.";

    private readonly DeliveryWindow _window;
    private readonly int _stateEpoch;
    private readonly int _leaderEpoch;
    private long _lastRead = -1; // A strict fetch can end before the batch that it has read.

    /// <summary>Goes on with a stored state, which must have a start offset.</summary>
    public SharePartition(ShareState stored, DeliveryRules rules)
    {
        (_window, _stateEpoch, _leaderEpoch, Rules) = (new(stored.StartOffset), stored.StateEpoch, stored.LeaderEpoch, rules);
        foreach (StateBatch batch in stored.Batches)
        {
            foreach (ref DeliveryRange range in _window.Cut(batch.FirstOffset, Math.Min(batch.LastOffset, long.MaxValue - 1)))
            {
                range.State = batch.State > DeliveryState.Acquired ? batch.State : DeliveryState.Available;
                range.Deliveries = Math.Clamp(batch.DeliveryCount, (short)0, (short)(short.MaxValue - 1));
                range.DeliveredTogether = range.Count;
                range.IsRejected = range.Deliveries < rules.DeliveryLimit; // The reason is not stored.
                bool isExhausted = range.State == DeliveryState.Available && !range.IsRejected;
                if (isExhausted && rules is { KeepsExhausted: true, HasChosenLimit: true, HasDeadLetters: false })
                    (range.State, range.IsKept) = (DeliveryState.Archiving, true);
            }
        }
        Compact();
    }

    public DeliveryRules Rules { get; set; }

    public int StateEpoch => _stateEpoch;

    /// <summary>All records before this offset are done.</summary>
    public long StartOffset => _window.Start;

    /// <summary>The memory grows with this number.</summary>
    public int RangeCount => _window.Ranges.Length;

    /// <summary>True if <see cref="TakeChanges"/> has something to write.</summary>
    public bool HasChanges { get; private set; }

    /// <summary>When the first lock ends, or never if no member holds a record.</summary>
    public Instant NextLockEnd { get; private set; } = Instant.Never;

    /// <summary>Records with this many failed deliveries are divided, so that a bad one doesn't take its neighbours along.</summary>
    private int SuspectDeliveries => Math.Max(2, (Rules.DeliveryLimit + 1) / 2);

    /// <summary>Returns the first offset from this one on that can be acquired if the log has it, or null if too many are held.</summary>
    public long? FindAvailable(long from = 0)
    {
        foreach (ref readonly DeliveryRange range in _window.From(from))
        {
            if (range.State == DeliveryState.Available) return Math.Max(from, range.First);
        }
        return _window.End - _window.Start < Rules.MaxLocks ? _window.End : null;
    }

    /// <summary>
    /// Locks the available records of one batch of the log, as far as the fetch may have them. Returns false if it takes no further batch.
    /// Call <see cref="EndAcquisition"/> after the last one.
    /// </summary>
    public bool Acquire(Acquisition fetch, long first, long last)
    {
        long bound = _window.Start + Math.Min(last - _window.Start, (long)Rules.MaxLocks + MaxOverhang - 1);
        while (FindAvailable(first) is { } next && next <= bound)
        {
            DeliveryRange found = _window.From(next) is [var known, ..] ? known : new DeliveryRange(next, bound);
            if (found.Deliveries >= SuspectDeliveries)
                fetch.Bound ??= fetch.Count > 0 ? -1 : Math.Min(found.Last, next + SuspectsAtOnce(found) - 1);
            long end = Math.Min(Math.Min(found.Last, bound), Math.Min(fetch.Bound ?? bound, next + fetch.Room - 1));
            if (end < next) return false;
            ref DeliveryRange range = ref _window.Cut(next, end)[0];
            if (!range.IsBundled) (range.IsBundled, range.BeginsBundle) = (true, fetch.TryBeginBundle(next));
            (range.State, range.Member, range.LockEnd) = (DeliveryState.Acquired, fetch.Member, fetch.Now.PlusMs(Rules.LockMs));
            fetch.Add(next, end, ++range.Deliveries, range.BeginsBundle);
            (first, _lastRead) = (end + 1, Math.Max(_lastRead, bound));
        }
        return bound == last && (fetch.WantsBatch || IsInBundle(fetch, last + 1));
    }

    /// <summary>
    /// Archives the available ones among offsets that nobody is to get, because they were aborted or compacted away. This is a part of an
    /// acquisition.
    /// </summary>
    public void Skip(long first, long last)
    {
        foreach (ref DeliveryRange range in _window.Cut(first, last))
        {
            if (range.State == DeliveryState.Available) Settle(ref range, DeliveryState.Archived);
        }
        if (_window.Ranges is [{ IsDone: true }, ..]) _window.Compact(); // they must not count against the limit of locks
    }

    public void EndAcquisition() => Compact();

    /// <summary>
    /// Gives up the records that the log does not have any more, also those that members hold. Those stay that are to get a dead letter, or
    /// may still get one. Returns how many of the offsets were still waiting for a member.
    /// </summary>
    public long OnLogStart(long offset)
    {
        if (offset <= _window.Start) return 0;
        long missed = 0;
        foreach (ref DeliveryRange range in _window.Cut(0, offset - 1))
        {
            if (range.State == DeliveryState.Available) missed += range.Count;
            if (range.State == DeliveryState.Available || (range.State == DeliveryState.Acquired && !Rules.HasDeadLetters))
                Settle(ref range, DeliveryState.Archived);
        }
        Compact();
        return missed;
    }

    /// <summary>
    /// Applies all acknowledgements, which are sorted, or none. As in Kafka, offsets before the start are no error, and one may begin
    /// where the one before ends.
    /// </summary>
    public (ErrorCode Error, string? Message) Acknowledge(string member, ReadOnlySpan<Acknowledgement> acknowledgements, Instant now)
    {
        long notHeld = -1; // the last offset that these acknowledgements give up
        foreach (Acknowledgement one in acknowledgements)
        {
            if (one.Last < _window.Start) continue;
            if (FindRefusal(member, one) is { } refusal) return refusal;
            if (Math.Max(one.First, _window.Start) <= notHeld) return (ErrorCode.InvalidRecordState, NotHeld);
            if (one.Type != AcknowledgementType.Renew) notHeld = one.Last;
        }
        foreach ((long first, long last, AcknowledgementType type) in acknowledgements)
        {
            foreach (ref DeliveryRange range in _window.Cut(first, last))
            {
                if (type == AcknowledgementType.Renew) range.LockEnd = now.PlusMs(Rules.LockMs);
                else if (type == AcknowledgementType.Release) Release(ref range);
                else if (type == AcknowledgementType.Reject) Settle(ref range, FailedState, isRejected: true);
                else Settle(ref range, type == AcknowledgementType.Accept ? DeliveryState.Acknowledged : DeliveryState.Archived);
            }
        }
        Compact();
        return (ErrorCode.None, null);
    }

    /// <summary>Releases all records of a member whose session has ended.</summary>
    public void ReleaseAll(string member)
    {
        foreach (ref DeliveryRange range in _window.Ranges)
        {
            if (range.Member == member) Release(ref range);
        }
        Compact();
    }

    /// <summary>Releases the records whose locks have ended.</summary>
    public void Expire(Instant now)
    {
        foreach (ref DeliveryRange range in _window.Ranges)
        {
            if (range.Member is not null && range.LockEnd <= now) Release(ref range);
        }
        Compact();
    }

    /// <summary>Returns what has changed since the last call. If records are accepted in order, that is only the start offset.</summary>
    public ShareState TakeChanges()
    {
        List<StateBatch> changed = [];
        long done = 0;
        foreach (ref DeliveryRange range in _window.Ranges)
        {
            if (range.IsDone) done += range.Count;
            if (range.IsChanged && (range.IsDone || range.Stored.DeliveryCount > 0)) changed.Add(range.Stored);
            range.IsChanged = false;
        }
        HasChanges = false;
        return new ShareState(_stateEpoch, _leaderEpoch, _window.Start, (int)Math.Min(done, int.MaxValue), changed);
    }

    /// <summary>Makes the next write carry the whole state, because the stored one may lack some of it.</summary>
    public void MarkUnstored()
    {
        foreach (ref DeliveryRange range in _window.Ranges) range.IsChanged = true;
        HasChanges = true;
    }

    /// <summary>Returns true if the fetch has taken a part of a bundle again, and the rest begins at this offset.</summary>
    private bool IsInBundle(Acquisition fetch, long offset) =>
        !fetch.IsStrict && fetch.Ranges is [.., var taken] && taken.LastOffset + 1 == offset
        && _window.From(offset) is [{ State: DeliveryState.Available, IsBundled: true, BeginsBundle: false }, ..];

    /// <summary>Each further failure halves the number, and a record gets its last chance alone.</summary>
    private int SuspectsAtOnce(in DeliveryRange range) => range.Deliveries >= Rules.DeliveryLimit - 1
        ? 1
        : Math.Max(1, range.DeliveredTogether >> Math.Min(31, range.Deliveries - SuspectDeliveries + 1));

    private (ErrorCode, string)? FindRefusal(string member, Acknowledgement one)
    {
        if (one.Type == AcknowledgementType.Renew && !Rules.AllowsRenewal)
            return (ErrorCode.InvalidRecordState, "Locks can't be renewed, because the group has share.renew.acknowledge.enable=false.");
        bool isHeld = one.Last < _window.End;
        if (!isHeld && RangeCount > 0 && one.Last > _lastRead)
            return (ErrorCode.InvalidRequest, "This leader has not delivered some of the offsets.");
        foreach (ref readonly DeliveryRange range in _window.From(one.First))
        {
            if (range.First > one.Last) break;
            isHeld &= range.Member == member;
        }
        return isHeld ? null : (ErrorCode.InvalidRecordState, NotHeld);
    }

    private void Release(ref DeliveryRange range)
    {
        Settle(ref range, range.Deliveries >= Rules.DeliveryLimit ? FailedState : DeliveryState.Available);
        if (range.State == DeliveryState.Archived && Rules.KeepsExhausted) (range.State, range.IsKept) = (DeliveryState.Archiving, true);
    }

    private void Settle(ref DeliveryRange range, DeliveryState state, bool isRejected = false)
    {
        range.Settle(state);
        range.IsRejected = isRejected;
        HasChanges = true;
    }

    private void Compact()
    {
        _window.Compact();
        (NextLockEnd, AwaitsLetters) = (Instant.Never, false);
        foreach (ref DeliveryRange range in _window.Ranges)
        {
            AwaitsLetters |= range.State == DeliveryState.Archiving;
            if (range.Member is null) continue;
            NextLockEnd = Instant.Min(NextLockEnd, range.LockEnd);
            if (range.Deliveries <= SuspectDeliveries) range.DeliveredTogether = Math.Max(range.DeliveredTogether, range.Count);
        }
    }
}
