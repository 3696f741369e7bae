using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Sluice.Base;
using Sluice.Storage.Recovery;
using Xunit;

namespace Sluice.Tests.Storage.Recovery;

/// <summary>The tables are found by reflection, so a new table, column or value is enumerated without a change here.</summary>
public sealed class RecoveryRulesTests
{
    /// <summary>The table, the facts, the case and the action.</summary>
    private static readonly string[] Examples =
    [
        "JournalRules: Torn, Reached: EntryTorn: Keep",
        "JournalRules: Intact, Revoked: EntryRevoked: Keep",
        "JournalRules: Intact, Changed: EntryOutdated: Keep",
        "JournalRules: Corrupt, OutOfReach: EntryOutOfReach: Postpone",
        "JournalRules: Intact, Lost: EntryAfterLoss: Keep",
        "JournalRules: Corrupt, Reached: EntryCorrupt: Salvage",
        "JournalRules: Intact, Reached: EntryValid: Rewrite",
        "FileRules: Orphaned, Deleted, Unread: SegmentDeleted: Keep",
        "FileRules: AsListed, Flushed, Unread: SegmentAsListed: Keep",
        "FileRules: Shorter, Flushed, Unread: ListedSegmentLost: Fetch",
        "FileRules: Shorter, Unflushed, Unread: ListedButNotFlushed: Impossible",
        "FileRules: Orphaned, HalfDeleted, Unread: RetentionInterrupted: Keep",
        "FileRules: Orphaned, Unflushed, Unread: UnflushedSegmentGone: Keep",
        "FileRules: Orphaned, Flushed, Unread: OrphanUnread: Inspect",
        "FileRules: Orphaned, Flushed, Beyond: OrphanMerged: Keep",
        "FileRules: Orphaned, Flushed, Exact: UnlistedSegmentLost: Fetch",
        "FileRules: Orphaned, Flushed, Corrupt: UnlistedSegmentLost: Fetch",
        "StartRules: Only, Clean, Flushed, True: StartOfOnlyReplica: Keep",
        "StartRules: Several, Clean, Flushed, False: FlushedStartLost: Fetch",
        "StartRules: Several, Killed, Untorn, True: UnflushedStartLost: Fetch",
        "StartRules: Several, PowerCut, Untorn, True: UnflushedStartLost: Fetch",
        "StartRules: Unknown, Killed, Untorn, True: StartWithoutPeers: Keep",
        "StartRules: Several, PowerCut, MayBeTorn, True: StartTorn: Truncate",
        "StartRules: Several, Killed, MayBeTorn, True: TornWithoutPowerCut: Impossible",
        "StartRules: Several, PowerCut, MayBeDeleted, True: StartMayBeDeleted: Keep",
        "StartRules: Several, CleanUnlisted, MayBeDeleted, True: StartInDoubt: Ask",
        "StartRules: Several, CleanUnlisted, MayBeDeleted, False: StartWithoutEpochs: Keep",
        "StartRules: Several, Clean, MayBeDeleted, True: StartAsClosed: Keep",
        "OverlapRules: None, Unread: NoSignOfOverlap: Keep",
        "OverlapRules: Stray, Unread: OverlapUnread: Inspect",
        "OverlapRules: Filler, None: NoOverlap: Keep",
        "OverlapRules: Filler, Unconfirmed: FillerReplaced: Delete",
        "OverlapRules: Stray, Unconfirmed: OverlapUnconfirmed: Keep",
        "OverlapRules: Stray, Confirmed: MergedSegmentPutBack: SetAside",
        "SegmentRules: Open, Unread: SegmentUnflushed: Scan",
        "SegmentRules: SealedAndSuspect, Unread: SegmentAwaitsRepair: Keep",
        "SegmentRules: Closed, Unread: SegmentUnread: Inspect",
        "SegmentRules: Closed, Intact: SegmentIntact: Keep",
        "SegmentRules: Sealed, Unusable: IndexesUnusable: Reindex",
        "SegmentRules: Sealed, LacksSnapshot: SealedButActive: Impossible",
        "SegmentRules: Closed, Unusable: ActiveSegmentUnusable: Scan",
        "SegmentRules: Closed, PastRecoveryPoint: EndAfterCleanShutdown: Scan",
        "SegmentRules: Closed, LacksSnapshot: CopiedWhileOpen: Scan",
        "ResumeRules: None, Killed, Here, False: NoResumePoint: Scan",
        "ResumeRules: Unread, Clean, Here, False: ScanWithoutCrash: Scan",
        "ResumeRules: Unread, PowerCut, Restored, False: PointInBackup: Scan",
        "ResumeRules: Unread, Killed, Here, True: PointBesideCorruption: Scan",
        "ResumeRules: Unread, Killed, Moved, False: PointUnread: Inspect",
        "ResumeRules: Outdated, Killed, Here, False: PointOutdated: Scan",
        "ResumeRules: Intact, PowerCut, Here, False: PointIntact: Resume",
        "ScanRules: Continues, Here, True, False, False: LogContinues: Keep",
        "ScanRules: Within, Restored, False, False, True: NextSegmentCovered: SetAside",
        "ScanRules: AfterGap, Restored, True, False, True: GapInBackup: Fill",
        "ScanRules: AfterDeleted, Here, True, False, False: GapDeleted: Keep",
        "ScanRules: AfterGap, Here, True, True, True: TornBeforeGap: Truncate",
        "ScanRules: AfterGap, Here, False, True, False: GapFlushed: Flush",
        "ScanRules: AfterGap, Moved, False, False, True: GapCompacted: Flush",
        "ScanRules: AfterGap, Here, False, False, False: UnflushedTailLost: Truncate",
        "EndRules: All, NoSegment, Only: EndComplete: Keep",
        "EndRules: AllFlushed, CorruptBytes, Several: EndCorrupt: SkipToKnownEnd",
        "EndRules: AllFlushed, NoSegment, Several: AllSegmentsLost: SkipToKnownEnd",
        "EndRules: AllFlushed, None, Only: UnflushedEndLost: Keep",
        "EndRules: Less, None, Only: OlderCopy: SkipToKnownEnd",
        "EndRules: Less, Proof, Several: FlushedEndLost: SkipToRecoveryPoint",
        "EndRules: Less, None, Several: TruncatedBeforeCheckpoint: Keep",
        "GapRules: Harmless, True, Unread: GapHarmless: Keep",
        "GapRules: Loss, False, Unread: GapUnread: Inspect",
        "GapRules: Loss, False, Short: GapIsLoss: FetchAndReplay",
        "GapRules: Loss, True, Torn: GapIsLoss: FetchAndReplay",
        "GapRules: Unexplained, True, Short: GapAfterDamage: Fetch",
        "GapRules: Loss, True, Exact: GapAfterDamage: Fetch",
        "GapRules: Unexplained, False, Torn: TailCorrupt: Survey",
        "GapRules: Loss, False, Corrupt: TailCorrupt: Survey",
        "GapRules: Unexplained, False, Short: GapInDoubt: Ask",
        "GapRules: Loss, False, Exact: NoGap: Keep",
    ];

    private static readonly Verdict[] Verdicts =
        [.. typeof(RecoveryRules).GetFields(BindingFlags.Public | BindingFlags.Static).SelectMany(Enumerate)];

    public static TheoryData<string> ExampleData => [.. Examples];

    [Fact]
    public void Exactly_one_row_matches_each_combination_of_facts() => Assert.Empty(
        from verdict in Verdicts
        where verdict.Rows.Length != 1
        select $"{verdict.Facts}: [{string.Join(", ", verdict.Rows)}]");

    [Fact]
    public void Each_case_has_one_row_and_some_facts_reach_it() => Assert.Equal(
        Enum.GetValues<RecoveryCase>(),
        Verdicts.SelectMany(static verdict => verdict.Rows).DistinctBy(static row => row.Identity).Select(static row => row.Case).Order());

    [Theory]
    [MemberData(nameof(ExampleData))]
    public void A_row_has_its_outcome(string example)
    {
        Verdict verdict = Assert.Single(Verdicts, verdict => example.StartsWith($"{verdict.Facts}: ", StringComparison.Ordinal));

        Assert.Equal(example, $"{verdict.Facts}: {Assert.Single(verdict.Rows)}");
    }

    [Fact]
    public void Each_case_has_an_example() =>
        Assert.Empty(Enum.GetNames<RecoveryCase>().Except(Examples.Select(static example => example.Split(": ")[2])));

    [Fact]
    public void A_row_asks_for_an_inspection_only_while_a_fact_is_unread() => Assert.All(
        Verdicts.Where(static verdict => verdict.Rows is [{ Action: RecoveryAction.Inspect }]),
        static verdict => Assert.Contains("Unread", verdict.Facts, StringComparison.Ordinal));

    [Fact]
    public void Facts_that_are_impossible_break_an_invariant() => Assert.Throws<InvariantBrokenException>(
        static () => RecoveryRules.Decide(RecoveryRules.SegmentRules, (RecoveryRules.Stage.Sealed, RecoveryRules.Look.LacksSnapshot)));

    [Theory]
    [InlineData("Open", 0, "Scan")]
    [InlineData("Sealed", 1, "Reindex")]
    public void A_fact_is_read_only_if_the_decision_needs_it(string stage, int expectedReads, string expectedAction)
    {
        int reads = 0;

        RecoveryAction action = RecoveryRules.Decide(
            RecoveryRules.SegmentRules,
            (Enum.Parse<RecoveryRules.Stage>(stage), Look: RecoveryRules.Look.Unread),
            known =>
            {
                reads++;
                return known with { Look = RecoveryRules.Look.Unusable };
            });

        Assert.Equal((expectedReads, expectedAction), (reads, $"{action}"));
    }

    private static IEnumerable<Verdict> Enumerate(FieldInfo table)
    {
        Type factsType = table.FieldType.GetElementType()!.GenericTypeArguments[0];
        IEnumerable<object[]> combinations = [[]];
        foreach (Type column in factsType.GenericTypeArguments)
        {
            IEnumerable values = column == typeof(bool) ? new[] { false, true } : Enum.GetValues(column);
            combinations = combinations.SelectMany(_ => values.Cast<object>(), static (left, value) => (object[])[.. left, value]);
        }

        foreach (object[] values in combinations)
        {
            var facts = (ITuple)Activator.CreateInstance(factsType, values)!;
            IEnumerable<Match> rows =
                from row in ((IEnumerable)table.GetValue(null)!).Cast<object>()
                where (bool)Get<Delegate>(row, "Matches").DynamicInvoke(facts)!
                select new Match(row, Get<RecoveryCase>(row, "Case"), Get<RecoveryAction>(row, "Action"));
            yield return new Verdict($"{table.Name}: {string.Join(", ", values)}", [.. rows]);
        }
    }

    private static T Get<T>(object row, string property) => (T)row.GetType().GetProperty(property)!.GetValue(row)!;

    private sealed record Verdict(string Facts, Match[] Rows);

    private sealed record Match(object Identity, RecoveryCase Case, RecoveryAction Action)
    {
        public override string ToString() => $"{Case}: {Action}";
    }
}
