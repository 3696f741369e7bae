using Sluice.Base.Buffers;
using Sluice.Protocol.Errors;
using Sluice.Storage.Disks;
using Sluice.Storage.Indexes;
using Sluice.Storage.Remote;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Logs;

/// <summary>
/// Finds the bytes that a fetch returns. They are sent from the file and not copied here. Owned by the partition lock. The position of the
/// upper offset is remembered, because many consumers read up to the same high watermark or last stable offset.
/// </summary>
internal sealed class LogReader(LogState state)
{
    /// <summary>The most records that are loaded before a response begins. The others are loaded while it is sent.</summary>
    private const int MaxColdBytes = 1 << 20;

    private readonly PageCacheReader _guard = new();
    private LogSegment? _boundSegment;
    private long _boundVersion; // of the log
    private long _boundOffset;
    private int _boundPosition;

    public LogRead Read(long offset, int maxBytes, bool wholeFirstBatch, long upperOffset) =>
        Read(new ReadLimits(offset, maxBytes, wholeFirstBatch, upperOffset), mayWait: true, nowMs: 0);

    public LogRead ReadCached(long offset, int maxBytes, bool wholeFirstBatch, long upperOffset, long nowMs, ColdBytes? loaded) =>
        Read(new ReadLimits(offset, maxBytes, wholeFirstBatch, upperOffset, loaded), mayWait: false, nowMs);

    private LogRead Read(in ReadLimits limits, bool mayWait, long nowMs)
    {
        long offset = limits.Offset;
        if (state.Directory.IsOffline) return new LogRead(ErrorCode.KafkaStorageError);
        if (offset < state.LogStartOffset || offset > state.LogEndOffset) return new LogRead(ErrorCode.OffsetOutOfRange);
        long upper = Math.Min(limits.UpperOffset, state.LogEndOffset);
        if (offset >= upper) return default;
        if (offset < state.LocalStartOffset)
        {
            return CachedRemoteRead.TryRead(state, ref offset, limits.MaxBytes, limits.WholeFirstBatch, upper, out LogRead remote)
                ? remote
                : Read(limits with { Offset = offset }, mayWait, nowMs);
        }

        try
        {
            for (int i = state.Segments.FloorIndex(offset); i < state.Segments.Count; i++)
            {
                var segment = state.Segments[i];
                if (segment.BaseOffset >= upper) return default;
                if (segment.SizeBytes == 0) continue;
                LogRead read;
                if (mayWait ? TryRead(segment, i, limits with { UpperOffset = upper }, out read)
                    : TryReadCached(segment, i, limits with { UpperOffset = upper }, nowMs, out read)) return read;
            }

            return default;
        }
        catch (DiskException e)
        {
            state.OnReadFailed(e);
            return new LogRead(ErrorCode.KafkaStorageError);
        }
    }

    public bool TryCollectAborted(long fromOffset, long upperOffset, List<AbortedTxn> into)
    {
        try
        {
            for (int i = Math.Max(0, state.Segments.FloorIndex(fromOffset)); i < state.Segments.Count; i++)
            {
                var aborted = state.Segments[i].Aborted;
                if (aborted.Entries.Count > 0 && aborted.Collect(fromOffset, upperOffset, into)) return true;
            }

            return true;
        }
        catch (DiskException e)
        {
            state.Directory.TakeOffline(e);
            return false;
        }
    }

    private bool TryRead(LogSegment segment, int index, in ReadLimits limits, out LogRead read)
    {
        var lease = segment.Log.Acquire();
        int length = 0;
        try
        {
            read = default;
            if (!TryLocate(segment, lease, index, limits, out long position, out length))
            {
                if (position >= 0) read = new LogRead(ErrorCode.CorruptMessage);
                return position >= 0;
            }

            if (length > 0) read = new LogRead(new FileRegion(lease, position, length), state, segment.BaseOffset);
            return true;
        }
        finally
        {
            if (length == 0) lease.Dispose();
        }
    }

    /// <summary>
    /// Reads without waiting for the disk: index, headers and the first bytes must be in memory. If they are not, the result says what to
    /// load. So a consumer far behind does not delay appends, which need the same lock.
    /// </summary>
    private bool TryReadCached(LogSegment segment, int index, in ReadLimits limits, long nowMs, out LogRead read)
    {
        ColdBytes? loaded = limits.Loaded;
        loaded?.RestoreIndex(state, segment);
        var lease = segment.Offsets.Entries.IsAtHand ? segment.Log.TryAcquireOpen() : null;
        if (lease is null)
        {
            read = new LogRead(new ColdBytes(state, segment, loaded));
            return true;
        }

        bool isTaken = false;
        try
        {
            read = default;
            _guard.Begin(segment, lease, nowMs, loaded);
            bool isHere = TryLocate(segment, _guard, index, limits, out long position, out int length);
            int cached = _guard.ColdAt < 0 && length > 0 ? _guard.CachedBytes(position, length) : 0;
            if (_guard.ColdAt >= 0)
            {
                int wanted = Math.Clamp(limits.MaxBytes, 0, MaxColdBytes);
                read = new LogRead(new ColdBytes(state, segment, loaded, (_guard.ColdAt, _guard.ColdLength), wanted));
                return true;
            }

            if (!isHere)
            {
                if (position < 0) return false;
                read = segment.Damage.Knows((int)position)
                    ? new LogRead(ErrorCode.CorruptMessage)
                    : new LogRead(new ColdBytes(state, segment, loaded, (int)position));
                return true;
            }

            isTaken = length > 0;
            if (isTaken) read = new LogRead(new FileRegion(lease, position, length, cached), state, segment.BaseOffset);
            return true;
        }
        finally
        {
            if (!isTaken) lease.Dispose();
        }
    }

    /// <summary>
    /// Finds the bytes to return. Returns false if the segment has no batch with the offset: because it ends before (position −1), or
    /// because damaged bytes are in the way (their position). A length of 0 means that nothing can be returned: either no batch is below
    /// the upper offset (position −1), or the first one does not fit.
    /// </summary>
    private bool TryLocate(LogSegment segment, IFileSource file, int index, in ReadLimits limits, out long position, out int length)
    {
        position = -1;
        length = 0;
        if (!segment.TryFind(file, limits.Offset, out var first, out int damagedAt))
        {
            position = damagedAt;
            return false;
        }

        int end = EndPosition(segment, file, index, limits.UpperOffset, out damagedAt);
        if (damagedAt >= 0)
        {
            position = damagedAt;
            return false;
        }

        if (end <= first.Position) return true;
        position = first.Position;
        int limit = Math.Max(limits.MaxBytes, 0);
        if (first.Size <= limit || limits.WholeFirstBatch) length = Math.Min(end - first.Position, Math.Max(limit, first.Size));
        return true;
    }

    /// <summary>
    /// Returns the position at which the result must end: that of the batch with the upper offset, or the end of the segment. If damaged
    /// bytes are in the way, and it is not known yet where whole batches go on, <paramref name="unknownDamageAt"/> is their position.
    /// </summary>
    private int EndPosition(LogSegment segment, IFileSource file, int index, long upper, out int unknownDamageAt)
    {
        unknownDamageAt = -1;
        if (upper >= state.Segments.EndOffset(index, state.LogEndOffset)) return segment.SizeBytes;
        bool isRemembered = ReferenceEquals(_boundSegment, segment) && _boundOffset == upper && _boundVersion == state.Version;
        if (isRemembered) return _boundPosition;
        bool isFound = segment.TryFind(file, upper, out var batch, out int damagedAt);
        int position = isFound ? batch.Position : damagedAt >= 0 ? damagedAt : segment.SizeBytes;
        if (ReferenceEquals(file, _guard))
        {
            if (_guard.ColdAt >= 0) return position;
            if (damagedAt >= 0 && !isFound && !segment.Damage.Knows(damagedAt))
            {
                unknownDamageAt = damagedAt;
                return position;
            }
        }

        _boundSegment = segment;
        _boundVersion = state.Version;
        _boundOffset = upper;
        _boundPosition = position;
        return position;
    }

    private readonly record struct ReadLimits(long Offset, int MaxBytes, bool WholeFirstBatch, long UpperOffset, ColdBytes? Loaded = null);
}
