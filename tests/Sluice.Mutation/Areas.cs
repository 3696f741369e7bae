namespace Sluice.Mutation;

/// <summary>Says which tests must notice a change of which code.</summary>
internal static class Areas
{
    private const string MirrorFiles = "TargetWriter Record PendingWrites MirroredPartition MirrorNotes Batch Offset CopyState "
        + "SharedProducer LogComparison TailComparison DivergenceSearch Group Schedule FollowedStart Mirror.cs MirrorSide Throttling "
        + "TopicSurvey TopicCreation Settings Rules/SettingsPlan Rules/SettingValues Rules/TopicSettings AclCopy";

    private const string BackupFiles = "BackupFolder LogCopy.cs TransactionCut OffsetReplay ShareReplay Manifest.cs RestoredSegments "
        + "SegmentWriter BackupRun BackupProgress ClusterCopy LogCopies MetadataCopy BrokerMetadata Store LogRestore RestorePlan "
        + "ShareRestore";

    private static readonly string RecoveryFiles = "Recovery/ Epochs/ " + In("Logs", "SegmentRecovery LogReplay LostFiles") + " "
        + In("Segments", "SoundBatchSearch BatchSearch NewestBatches DamagedLength Header");

    private static readonly string ElectionFiles = In(
        "Controller", "PartitionChange IsrChanges IsrBarriers LeaderAndIsrChanges Departure PreferredAndUncleanElections "
        + "BestLogElections LogComparison LogEnd BrokerReports");

    private static readonly string MembershipFiles =
        In("Engines/Membership", "BrokerDrain Drain NodeRemoval RemovalRules RollCall VoterHandover Hidden") + " "
        + In("Commands/Clusters", "DrainCommand UndrainCommand RemoveCommand");

    private static readonly string WatermarkFiles =
        "Watermarks/ Tasks/TaskTime Tasks/TaskInput " + In("Runtime", "TaskWatermarks WatermarkPolls RepartitionOutput InputFeed");

    private static readonly string CommitFiles = In("Runtime", "TransactionWriter TaskRun TaskStart OutputBuffer") + " Tasks/TaskMarks "
        + In("State", "CopyProgress ChangelogPosition ChangelogFormat ChangelogPurge Checkpoint PartitionEnd ChangeBuffer StoreJournal "
            + "SnapshotFile");

    private static readonly TestGroup[] MirrorTests =
    [
        Cli("Mirroring.Rules"), Cli("Mirroring.TranslationTests"), Cli("Mirroring.MirrorUnderTrafficTests"),
        Cli("Mirroring.HostedMirrorTests"), Cli("Mirroring.TargetRetentionTests"), Cli("Mirroring.MirroredScheduleTests"),
    ];

    /// <summary>The code that protects records, with the tests of its rules.</summary>
    public static IReadOnlyList<Area> Named { get; } =
    [
        new("recovery", "Sluice.Storage", RecoveryFiles, Whole("Storage")),
        new("repair", "Sluice.Storage", "Corruption/ Logs/PartitionLog.Damage", Whole("Storage")),
        new("duplicates", "Sluice.Storage", In("Producers", "SequenceAndEpochChecks Sequences.cs ProducerData.cs"), Storage("Logs")),
        new(
            "tombstones", "Sluice.Storage", In("Compaction", "RemovalMark Leftovers BatchFilter") + " Logs/LogRemovals",
            Storage("Compaction")),
        new("tiering", "Sluice.Storage", In("Remote", "Stranger StoreEnd StoreHold PresenceMark.cs"), Storage("Remote")),
        new("raft", "Sluice.Replication", "Raft/", Pure("Replication")),
        new("isr", "Sluice.Replication", "Isr/", Pure("Replication")),
        new("following", "Sluice.Replication", "Following/", Pure("Replication.Following")),
        new(
            "following", "Sluice.Server", "Replicas/Followers/FollowerWork",
            Server("Cluster.TruncationTests"), Server("Cluster.StaleFetchResponseTests"), Server("Cluster.ReturnTests")),
        new("sending", "Sluice.Server", "Network/OutputQueue", Server("Network.OutputQueueTests"), Server("Network.TlsOutputTests")),
        new(
            "sending", "Sluice.Base", In("Transports/Tls", "RecordOutput ByteQueue TlsConnection.cs"),
            Server("Network.TlsOutputTests"), Server("Network.TlsInputTests"), Server("Authentication.TlsListenerTests")),
        new("relay", "Sluice.Replication", "StoreReplication/", Pure("Replication.StoreReplication")),
        new("elections", "Sluice.Metadata", ElectionFiles, Pure("Metadata")),
        new(
            "keeping", "Sluice.Metadata",
            In("DeletedTopics", "TopicHolds PartitionRestore KeepingRules") + " Images/KeptPartition Images/DeletedTieredTopics",
            Pure("Metadata.DeletedTopics"), Pure("Metadata.Images.DeletedTieredTopicsTests"), Server("DeletedTopics.RestoreRuleTests")),
        new(
            "undo", "Sluice.Operations", "Restoring/CopyRules Undoing/UndoRules Undoing/OffsetEntry",
            Cli("Commands.CopyRuleTests"), Cli("Commands.UndoRulesTests")),
        new("streams", "Sluice.Streams", WatermarkFiles, Streams("Watermarks"), Streams("Rules.StartTests"), Streams("Rules.CommitTests")),
        new(
            "commits", "Sluice.Streams", CommitFiles, Streams("Rules"), Streams("State.CopyProgressTests"), Streams("State.StoreTests"),
            Streams("State.StoreModelTests"), Streams("State.StateFileTests"), Streams("Operators.OverlapTests"),
            Streams("Operators.ChangedTopologyTests")),
        new("restores", "Sluice.Operations", "Restoring/ Waiting/", Cli("Restoring"), Cli("Waiting"), Cli("Commands.CopyRuleTests")),
        new("restores", "Sluice.Cli", "Commands/Topics/TopicRestore", Cli("Restoring")),
        new(
            "membership", "Sluice.Cli", MembershipFiles, Cli("Membership.DrainRulesTests"), Cli("Membership.LeavingTests"),
            Cli("Membership.DrainTests"), Cli("Membership.RemovalTests"), Cli("Membership.HiddenTopicsTests"),
            Cli("Membership.MembershipRaceTests")),
        new("events", "Sluice.Streams", "Events/", Streams("Events.ResultHeaderTests")),
        new(
            "journal", "Sluice.Storage", "Journal/ " + In("Recovery", "Journal FirstJournal SegmentReplay StoredEntry"),
            Storage("Journal")),
        new("kept", "Sluice.Storage", "DeletedTopics/", Storage("DeletedTopics")),
        new(
            "kept", "Sluice.Server", In("Replicas/DeletedTopics", "LogKeeping KeptFolders"), Server("DeletedTopics.TopicRestoreTests"),
            Server("DeletedTopics.KeptLogSealTests"), Server("DeletedTopics.KeptLogRecoveryTests")),
        new("mirror", "Sluice.Mirroring", MirrorFiles, MirrorTests),
        new("mirror", "Sluice.Operations", "Fetching/FetchedBatches", MirrorTests),
        new("mirror", "Sluice.Mirroring", "SchemaApiReading SchemaListing SchemaImport", Cli("Mirroring.RegistryApiTests")),
        new("backups", "Sluice.Backups", BackupFiles, Cli("Backups")),
        new("backups", "Sluice.Operations", "Fetching/CompactedEnds", Cli("Backups")),
        new(
            "queues", "Sluice.Hosting", In("Listeners", "ShareStart ShareGroupSettings HeldRecord"),
            Application("Hosts.QueueDefaultsTests"), Application("Hosts.QueueStartTests")),
        new("queues", "Sluice.Client", "Administration/ShareGroupStart", Application("Hosts.QueueStartTests")),
        new("schedules", "Sluice.Metadata", "Scheduling/", Pure("Metadata.Scheduling")),
        new(
            "schedules", "Sluice.Coordination", "Scheduling/",
            Pure("Coordination.ScheduleFormatTests"), Pure("Coordination.ScheduleModelTests"), Server("Scheduling")),
        new("schedules", "Sluice.Server", "Scheduling/ Produce/ScheduleAdmission", Server("Scheduling")),
        new(
            "outbox", "Sluice.Outbox", "Relay.cs RelayLease OrderedSend SendFailure EventTable EventBatches Inbox Stored",
            Application("Outbox.RuleTests")),
        new(
            "outbox", "Sluice.Outbox.EntityFrameworkCore",
            "ContextEvents OutboxInterceptor OutboxTransaction EventList EventFate LostChanges",
            Application("Outbox.EventFateTests"), Application("Outbox.SaveChangesTests"), Application("Outbox.TransactionEventTests")),
    ];

    /// <summary>For <c>--since</c>: each project as a whole, with its test projects.</summary>
    public static IReadOnlyList<Area> Projects { get; } =
    [
        .. TestedBy("Server", "Base Server"),
        .. TestedBy("Server Client", "Security"),
        .. TestedBy("Storage Server", "Storage"),
        .. TestedBy("Pure Storage Server", "Protocol"),
        .. TestedBy("Pure Server", "Protocol.Messages Replication Metadata Coordination"),
        .. TestedBy("Operations", "CloudStores"),
        .. TestedBy("Schema", "Schemas"),
        .. TestedBy("Registry", "Registry"),
        .. TestedBy("Cli", "Cli Mirroring Backups"),
        .. TestedBy("Cli Console", "Operations"),
        .. TestedBy("Pipe", "Pipes"),
        new("Sluice.Cli", "Sluice.Cli", "Commands/Pipes/", Whole("Pipe")),
        .. TestedBy("Console", "WebConsole"),
        .. TestedBy("Client", "Client.Avro Client.JsonSchema Client.Protobuf Client.SchemaRegistry"),
        .. TestedBy("Client Application", "Client Testing"),
        .. TestedBy("Application", "Client.AmazonMsk Client.AzureEventHubs Hosting OpenTelemetry Outbox Outbox.EntityFrameworkCore"),
        .. TestedBy("Application", "Confluent Confluent.Bridge Confluent.SchemaRegistry Testing.Registry"),
        .. TestedBy("Streams", "Streams Streams.AspNetCore Streams.Sqlite"),
    ];

    private static string In(string folder, string names) => string.Join(' ', names.Split(' ').Select(name => $"{folder}/{name}"));

    private static IEnumerable<Area> TestedBy(string tests, string projects) =>
        projects.Split(' ').Select(name => new Area($"Sluice.{name}", $"Sluice.{name}", "", [.. tests.Split(' ').Select(Whole)]));

    private static TestGroup Whole(string name) => new($"Sluice.{name}Tests", "");

    private static TestGroup Storage(string name) => new("Sluice.StorageTests", $"Sluice.Tests.Storage.{name}");

    private static TestGroup Server(string name) => new("Sluice.ServerTests", $"Sluice.Tests.Server.{name}");

    private static TestGroup Cli(string name) => new("Sluice.CliTests", $"Sluice.CliTests.{name}");

    private static TestGroup Streams(string name) => new("Sluice.StreamsTests", $"Sluice.StreamsTests.{name}");

    private static TestGroup Application(string name) => new("Sluice.ApplicationTests", $"Sluice.ApplicationTests.{name}");

    private static TestGroup Pure(string name) => new("Sluice.PureTests", $"Sluice.Tests.{name}");
}
