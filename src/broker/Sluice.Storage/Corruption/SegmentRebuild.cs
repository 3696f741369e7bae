using Sluice.Protocol.Records;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Compaction;
using Sluice.Storage.Disks;
using Sluice.Storage.Epochs;
using Sluice.Storage.Logs;
using Sluice.Storage.Producers;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Corruption;

/// <summary>
/// Makes a sealed segment again, from its own sound batches and from those of other replicas, and swaps it in as compaction does. The
/// damaged files stay until then. The log's writer begins it and replaces the segment. All else runs on another lane, in short steps, while
/// the log is in use.
/// </summary>
internal sealed class SegmentRebuild : IDisposable
{
    private const int StepBytes = 1 << 20;

    private readonly SegmentView _old;
    private readonly DamagedRange[] _ranges;
    private readonly DamagedRange[] _faults;
    private readonly DamagedRange[] _shifted;
    private readonly LostMarkers _lostMarkers;
    private readonly List<(EpochEntry Entry, long EndOffset)> _otherEpochs = []; // where fetched batches contradict the log's epochs
    private readonly bool _isCompacted;
    private readonly ProducerStates _producers;
    private readonly IEnumerator<RebuildStep> _work;
    private RebuiltSegment? _new;
    private PeerBatches? _answer;
    private long? _lostTo;
    private long _doneTo; // the new segment has all that it will get below this offset

    /// <summary>For the log's writer. Throws <see cref="DiskException"/>.</summary>
    internal SegmentRebuild(LogState state, int index)
    {
        using (state.Lock.EnterScope())
        {
            _old = new SegmentView(state, index, logEnd: null);
            (_ranges, _faults) = (state.Damage.Ranges.Within(_old.BaseOffset, EndOffset), _old.Segment.Damage.Faults);
            _shifted = state.Damage.Shifted;
            _isCompacted = state.Settings.IsCompact || state.CleanerOffset > _old.BaseOffset;
        }

        _lostMarkers = new LostMarkers(_old);
        _producers = LogTruncation.LoadProducers(state, _old.BaseOffset);
        _doneTo = _old.BaseOffset;
        _work = Run().GetEnumerator();
    }

    /// <summary>The offset behind the segment.</summary>
    public long EndOffset => _old.EndOffset;

    /// <summary>The offsets that are needed next, after <see cref="RebuildStep.NeedsRecords"/>.</summary>
    public DamagedRange Wanted { get; private set; }

    /// <summary>True if the own records among the wanted ones may have wrong offsets, which the new segment would hide for good.</summary>
    public bool MayBeShifted => _shifted.Within(Wanted.FirstOffset, Wanted.EndOffset).Length > 0;

    /// <summary>The offsets that were given up, here or by the replica that was asked for them.</summary>
    public List<DamagedRange> Lost { get; } = [];

    /// <inheritdoc cref="LostMarkers.Unknown"/>
    public IReadOnlyCollection<long> UnknownTransactions => _lostMarkers.Unknown;

    /// <summary>False if the segment's offsets are only in doubt.</summary>
    public bool WasDamaged => _faults.Length > 0 || Array.Exists(_ranges, static range => range.IsCertain);

    /// <summary>True if fetched records and the rest of the log were compacted differently, so that the rest must be fetched too.</summary>
    public bool IsMixed { get; set; }

    /// <summary>Why it was abandoned, if an operator has to do something about that.</summary>
    public string? Problem { get; private set; }

    /// <summary>One empty file may stand for many lost segments. Then the rest of its offsets go to another one.</summary>
    private bool IsFull => _new?.Files.Segment.SizeBytes > Math.Max(_old.State.Settings.SegmentBytes, _old.Segment.Listed?.SizeBytes ?? 0)
        && _doneTo >= _old.State.LogStartOffset && _ranges is [.., { IsCertain: true } last] && last.FirstOffset <= _doneTo;

    /// <summary>Then markers may be left out. A filler tells a recovery so, also in a compacted log, where a gap says nothing.</summary>
    private bool HasDeletedFault => Array.Exists(_faults, fault => fault.IsCertain && fault.FirstOffset < _old.State.LogStartOffset);

    /// <summary>Does the next piece of work. Waits for the disk.</summary>
    public RebuildStep Advance()
    {
        using (_old.State.Lock.EnterScope())
        {
            if (!_old.IsCurrent || _old.State.Directory.IsOffline) return RebuildStep.Abandoned;
        }

        try
        {
            if (_old.State.Directory.IsBelowReserve) throw new CompactionException("there is no room for the repaired segment");
            _old.State.Directory.Space.OnWritten(StepBytes);
            return _work.MoveNext() ? _work.Current : RebuildStep.Abandoned;
        }
        catch (Exception failure) when (failure is CompactionException or DiskException { IsLackOfSpace: true })
        {
            Problem = failure.Message;
        }
        catch (DiskException failure)
        {
            _old.State.OnFileFailed(failure);
        }

        return RebuildStep.Abandoned;
    }

    /// <summary>Answers with what another replica has sent. Returns false if that is of no use.</summary>
    /// <param name="records">Its batches from the first wanted offset on.</param>
    /// <param name="believesGaps">True to believe a gap in a log that is not compacted, because no replica has more.</param>
    /// <param name="committedEnd">Its high watermark, if it is in sync. Below that, it knows better where epochs begin.</param>
    public bool Offer(ReadOnlyMemory<byte> records, bool believesGaps, long committedEnd)
    {
        // The border between two ranges may come from a damaged offset, so a batch may cross it.
        DamagedRange wanted = Wanted with { EndOffset = EndOfWanted(_ranges) };
        LogState state = _old.State;
        int epochBefore, epochBehind;
        long lowest = _new is { Files.Segment.SizeBytes: 0 } ? _new.NextOffset : _doneTo;
        using (state.Lock.EnterScope())
        {
            // A segment that stands for a lost one may begin at the log start, and that may lie within a batch.
            if (_new is null && _old.Segment == state.Segments[0] && !state.BeginsRemotely) lowest = Math.Max(0, EndOffset - int.MaxValue);
            epochBefore = state.Epochs.EpochAt(Wanted.FirstOffset - 1);
            epochBehind = state.Epochs.EpochAt(EndOfWanted(state.Damage.Ranges));
            committedEnd = Math.Min(committedEnd, state.HighWatermark); // above it, the epochs must show where the logs diverge
        }

        if (_otherEpochs is [.., var last] && last.EndOffset >= Wanted.FirstOffset) epochBefore = last.Entry.Epoch;
        _answer = PeerBatches.Select(records, wanted, lowest, _old.EpochAt, IsBelieved, believesGaps || _isCompacted);
        return _answer is not null;

        bool IsBelieved(BatchEntry batch) => batch.LeaderEpoch == epochBehind
            || (batch.LastOffset < committedEnd && batch.LeaderEpoch >= epochBefore && batch.LeaderEpoch < epochBehind);
    }

    /// <summary>Answers that no replica has the offsets up to one. Those that are not certain to be damaged stay as they are.</summary>
    public void GiveUp(long endOffset) => _lostTo = Math.Clamp(endOffset, Wanted.FirstOffset + 1, Wanted.EndOffset);

    /// <summary>Writer: puts the new segment in the place of the old one. Returns false if the log has changed too much for that.</summary>
    public bool Replace(long nowMs)
    {
        (LogState state, RebuiltSegment rebuilt) = (_old.State, _new!);
        if (!_old.IsCurrent || state.Directory.IsOffline) return false;
        try
        {
            if (!rebuilt.Files.IsThere())
            {
                _old.Suspect();
                return false;
            }

            using CleanedSegment files = rebuilt.Files;
            _new = null;
            foreach (var (entry, endOffset) in _otherEpochs) EpochReplay.Correct(state, entry, endOffset);
            bool canBeMixed = _isCompacted && Lost.Count == 0;
            bool differsFromSource = IsMixed || IsCompactedDifferently(files.Segment);
            IsMixed = canBeMixed && differsFromSource;
            DoubtWhatChanges();
            if (!ProducerSnapshots.IsValid(state, _doneTo))
            {
                ProducerSnapshots.Write(state, _doneTo, _producers);
                LogClose.FlushFile(state, SegmentFiles.Path(state.Path, _doneTo, SegmentFiles.ProducerSnapshot));
            }
            files.HasRemovals = _isCompacted && files.Segment.SizeBytes != (_old.Segment.Listed?.SizeBytes ?? _old.SizeBytes);
            if (files.HasRemovals) LeftoversFile.BeforeRepair(state, Math.Min(_doneTo, state.HighWatermark));
            if (_doneTo < EndOffset) SplitOffRest(nowMs);
            return SegmentSwap.TryReplace(state, [_old.Segment], files, () =>
            {
                using var held = state.Lock.EnterScope();
                state.Damage.OnRebuilt(_old.BaseOffset, _doneTo, keepsDoubts: IsMixed);
                if (rebuilt.HasOverlap) state.Damage.Suspect(files.Segment);
            });
        }
        catch (DiskException failure)
        {
            state.Directory.TakeOffline(failure);
            if (_new is null && !_old.Segment.IsReplaced) rebuilt.Files.Segment.Release(); // its files stay for the next start
            return false;
        }
    }

    /// <summary>Deletes what was written and has replaced nothing.</summary>
    public void Dispose()
    {
        _work.Dispose();
        _producers.Release();
        try
        {
            _new?.Files.Discard();
        }
        catch (DiskException failure)
        {
            _old.State.OnFileFailed(failure);
        }
    }

    /// <summary>
    /// Replicas compact on their own. If the other one had come to another point, the records that it has sent may need a tombstone or a
    /// marker that is gone here, or the other way round.
    /// </summary>
    private bool IsCompactedDifferently(LogSegment rebuilt)
    {
        if (!WasDamaged) return false;
        if (rebuilt.SizeBytes != (_old.Segment.Listed?.SizeBytes ?? _old.SizeBytes)) return true;
        return (_old.Segment.Listed?.OffsetSum ?? _old.Segment.OffsetSum) is { } sum && sum != rebuilt.OffsetSum;
    }

    /// <summary>Durable before the new files are, because nothing else would remember it after a crash.</summary>
    private void DoubtWhatChanges()
    {
        LogState state = _old.State;
        bool mayMissMarker = HasDeletedFault && !TryKeepReplaysFromDeleted();
        using (state.Lock.EnterScope())
        {
            // A producer repeats a batch that was never committed. If that was given up, it must not count as a duplicate.
            if (mayMissMarker || Lost.Exists(lost => lost.EndOffset > state.HighWatermark)) state.Damage.DoubtProducers(_old.BaseOffset);
            if (IsMixed) state.Damage.OnCompactionsMixed(_doneTo);
        }

        state.Inventory.Save();
    }

    /// <summary>Deleted batches are not repaired. A replay over them could miss a marker, and its transaction would never end.</summary>
    private bool TryKeepReplaysFromDeleted()
    {
        LogState state = _old.State;
        foreach (long offset in ProducerSnapshots.List(state).Where(offset => offset < state.LogStartOffset))
            ProducerSnapshots.Delete(state, offset);
        LogClose.FlushFile(state, SegmentFiles.Path(state.Path, _doneTo, SegmentFiles.ProducerSnapshot));
        return ProducerSnapshots.IsValid(state, _doneTo);
    }

    /// <summary>Lets an empty segment stand for the lost offsets that the new one has no room for.</summary>
    private void SplitOffRest(long nowMs)
    {
        LogState state = _old.State;
        int index = state.Segments.FloorIndex(_doneTo);
        state.Inventory.Release(index, 1, cutsEnd: false, newStart: null, remoteEnd: 0);
        LogSegment rest = LogSegment.Create(state.Directory, state.Path, _doneTo, nowMs);
        rest.Finish();
        rest.Deactivate();
        using var held = state.Lock.EnterScope();
        state.Segments.Insert(index + 1, rest);
        state.Damage.OnEndLost(rest);
    }

    /// <summary>The end of the wanted range, with those that follow it directly.</summary>
    private long EndOfWanted(DamagedRange[] ranges) =>
        ranges.Aggregate(Wanted.EndOffset, static (end, range) => range.FirstOffset <= end ? Math.Max(end, range.EndOffset) : end);

    private IEnumerable<RebuildStep> Run()
    {
        using FileLease file = _old.Segment.Log.Acquire();
        using var own = new SoundBatches(file, _old, position: 0, _old.BaseOffset);
        bool hasOwn = own.MoveNext();
        long keptTo = 0; // the doubts below this offset were given up, so the own batches stay
        while (_doneTo < EndOffset && !(IsFull && !hasOwn))
        {
            // The other replicas are asked before anything is copied, so that an attempt costs little while none of them can help.
            DamagedRange[] left = _ranges.Within(Math.Max(_doneTo, keptTo), EndOffset);
            (Wanted, _answer, _lostTo) = (left.FirstOrDefault(new DamagedRange(EndOffset, EndOffset, IsCertain: false)), null, null);
            if (left.Length > 0) yield return RebuildStep.NeedsRecords;
            if (_lostTo == Wanted.EndOffset && !Wanted.IsCertain)
            {
                keptTo = Wanted.EndOffset;
                continue;
            }

            long ownEnd = _lostTo is { } lostTo && !Wanted.IsCertain ? lostTo : Wanted.FirstOffset;
            if (_answer is { Batches: [var first, ..] }) ownEnd = Math.Min(ownEnd, first.BaseOffset);
            _new ??= new RebuiltSegment(_old, Math.Min(_old.BaseOffset, ownEnd), _producers);
            for (int stepEnd = 0; hasOwn && own.Current.BaseOffset < ownEnd; hasOwn = own.MoveNext())
            {
                if (Stays(own.Current, ownEnd)) AppendOwn(own);
                if (own.Current.End < stepEnd) continue;
                stepEnd = own.Current.End + Math.Min(StepBytes, int.MaxValue - own.Current.End);
                yield return RebuildStep.Continue;
            }

            _doneTo = Math.Max(ownEnd, _new.NextOffset);
            AppendAnswer(file);
            while (hasOwn && own.Current.BaseOffset < _doneTo) hasOwn = own.MoveNext();
        }

        while (hasOwn) hasOwn = own.MoveNext();
        if (!own.Faults.SequenceEqual(_faults))
        {
            _old.Suspect(); // more was damaged since its survey
            yield break;
        }

        _new!.FillTo(_doneTo);
        _new.Files.Finish();
        yield return RebuildStep.Replace;
    }

    /// <summary>
    /// False for an own batch that reaches from deleted offsets into fetched ones. Elsewhere, either may have the wrong offset. So both
    /// stay, and the next survey has them fetched.
    /// </summary>
    private bool Stays(in BatchEntry own, long fetchedFrom) => own.BaseOffset >= _doneTo
        && (_answer is null || own.LastOffset < fetchedFrom || own.BaseOffset >= _old.State.LogStartOffset);

    /// <summary>Deleted records are not fetched. They must leave no gap: the log start goes back if its checkpoint is lost.</summary>
    private void FillDeleted(long endOffset)
    {
        long end = Math.Min(endOffset, _old.State.LogStartOffset);
        if (end > _new!.NextOffset && (!_isCompacted || HasDeletedFault)) _new.FillTo(end);
    }

    private void AppendOwn(SoundBatches own)
    {
        FillDeleted(own.Current.BaseOffset);
        if (!own.HasWrongEpoch)
        {
            _new!.Append(own.Bytes, own.Current);
            return;
        }

        byte[] bytes = own.Bytes.ToArray();
        RecordBatchEdit.SetOffsetAndEpoch(bytes, own.Current.BaseOffset, _old.EpochAt(own.Current.LastOffset));
        _new!.Append(bytes, own.Current);
    }

    private void NoteEpoch(in BatchEntry batch)
    {
        if (batch.LeaderEpoch < 0 || _old.EpochAt(batch.LastOffset) is var known && (known < 0 || known == batch.LeaderEpoch)) return;
        if (_otherEpochs is [.., var (entry, _)] && entry.Epoch == batch.LeaderEpoch) _otherEpochs[^1] = (entry, batch.LastOffset + 1);
        else _otherEpochs.Add((new EpochEntry(batch.LeaderEpoch, Math.Min(batch.BaseOffset, _new!.NextOffset)), batch.LastOffset + 1));
    }

    private void AppendAnswer(FileLease file)
    {
        if (_answer is { } answer)
        {
            if (!_isCompacted && answer.Batches is [var first, ..]) _new!.FillTo(Math.Min(first.BaseOffset, Wanted.FirstOffset));
            foreach (BatchEntry batch in answer.Batches)
            {
                if (_isCompacted) FillDeleted(batch.BaseOffset);
                NoteEpoch(batch);
                if (Wanted.IsCertain && !_isCompacted && RebuiltSegment.IsFiller(batch))
                    Lost.Add(Wanted with { FirstOffset = batch.BaseOffset, EndOffset = batch.LastOffset + 1 });
                _new!.Append(answer.BytesOf(batch), batch);
            }

            if (!_isCompacted) _new!.FillTo(answer.EndOffset);
            _doneTo = answer.EndOffset;
        }
        else if (_lostTo is { } lostTo && Wanted.IsCertain)
        {
            Lost.Add(Wanted with { EndOffset = lostTo });
            foreach (var (offset, marker) in _lostMarkers.Make(Lost[^1] with { FirstOffset = _doneTo }, _producers, file))
                _new!.AppendMarker(offset, marker);
            _new!.FillTo(lostTo);
            _doneTo = lostTo;
        }
    }
}
