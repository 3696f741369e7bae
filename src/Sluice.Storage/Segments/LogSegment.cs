using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Protocol.Records;
using Sluice.Storage.Disks;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;

namespace Sluice.Storage.Segments;

/// <summary>
/// One segment of a log: a file with batches in ascending order, and the indexes for it. The last segment is the active one: its indexes
/// stay in memory and grow, and space is reserved for it. When it ends, its files get their exact length. Files are opened when they are
/// needed. Owned by the log's partition lock.
/// </summary>
internal sealed class LogSegment
{
    private readonly string _directory;
    private readonly IndexBudget _budget;
    private readonly SpareSpace _spare = new();
    private long _maxTimestampMs = -1;
    private long _offsetOfMaxTimestamp;
    private bool _timestampsLoaded;
    private bool _isTimestampConfirmed;
    private long _missedTimestampMs = -1; // the largest timestamp of all batches, if the time index did not agree with them
    private bool _truncated;
    private bool _isReplaced;
    private long _firstTimestampMs = -1;
    private int _bytesSinceEntry;
    private RecentBytes _recent;
    private bool _isReleased;

    public LogSegment(LogDirectory log, string directory, long baseOffset, in SegmentFound found)
    {
        _directory = directory;
        Damage = new DamagedPlaces(baseOffset);
        _budget = log.IndexBudget;
        _budget.OnSegmentOpened();
        BaseOffset = baseOffset;
        _offsetOfMaxTimestamp = baseOffset;
        SizeBytes = (int)Math.Clamp(found.LogBytes, 0, int.MaxValue);
        ModifiedMs = found.ModifiedMs;
        CreatedMs = found.ModifiedMs;
        Log = log.Files.Use(PathOf(SegmentFiles.Log), log);
        Offsets = new OffsetIndex(Entries(log, SegmentFiles.OffsetIndex, OffsetIndex.EntrySize, found.OffsetIndexBytes), baseOffset);
        Times = new TimeIndex(Entries(log, SegmentFiles.TimeIndex, TimeIndex.EntrySize, found.TimeIndexBytes), baseOffset);
        Aborted = new TransactionIndex(
            Entries(log, SegmentFiles.TransactionIndex, TransactionIndex.EntrySize, found.TransactionIndexBytes));
        _timestampsLoaded = _isTimestampConfirmed = SizeBytes == 0;
        _recent = new RecentBytes(SizeBytes);
    }

    public long BaseOffset { get; }

    /// <summary>The bytes that count. The file may be longer while an append is being written or after one has failed.</summary>
    public int SizeBytes { get; set; }

    public long CreatedMs { get; init; }

    public long ModifiedMs { get; private set; }

    /// <summary>True after compaction or a move has put another segment in the place of this one.</summary>
    public bool IsReplaced
    {
        get => Volatile.Read(ref _isReplaced);
        set => Volatile.Write(ref _isReplaced, value);
    }

    /// <summary>The size of the larger index.</summary>
    public long IndexBytes =>
        Math.Max((long)Offsets.Entries.Count * OffsetIndex.EntrySize, (long)Times.Entries.Count * TimeIndex.EntrySize);

    public LeasedFile Log { get; }

    public OffsetIndex Offsets { get; }

    public TimeIndex Times { get; }

    public TransactionIndex Aborted { get; }

    public DamagedPlaces Damage { get; }

    /// <summary>Creates the files of a new, empty segment. Old files with these names are deleted.</summary>
    public static LogSegment Create(LogDirectory log, string directory, long baseOffset, long nowMs)
    {
        foreach (string suffix in (ReadOnlySpan<string>)
            [SegmentFiles.Log, SegmentFiles.OffsetIndex, SegmentFiles.TimeIndex, SegmentFiles.TransactionIndex])
        {
            log.Disk.DeleteFile(SegmentFiles.Path(directory, baseOffset, suffix));
        }

        log.Disk.Open(SegmentFiles.Path(directory, baseOffset, SegmentFiles.Log), DiskOpenMode.CreateNew).Dispose();
        var segment = new LogSegment(log, directory, baseOffset, SegmentFound.Empty(nowMs)) { CreatedMs = nowMs };
        segment.Activate();
        return segment;
    }

    /// <summary>Loads the indexes and keeps them in memory, because the segment is the last one now.</summary>
    public void Activate()
    {
        Offsets.Entries.Pin();
        Times.Entries.Pin();
        Aborted.Entries.Pin();
    }

    /// <summary>Writes at the end. Nothing counts before <see cref="Advance"/>.</summary>
    public void Write(ReadOnlySpan<NativeSlice> slices, int bytes, int written, int segmentBytes)
    {
        LoadTimestamps();
        using var lease = Log.Acquire();
        long end = (long)SizeBytes + written + bytes;
        _spare.Reach(lease.File, lease.Directory!, SizeBytes, end, segmentBytes);
        lease.File.WriteAt((long)SizeBytes + written, slices);
    }

    /// <summary>Adds a batch that is written to the size and to the indexes.</summary>
    public void Advance(int size, long lastOffset, long maxTimestampMs, int indexIntervalBytes)
    {
        if (SizeBytes == 0) _firstTimestampMs = maxTimestampMs;
        if (maxTimestampMs > _maxTimestampMs)
        {
            _maxTimestampMs = maxTimestampMs;
            _offsetOfMaxTimestamp = lastOffset;
        }

        if (_bytesSinceEntry > indexIntervalBytes)
        {
            Offsets.Append(lastOffset, SizeBytes);
            Times.MaybeAppend(_maxTimestampMs, _offsetOfMaxTimestamp);
            _bytesSinceEntry = 0;
        }

        _bytesSinceEntry += size;
        SizeBytes += size;
    }

    /// <summary>
    /// Leaves damaged bytes in the segment. An index entry leads readers to <paramref name="nextOffset"/>, the first one behind the bytes.
    /// </summary>
    public void PassOver(int bytes, long? nextOffset)
    {
        SizeBytes += bytes;
        if (nextOffset is not { } offset) return;
        Offsets.Append(offset, SizeBytes);
        _bytesSinceEntry = 0;
    }

    public void Touched(long nowMs)
    {
        ModifiedMs = nowMs;
        _recent.OnAppended(nowMs, SizeBytes);
    }

    /// <summary>Returns the position from which everything was appended so recently that it is in the page cache.</summary>
    public long RecentFrom(long nowMs) => _recent.From(nowMs - ModifiedMs);

    /// <summary>Ends the file with the last batch, and frees the space behind it.</summary>
    public void CutBack()
    {
        using var lease = Log.Acquire();
        lease.File.Truncate(SizeBytes);
        _spare.Gone();
    }

    /// <summary>Notes that a killed process may have reserved space, which must be freed when the segment ends.</summary>
    public void MayHaveSpare() => _spare.MayBeThere();

    /// <summary>Frees the space that was reserved.</summary>
    public void CutSpare()
    {
        if (_spare.IsBehind(SizeBytes)) CutBack();
    }

    /// <summary>Returns true if <paramref name="batches"/> more index entries might fill an index.</summary>
    public bool IsNearlyFull(int batches, int indexBytes) => Times.Entries.Count + batches >= (indexBytes / TimeIndex.EntrySize) - 1;

    /// <summary>Returns the largest timestamp and the last offset of the batch that has it, or −1 if no record has a timestamp.</summary>
    public (long TimestampMs, long Offset) MaxTimestamp()
    {
        LoadTimestamps();
        return (_maxTimestampMs, _offsetOfMaxTimestamp);
    }

    /// <summary>
    /// Returns the time that matters for retention: the largest timestamp, or the time of the last change if no record has one.
    /// </summary>
    public long LargestTimestampMs()
    {
        LoadTimestamps();
        long largestMs = Math.Max(_maxTimestampMs, _missedTimestampMs);
        return largestMs >= 0 ? largestMs : ModifiedMs;
    }

    /// <summary>
    /// Compares the largest timestamp with the batches, once, if it was taken from the time index, which has no checksum. Usually that
    /// reads only the last batches. Returns false if it had to correct <see cref="LargestTimestampMs"/>. Called by the log's writer.
    /// </summary>
    public bool ConfirmLargestTimestamp()
    {
        if (_isTimestampConfirmed) return true;
        LoadTimestamps();
        using var lease = Log.Acquire();
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(lease, Math.Clamp(Offsets.PositionFor(_offsetOfMaxTimestamp), 0, SizeBytes), SizeBytes, buffer);
        long foundMs = -1;
        while (scan.MoveNext()) foundMs = Math.Max(foundMs, scan.Current.MaxTimestampMs);
        if (foundMs != _maxTimestampMs || scan.Position != SizeBytes)
        {
            // The damage may also be in a batch, whose timestamp must not keep the segment for ever.
            using var batches = new SegmentBatches(lease, BaseOffset, 0, SizeBytes, checkSums: true);
            while (batches.MoveNext()) _missedTimestampMs = Math.Max(_missedTimestampMs, batches.Current.MaxTimestampMs);
        }

        _isTimestampConfirmed = true;
        return _missedTimestampMs <= _maxTimestampMs;
    }

    /// <summary>Returns the timestamp of the first batch, or −1.</summary>
    public long FirstTimestampMs()
    {
        if (_firstTimestampMs < 0 && SizeBytes > 0) LoadFirstTimestamp();
        return _firstTimestampMs;
    }

    /// <summary>Finds the first batch whose last offset is not below <paramref name="offset"/>.</summary>
    public bool TryFind(IFileSource file, long offset, out BatchEntry found) => TryFind(file, offset, out found, out _);

    /// <summary>
    /// Finds the first batch whose last offset is not below <paramref name="offset"/>. Returns false if the segment ends before, or if
    /// damaged bytes come before the offset; then <paramref name="damagedAt"/> is their position, else −1.
    /// </summary>
    public bool TryFind(IFileSource file, long offset, out BatchEntry found, out int damagedAt)
    {
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        return new BatchSearch(this, file, buffer).TryFind(offset, out found, out damagedAt);
    }

    /// <summary>
    /// Returns the positions around damaged bytes to which index entries lead. Whole batches begin there, unless the index is damaged, too.
    /// </summary>
    public (int Before, int Behind) Around(int position)
    {
        int behind = Offsets.PositionBehind(position);
        return (Math.Clamp(Offsets.PositionBefore(position), 0, position), behind > position && behind < SizeBytes ? behind : SizeBytes);
    }

    /// <summary>
    /// Finds the offset behind the last batch; in an empty segment that is the base offset. Returns false if the file does not end with a
    /// whole batch.
    /// </summary>
    public bool TryReadNextOffset(out long next)
    {
        next = BaseOffset;
        if (SizeBytes == 0) return true;
        using var lease = Log.Acquire();
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(lease, Math.Clamp(Offsets.Last().Position, 0, SizeBytes), SizeBytes, buffer);
        while (scan.MoveNext())
        {
            if (scan.Current.LastOffset < next) return false;
            next = scan.Current.LastOffset + 1;
        }

        return scan.Position == SizeBytes && next > BaseOffset;
    }

    /// <summary>Returns the offset behind the last batch but one, or the base offset if there is no such batch.</summary>
    public long ReadEndBeforeLastBatch()
    {
        using var lease = Log.Acquire();
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(lease, 0, SizeBytes, buffer);
        long end = BaseOffset;
        while (scan.MoveNext() && scan.Position < SizeBytes) end = scan.Current.LastOffset + 1;
        return end;
    }

    /// <summary>
    /// Finds where to cut the segment so that <paramref name="offset"/> and what follows goes, and loads its indexes: it is, or becomes,
    /// the active one. Then follow <see cref="ApplyCut"/> under the lock and <see cref="CutFiles"/>.
    /// </summary>
    public SegmentCut FindCut(long offset)
    {
        Activate();
        Aborted.Entries.Load();
        using var lease = Log.Acquire();
        if (TryFind(lease, offset, out BatchEntry batch, out int damagedAt))
            return new SegmentCut(offset, batch.Position, Math.Min(batch.BaseOffset, offset));
        return damagedAt >= 0
            ? new SegmentCut(offset, damagedAt, EndOffsetBefore(lease, damagedAt))
            : new SegmentCut(offset, SizeBytes, offset);
    }

    private long EndOffsetBefore(IFileSource file, int position)
    {
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(file, 0, position, buffer);
        long end = BaseOffset;
        while (scan.MoveNext()) end = scan.Current.LastOffset + 1;
        return end;
    }

    /// <summary>Readers see nothing behind the cut any more.</summary>
    public void ApplyCut(SegmentCut cut)
    {
        Offsets.TruncateTo(cut.Offset);
        Times.TruncateTo(cut.Offset);
        Aborted.TruncateTo(cut.Offset);
        SizeBytes = cut.SizeBytes;
        Damage.Clear();
        _bytesSinceEntry = 0;
        if (SizeBytes == 0) _firstTimestampMs = -1;
        _timestampsLoaded = _isTimestampConfirmed = SizeBytes == 0;
        _missedTimestampMs = -1;
        _truncated = true;
        _maxTimestampMs = -1;
        _offsetOfMaxTimestamp = BaseOffset;
    }

    /// <summary>Cuts the log file and flushes it, so that what is appended from now on never meets what was cut.</summary>
    public void CutFiles()
    {
        if (Aborted.Entries.Exists) Aborted.Entries.Save();
        CutBack();
        using var lease = Log.Acquire();
        lease.File.Flush();
        LoadTimestamps(); // now, because readers must not wait for the disk under the partition's lock
    }

    /// <summary>Adds the last time entry. <see cref="Save"/> and <see cref="Deactivate"/> then make it a sealed segment.</summary>
    public void End()
    {
        LoadTimestamps();
        Times.MaybeAppend(_maxTimestampMs, _offsetOfMaxTimestamp);
    }

    /// <summary>
    /// Saves the indexes and frees reserved space. It only changes files, so others may read the segment at the same time.
    /// </summary>
    public void Save()
    {
        SaveIndexes();
        CutSpare();
    }

    /// <summary>Saves the offset index and the time index.</summary>
    public void SaveIndexes()
    {
        Offsets.Entries.Save();
        Times.Entries.Save();
    }

    /// <summary>Allows the indexes to be dropped from memory, because the segment is not the last one any more.</summary>
    public void Deactivate()
    {
        Offsets.Entries.Unpin();
        Times.Entries.Unpin();
        Aborted.Entries.Unpin();
    }

    /// <summary>Gives all files their exact length and content, as a clean stop must leave them.</summary>
    public void Finish()
    {
        End();
        Save();
    }

    /// <summary>
    /// Does the same as <see cref="Finish"/>, durably. After a crash in between there is no offset index, so that the next start rebuilds
    /// all of them.
    /// </summary>
    public void FinishDurably(IDisk disk)
    {
        Times.MaybeAppend(_maxTimestampMs, _offsetOfMaxTimestamp);
        Times.Entries.Save();
        foreach (var entries in (ReadOnlySpan<IndexEntries>)[Times.Entries, Aborted.Entries])
        {
            if (!entries.Exists) continue;
            using var file = disk.Open(entries.Path, DiskOpenMode.ReadWrite);
            file.Flush();
        }

        Offsets.Entries.SaveAtomically();
    }

    /// <summary>Returns false if an index is missing or cannot be right. Then the segment must be recovered.</summary>
    public bool HasItsIndexes() => Offsets.Entries.Exists && (Times.Entries.Exists || SizeBytes == 0) && AreIndexesSmall
        && (!Aborted.Entries.Exists || Aborted.IsSane(BaseOffset));

    /// <summary>
    /// False if an index is larger than half of the segment. Every entry stands for a batch of at least twice its size, except for the last
    /// entry of the time index. To load such a file might need more memory than there is.
    /// </summary>
    private bool AreIndexesSmall =>
        Math.Max(IndexBytes, (long)Aborted.Entries.Count * TransactionIndex.EntrySize) <= (SizeBytes / 2) + TimeIndex.EntrySize;

    /// <summary>Removes all entries of the indexes, to rebuild them.</summary>
    public void ResetIndexes()
    {
        Offsets.Entries.Clear();
        Times.Entries.Clear();
        Aborted.Entries.Clear();
        Activate();
        if (Aborted.Entries.Exists) Aborted.Entries.Save();

        SizeBytes = 0;
        _bytesSinceEntry = 0;
        _firstTimestampMs = -1;
        _maxTimestampMs = -1;
        _offsetOfMaxTimestamp = BaseOffset;
        _timestampsLoaded = _isTimestampConfirmed = true;
    }

    /// <summary>Closes the files and frees memory.</summary>
    public void Release()
    {
        Log.Dispose();
        Offsets.Entries.Release();
        Times.Entries.Release();
        Aborted.Entries.Release();
        if (_isReleased) return;
        _isReleased = true;
        _budget.OnSegmentReleased();
    }

    /// <summary>Notes the new paths after the directory or the files were renamed.</summary>
    /// <param name="directory">The directory.</param>
    /// <param name="stage">What the names of the files have behind the usual suffix.</param>
    public void MovedTo(string directory, string stage = "")
    {
        Log.RenamedTo(SegmentFiles.Path(directory, BaseOffset, SegmentFiles.Log + stage));
        Offsets.Entries.Path = SegmentFiles.Path(directory, BaseOffset, SegmentFiles.OffsetIndex + stage);
        Times.Entries.Path = SegmentFiles.Path(directory, BaseOffset, SegmentFiles.TimeIndex + stage);
        Aborted.Entries.Path = SegmentFiles.Path(directory, BaseOffset, SegmentFiles.TransactionIndex + stage);
    }

    private IndexEntries Entries(LogDirectory log, string suffix, int entrySize, long length) =>
        new(log.Disk, log.IndexBudget, PathOf(suffix), entrySize, length)
        {
            OffsetField = suffix switch
            {
                SegmentFiles.OffsetIndex => OffsetIndex.OffsetField,
                SegmentFiles.TimeIndex => TimeIndex.OffsetField,
                _ => -1,
            },
        };

    private string PathOf(string suffix) => SegmentFiles.Path(_directory, BaseOffset, suffix);

    private void LoadFirstTimestamp()
    {
        using var lease = Log.Acquire();
        Span<byte> header = stackalloc byte[RecordBatchHeader.Size];
        var scan = new BatchScan(lease, 0, SizeBytes, header);
        if (scan.MoveNext()) _firstTimestampMs = scan.Current.MaxTimestampMs;
    }

    /// <summary>
    /// Finds the largest timestamp. Normally it is that of the last time index entry. After a truncation, or if the index is missing, the
    /// batches behind that entry are read, too.
    /// </summary>
    private void LoadTimestamps()
    {
        if (_timestampsLoaded) return;
        (_maxTimestampMs, _offsetOfMaxTimestamp) = Times.Last();
        _timestampsLoaded = true;
        if (SizeBytes == 0 || (_maxTimestampMs >= 0 && !_truncated)) return; // a power cut can leave an empty index
        using var lease = Log.Acquire();
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(lease, Math.Clamp(Offsets.PositionFor(_offsetOfMaxTimestamp), 0, SizeBytes), SizeBytes, buffer);
        while (scan.MoveNext())
        {
            if (scan.Current.MaxTimestampMs <= _maxTimestampMs) continue;
            _maxTimestampMs = scan.Current.MaxTimestampMs;
            _offsetOfMaxTimestamp = scan.Current.LastOffset;
        }
    }
}
