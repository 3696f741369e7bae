using Sluice.Metadata.Audit;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;
using Sluice.Server.Replicas.Repair;
using Sluice.Tests.Server.Auditing;

namespace Sluice.Tests.Server.Authorization;

/// <summary>A request for each of Sluice's own calls, about the topics <c>t</c> and <c>deleted</c> and the group <c>g</c>.</summary>
internal static class OwnRequests
{
    private const int TimeoutMs = 5_000;

    public static IMessage Create(string name, Uuid topic, Uuid deleted) => name switch
    {
        "exchange audit entries" => new DescribeClusterRequest { AuditPage = AuditCodec.Encode(new AuditPage()) },
        "read the audit log" => new DescribeClusterRequest { AuditQuery = AuditReads.Everything },
        "probe a node" => new DescribeClusterRequest { Vitals = [0] },
        "export the metadata" => new DescribeClusterRequest { IncludeMetadata = true },
        "list health findings" => new DescribeClusterRequest { IncludeFindings = true },
        "end transactions in deleted topics" => new DeleteTopicsRequest { KeptMarkers = [], TimeoutMs = TimeoutMs },
        "list deleted topics" => new DeleteTopicsRequest { ListsKept = true, TimeoutMs = TimeoutMs },
        "restore a deleted topic" => SteppedRestores.RestoreOf(deleted, "deleted"),
        "hold a topic that a restore replaces" => SteppedRestores.HoldOf(topic, HoldScope.All),
        "purge a deleted topic" => new DeleteTopicsRequest { PurgeId = deleted, TimeoutMs = TimeoutMs },
        "accept a loss" => new AlterReplicaLogDirsRequest { Repair = new() { Action = (sbyte)RepairAction.AcceptLoss, Topic = "t" } },
        "start or cancel a scrub" => new AlterReplicaLogDirsRequest { Repair = new() { Action = (sbyte)RepairAction.CancelScrub } },
        "give up dead letters" => new DeleteShareGroupOffsetsRequest { GroupId = "g", GiveUp = new() { Topic = "t" } },
        "stay with the leader" => new FetchRequest { RefusesRedirect = true, Topics = [new() { TopicId = topic, Partitions = [new()] }] },
        "replicate through the store" or "tell a replica what compaction has removed" or "tell a follower how old records are" =>
            new FetchRequest { ReplicaId = 2, ReadsStore = true, Topics = [new() { TopicId = topic, Partitions = [new()] }] },
        "tell a leader that a follower's disk is full" =>
            new FetchRequest { ReplicaId = 2, Topics = [new() { TopicId = topic, Partitions = [new() { UsesReserve = true }] }] },
        "tell a share group of deleted jobs" => CreateShareFetch(topic),
        "note how many partitions a group knew" =>
            new OffsetCommitRequest { GroupId = "g", Topics = [new() { Name = "t", Partitions = [new()] }] },
        "mark a commit as a reset" =>
            new OffsetCommitRequest { GroupId = "g", IsReset = true, Topics = [new() { Name = "t", Partitions = [new()] }] },
        "list rebalances" => new DescribeGroupsRequest { Groups = ["g"], IncludeRebalances = true },
        "keep a deleted topic" => new DeleteTopicsRequest { Topics = [new() { Name = "t" }], TimeoutMs = TimeoutMs },
        "name the topic of a marker by id" => new WriteTxnMarkersRequest
        {
            Markers = [new() { TransactionResult = true, Topics = [new() { Name = "t", TopicId = topic, PartitionIndexes = [0] }] }],
        },
        "show traffic" => new DescribeLogDirsRequest { IncludeTraffic = true },
        "show tiered sizes" => new DescribeLogDirsRequest { IncludeTiered = true },
        "show a broker's state" => new DescribeLogDirsRequest { IncludeStorage = true },
        "time a flush" => new DescribeLogDirsRequest { TimesFlushes = true },
        "forward a user's groups" => new EnvelopeRequest(),
        "show who uses a topic" => new DescribeProducersRequest { ActivityOfTopic = "t" },
        "list scheduled records" =>
            new DescribeProducersRequest { Topics = [new() { Name = "t", PartitionIndexes = [0] }], Scheduled = new() { IsWanted = true } },
        "find the end of a held topic" => SteppedRestores.HeldEndOf("t", token: 1),
        "remind a leader of dead letters" => new ReadShareGroupStateSummaryRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = topic, Partitions = [new()] }],
            Reminders = [new() { GroupId = "g", TopicId = topic }],
        },
        "copy batches with their offsets" => SteppedRequests.ProduceOf("t", 0, CopiedBatches.CreateGap(0, 1), CopiedBatches.Acks),
        "read batches for a repair" => new FetchRequest
        {
            ReplicaState = new() { ReplicaId = RepairFetch.ReplicaId, ReplicaEpoch = 0 },
            Topics = [new() { TopicId = topic, Partitions = [new()] }],
        },
        "find the target of a schedule topic" => new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = 2, ResourceName = "t", ConfigurationKeys = ["sluice.schedule.target"] }],
        },
        _ => CreateForController(name),
    };

    private static ShareFetchRequest CreateShareFetch(Uuid topic) => new()
    {
        GroupId = "g",
        MemberId = "AAAAAAAAAAAAAAAAAAAAAg",
        MaxRecords = 1,
        Topics = [new() { TopicId = topic, Partitions = [new()] }],
    };

    private static IMessage CreateForController(string name) => name switch
    {
        "remember earlier runs of brokers" => new BrokerRegistrationRequest(),
        "report log ends for an election" => new BrokerHeartbeatRequest { LogEnds = [] },
        "report load for balancing" => new BrokerHeartbeatRequest { ReplicaSizes = [] },
        "announce probes" => new BrokerHeartbeatRequest { HasVitals = true },
        "announce handovers" => new BrokerHeartbeatRequest { HandsOver = true },
        "hand over a leadership" => new AlterPartitionRequest { Topics = [new() { Partitions = [new() { IsDrained = true }] }] },
        "report settings of replication" => new BrokerHeartbeatRequest { DefaultFactor = 0 },
        "report the logs of deleted topics" => new BrokerHeartbeatRequest { KeptReplicas = [] },
        _ => throw new ArgumentException($"Add a request for '{name}'.", nameof(name)),
    };

    public static IMessage Send(SteppedClient client, IMessage request) => request switch
    {
        DescribeClusterRequest => client.Call<DescribeClusterResponse>(ApiKey.DescribeCluster, 2, request),
        DescribeConfigsRequest => client.Call<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, request),
        DeleteTopicsRequest => client.Call<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, request),
        AlterReplicaLogDirsRequest => client.Call<AlterReplicaLogDirsResponse>(ApiKey.AlterReplicaLogDirs, 2, request),
        DeleteShareGroupOffsetsRequest => client.Call<DeleteShareGroupOffsetsResponse>(ApiKey.DeleteShareGroupOffsets, 0, request),
        ProduceRequest => client.Call<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion, request),
        FetchRequest { ReplicaState.ReplicaId: RepairFetch.ReplicaId } => client.Call<FetchResponse>(ApiKey.Fetch, 15, request),
        FetchRequest => client.Call<FetchResponse>(ApiKey.Fetch, 13, request),
        OffsetCommitRequest => client.Call<OffsetCommitResponse>(ApiKey.OffsetCommit, 8, request),
        DescribeGroupsRequest => client.Call<DescribeGroupsResponse>(ApiKey.DescribeGroups, 5, request),
        WriteTxnMarkersRequest => client.Call<WriteTxnMarkersResponse>(ApiKey.WriteTxnMarkers, 1, request),
        DescribeLogDirsRequest => client.Call<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, request),
        ShareFetchRequest => client.Call<ShareFetchResponse>(ApiKey.ShareFetch, 2, request),
        EnvelopeRequest => client.Call<EnvelopeResponse>(ApiKey.Envelope, 0, request),
        DescribeProducersRequest => client.Call<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, request),
        AlterPartitionRequest => client.Call<AlterPartitionResponse>(ApiKey.AlterPartition, 3, request),
        BrokerRegistrationRequest => client.Call<BrokerRegistrationResponse>(ApiKey.BrokerRegistration, 1, request),
        BrokerHeartbeatRequest => client.Call<BrokerHeartbeatResponse>(ApiKey.BrokerHeartbeat, 1, request),
        ReadShareGroupStateSummaryRequest => client.Call<ReadShareGroupStateSummaryResponse>(ApiKey.ReadShareGroupStateSummary, 0, request),
        _ => throw new ArgumentException($"Add the API of {request.GetType().Name}.", nameof(request)),
    };
}
