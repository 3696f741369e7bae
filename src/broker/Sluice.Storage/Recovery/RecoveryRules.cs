using Sluice.Base;
using static Sluice.Storage.Recovery.RecoveryAction;
using static Sluice.Storage.Recovery.RecoveryCase;

namespace Sluice.Storage.Recovery;

/// <summary>
/// Decides what becomes of the files of a log that is being opened, without I/O. The tables stand in the order in which they are asked.
/// A <c>_</c> matches every value. Exactly one row matches any facts, so the order of the rows means nothing. A test checks that.
/// A fact that costs a read begins as unread, so that an ordinary start opens few files.
/// </summary>
internal static class RecoveryRules
{
    // Unlisted: the inventory doesn't confirm it, so Apache Kafka may have run. Killed: the machine has kept all bytes.
    public enum Shutdown { Clean, CleanUnlisted, Killed, PowerCut }
    // Moved: the metadata has the folder in another log directory. Restored: from a backup, unknown to the checkpoints.
    public enum Origin { Here, Moved, Restored }
    // Unknown: of a new log, and of the metadata log.
    public enum Replicas { Unknown, Only, Several }
    // How far the inventory accounts for all that was flushed. Older releases don't note where the log starts.
    public enum Trust { None, Partial, AllButStart, Complete }
    // Where the batches of a log file end, compared with an offset. Bad bytes come before it (Torn) or later (Corrupt).
    public enum Tail { Unread, Short, Exact, Beyond, Torn, Corrupt }

    // The batches of a journal entry. Corrupt: their checksum is wrong, and they are known to have been flushed. Torn: they aren't.
    public enum Copy { Intact, Torn, Corrupt }

    // Where they belong. Changed: it is not the segment any more that they were written for. Lost: it is gone, or ends before them.
    // A changed segment has a successor, another topic id, or another intact batch in the entry's place. A segment counts as lost for
    // ending early only if the journal has lost no entry before this one.
    public enum Place { Revoked, Changed, OutOfReach, Lost, Reached }

    /// <summary>For each entry of the directory's journal, before any log is opened. The other tables judge what stays missing.</summary>
    public static readonly Row<(Copy Copy, Place Place)>[] JournalRules =
    [
        new(EntryTorn, Keep, f => f is (Copy.Torn, _)),
        new(EntryRevoked, Keep, f => f is (not Copy.Torn, Place.Revoked)),
        new(EntryOutdated, Keep, f => f is (not Copy.Torn, Place.Changed)),
        new(EntryOutOfReach, Postpone, f => f is (not Copy.Torn, Place.OutOfReach)),
        new(EntryAfterLoss, Keep, f => f is (not Copy.Torn, Place.Lost)),
        new(EntryCorrupt, Salvage, f => f is (Copy.Corrupt, Place.Reached)),
        new(EntryValid, Rewrite, f => f is (Copy.Intact, Place.Reached)),
    ];

    // Shorter: than the inventory says, or missing. Orphaned: the log file is missing, and only indexes remember it.
    // An active segment is also shorter if it has fewer bytes than at the clean shutdown, but claims the same end offset. The indexes of an
    // orphan that is no loss are deleted.
    public enum LogFile { AsListed, Shorter, Orphaned }
    // What is known about the offsets of a segment. HalfDeleted: a crash may have interrupted retention there.
    public enum Offsets { Deleted, HalfDeleted, Flushed, Unflushed }

    /// <summary>For each segment that the inventory or an index remembers.</summary>
    public static readonly Row<(LogFile File, Offsets Offsets, Tail TailBefore)>[] FileRules =
    [
        new(SegmentDeleted, Keep, f => f is (_, Offsets.Deleted, _)),
        new(SegmentAsListed, Keep, f => f is (LogFile.AsListed, Offsets.Flushed, _)),
        new(ListedSegmentLost, Fetch, f => f is (LogFile.Shorter, Offsets.Flushed, _)),
        new(ListedButNotFlushed, Impossible, f => f is (not LogFile.Orphaned, Offsets.HalfDeleted or Offsets.Unflushed, _)),
        new(RetentionInterrupted, Keep, f => f is (LogFile.Orphaned, Offsets.HalfDeleted, _)),
        new(UnflushedSegmentGone, Keep, f => f is (LogFile.Orphaned, Offsets.Unflushed, _)),
        new(OrphanUnread, Inspect, f => f is (LogFile.Orphaned, Offsets.Flushed, Tail.Unread)),
        new(OrphanMerged, Keep, f => f is (LogFile.Orphaned, Offsets.Flushed, Tail.Beyond)),
        new(UnlistedSegmentLost, Fetch, f => f is (LogFile.Orphaned, Offsets.Flushed, not (Tail.Unread or Tail.Beyond))),
    ];

    // What is known about records before the first segment. Untorn: not flushed, but no power cut has taken them.
    public enum Head { MayBeDeleted, Flushed, Untorn, MayBeTorn }

    /// <summary>For offsets before the first segment, which only the leader epochs may remember.</summary>
    public static readonly Row<(Replicas Replicas, Shutdown Shutdown, Head Head, bool HasEpochs)>[] StartRules =
    [
        new(StartOfOnlyReplica, Keep, f => f is (Replicas.Only, _, _, _)),
        new(FlushedStartLost, Fetch, f => f is (not Replicas.Only, _, Head.Flushed, _)),
        new(UnflushedStartLost, Fetch, f => f is (Replicas.Several, Shutdown.Killed or Shutdown.PowerCut, Head.Untorn, _)),
        new(StartWithoutPeers, Keep, f => f is (Replicas.Unknown, Shutdown.Killed or Shutdown.PowerCut, Head.Untorn, _)),
        new(StartTorn, Truncate, f => f is (not Replicas.Only, Shutdown.PowerCut, Head.MayBeTorn, _)),
        new(TornWithoutPowerCut, Impossible, f => f is (not Replicas.Only, not Shutdown.PowerCut, Head.MayBeTorn, _)),
        new(StartMayBeDeleted, Keep, f => f is (not Replicas.Only, Shutdown.Killed or Shutdown.PowerCut, Head.MayBeDeleted, _)),
        new(StartInDoubt, Ask, f => f is (not Replicas.Only, Shutdown.CleanUnlisted, Head.MayBeDeleted or Head.Untorn, HasEpochs: true)),
        new(StartWithoutEpochs, Keep, f => f is (not Replicas.Only, Shutdown.CleanUnlisted, Head.MayBeDeleted or Head.Untorn, false)),
        new(StartAsClosed, Keep, f => f is (not Replicas.Only, Shutdown.Clean, Head.MayBeDeleted or Head.Untorn, _)),
    ];

    // Why a segment may begin within the one before. Filler: it only stands for missing records. Stray: put back.
    public enum Sign { None, Filler, Stray }
    // No checksum covers the offset of the last batch. Confirmed: the inventory, an index or the batch before agrees.
    public enum Overlap { Unread, None, Unconfirmed, Confirmed }

    /// <summary>For each segment between two others. One that was merged and is put back would hide newer records.</summary>
    public static readonly Row<(Sign Sign, Overlap Overlap)>[] OverlapRules =
    [
        new(NoSignOfOverlap, Keep, f => f is (Sign.None, _)),
        new(OverlapUnread, Inspect, f => f is (not Sign.None, Overlap.Unread)),
        new(NoOverlap, Keep, f => f is (not Sign.None, Overlap.None)),
        new(FillerReplaced, Delete, f => f is (Sign.Filler, Overlap.Unconfirmed or Overlap.Confirmed)),
        new(OverlapUnconfirmed, Keep, f => f is (Sign.Stray, Overlap.Unconfirmed)),
        new(MergedSegmentPutBack, SetAside, f => f is (Sign.Stray, Overlap.Confirmed)),
    ];

    // Sealed: it ends at the recovery point or before. Closed: it was active at a clean shutdown. Open: all others.
    // After a crash, the open ones include an unlisted segment that ends at the recovery point of a log that flushes before it
    // acknowledges. After a clean shutdown, they are those after the recovery point. A suspect segment gets its indexes from the repair.
    public enum Stage { Sealed, SealedAndSuspect, Closed, Open }
    // What indexes and last batch show. Unusable: an index or the end is bad, or it spans more than 2³¹ offsets.
    // Reindexing splits a segment that spans so many.
    public enum Look { Unread, Intact, Unusable, PastRecoveryPoint, LacksSnapshot }

    /// <summary>For each segment, until one must be scanned.</summary>
    public static readonly Row<(Stage Stage, Look Look)>[] SegmentRules =
    [
        new(SegmentUnflushed, Scan, f => f is (Stage.Open, _)),
        new(SegmentAwaitsRepair, Keep, f => f is (Stage.SealedAndSuspect, _)),
        new(SegmentUnread, Inspect, f => f is (Stage.Sealed or Stage.Closed, Look.Unread)),
        new(SegmentIntact, Keep, f => f is (Stage.Sealed or Stage.Closed, Look.Intact)),
        new(IndexesUnusable, Reindex, f => f is (Stage.Sealed, Look.Unusable)),
        new(SealedButActive, Impossible, f => f is (Stage.Sealed, Look.PastRecoveryPoint or Look.LacksSnapshot)),
        new(ActiveSegmentUnusable, Scan, f => f is (Stage.Closed, Look.Unusable)),
        new(EndAfterCleanShutdown, Scan, f => f is (Stage.Closed, Look.PastRecoveryPoint)), // the offset may be a billion too high
        new(CopiedWhileOpen, Scan, f => f is (Stage.Closed, Look.LacksSnapshot)), // its last time index entry may be days old
    ];

    // The resume point that the inventory has for a segment. Outdated: a file is not as the point describes it.
    public enum Point { None, Unread, Outdated, Intact }

    /// <summary>For the first segment that is scanned. After a clean shutdown, or beside corruption, all of it must be read.</summary>
    public static readonly Row<(Point Point, Shutdown Shutdown, Origin Origin, bool HasDoubts)>[] ResumeRules =
    [
        new(NoResumePoint, Scan, f => f is (Point.None, _, _, _)),
        new(ScanWithoutCrash, Scan, f => f is (not Point.None, Shutdown.Clean or Shutdown.CleanUnlisted, _, _)),
        new(PointInBackup, Scan, f => f is (not Point.None, Shutdown.Killed or Shutdown.PowerCut, Origin.Restored, _)),
        new(PointBesideCorruption, Scan, f => f is (not Point.None, Shutdown.Killed or Shutdown.PowerCut, not Origin.Restored, true)),
        new(PointUnread, Inspect, f => f is (Point.Unread, Shutdown.Killed or Shutdown.PowerCut, not Origin.Restored, HasDoubts: false)),
        new(PointOutdated, Scan, f => f is (Point.Outdated, Shutdown.Killed or Shutdown.PowerCut, not Origin.Restored, HasDoubts: false)),
        new(PointIntact, Resume, f => f is (Point.Intact, Shutdown.Killed or Shutdown.PowerCut, not Origin.Restored, HasDoubts: false)),
    ];

    // Where the next segment begins after a scan. Continues: directly, or there is none, or it was just split off.
    public enum Next { Continues, Within, AfterDeleted, AfterGap }

    /// <summary>After the scan of each segment. What was appended later must not outlive what a power cut has taken.</summary>
    public static readonly Row<(Next Next, Origin Origin, bool WasCut, bool WasFlushed, bool MayBeCompacted)>[] ScanRules =
    [
        new(LogContinues, Keep, f => f is (Next.Continues, _, _, _, _)),
        new(NextSegmentCovered, SetAside, f => f is (Next.Within, _, _, _, _)),
        new(GapInBackup, Fill, f => f is (Next.AfterDeleted or Next.AfterGap, Origin.Restored, _, _, _)),
        new(GapDeleted, Keep, f => f is (Next.AfterDeleted, not Origin.Restored, _, _, _)),
        new(TornBeforeGap, Truncate, f => f is (Next.AfterGap, not Origin.Restored, WasCut: true, _, _)),
        new(GapFlushed, Flush, f => f is (Next.AfterGap, not Origin.Restored, WasCut: false, WasFlushed: true, _)),
        new(GapCompacted, Flush, f => f is (Next.AfterGap, not Origin.Restored, WasCut: false, WasFlushed: false, MayBeCompacted: true)),
        new(UnflushedTailLost, Truncate, f => f is (Next.AfterGap, not Origin.Restored, WasCut: false, WasFlushed: false, false)),
    ];

    // Which of the offsets that were given out the log still has.
    public enum Reach { All, AllFlushed, Less }
    // What shows that a log was longer. Proof: the inventory, or the producer snapshot of a clean shutdown.
    public enum Trace { None, CorruptBytes, NoSegment, Proof }

    /// <summary>For the end of the log. A follower may have stopped between a truncation and its checkpoint, which is no loss.</summary>
    public static readonly Row<(Reach Reach, Trace Trace, Replicas Replicas)>[] EndRules =
    [
        new(EndComplete, Keep, f => f is (Reach.All, _, _)),
        new(EndCorrupt, SkipToKnownEnd, f => f is (not Reach.All, Trace.CorruptBytes, _)),
        new(AllSegmentsLost, SkipToKnownEnd, f => f is (not Reach.All, Trace.NoSegment, _)),
        new(UnflushedEndLost, Keep, f => f is (Reach.AllFlushed, Trace.None or Trace.Proof, _)),
        new(OlderCopy, SkipToKnownEnd, f => f is (Reach.Less, Trace.None or Trace.Proof, Replicas.Only)),
        new(FlushedEndLost, SkipToRecoveryPoint, f => f is (Reach.Less, Trace.Proof, not Replicas.Only)),
        new(TruncatedBeforeCheckpoint, Keep, f => f is (Reach.Less, Trace.None, not Replicas.Only)),
    ];

    // What a gap after a segment would be. Harmless: deleted, perhaps compacted, or there is nobody to ask.
    public enum Gap { Harmless, Unexplained, Loss }

    /// <summary>For each unlisted segment before the active one. Asking ends if the others are away for long, but fetching never.</summary>
    public static readonly Row<(Gap Gap, bool IsDamaged, Tail Tail)>[] GapRules =
    [
        new(GapHarmless, Keep, f => f is (Gap.Harmless, _, _)),
        new(GapUnread, Inspect, f => f is (not Gap.Harmless, _, Tail.Unread)),
        new(GapIsLoss, FetchAndReplay, f => f is (Gap.Loss, _, Tail.Short or Tail.Torn)),
        new(GapAfterDamage, Fetch, f => f is (Gap.Unexplained, IsDamaged: true, not Tail.Unread)
            or (Gap.Loss, IsDamaged: true, Tail.Exact or Tail.Beyond or Tail.Corrupt)),
        new(TailCorrupt, Survey, f => f is (Gap.Unexplained, IsDamaged: false, Tail.Torn) or (not Gap.Harmless, false, Tail.Corrupt)),
        new(GapInDoubt, Ask, f => f is (Gap.Unexplained, IsDamaged: false, Tail.Short)),
        new(NoGap, Keep, f => f is (not Gap.Harmless, IsDamaged: false, Tail.Exact or Tail.Beyond)),
    ];

    /// <summary>If the row says to inspect, <paramref name="inspect"/> returns the facts after that, and they decide.</summary>
    public static RecoveryAction Decide<TFacts>(Row<TFacts>[] table, TFacts facts, Func<TFacts, TFacts>? inspect = null)
    {
        int index = 0;
        while (!table[index].Matches(facts)) index++;
        if (table[index].Action == Inspect && inspect is not null) return Decide(table, inspect(facts));
        Check.That(table[index].Action is not (Impossible or Inspect));
        return table[index].Action;
    }

    public sealed record Row<TFacts>(RecoveryCase Case, RecoveryAction Action, Predicate<TFacts> Matches);
}
