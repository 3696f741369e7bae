using Sluice.Base;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;
using Sluice.Storage.Producers;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Remote;

/// <summary>
/// Copies a closed segment to the store, from the offset at which the copies end. It checks all batches first, because the other replicas
/// will delete theirs, which may be the only undamaged ones.
/// </summary>
internal sealed class SegmentUpload
{
    private readonly RemoteLog _log;
    private readonly LogState _state;
    private readonly LogSegment _segment;
    private readonly SegmentView _view;
    private readonly Lineage _lineage;
    private readonly List<AbortedTxn> _aborted = [];
    private readonly long _version;
    private readonly long _from;
    private readonly long _end;

    private SegmentUpload(RemoteLog log, long from, long end)
    {
        (_log, _state, _from, _end) = (log, log.State, from, end);
        _view = new SegmentView(_state, _state.Segments.FloorIndex(from), logEnd: null);
        _segment = _view.Segment;
        _lineage = Lineage.Of(_state);
        _version = _state.Version;
        SegmentBytes = from == end ? 0 : _segment.SizeBytes;
    }

    public int SegmentBytes { get; }

    public long LogStartOffset => _lineage.StartOffset;

    /// <summary>The newest leader epoch that the log knows.</summary>
    public int LatestEpoch => _lineage.Epochs is [.., var last] ? last.Epoch : 0;

    /// <summary>True if the log was truncated, moved or closed, has deleted the segment, or copies nothing any more.</summary>
    private bool IsOutdated
    {
        get
        {
            using var held = _state.Lock.EnterScope();
            return _state.Version != _version || _state.IsClosed || _segment.Log.IsFinished || !_state.Settings.CopiesToRemote;
        }
    }

    /// <summary>Returns the offsets that are to be copied next, or null if none are ready. Under the lock.</summary>
    public static (long From, long End)? FindRange(LogState state, RemoteChain chain, long nowMs)
    {
        if (!MayCopy(state, chain)) return null;
        long from = Math.Max(chain.CopiedEnd, state.LogStartOffset);
        long local = state.LocalStartOffset;

        // After an unclean election, only the beginning of the last remote segment may count. A new replica needs the producers at the
        // offset where it goes on, and gets them from a segment without records.
        if (from < local) return chain.ReadableEnd >= local ? (local, local) : null;
        return FindRestOfSegment(state, from) is { } rest && CopyLag.IsOver(state, from, nowMs) ? rest : null;
    }

    /// <summary>Returns offsets that this replica has on its disk, and the store only in damaged segments. Under the lock.</summary>
    public static (long From, long End)? FindRepair(LogState state, RemoteChain chain) =>
        MayCopy(state, chain) && chain.FindDamage(Math.Max(state.LocalStartOffset, state.LogStartOffset)) is { } from
            ? FindRestOfSegment(state, from)
            : null;

    /// <summary>Returns null if there is nothing to copy.</summary>
    public static SegmentUpload? Begin(RemoteLog log, RemoteChain chain, bool isRepair, long nowMs)
    {
        using var held = log.State.Lock.EnterScope();
        if ((isRepair ? FindRepair(log.State, chain) : FindRange(log.State, chain, nowMs)) is not var (from, end)) return null;
        var upload = new SegmentUpload(log, from, end);
        return new LogReader(log.State).TryCollectAborted(from, end, upload._aborted) ? upload : null;
    }

    /// <summary>
    /// Returns false if the copy is not wanted any more, or must wait for a producer snapshot. <paramref name="name"/> is set before the
    /// store is changed, so that the caller can delete what a failure leaves.
    /// </summary>
    public bool TryWrite(ObjectAuthor author, Func<bool> isLeader, ref SegmentName? name)
    {
        try
        {
            if (ProducerSnapshots.ReadIfValid(_state, _end) is not { } producers)
            {
                using (_state.Lock.EnterScope()) _log.WantedSnapshot = _end;
                return false;
            }

            using FileLease file = _segment.Log.Acquire();
            ChunkEntry[] chunks = Scan(file);
            byte[] trailer = new SegmentTrailer(chunks, [.. _aborted], Array.FindAll(_lineage.Epochs, one => one.StartOffset < _end))
                .Write(producers);
            if (trailer.Length > SegmentName.MaxTrailerBytes)
                throw new IOException($"The segment at offset {_from} has too many producers and transactions. Lower segment.bytes.");
            name = Name(author, chunks, trailer.Length);
            using var content = new UploadStream(file, SegmentBytes - name.RecordBytes, name.RecordBytes, trailer, isLeader);
            _log.Objects.Write(name, content);
            return isLeader() && !IsOutdated;
        }
        catch (Exception failure) when (failure is IOException or DiskException)
        {
            if (IsOutdated || !isLeader()) return false;
            throw;
        }
    }

    private static bool MayCopy(LogState state, RemoteChain chain) =>
        state.Settings.CopiesToRemote && !state.IsClosed && chain.LogVersion == state.Version;

    private static (long From, long End)? FindRestOfSegment(LogState state, long from)
    {
        int next = state.Segments.FloorIndex(from) + 1;
        bool isStable = next < state.Segments.Count && state.Segments[next].BaseOffset <= state.LastStableOffset;
        return isStable ? (from, state.Segments[next].BaseOffset) : null;
    }

    private SegmentName Name(ObjectAuthor author, ChunkEntry[] chunks, int trailerBytes)
    {
        int recordBytes = chunks.Sum(static one => one.Bytes);
        long largestMs = chunks.Select(static one => one.MaxTimestampMs).DefaultIfEmpty(-1).Max();
        return new SegmentName
        {
            BaseOffset = _from,
            EndOffset = _end,
            Author = author,
            LastEpoch = _lineage.EpochAt(_end - 1),
            LargestTimestampMs = largestMs >= 0 ? largestMs : _segment.ModifiedMs,
            RecordBytes = recordBytes,
            TotalBytes = (long)recordBytes + trailerBytes,
            Attempt = (uint)_state.Directory.Random.Next(),
        };
    }

    /// <summary>Divides the batches into chunks.</summary>
    private ChunkEntry[] Scan(FileLease file)
    {
        List<ChunkEntry> chunks = [];
        using var batches = new SoundBatches(file, _view, position: 0, _view.BaseOffset);
        var chunk = new ChunkEntry(_from, 0, 0, -1, 0);
        while (_from < _end && batches.MoveNext() && !HasMetDamage(batches))
        {
            BatchEntry batch = batches.Current;
            if (batch.LastOffset < _from) continue;
            if (chunk.Bytes > 0 && batch.Size > ChunkEntry.TargetBytes - chunk.Bytes)
            {
                chunks.Add(chunk);
                chunk = new ChunkEntry(chunk.EndOffset, chunk.Position + chunk.Bytes, 0, -1, 0);
            }

            chunk = new ChunkEntry(
                batch.LastOffset + 1, chunk.Position, chunk.Bytes + batch.Size, Math.Max(chunk.MaxTimestampMs, batch.MaxTimestampMs),
                Crc32C.Append(chunk.Checksum, batches.Bytes));
        }

        bool isDamaged = HasMetDamage(batches);
        bool isPending;
        using (_state.Lock.EnterScope())
        {
            if (isDamaged && _segment.Health == SegmentHealth.Sound) _state.Damage.Suspect(_segment);
            isPending = _segment.Health == SegmentHealth.Suspect || _state.Damage.Ranges.Within(_from, _end).Length > 0;
        }

        if (isDamaged || isPending)
        {
            throw new IOException(
                $"The records at offset {chunk.EndOffset} in {_state.Path} are damaged or missing, so they are not copied "
                + "until they are repaired.");
        }

        return chunk.Bytes == 0 ? [] : [.. chunks, chunk];
    }

    /// <summary>Damage before the first offset to copy does not matter.</summary>
    private bool HasMetDamage(SoundBatches batches) => batches.Faults is [.., var last] && last.EndOffset > _from;
}
