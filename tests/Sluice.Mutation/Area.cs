using System.Text.RegularExpressions;

namespace Sluice.Mutation;

/// <summary>Code that protects records, and the tests that must notice a change of it.</summary>
/// <param name="Name">What <c>--area</c> calls it.</param>
/// <param name="Project">The project in <c>src</c>.</param>
/// <param name="Files">A regular expression for the beginnings of the paths in that project.</param>
/// <param name="Tests">No other tests are run for it.</param>
internal sealed record Area(string Name, string Project, string Files, params TestGroup[] Tests)
{
    private const string RecoveryFiles = "Recovery/|Epochs/"
        + "|Logs/(LogLoader|LogRecovery|SegmentRecovery|LogReplay|LogLeftovers|LostFiles)"
        + @"|Segments/(SoundBatchSearch|BatchSearch|DamagedLength|\w*Header)";

    private const string ElectionFiles = "Controller/(PartitionChange|IsrChanges|IsrBarriers|LeaderAndIsrChanges|Departure"
        + "|PreferredAndUncleanElections|BestLogElections|LogComparison|LogEnd|BrokerReports)";

    private const string DuplicateFiles = @"Producers/(SequenceAndEpochChecks|Sequences|ProducerData)\.cs";
    private const string TombstoneFiles = "Compaction/(RemovalMark|Leftovers|BatchFilter)|Logs/LogRemovals";
    private const string TieringFiles = @"Remote/(Stranger|StoreEnd|PresenceMark\.cs)";
    private const string KeepingFiles = "Keeping/(TopicHolds|PartitionRestore|KeepingRules)|Images/(KeptPartition|DeletedTieredTopics)";

    public static IReadOnlyList<Area> All { get; } =
    [
        new("recovery", "Sluice.Storage", RecoveryFiles, Storage("Sluice.Tests")),
        new("repair", "Sluice.Storage", "Damage/|Logs/PartitionLog.Damage", Storage("Sluice.Tests")),
        new("duplicates", "Sluice.Storage", DuplicateFiles, Storage("Sluice.Tests.Storage.Logs")),
        new("tombstones", "Sluice.Storage", TombstoneFiles, Storage("Sluice.Tests.Storage.Compaction")),
        new("tiering", "Sluice.Storage", TieringFiles, Storage("Sluice.Tests.Storage.Remote")),
        new("raft", "Sluice.Replication", "Raft/", Pure("Sluice.Tests.Replication")),
        new("isr", "Sluice.Replication", "Isr/", Pure("Sluice.Tests.Replication")),
        new("elections", "Sluice.Metadata", ElectionFiles, Pure("Sluice.Tests.Metadata")),
        new(
            "keeping", "Sluice.Metadata", KeepingFiles,
            Pure("Sluice.Tests.Metadata.Keeping"), Pure("Sluice.Tests.Metadata.Images.DeletedTieredTopicsTests"),
            new("Sluice.Tests", "Sluice.Tests.Server.Keeping.RestoreRuleTests")),
        new(
            "undo", "Sluice.Inspection", "Restoring/CopyRules|Undoing/(UndoRules|OffsetEntry)",
            new("Sluice.CliTests", "Sluice.CliTests.Commands.CopyRuleTests"),
            new("Sluice.CliTests", "Sluice.CliTests.Commands.UndoRulesTests")),
        new("streams", "Sluice.Streams", "Watermarks/", new TestGroup("Sluice.StreamsTests", "Sluice.StreamsTests.Watermarks")),
    ];

    public bool Contains(string path) => Regex.IsMatch(path, $"^src/{Project}/({Files})");

    private static TestGroup Storage(string name) => new("Sluice.StorageTests", name);

    private static TestGroup Pure(string name) => new("Sluice.PureTests", name);
}
