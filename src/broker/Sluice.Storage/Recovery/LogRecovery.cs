using Sluice.Base;
using Sluice.Protocol.Records;
using Sluice.Storage.Corruption;
using Sluice.Storage.Logs;
using Sluice.Storage.Producers;
using Sluice.Storage.Segments;
using static Sluice.Storage.Recovery.RecoveryRules;

namespace Sluice.Storage.Recovery;

/// <summary>
/// Carries out the rules for overlaps, segments, scans and the end of a log, and loads its producers. After a clean shutdown it reads only
/// the end of the last segment. What it removes or finds damaged is added to <see cref="LogState.RecoveryLosses"/>.
/// </summary>
internal sealed class LogRecovery(LogState state, LogFacts facts, long epochsEnd, long nowMs)
{
    private const int SmallIndexEntries = 512;
    private readonly SegmentList _segments = state.Segments;
    private readonly bool _isRestored = facts.Origin == Origin.Restored;
    private long _recoveryPoint = facts.FlushedEnd;

    /// <summary>The base offset of the segment from which the log was scanned to its end, if that was necessary.</summary>
    public long? ScannedFrom { get; private set; }

    /// <summary>
    /// Offsets below this one were given to records that were flushed, or that consumers saw. A clean shutdown flushes everything. If the
    /// high watermark is above its recovery point, it did not find the folder, which may end with a torn batch, as after a crash.
    /// </summary>
    private long KnownEnd => facts.IsClean && _recoveryPoint > 0 ? _recoveryPoint : Math.Max(_recoveryPoint, facts.Opening.HighWatermark);

    /// <summary>Sets the log end, and the recovery point if it flushes.</summary>
    public void Run()
    {
        long lastBase = _segments.Count > 0 ? _segments.Active.BaseOffset : 0;

        // No checkpoint knows a restored folder, but each roll and each clean shutdown has left a snapshot in it.
        if (_isRestored) _recoveryPoint = Math.Max(lastBase, ProducerSnapshots.FindNewest(state, facts.Snapshots));
        RemoveOverlaps();
        bool wasClosed = facts.IsClean && (facts.RecoveryPoint <= 0 || facts.RecoveryPoint >= lastBase);
        for (int i = 0; i < _segments.Count && ScannedFrom is null; i++)
        {
            RecoveryAction action = Decide(SegmentRules, (DescribeStage(i, wasClosed), Look: Look.Unread),
                known => known with { Look = Inspect(i) });
            if (action == RecoveryAction.Reindex) Reindex(i);
            if (action == RecoveryAction.Scan) ScanFrom(i);
        }

        Trace trace = DescribeTrace();
        Reach reach = state.LogEndOffset < _recoveryPoint ? Reach.Less : Reach.AllFlushed;
        RecoveryAction skip = Decide(EndRules, (state.LogEndOffset >= KnownEnd ? Reach.All : reach, trace, facts.Replicas));
        if (skip != RecoveryAction.Keep) SkipTo(skip == RecoveryAction.SkipToKnownEnd ? KnownEnd : _recoveryPoint, trace);
        if (_segments.Count > 0) state.Activate(_segments.Active);
    }

    /// <summary>Replaces all segments by an empty one. That comes first, because a log without any segment counts as lost.</summary>
    public void BeginAt(long start)
    {
        int old = _segments.Count;
        state.AddSegment(start, nowMs);
        if (old > 0) state.Directory.Disk.SyncDirectory(state.Path);
        Remove(0, old, RecoveryLossKind.Removed);
        state.LogEndOffset = start;
        state.Producers.Clear();
    }

    /// <summary>If nothing was scanned: removes the snapshots that nobody needs, and loads the producers.</summary>
    public void LoadProducersAtEnd()
    {
        for (int i = facts.Snapshots.Count - 1; i >= 0; i--)
        {
            bool isLast = i == facts.Snapshots.Count - 1 && facts.Snapshots[i] > _segments.Active.BaseOffset;
            if (isLast || _segments.HasBase(facts.Snapshots[i])) continue;
            ProducerSnapshots.Delete(state, facts.Snapshots[i]);
            facts.Snapshots.RemoveAt(i);
        }

        bool hasSnapshot = LoadProducers(state.Producers, state.LogEndOffset) == state.LogEndOffset;
        if (facts.IsClean && hasSnapshot && state.RecoveryLosses.Count == 0) state.AsOpened = OpenedLog.Of(state);
    }

    /// <summary>Prepares the states of producers as they were before an offset. Returns the offset from which it has replayed.</summary>
    private long LoadProducers(ProducerStates producers, long offset)
    {
        long start = Math.Min(offset, Math.Max(state.LogStartOffset, _segments.Count > 0 ? _segments[0].BaseOffset : 0));
        long from = ProducerSnapshots.Load(state, producers, facts.Snapshots, start, offset);
        ProducerReplay.Run(state, producers, from, offset);
        return from;
    }

    /// <summary>After a scan: replaces the snapshots of the run before, except at a base or a resume point, by one at the end.</summary>
    public void RenewSnapshots(long end)
    {
        bool isThere = end == _segments.Active.BaseOffset;
        foreach (long offset in facts.Snapshots)
        {
            bool isNeeded = offset == end || offset == state.ResumePoints.PreparedOffset || _segments.HasBase(offset);
            if (isNeeded || offset <= ScannedFrom) continue;
            // On ext4 with discard, to free the block of a file may cost more than the whole recovery of a small log.
            bool isReused = !isThere && ProducerSnapshots.Has(state, offset, state.Producers);
            if (isReused) ProducerSnapshots.Rename(state, offset, end);
            else ProducerSnapshots.Delete(state, offset);
            isThere |= isReused;
        }

        if (!isThere) ProducerSnapshots.Write(state, end, state.Producers);
    }

    private void RemoveOverlaps()
    {
        for (int i = 1; i < _segments.Count - 1; i++)
        {
            (LogSegment before, LogSegment segment) = (_segments[i - 1], _segments[i]);
            RecoveryAction action = Decide(OverlapRules, (DescribeSign(before, segment), Overlap: Overlap.Unread),
                known => known with { Overlap = ReadOverlap(before, segment) });
            if (action == RecoveryAction.Delete) state.DeleteSegment(i--);
            if (action == RecoveryAction.SetAside) Remove(i--, 1, RecoveryLossKind.Covered);
        }
    }

    /// <summary>If the inventory lists the border, an overlap is corruption. A segment that is put back alone has no indexes.</summary>
    private Sign DescribeSign(LogSegment before, LogSegment segment)
    {
        if (before.Listed is { } listed && before.SizeBytes <= listed.SizeBytes && listed.EndOffset == segment.BaseOffset) return Sign.None;
        if (segment is { SizeBytes: 0, Listed: null } or { SizeBytes: RecordBatchHeader.Size }) return Sign.Filler;
        return MayHaveGaps(0) && (ShowsOverlap(before, segment) || !segment.HasItsIndexes()) ? Sign.Stray : Sign.None;
    }

    private static bool ShowsOverlap(LogSegment before, LogSegment segment) =>
        Math.Max(before.Offsets.Last().Offset, before.Times.Last().Offset) >= segment.BaseOffset
        || (before.Listed?.EndOffset > segment.BaseOffset && segment.Listed is null);

    private Overlap ReadOverlap(LogSegment before, LogSegment segment)
    {
        if (LogFacts.ReadTail(before, segment.BaseOffset, out long end) != Tail.Beyond) return Overlap.None;
        if (end > _segments.Active.BaseOffset) return Overlap.Unconfirmed; // compaction never merges the active segment
        bool isConfirmed = ShowsOverlap(before, segment) || before.ReadEndBeforeLastBatch() >= segment.BaseOffset;
        return isConfirmed ? Overlap.Confirmed : Overlap.Unconfirmed;
    }

    private Stage DescribeStage(int index, bool wasClosed)
    {
        if (index == _segments.Count - 1) return wasClosed ? Stage.Closed : Stage.Open;

        // With a flush before each acknowledgement, the checkpoint may be from before the roll. Then only the inventory shows that the
        // indexes were flushed, too.
        long end = _segments[index + 1].BaseOffset;
        bool mayLackIndexes = end == facts.RecoveryPoint && _segments[index] is { Listed: null, SizeBytes: > 0 }
            && state.Settings.FlushBeforeAck && state.Directory.HadInventories;
        if (!wasClosed && (end > facts.RecoveryPoint || mayLackIndexes)) return Stage.Open;
        return _segments[index].Health == SegmentHealth.Suspect ? Stage.SealedAndSuspect : Stage.Sealed;
    }

    /// <summary>Reads the last batch only if the next segment doesn't bound it. An intact active segment sets the log end.</summary>
    private Look Inspect(int index)
    {
        LogSegment segment = _segments[index];
        if (!segment.HasItsIndexes()) return Look.Unusable;
        if (segment != _segments.Active && _segments[index + 1].BaseOffset - segment.BaseOffset <= int.MaxValue) return Look.Intact;

        // The search for the end needs the last entry, and the open log needs all. A large index may yet turn out to be useless.
        if (segment == _segments.Active && segment.Offsets.Entries.Count <= SmallIndexEntries) segment.Offsets.Entries.Load();
        if (!segment.TryReadNextOffset(out long end) || end - 1 - segment.BaseOffset > int.MaxValue) return Look.Unusable;
        if (segment != _segments.Active) return Look.Intact;
        if (facts.RecoveryPoint > 0 && end > facts.RecoveryPoint) return Look.PastRecoveryPoint;
        if (end > Math.Max(facts.LogStartOffset, _segments[0].BaseOffset) && !facts.Snapshots.Contains(end)) return Look.LacksSnapshot;
        state.LogEndOffset = end;
        return Look.Intact;
    }

    private void Reindex(int index)
    {
        (LogSegment segment, long next) = (_segments[index], _segments[index + 1].BaseOffset);
        ProducerStates producers = state.Directory.CreateProducerStates();
        LoadProducers(producers, segment.BaseOffset);

        // No later start looks into this segment unless the offset index is missing: it goes first and comes back last.
        state.Directory.Disk.DeleteFile(segment.Offsets.Entries.Path);
        state.Directory.Disk.SyncDirectory(state.Path);
        var scan = new SegmentRecovery(state, segment, producers)
        {
            FlushedEnd = next, KnownEnd = next, OffsetLimit = next, MayHaveGaps = MayHaveGaps(next), EpochsEnd = epochsEnd,
        };
        scan.Run();
        if (scan.Overflow is { } first) SegmentSplit.MoveEnd(state, index, first);
        segment.FinishDurably(state.Directory.Disk);
        segment.Deactivate();
        producers.Release();
    }

    private void ScanFrom(int first)
    {
        long from = _segments[first].BaseOffset;
        ScannedFrom = state.IndexedEnd = from;

        // The scan makes the later snapshots anew. This one is flushed with the first records of its segment, which may have failed.
        bool mayHaveFailedFlush = facts is { Opening.FlushesRecovered: true, IsClean: false } && facts.RecoveryPoint <= from;
        if (mayHaveFailedFlush && facts.Snapshots.Contains(from) && ProducerSnapshots.IsValid(state, from))
            ProducerSnapshots.WriteAgain(state, from);
        bool mustFlush = _isRestored; // the next start does not know that it was restored
        for (int i = first; i < _segments.Count; i++)
        {
            SegmentRecovery scan = ScanSegment(i, i == first ? BeginScan(_segments[i]) : null);
            if (DecideAfterScan(i, scan) == RecoveryAction.SetAside)
                Remove(i + 1, _segments.FloorIndex(scan.NextOffset - 1) - i, RecoveryLossKind.Covered);
            RecoveryAction action = DecideAfterScan(i, scan);
            Check.That(action != RecoveryAction.SetAside);
            if (action == RecoveryAction.Fill)
                ReportMissing(_segments[i], _segments[i + 1].BaseOffset, state.Epochs.EpochAt(_segments[i + 1].BaseOffset - 1));
            if (i + 1 == _segments.Count && state.Directory.Space.IsShort) break; // the active indexes can stay in memory
            _segments[i].End();
            _segments[i].SaveIndexes();
            if (action == RecoveryAction.Truncate) Remove(i + 1, _segments.Count - i - 1, RecoveryLossKind.Removed);
            mustFlush |= action == RecoveryAction.Flush;
            if (i + 1 < _segments.Count) LeaveSegment(_segments[i], scan, _segments[i + 1].BaseOffset);
        }

        if (!mustFlush) return;
        FlushScanned();
        (state.IndexedEnd, state.RecoveryPoint) = (_segments.Active.BaseOffset, state.LogEndOffset);
    }

    /// <summary>Loads the producers as they were where the scan begins. Returns the last batch before a resume point.</summary>
    private BatchEntry? BeginScan(LogSegment segment)
    {
        ResumePoint listed = facts.Inventory.ResumePoint.GetValueOrDefault();
        bool hasPoint = facts.Inventory.ResumePoint?.BaseOffset == segment.BaseOffset;
        bool hasDoubts = segment.Health != SegmentHealth.Sound || facts.Inventory.HasDoubts;
        BatchEntry? lastKept = null;
        Point Compare() => (lastKept = state.ResumePoints.TryLoad(segment, listed)) is null ? Point.Outdated : Point.Intact;

        RecoveryAction action = Decide(ResumeRules, (Point: hasPoint ? Point.Unread : Point.None, facts.Shutdown, facts.Origin, hasDoubts),
            known => known with { Point = Compare() });
        if (action == RecoveryAction.Resume) state.ResumePoints.Resume(segment, listed, lastKept!.Value);
        else LoadProducers(state.Producers, segment.BaseOffset);
        return lastKept;
    }

    /// <summary>Reads a segment from its first byte, or after <paramref name="lastKept"/>, and moves the log end to its end.</summary>
    private SegmentRecovery ScanSegment(int index, BatchEntry? lastKept)
    {
        LogSegment segment = _segments[index];
        var scan = new SegmentRecovery(state, segment, state.Producers, lastKept)
        {
            FlushedEnd = facts.IsClean ? long.MaxValue : _recoveryPoint,
            UntornEnd = facts.Shutdown == Shutdown.Killed ? facts.Opening.HighWatermark : 0,
            HasOtherReplicas = facts.Replicas == Replicas.Several,
            EpochsEnd = epochsEnd,
            IsRestored = _isRestored,
            DistrustsGaps = facts.Opening.DistrustsGaps && segment.BaseOffset >= state.CleanerOffset,
            FlushesRest = facts.Opening.FlushesRecovered,
            KnownEnd = _segments.EndOffset(index, KnownEnd),
            MayHaveGaps = MayHaveGaps(segment.BaseOffset),
        };
        scan.Run();
        state.LogEndOffset = scan.NextOffset;
        if (scan.Overflow is { } first) SegmentSplit.MoveEnd(state, index, first);
        return scan;
    }

    /// <summary>Only the next snapshot knows of the batches that were deleted, or that a repair has left out.</summary>
    private void LeaveSegment(LogSegment segment, SegmentRecovery scan, long next)
    {
        bool isDeleted = next > scan.NextOffset && next <= facts.LogStartOffset;
        bool isLeftOut = scan.HasFiller && next == scan.NextOffset && ProducerSnapshots.IsValid(state, next);
        if (scan.Overflow is null && (isDeleted || isLeftOut)) ProducerSnapshots.Load(state, state.Producers, facts.Snapshots, next, next);
        segment.CutSpare();
        segment.Deactivate();
        ProducerSnapshots.Write(state, next, state.Producers);
    }

    private RecoveryAction DecideAfterScan(int index, SegmentRecovery scan)
    {
        long nextBase = scan.Overflow is null ? _segments.EndOffset(index, scan.NextOffset) : scan.NextOffset;
        Next next = nextBase < scan.NextOffset ? Next.Within : Next.Continues;
        if (nextBase > scan.NextOffset) next = nextBase <= facts.LogStartOffset ? Next.AfterDeleted : Next.AfterGap;
        bool mayBeCompacted = facts.Opening.DistrustsGaps ? nextBase <= state.CleanerOffset : scan.HasGaps || MayHaveGaps(nextBase);

        // A clean shutdown has flushed more than an outdated checkpoint says. A truncation would let appends follow the damaged bytes.
        bool wasFlushed = scan.NextOffset < facts.FlushedEnd || scan.EndsWithDamage;
        return Decide(ScanRules, (next, facts.Origin, scan.WasCut, wasFlushed, mayBeCompacted));
    }

    private bool MayHaveGaps(long offset) =>
        state.Settings.IsCompact || _isRestored || (state.CleanerOffset > 0 && offset <= state.CleanerOffset);

    private Trace DescribeTrace()
    {
        if (_segments.Count == 0) return Trace.NoSegment;
        if (state.RecoveryLosses.Exists(loss => loss.Kind == RecoveryLossKind.DamagedAndKept && loss.EndOffset == KnownEnd))
            return Trace.CorruptBytes;
        bool isProven = facts.Inventory.FlushedEnd > state.LogEndOffset || (facts.IsClean && facts.Snapshots.Contains(_recoveryPoint));
        return isProven ? Trace.Proof : Trace.None;
    }

    /// <summary>Begins a new segment after offsets that were given to records, so that they are not used again.</summary>
    private void SkipTo(long end, Trace trace)
    {
        Check.That(state.LogEndOffset < end);
        if (trace == Trace.NoSegment && state.Damage.IsTracked)
        {
            state.LogEndOffset = Math.Max(facts.LogStartOffset, state.Epochs.Entries is [var first, ..] ? first.StartOffset : 0);
            if (state.LogEndOffset < end) state.AddSegment(state.LogEndOffset, nowMs);
        }

        bool isMissing = trace != Trace.CorruptBytes && state.LogEndOffset < end;
        if (isMissing && _segments.Count > 0 && _segments.Active.SizeBytes > 0)
        {
            // The gap gets a segment of its own, which the missing file replaces if somebody puts it back.
            FlushScanned();
            state.AddSegment(state.LogEndOffset, nowMs);
        }

        if (isMissing) ReportMissing(_segments.Count > 0 ? _segments.Active : null, end, state.Epochs.LatestEpoch);
        if (_segments.Count > 0) FlushScanned();
        LoadProducers(state.Producers, end);
        ProducerSnapshots.Write(state, end, state.Producers);
        state.AddSegment(end, nowMs);
        state.CleanerOffset = 0; // it may be that of a newer log, whose older copy this is
        state.LogEndOffset = state.IndexedEnd = state.RecoveryPoint = end;
    }

    /// <summary>
    /// Reports that the offsets from the log end on are missing. In a restored folder, a batch without records takes them. Otherwise a
    /// consumer would wait there until somebody writes a record, and a later start could take the gap for the trace of a power cut.
    /// </summary>
    private void ReportMissing(LogSegment? last, long end, int epoch)
    {
        if (_isRestored && state.RecoveryLosses is [.., { Kind: RecoveryLossKind.DamagedAndKept } known] && known.EndOffset == end) return;
        state.RecoveryLosses.Add(new RecoveryLoss(RecoveryLossKind.Missing, state.LogEndOffset, end, 0));
        if (!_isRestored || last is null || end - last.BaseOffset > int.MaxValue) return;
        Span<byte> batch = stackalloc byte[RecordBatchHeader.Size];
        RebuiltSegment.WriteFiller(batch, state.LogEndOffset, end, epoch, RecordBatchHeader.NoTimestamp);
        last.Activate();
        using (FileLease file = last.Log.Acquire()) file.File.WriteAt(last.SizeBytes, batch);
        last.Advance(batch.Length, end - 1, RecordBatchHeader.NoTimestamp, state.Settings.IndexIntervalBytes);
    }

    /// <summary>Makes what was scanned durable. A later start, perhaps with other settings, could take its gaps for a torn end.</summary>
    private void FlushScanned()
    {
        _segments.Active.Activate();
        _segments.Active.Finish();
        _segments.Active.Deactivate();
        int first = Math.Max(0, _segments.FloorIndex(ScannedFrom ?? long.MaxValue));
        for (int i = first; i < _segments.Count; i++) LogClose.Flush(state, _segments[i]);
        state.Directory.Disk.SyncDirectory(state.Path);
    }

    /// <summary>Removes some segments, the last one first. What they hold is lost, unless they are only covered by another.</summary>
    private void Remove(int index, int count, RecoveryLossKind kind)
    {
        for (int i = index; i < index + count; i++)
        {
            LogSegment segment = _segments[i];
            if (segment.SizeBytes == 0) continue;

            // A loss begins with the first offset that is gone without a trace and was not reported yet.
            long reported = Math.Max(state.LogEndOffset, state.RecoveryLosses is [.., var last] ? last.EndOffset : 0);
            long first = kind == RecoveryLossKind.Covered ? segment.BaseOffset : Math.Min(segment.BaseOffset, reported);
            long end = segment.TryReadNextOffset(out long next) ? next : segment.BaseOffset;
            state.RecoveryLosses.Add(new RecoveryLoss(kind, first, end, segment.SizeBytes));
            string path = SegmentFiles.Path(state.Path, segment.BaseOffset, SegmentFiles.Log);
            if (kind == RecoveryLossKind.Covered) state.Directory.Disk.Rename(path, path + SegmentFiles.Covered);
        }

        for (int i = index + count - 1; i >= index; i--) state.DeleteSegment(i);

        // Otherwise, another power cut could bring them back after records that were written since.
        if (count > 0) state.Directory.Disk.SyncDirectory(state.Path);
    }
}
