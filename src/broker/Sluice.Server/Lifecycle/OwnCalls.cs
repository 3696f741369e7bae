using Sluice.Metadata.Audit;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;
using Sluice.Server.Admin.Cluster;
using Sluice.Server.Admin.Topics;
using Sluice.Server.Network.Authorization;
using Sluice.Server.Replicas.Repair;
using Sluice.Server.Requests;
using Sluice.Server.Scheduling;
using Sluice.Server.Shares.DeadLetters;
using static Sluice.AclOperation;
using static Sluice.AclResourceType;
using static Sluice.Server.Network.Authorization.ApiNeeds;

namespace Sluice.Server.Lifecycle;

/// <summary>
/// The one table of what Sluice adds to Kafka's protocol. The first row that recognizes a request gives it its permissions and its handler.
/// Tests demand a row for each tag from 10000 on, make each call without each permission, and write <c>docs/reference/calls.md</c>.
/// </summary>
internal static class OwnCalls
{
    private static readonly Need[] OfNodes = [Request(ClusterAction, Cluster)];

    public static readonly OwnCall[] All =
    [
        new("exchange audit entries", ApiKey.DescribeCluster, "AuditPage", OfNodes)
        {
            Route = To<AuditExchangeHandler, DescribeClusterRequest>(static request => request.AuditPage is not null),
            IsQuiet = true,
        },
        // Entries show ACLs, quotas and settings.
        new("read the audit log", ApiKey.DescribeCluster, "AuditQuery response.AuditPage",
            [Request(Describe, Cluster), Request(DescribeConfigs, Cluster)])
        {
            Route = To<AuditQueryHandler, DescribeClusterRequest>(static request => request.AuditQuery.Limit > 0),
        },
        // Vitals can get a broker demoted, so a probe needs the permission of a heartbeat.
        new("probe a node", ApiKey.DescribeCluster, "Vitals Probe IsOtherCluster Diagnoses HasYoungLockout "
            + "NodeVitals.Certificates NodeVitals.ControllerRack NodeVitals.ClusterId NodeVitals.HasBacklog", OfNodes)
        {
            Route = To<ProbeHandler, DescribeClusterRequest>(static request => request.Vitals is not null),
            IsQuiet = true,
        },
        new("export the metadata", ApiKey.DescribeCluster, "IncludeMetadata Metadata MetadataEndOffset", OfNodes)
        {
            Route = To<MetadataExportHandler, DescribeClusterRequest>(static request => request.IncludeMetadata),
            AuditedAs = AuditActions.MetadataExport,
        },
        // Findings name paths and addresses, so they need the permission that DescribeLogDirs needs.
        new("list health findings", ApiKey.DescribeCluster, "IncludeFindings Findings ControllerRacks", [Request(Describe, Cluster)])
        {
            Route = To<FindingsHandler, DescribeClusterRequest>(static request => request.IncludeFindings),
            IsQuiet = true,
            IsOptional = true,
        },
        new("end transactions in deleted topics", ApiKey.DeleteTopics,
            "KeptMarkers NoOpRecord.KeptMarkers NoOpRecord.TopicsWithAllMarkers", [Each(ClusterAction, Cluster)])
        {
            Route = ToKeptTopics(static request => request.KeptMarkers is not null),
        },
        new("list deleted topics", ApiKey.DeleteTopics, "ListsKept RetentionMs NotKeptReason KeptTopics", [Each(Describe, Topic)])
        {
            Route = ToKeptTopics(static request => request.ListsKept),
        },
        new("restore a deleted topic", ApiKey.DeleteTopics, "RestoreId RestoreName AcceptsLoss HeldPartitions RestoredEnds "
            + "TopicRecord.FirstName TopicRecord.RestoredPartitions TopicRecord.HasReplaced",
            [Each(Read, Topic), Each(Create, Topic), Each(Write, Topic)])
        {
            Route = ToKeptTopics(static request => !request.RestoreId.IsZero),
            AuditedAs = AuditActions.TopicRestore,
        },
        new("hold a topic that a restore replaces", ApiKey.DeleteTopics, "HeldId HoldScope HoldToken NoOpRecord.Holds",
            [Each(Read, Topic), Each(Delete, Topic)])
        {
            Route = ToKeptTopics(static request => !request.HeldId.IsZero),
        },
        new("purge a deleted topic", ApiKey.DeleteTopics, "PurgeId NoOpRecord.PurgedTopics", [Each(Delete, Topic)])
        {
            Route = ToKeptTopics(static request => !request.PurgeId.IsZero),
            AuditedAs = AuditActions.TopicPurge,
        },
        new("accept a loss", ApiKey.AlterReplicaLogDirs, "Repair KnowsRepair RepairErrorCode", [Request(Alter, Cluster)])
        {
            Route = ToRepairs(static action => action == RepairAction.AcceptLoss),
            AuditedAs = AuditActions.TopicAcceptLoss,
        },
        new("start or cancel a scrub", ApiKey.AlterReplicaLogDirs, "Repair KnowsRepair RepairErrorCode", [Request(Alter, Cluster)])
        {
            Route = ToRepairs(static action => action != RepairAction.None),
        },
        new("list scheduled records", ApiKey.DescribeProducers, "Scheduled Search IsSearched HasEncodedKeys", [Each(Read, Topic)])
        {
            Route = To<ListScheduledHandler, DescribeProducersRequest>(static request => request.Scheduled.IsWanted),
        },
        new("give up dead letters", ApiKey.DeleteShareGroupOffsets, "GiveUp GivenUpCount", [Request(Delete, Group), Each(Read, Topic)])
        {
            Route = To<GiveUpHandler, DeleteShareGroupOffsetsRequest>(static request => request.GiveUp.Topic.Length > 0),
            AuditedAs = AuditActions.GroupGiveUpLetters,
        },

        // These only add to what the API does, so its handler serves them and asks for the permissions.
        new("stay with the leader", ApiKey.Fetch, "RefusesRedirect", [Each(Read, Topic)]),
        new("replicate through the store", ApiKey.Fetch, "ReadsStore StoredRanges", [Each(ClusterAction, Cluster)]),
        new("tell a replica what compaction has removed", ApiKey.Fetch, "RemovedEndOffset RemovalCount", [Each(ClusterAction, Cluster)]),
        new("tell a follower how old records are", ApiKey.Fetch, "RecordAges", [Each(ClusterAction, Cluster)]),
        new("tell a leader that a follower's disk is full", ApiKey.Fetch, "UsesReserve", [Each(ClusterAction, Cluster)]),
        new("tell a share group of deleted jobs", ApiKey.ShareFetch, "MissedOffsets LogStartOffset",
            [Request(Read, Group), Each(Read, Topic)]),
        new("mark a commit as a reset", ApiKey.OffsetCommit, "IsReset", [Request(Read, Group), Each(Read, Topic)])
        {
            AuditedAs = AuditActions.GroupReset,
        },
        new("list rebalances", ApiKey.DescribeGroups, "IncludeRebalances Rebalances EarlierRebalances", [Each(Describe, Group)]),
        new("keep a deleted topic", ApiKey.DeleteTopics, "RemoveTopicRecord.KeptUntilMs RemoveTopicRecord.DeletedAtMs "
            + "RemoveTopicRecord.DeletedBy NoOpRecord.KeptTopics NoOpRecord.DeletedTieredTopics", [Each(Delete, Topic)])
        {
            AuditedAs = AuditActions.TopicDelete,
        },
        new("name the topic of a marker by id", ApiKey.WriteTxnMarkers, "TopicId", [Each(ClusterAction, Cluster)])
        {
            AuditedAs = AuditActions.TransactionAbort, // only if a tool sends it
        },
        new("show traffic", ApiKey.DescribeLogDirs, "IncludeTraffic BytesPerSecond WriteRate", [Request(Describe, Cluster)]),
        new("show tiered sizes", ApiKey.DescribeLogDirs, "IncludeTiered TieredSize DeletedBytes", [Request(Describe, Cluster)]),
        new("show a broker's state", ApiKey.DescribeLogDirs, "IncludeStorage Storage DeletedBytes Usage SluiceVersion HeldLetters "
            + "GroupsWithoutLetters RefusedClients HasMoreRefusedClients", [Request(Describe, Cluster)]),
        new("time a flush", ApiKey.DescribeLogDirs, "TimesFlushes Flushes FlushesBeforeAck", [Request(Describe, Cluster)])
        {
            Route = To<TimeFlushesHandler, DescribeLogDirsRequest>(static request => request.TimesFlushes),
        },
        new("forward a user's groups", ApiKey.Envelope, "DefaultPrincipalData.Groups DefaultPrincipalData.IsEmail", OfNodes),
        new("show who uses a topic", ApiKey.DescribeProducers, "ActivityOfTopic Activity", [Each(Read, Topic), Each(Describe, Cluster)]),
        new("find the end of a held topic", ApiKey.DescribeProducers, "HoldToken HeldEnd", [Each(Read, Topic)]),
        new("remember earlier runs of brokers", ApiKey.BrokerRegistration, "NoOpRecord.EarlierRuns", OfNodes),
        new("report log ends for an election", ApiKey.BrokerHeartbeat, "LogEnds", OfNodes),
        new("report load for balancing", ApiKey.BrokerHeartbeat,
            "WantsLoad ReplicaSizes BytesPerSecond LogDir FutureLogDir FutureBytes TotalBytes UsableBytes LogDirs LogDirMoves", OfNodes),
        new("announce probes", ApiKey.BrokerHeartbeat, "HasVitals", OfNodes),
        new("announce handovers", ApiKey.BrokerHeartbeat, "HandsOver", OfNodes),
        new("hand over a leadership", ApiKey.AlterPartition,
            "IsDrained PartitionRecord.Handover PartitionChangeRecord.Handover", OfNodes),
        new("report settings of replication", ApiKey.BrokerHeartbeat, "DefaultFactor FixedReplication MinInSyncReplicas", OfNodes),
        new("report the logs of deleted topics", ApiKey.BrokerHeartbeat, "KeptReplicasVersion KeptReplicas", OfNodes),
        new("note how many partitions a group knew", ApiKey.OffsetCommit, "KnownPartitions", [Request(Read, Group), Each(Read, Topic)]),
        new("remind a leader of dead letters", ApiKey.ReadShareGroupStateSummary, "Reminders", OfNodes),

        // These give a new meaning to values of Kafka's own fields. The API's handler recognizes them, and checks the permissions.
        new("copy batches with their offsets", ApiKey.Produce, Fields: "", [Each(Write, Topic), Each(AlterConfigs, Topic)])
        {
            SpecialValues = $"`Acks` is {CopiedBatches.Acks}",
        },
        new("read batches for a repair", ApiKey.Fetch, Fields: "", [Each(ClusterAction, Cluster)])
        {
            SpecialValues = $"`ReplicaId` is {RepairFetch.ReplicaId}, and `ReplicaEpoch` is not negative",
        },
        new("find the target of a schedule topic", ApiKey.DescribeConfigs, Fields: "", [Each(Describe, Topic)])
        {
            SpecialValues = "`ConfigurationKeys` has only `sluice.schedule.target`",
        },
    ];

    private static (Predicate<IMessage>, Type) To<THandler, TRequest>(Predicate<TRequest> recognizes)
        where THandler : RequestHandler<TRequest>
        where TRequest : class, IMessage, new() => (request => recognizes((TRequest)request), typeof(THandler));

    /// <summary>These calls name no topic, so that a controller which doesn't know them does nothing.</summary>
    private static (Predicate<IMessage>, Type) ToKeptTopics(Predicate<DeleteTopicsRequest> recognizes) =>
        To<KeptTopicsHandler, DeleteTopicsRequest>(request => request.Topics.Count == 0 && recognizes(request));

    private static (Predicate<IMessage>, Type) ToRepairs(Predicate<RepairAction> recognizes) =>
        To<RepairHandler, AlterReplicaLogDirsRequest>(request => recognizes((RepairAction)request.Repair.Action));
}
