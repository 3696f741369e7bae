namespace Sluice.Storage.Recovery;

/// <summary>The names of the rows of <see cref="RecoveryRules"/>, table by table.</summary>
internal enum RecoveryCase
{
    EntryTorn, EntryRevoked, EntryOutdated, EntryOutOfReach, EntryAfterLoss, EntryCorrupt, EntryValid,

    SegmentDeleted, SegmentAsListed, ListedSegmentLost, ListedButNotFlushed, RetentionInterrupted, UnflushedSegmentGone, OrphanUnread,
    OrphanMerged, UnlistedSegmentLost,
    StartOfOnlyReplica, FlushedStartLost, UnflushedStartLost, StartWithoutPeers, StartTorn, TornWithoutPowerCut, StartMayBeDeleted,
    StartInDoubt, StartWithoutEpochs, StartAsClosed,
    NoSignOfOverlap, OverlapUnread, NoOverlap, FillerReplaced, OverlapUnconfirmed, MergedSegmentPutBack,
    SegmentUnflushed, SegmentAwaitsRepair, SegmentUnread, SegmentIntact, IndexesUnusable, SealedButActive, ActiveSegmentUnusable,
    EndAfterCleanShutdown, CopiedWhileOpen,
    NoResumePoint, ScanWithoutCrash, PointInBackup, PointBesideCorruption, PointUnread, PointOutdated, PointIntact,
    LogContinues, NextSegmentCovered, GapInBackup, GapDeleted, TornBeforeGap, GapFlushed, GapCompacted, UnflushedTailLost,
    EndComplete, EndCorrupt, AllSegmentsLost, UnflushedEndLost, OlderCopy, FlushedEndLost, TruncatedBeforeCheckpoint,
    GapHarmless, GapUnread, GapIsLoss, GapAfterDamage, TailCorrupt, GapInDoubt, NoGap,
}
