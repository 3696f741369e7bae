using Sluice.Base;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Compaction;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Storage.Remote;
using Sluice.Storage.Segments;
using static Sluice.Storage.Recovery.RecoveryRules;

namespace Sluice.Storage.Recovery;

/// <summary>
/// Opens a replica's log: removes leftovers, reads the <see cref="LogFacts"/>, lets <see cref="StartCheck"/> and <see cref="LogRecovery"/>
/// carry out the <see cref="RecoveryRules"/>, and sets the offsets. May be repeated after a crash at any point.
/// </summary>
internal sealed class LogLoader(LogState state, LogOpenState opening, long nowMs)
{
    public void Load()
    {
        IReadOnlyList<DiskEntry>? asLeft = ListIfExists();
        if (asLeft is null) state.Directory.Disk.CreateDirectory(state.Path);
        state.IsFolderDurable = asLeft is not null && (opening.CleanShutdown || opening.HighWatermark > 0);
        state.DirectoryIsDirty = asLeft is null || !opening.CleanShutdown;
        state.TopicIdIsUnsynced = !opening.CleanShutdown; // the run before may have died before its first flush
        LoadTopicId();
        state.Damage.IsTracked = state.TopicId != Uuid.MetadataTopic;
        IReadOnlyList<DiskEntry> listing = LogLeftovers.Tidy(state.Directory.Disk, state.Path, asLeft ?? []);
        state.MayBeOnOtherVolume = asLeft is not null && !state.Directory.Holds(listing);
        LocalStartFile? tiered = LocalStartFile.BelongsTo(listing) ? LocalStartFile.Recover(state, listing) : null;
        if (tiered is not null) listing = state.Directory.Disk.List(state.Path);

        var facts = new LogFacts(state, opening, asLeft ?? [], listing, tiered?.LocalStart ?? 0);
        tiered ??= LocalStartFile.RecoverIfLost(state, facts.Inventory, isClean: facts.Shutdown == RecoveryRules.Shutdown.Clean);
        (state.LogStartOffset, state.CleanerOffset) = (facts.LogStartOffset, Math.Max(0, opening.CleanerOffset));
        foreach ((long offset, SegmentFound files) in facts.Files.Where(static files => files.Value.LogBytes >= 0))
            state.Segments.Add(new LogSegment(state.Directory, state.Path, offset, in files));
        StartCheck? check = asLeft is null ? null : new StartCheck(state, facts, tiered, nowMs);
        var recovery = new LogRecovery(state, facts, epochsEnd: check?.Begin() ?? 0, nowMs);
        if (asLeft is not null) recovery.Run();
        EpochEntry[] epochs = tiered is null ? [] : state.Epochs.Entries.ToArray();
        SetOffsets(facts, recovery);
        if (recovery.ScannedFrom is null) recovery.LoadProducersAtEnd();
        else recovery.RenewSnapshots(state.LogEndOffset);
        state.SetHighWatermark(opening.HighWatermark);
        LeftoversFile.Load(state, listing);
        tiered?.Extend(state, facts.CheckpointedStart, epochs);
        if (state.Damage.IsTracked) check?.Finish(recovery.ScannedFrom);
        state.ResumePoints.OnOpened();
        state.Directory.Ages.Apply(state);
        state.MayHaveRemovedFiles |= !facts.IsClean;
        if (state.MayHaveRemovedFiles) state.RemovedBelow = facts.LogStartOffset;
        NoteFlushedSnapshot(facts, recovery.ScannedFrom);

        // The last run may have ended without a flush of an empty log.
        if (state.LogEndOffset == 0) (state.IsFolderDurable, state.DirectoryIsDirty, state.TopicIdIsUnsynced) = (false, true, true);
    }

    /// <summary>A flush within the active segment has covered its snapshot, and so has a clean shutdown.</summary>
    private void NoteFlushedSnapshot(LogFacts facts, long? scannedFrom)
    {
        long activeBase = state.Segments.Active.BaseOffset;
        bool isFlushed = facts.RecoveryPoint > activeBase || (facts.IsClean && facts.RecoveryPoint == activeBase);
        bool isWrittenAgain = scannedFrom < activeBase;
        if (isFlushed && !isWrittenAgain) state.FlushedSnapshot = (activeBase, state.Version);
    }

    /// <summary>Only the files of segments have their lengths and times. Returns null if there is no folder.</summary>
    private IReadOnlyList<DiskEntry>? ListIfExists()
    {
        if (!opening.IsTopicIdStored && !state.Directory.Disk.DirectoryExists(state.Path)) return null;
        try
        {
            return state.Directory.Disk.ListBriefly(
                state.Path,
                static name => char.IsAsciiDigit(name[0]) && !name.EndsWith(SegmentFiles.ProducerSnapshot, StringComparison.Ordinal));
        }
        catch (DiskException failure) when (failure.Failure == DiskFailure.NotFound)
        {
            return null;
        }
    }

    private void LoadTopicId()
    {
        var file = new PartitionMetadataFile(state.Directory.Disk, state.TopicIdPath);
        try
        {
            state.TopicId = opening.IsTopicIdStored ? opening.TopicId : file.Read() ?? Uuid.Zero;
        }
        catch (CheckpointFormatException)
        {
            state.TopicId = Uuid.Zero; // the cluster's metadata has the id, too
        }

        bool mayHaveFailedFlush = opening is { FlushesRecovered: true, CleanShutdown: false, RecoveryPoint: 0 };
        if (!state.TopicId.IsZero && mayHaveFailedFlush) file.WriteAgain();
        if (!state.TopicId.IsZero || opening.TopicId.IsZero) return;
        file.WriteUnsynced(opening.TopicId);
        (state.TopicId, state.DirectoryIsDirty, state.TopicIdIsUnsynced) = (opening.TopicId, true, true);
    }

    private void SetOffsets(LogFacts facts, LogRecovery recovery)
    {
        // After a clean shutdown the log cannot start after its end: then the checkpoint is wrong, and the records are right.
        long start = facts.LogStartOffset;
        if (state.Segments.Count > 0 && state.LogEndOffset < start && facts.IsClean) start = 0;
        if (state.Segments.Count == 0 || state.LogEndOffset < start) recovery.BeginAt(start);
        long end = state.LogEndOffset;
        bool wasScanned = recovery.ScannedFrom is not null;
        state.IndexedEnd = Math.Min(wasScanned ? state.IndexedEnd : long.MaxValue, state.Segments.Active.BaseOffset);
        state.LogStartOffset = Math.Max(start, state.Segments[0].BaseOffset);
        Check.That(state.LogStartOffset <= end && state.Segments.Active.BaseOffset <= end);

        // A checkpoint that does not fit to the log was written for another one. It must not count when the log has grown past it.
        if (state.CleanerOffset > end) state.CleanerOffset = 0;
        state.Epochs.TruncateFromEnd(end + 1);
        state.Epochs.TruncateFromStart(state.LogStartOffset);
        state.RecoveryPoint = facts.IsClean && !wasScanned ? end : Math.Clamp(Math.Max(facts.RecoveryPoint, state.RecoveryPoint), 0, end);
        if (end < facts.RecoveryPoint) state.FirstLostOffset = end;

        // The log goes on where it ends, as after any power cut. That is reported if nobody has the records, or if the power stayed on.
        bool isReported = facts.Replicas == Replicas.Only || (facts.Replicas == Replicas.Several && opening.IsSameBoot);
        RecoveryLossKind kind = facts.Replicas == Replicas.Only ? RecoveryLossKind.EndsEarly : RecoveryLossKind.Cut;
        if (isReported && end < opening.HighWatermark) state.RecoveryLosses.Add(new RecoveryLoss(kind, end, opening.HighWatermark, 0));
    }
}
