using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Epochs;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;
using Sluice.Storage.Remote;
using Sluice.Storage.Segments;
using static Sluice.Storage.Recovery.RecoveryRules;

namespace Sluice.Storage.Recovery;

/// <summary>
/// Compares a log with its inventory, and carries out the rules for files, for the start and for gaps. A missing segment comes back as an
/// empty file, so that neither the start of the log moves nor a gap looks like compaction. Only suspect and unlisted segments are read.
/// </summary>
internal sealed class StartCheck(LogState state, LogFacts facts, LocalStartFile? tiered, long nowMs)
{
    private readonly InventoryFile _file = facts.Inventory;
    private readonly SegmentList _segments = state.Segments;
    private readonly List<DamagedRange> _doubts = [];
    private HashSet<string>? _namesAsLeft;

    private bool IsTiered => tiered is not null;

    /// <summary>Before the scan: brings back what is missing, and loads the epochs. Returns the offset below which they are sure.</summary>
    public long Begin()
    {
        if (_file.IsOfOtherId) state.Directory.DiscardedInventories.Add($"{state.Partition}", _file, _segments, facts.LogStartOffset);
        RemoveUnfinishedStart();
        CompareListed();
        foreach ((long baseOffset, _) in facts.Files.Where(static files => files.Value.LogBytes < 0)) ResolveOrphan(baseOffset);
        if (facts.Trust >= Trust.AllButStart) CheckUnlistedAborted();

        bool areEpochsGuessed = LoadEpochs();
        long localStart = _segments.Count > 0 ? _segments[0].BaseOffset : 0;

        // The inventory answers for all epochs that local-log-start doesn't have. Without them, no remote segment belongs to the log.
        _file.Epochs.Correct(state.Epochs, Math.Min(localStart, tiered?.LocalStart ?? localStart), areEpochsGuessed,
            offset => _segments.FloorIndex(offset) is >= 0 and int index && _segments[index].MustReachEnd);
        if (state.Damage.IsTracked && !IsTiered && _segments.Count > 0) CheckStart(localStart, areEpochsGuessed);
        if (_file.Epochs.Entries is not [var first, ..]) return 0;

        // A power cut may have taken an earlier line, of an epoch that the checkpoint doesn't have either.
        bool mayLackOne = first.StartOffset > Math.Max(facts.RecoveryPoint, Math.Max(localStart, facts.LogStartOffset));
        return Math.Min(_file.Scope.EndOffset, Math.Max(facts.RecoveryPoint, mayLackOne ? 0 : _file.Epochs.EndOffset));
    }

    /// <summary>When the log is open: surveys what is suspect, and brings the inventory up to date.</summary>
    public void Finish(long? scannedFrom)
    {
        foreach (RecoveryLoss loss in state.RecoveryLosses) SuspectLoss(loss, scannedFrom);
        foreach (DamagedRange range in _file.Ranges) Remember(range);
        int listed = 0;
        for (int i = 0; i < _segments.Count; i++)
        {
            (LogSegment segment, long end) = (_segments[i], _segments.EndOffset(i, state.LogEndOffset));
            bool wasScanned = segment.BaseOffset >= scannedFrom;
            if (!wasScanned) segment.Sound.Forget(segment.SizeBytes, end);
            if (segment != _segments.Active && !(segment.Listed?.EndOffset >= end)) CheckGap(segment, end);
            if (Confirm(segment, isSealed: segment != _segments.Active, end)) listed++;
        }

        foreach (DamagedRange doubt in _doubts) state.Damage.Add(doubt);
        if (_file.ReplayFrom is { } replay) state.Damage.DoubtProducers(replay);
        for (int i = 0; i < _segments.Count; i++)
        {
            if (_segments[i].Health == SegmentHealth.Suspect) LogRepair.SurveyNow(state, i);
        }

        // The scan may have taken missing records for a gap.
        if (scannedFrom is { } from && state.Damage.Ranges.Any(range => range.EndOffset > from)) state.Damage.DoubtProducers(from);
        bool hasNewStart = facts.Trust >= Trust.AllButStart && !facts.IsClean && listed == 0 && _segments[0].BaseOffset > _file.StartOffset;
        bool isShorter = _file.Closed?.Active.EndOffset > state.LogEndOffset;
        state.Inventory.Continue(_file, fits: listed == _file.Segments.Count && !hasNewStart && !isShorter);
    }

    /// <summary>
    /// A log that begins again at an earlier offset gets its new segment first, and the inventory names the new start last. If the node
    /// ends in between, the empty segment stands for no lost records, and the log begins where it did.
    /// </summary>
    private void RemoveUnfinishedStart()
    {
        if (_segments.Count > 1 && _segments[0].SizeBytes == 0 && _segments[1].BaseOffset <= _file.StartOffset) state.DeleteSegment(0);
    }

    private void CompareListed()
    {
        foreach (ListedSegment listed in _file.Segments.Values)
        {
            // Deleted records come back if the checkpoint of the log start is lost. So no gap may stay between them.
            if (listed.EndOffset <= facts.LogStartOffset && _segments.FloorIndex(listed.BaseOffset) < 0) continue;
            Compare(GetOrAddEmpty(listed.BaseOffset, keepsAborted: true), listed);
        }

        if (_segments.Count == 0) return;
        if (facts.Shutdown == Shutdown.Clean && _file.Closed?.Active is { } active && _segments.Active.BaseOffset == active.BaseOffset)
        {
            // The recovery notices a shortened file by its end offset, unless a corrupt offset makes up for the lost batches.
            bool hidesLoss = _segments.Active.SizeBytes < active.SizeBytes && _segments.Active.ReadEndOfWholeBatches() == active.EndOffset;
            if (hidesLoss) Compare(_segments.Active, active);
            else CompareAborted(_segments.Active, active);
        }

        // A listed segment has a successor. Without it, the offset of the last batch would say where the loss begins, and may be damaged.
        if (_segments.Active.Listed is { } last && last.EndOffset > last.BaseOffset) GetOrAddEmpty(last.EndOffset, keepsAborted: true);
    }

    private void Compare(LogSegment segment, ListedSegment listed)
    {
        segment.Listed = listed;
        CompareAborted(segment, listed);
        LogFile file = segment.SizeBytes < listed.SizeBytes ? LogFile.Shorter : LogFile.AsListed;
        if (Decide(FileRules, (file, Offsets.Flushed, Tail.Unread)) == RecoveryAction.Fetch) state.Damage.OnEndLost(segment);
    }

    /// <summary>Indexes without a log file show that it was lost, or are left over from a segment that was being deleted.</summary>
    private void ResolveOrphan(long baseOffset)
    {
        int before = _segments.FloorIndex(baseOffset);
        RecoveryAction action = Decide(FileRules, (LogFile.Orphaned, DescribeOrphan(baseOffset, before), TailBefore: Tail.Unread),
            known => known with { TailBefore = before < 0 ? Tail.Short : LogFacts.ReadTail(_segments[before], baseOffset, out _) });
        bool isNewLoss = action == RecoveryAction.Fetch && state.Damage.IsTracked && !_segments.HasBase(baseOffset);
        if (isNewLoss) state.Damage.OnEndLost(GetOrAddEmpty(baseOffset, keepsAborted: true));
        IDisk disk = state.Directory.Disk;
        disk.DeleteFile(SegmentFiles.Path(state.Path, baseOffset, SegmentFiles.OffsetIndex));
        disk.DeleteFile(SegmentFiles.Path(state.Path, baseOffset, SegmentFiles.TimeIndex));
        if (!_segments.HasBase(baseOffset)) disk.DeleteFile(SegmentFiles.Path(state.Path, baseOffset, SegmentFiles.TransactionIndex));
    }

    private Offsets DescribeOrphan(long baseOffset, int before)
    {
        long end = _segments.EndOffset(before, long.MaxValue);
        if (end <= facts.LogStartOffset) return Offsets.Deleted;
        if (end > facts.RecoveryPoint || facts.Origin == Origin.Restored) return Offsets.Unflushed;
        if (before >= 0 || facts.IsClean) return Offsets.Flushed;

        // Retention first renames the log file. A second crash can take that trace away, and then only other replicas can tell.
        _namesAsLeft ??= [.. facts.AsLeft.Select(static entry => entry.Name)];
        bool wasRenamed = _namesAsLeft.Contains(SegmentFiles.Name(baseOffset, SegmentFiles.Log + SegmentFiles.Deleted));
        return wasRenamed || facts.Replicas != Replicas.Several ? Offsets.HalfDeleted : Offsets.Flushed;
    }

    /// <summary>Checks the transaction indexes that neither the inventory confirms nor the scan makes again. These are few.</summary>
    private void CheckUnlistedAborted()
    {
        bool hasUnlistedEnd = facts.Shutdown == Shutdown.CleanUnlisted && facts.RecoveryPoint > 0;
        int count = hasUnlistedEnd ? _segments.Count : _segments.FloorIndex(facts.RecoveryPoint);
        for (int i = 0; i < count; i++)
        {
            (LogSegment segment, long end) = (_segments[i], _segments.EndOffset(i, facts.RecoveryPoint));
            if (segment.Listed is not null || end <= facts.DeletedTo || segment.SizeBytes == 0 || !segment.HasItsIndexes()) continue;
            state.Damage.OnTransactionIndexChecked(segment, AbortedCheck.IsWrong(state, segment, end, IsTiered));
        }
    }

    /// <summary>Returns true if the checkpoint of leader epochs was of no use, so that they come from the batches.</summary>
    private bool LoadEpochs()
    {
        try
        {
            state.Epochs.Load([.. state.EpochFile.Read()]);
            if (!AreEpochsRight(state.Epochs.Entries)) state.Epochs.Clear();
        }
        catch (CheckpointFormatException)
        {
            state.Epochs.Clear();
        }

        bool areLost = state.Epochs.LatestEpoch < 0;
        if (areLost) EpochReplay.Run(state, long.MaxValue);
        if (state.Epochs.Entries is not [var first, ..] || _segments.Count == 0) return areLost;

        // If the log start moved and its checkpoint is old or lost, records came back whose epochs are only in their batches.
        if (first.StartOffset <= Math.Max(facts.LogStartOffset, _segments[0].BaseOffset)) return areLost;

        // Old formats have no epochs, and a restore of the metadata leaves later ones. A clean start doesn't read such logs.
        if (!facts.IsClean || (uint)EpochReplay.ReadFirst(_segments[0]) <= first.Epoch) EpochReplay.Run(state, first.StartOffset);
        return areLost;
    }

    private bool AreEpochsRight(ReadOnlySpan<EpochEntry> epochs)
    {
        if (facts.Shutdown == Shutdown.Clean) return _file.Closed?.EpochSum == InventoryFile.SumOf(epochs);
        if (!state.Damage.IsTracked || !state.Directory.HadInventories || epochs.IsEmpty) return true;

        // A power cut can take the last lines of the inventory. Then only the batches can confirm what was flushed.
        bool hasUnlisted = _segments.FloorIndex(facts.RecoveryPoint) > Math.Max(0, _segments.FloorIndex(_file.FlushedEnd));
        long from = hasUnlisted ? _file.FlushedEnd : facts.RecoveryPoint;
        EpochEntry[] unlisted = Array.FindAll([.. epochs[1..]], entry => entry.StartOffset >= _file.Epochs.EndOffset);
        if (unlisted is [var first, ..] && first.StartOffset < facts.RecoveryPoint) from = Math.Min(from, first.StartOffset - 1);
        return !EpochReplay.Contradicts(state, from, facts.RecoveryPoint);
    }

    /// <summary>If the epochs are guessed, nothing remembers where the log began. To truncate, the empty segment is enough.</summary>
    private void CheckStart(long firstBase, bool areEpochsGuessed)
    {
        RecoveryAction action = facts.DecideStart(firstBase, hasEpochs: state.Epochs.LatestEpoch >= 0);
        if (action == RecoveryAction.Keep) return;
        long start = Math.Max(areEpochsGuessed ? firstBase - int.MaxValue : state.Epochs.Entries[0].StartOffset, facts.DeletedTo);
        if (start >= firstBase || firstBase - start > int.MaxValue) return;
        LogSegment lost = GetOrAddEmpty(start, keepsAborted: false); // an orphaned index was deleted
        if (action == RecoveryAction.Fetch) state.Damage.OnEndLost(lost);
        if (action == RecoveryAction.Ask) _doubts.Add(new DamagedRange(start, firstBase, IsCertain: false));
    }

    private void SuspectLoss(RecoveryLoss loss, long? scannedFrom)
    {
        bool isMissing = loss.Kind == RecoveryLossKind.Missing && facts.Origin != Origin.Restored;
        if (!isMissing && loss.Kind != RecoveryLossKind.DamagedAndKept) return;
        LogSegment segment = _segments[Math.Max(0, _segments.FloorIndex(loss.FirstOffset))];
        if (isMissing) state.Damage.OnEndLost(segment);
        else state.Damage.Suspect(segment);
        if (isMissing || segment.BaseOffset >= scannedFrom) state.Damage.OnReplayedOver(segment);
    }

    /// <summary>Certain damage is surveyed again, because somebody may have put the files back.</summary>
    private void Remember(DamagedRange range)
    {
        if (!range.IsCertain) _doubts.Add(range);
        for (int i = Math.Max(0, _segments.FloorIndex(range.FirstOffset)); range.IsCertain && i < _segments.Count; i++)
        {
            (LogSegment segment, long end) = (_segments[i], _segments.EndOffset(i, state.LogEndOffset));
            if (segment.BaseOffset >= range.EndOffset || end <= range.FirstOffset) break;
            bool hasLostEnd = segment.Listed is null
                && (range.EndOffset >= end || !segment.TryReadNextOffset(out long next) || next < range.EndOffset);
            if (hasLostEnd) state.Damage.OnEndLost(segment);
            else state.Damage.Suspect(segment);
        }
    }

    private void CheckGap(LogSegment segment, long end)
    {
        bool isDamaged = segment.Health != SegmentHealth.Sound || (segment.SizeBytes == 0 && segment != _segments[0]);
        long next = end;
        RecoveryAction action = Decide(GapRules, (DescribeGap(segment, end), isDamaged, Tail: Tail.Unread),
            known => known with { Tail = LogFacts.ReadTail(segment, end, out next) });
        if (action is RecoveryAction.Fetch or RecoveryAction.FetchAndReplay) state.Damage.OnEndLost(segment);
        if (action == RecoveryAction.FetchAndReplay) state.Damage.DoubtProducers(segment.BaseOffset);
        if (action == RecoveryAction.Survey) state.Damage.Suspect(segment);
        if (action == RecoveryAction.Ask) _doubts.Add(new DamagedRange(next, end, IsCertain: false));
    }

    /// <summary>Sluice leaves no gap after a segment, because its cleaner keeps the last batch. But Apache Kafka's cleaner does.</summary>
    private Gap DescribeGap(LogSegment segment, long end)
    {
        if (facts.Replicas == Replicas.Only || facts.Trust == Trust.None || end <= state.LogStartOffset) return Gap.Harmless;
        Gap unproven = state.Settings.IsCompact || state.CleanerOffset > 0 ? Gap.Harmless : Gap.Unexplained;

        // A gap is a loss only where the inventory should have listed the segment, and other replicas can bring it back.
        if (facts.Replicas != Replicas.Several || facts.Trust < Trust.AllButStart) return unproven;
        if (end > facts.RecoveryPoint || end - segment.BaseOffset > int.MaxValue || _file.WasReleased(segment.BaseOffset)) return unproven;
        if (facts.Origin == Origin.Moved && !facts.IsClean && _file.Segments.Count == 0) return unproven; // it was not written yet

        // The empty file that a start has made for a doubt is no proof.
        return segment.SizeBytes == 0 && _doubts.Exists(doubt => doubt.FirstOffset == segment.BaseOffset) ? unproven : Gap.Loss;
    }

    /// <summary>Returns false, and takes the segment off the list, if the scan has made another one of it.</summary>
    private bool Confirm(LogSegment segment, bool isSealed, long endOffset)
    {
        if (segment.Listed is not { } listed) return false;
        if (!isSealed || listed.EndOffset != endOffset || segment.SizeBytes > listed.SizeBytes)
        {
            segment.Listed = null;
            state.Damage.OnTransactionIndexChecked(segment, isWrong: false);
            if (segment.SizeBytes > listed.SizeBytes && isSealed) state.Damage.Suspect(segment);
            return false;
        }

        if (segment.SizeBytes == listed.SizeBytes) segment.OffsetSum = listed.OffsetSum ?? segment.OffsetSum;
        CompareAborted(segment, listed); // an index that was made again from damaged batches may lack transactions
        if (segment.HasWrongAborted) state.Damage.Suspect(segment);
        else segment.Aborted.Entries.Checksum = listed.AbortedSum;
        return true;
    }

    /// <summary>An index that is larger than its segment is not loaded, because there may not be so much memory.</summary>
    private void CompareAborted(LogSegment segment, ListedSegment listed)
    {
        bool isTooLarge = (long)segment.Aborted.Entries.Count * TransactionIndex.EntrySize > listed.SizeBytes;
        state.Damage.OnTransactionIndexChecked(segment, isWrong: isTooLarge || segment.Aborted.ComputeSum() != listed.AbortedSum);
    }

    /// <summary>A transaction index that is left stays, because readers of earlier segments need it.</summary>
    private LogSegment GetOrAddEmpty(long baseOffset, bool keepsAborted)
    {
        int floor = _segments.FloorIndex(baseOffset);
        if (_segments.HasBase(baseOffset)) return _segments[floor];
        state.Directory.Disk.Open(SegmentFiles.Path(state.Path, baseOffset, SegmentFiles.Log), DiskOpenMode.OpenOrCreate).Dispose();
        long abortedBytes = keepsAborted && facts.Files.TryGetValue(baseOffset, out SegmentFound files) ? files.TransactionIndexBytes : -1;
        SegmentFound found = SegmentFound.Empty(nowMs) with { TransactionIndexBytes = abortedBytes };
        _segments.Insert(floor + 1, new LogSegment(state.Directory, state.Path, baseOffset, found));
        state.DirectoryIsDirty = true;
        return _segments[floor + 1];
    }
}
