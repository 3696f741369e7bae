using System.Collections;
using Sluice.Metadata.Acls;
using Sluice.Metadata.Audit;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Hosting;
using Sluice.Server.Network.Authorization;
using Sluice.Server.Requests;
using Sluice.Tests.Server.Auditing;
using Xunit;

namespace Sluice.Tests.Server.Authorization;

/// <summary>Makes each of Sluice's own calls without each of its permissions, and then with all of them.</summary>
public sealed class OwnCallsTests
{
    private const int TimeoutMs = 5_000;

    /// <summary>These are recorded only if there is something to give up.</summary>
    private static readonly string?[] WithoutEffect = [AuditActions.TopicAcceptLoss, AuditActions.GroupGiveUpLetters];

    private Uuid _topic;
    private Uuid _deleted;

    public static TheoryData<string> Names => [.. OwnCalls.All.Select(static call => call.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_call_needs_exactly_the_permissions_of_its_row_and_is_audited_as_that_says(string name)
    {
        OwnCall call = OwnCalls.All.Single(one => one.Name == name);
        (SteppedClient admin, SteppedClient alice) = Start(call);
        IMessage request = RequestOf(name);
        OwnCall? recognized = Array.Find(OwnCalls.All, one => one.Api == call.Api && one.Route?.Recognizes(request) == true);
        Assert.Equal(call.Route is null ? null : name, recognized?.Name);
        Assert.NotEmpty(call.Needs);
        int earlier = ActionsOfAlice(admin).Length;

        foreach (Need missing in call.Needs)
        {
            GrantOnly(admin, call.Needs.Except([missing]));
            Assert.True(IsDenied(request, Send(alice, request)), $"It is served without {missing}.");
        }
        Assert.Empty(ActionsOfAlice(admin)[earlier..]);

        GrantOnly(admin, call.Needs);
        Assert.False(IsDenied(request, Send(alice, request)), "It needs more than its row says.");
        Assert.Equal(WithoutEffect.Contains(call.AuditedAs) ? null : call.AuditedAs, ActionsOfAlice(admin)[earlier..].SingleOrDefault());
    }

    private (SteppedClient Admin, SteppedClient Alice) Start(OwnCall call)
    {
        bool hasTls = call.Name == "export the metadata";
        var node = SteppedNode.Running(options: SteppedOptions.With(
        [
            .. SteppedLogins.Plain("alice"), .. SteppedAcls.Checked, .. AuditReads.Settings, .. hasTls ? SteppedTls.Stores : [],
            ("listener.security.protocol.map", $"PLAINTEXT:{(hasTls ? "SASL_SSL" : "SASL_PLAINTEXT")},CONTROLLER:SASL_PLAINTEXT"),
            ("offsets.topic.replication.factor", "1"), SteppedRestores.Setting,
        ]));
        (SteppedClient admin, SteppedClient alice) = (Connect().LogIn(SteppedLogins.NodeUser), Connect().LogIn("alice"));
        (_topic, _deleted) = (admin.CreateTopic("t"), admin.CreateTopic("deleted"));
        admin.FindCoordinator("g");
        GrantOnly(admin, [ApiNeeds.Each(AclOperation.Delete, AclResourceType.Topic)]);
        alice.DeleteTopic("deleted");
        for (int left = 100; left > 0 && Assert.Single(admin.ListKept()).Obstacle is not null; left--) node.RunFor(500);

        bool isToController = call.Api is ApiKey.BrokerHeartbeat or ApiKey.Envelope || call.Name == "exchange audit entries";
        return (admin, isToController ? node.Connect(port: SteppedNode.ControllerPort).LogIn("alice") : alice);

        SteppedClient Connect() => hasTls ? node.Connect(SteppedTls.Encrypt(node.OpenSocket())) : node.Connect();
    }

    private IMessage RequestOf(string name) => name switch
    {
        "exchange audit entries" => new DescribeClusterRequest { AuditPage = AuditCodec.Encode(new AuditPage()) },
        "read the audit log" => new DescribeClusterRequest { AuditQuery = AuditReads.Everything },
        "probe a node" => new DescribeClusterRequest { Vitals = [0] },
        "export the metadata" => new DescribeClusterRequest { IncludeMetadata = true },
        "list health findings" => new DescribeClusterRequest { IncludeFindings = true },
        "end transactions in deleted topics" => new DeleteTopicsRequest { KeptMarkers = [], TimeoutMs = TimeoutMs },
        "list deleted topics" => new DeleteTopicsRequest { ListsKept = true, TimeoutMs = TimeoutMs },
        "restore a deleted topic" => SteppedRestores.RestoreOf(_deleted, "deleted"),
        "hold a topic that a restore replaces" => SteppedRestores.HoldOf(_topic, HoldScope.All),
        "purge a deleted topic" => new DeleteTopicsRequest { PurgeId = _deleted, TimeoutMs = TimeoutMs },
        "accept a loss" => new AlterReplicaLogDirsRequest { Repair = new() { Action = (sbyte)RepairAction.AcceptLoss, Topic = "t" } },
        "start or cancel a scrub" => new AlterReplicaLogDirsRequest { Repair = new() { Action = (sbyte)RepairAction.CancelScrub } },
        "give up dead letters" => new DeleteShareGroupOffsetsRequest { GroupId = "g", GiveUp = new() { Topic = "t" } },
        "stay with the leader" => new FetchRequest { RefusesRedirect = true, Topics = [new() { TopicId = _topic, Partitions = [new()] }] },
        "replicate through the store" or "tell a follower what compaction has removed" =>
            new FetchRequest { ReplicaId = 2, ReadsStore = true, Topics = [new() { TopicId = _topic, Partitions = [new()] }] },
        "mark a commit as a reset" =>
            new OffsetCommitRequest { GroupId = "g", IsReset = true, Topics = [new() { Name = "t", Partitions = [new()] }] },
        "list rebalances" => new DescribeGroupsRequest { Groups = ["g"], IncludeRebalances = true },
        "keep a deleted topic" => new DeleteTopicsRequest { Topics = [new() { Name = "t" }], TimeoutMs = TimeoutMs },
        "name the topic of a marker by id" => new WriteTxnMarkersRequest
        {
            Markers = [new() { TransactionResult = true, Topics = [new() { Name = "t", TopicId = _topic, PartitionIndexes = [0] }] }],
        },
        "show traffic" => new DescribeLogDirsRequest { IncludeTraffic = true },
        "show tiered sizes" => new DescribeLogDirsRequest { IncludeTiered = true },
        "show a broker's state" => new DescribeLogDirsRequest { IncludeStorage = true },
        "forward a user's groups" => new EnvelopeRequest(),
        "show who uses a topic" => new DescribeProducersRequest { ActivityOfTopic = "t" },
        "find the end of a held topic" => SteppedRestores.HeldEndOf("t", token: 1),
        "report log ends for an election" => new BrokerHeartbeatRequest { LogEnds = [] },
        "report load for balancing" => new BrokerHeartbeatRequest { ReplicaSizes = [] },
        "announce probes" => new BrokerHeartbeatRequest { HasVitals = true },
        "report the logs of deleted topics" => new BrokerHeartbeatRequest { KeptReplicas = [] },
        "remind a leader of dead letters" => new ReadShareGroupStateSummaryRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = _topic, Partitions = [new()] }],
            Reminders = [new() { GroupId = "g", TopicId = _topic }],
        },
        _ => throw new ArgumentException($"Add a request for '{name}'.", nameof(name)),
    };

    private static IMessage Send(SteppedClient client, IMessage request) => request switch
    {
        DescribeClusterRequest => client.Call<DescribeClusterResponse>(ApiKey.DescribeCluster, 2, request),
        DeleteTopicsRequest => client.Call<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, request),
        AlterReplicaLogDirsRequest => client.Call<AlterReplicaLogDirsResponse>(ApiKey.AlterReplicaLogDirs, 2, request),
        DeleteShareGroupOffsetsRequest => client.Call<DeleteShareGroupOffsetsResponse>(ApiKey.DeleteShareGroupOffsets, 0, request),
        FetchRequest => client.Call<FetchResponse>(ApiKey.Fetch, 13, request),
        OffsetCommitRequest => client.Call<OffsetCommitResponse>(ApiKey.OffsetCommit, 8, request),
        DescribeGroupsRequest => client.Call<DescribeGroupsResponse>(ApiKey.DescribeGroups, 5, request),
        WriteTxnMarkersRequest => client.Call<WriteTxnMarkersResponse>(ApiKey.WriteTxnMarkers, 1, request),
        DescribeLogDirsRequest => client.Call<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, request),
        EnvelopeRequest => client.Call<EnvelopeResponse>(ApiKey.Envelope, 0, request),
        DescribeProducersRequest => client.Call<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, request),
        BrokerHeartbeatRequest => client.Call<BrokerHeartbeatResponse>(ApiKey.BrokerHeartbeat, 1, request),
        ReadShareGroupStateSummaryRequest => client.Call<ReadShareGroupStateSummaryResponse>(ApiKey.ReadShareGroupStateSummary, 0, request),
        _ => throw new ArgumentException($"Add the API of {request.GetType().Name}.", nameof(request)),
    };

    /// <summary>Lists leave out what the caller may not see, and a deleted topic is unknown to those who may not describe it.</summary>
    private static bool IsDenied(IMessage request, IMessage response) => (request, response) switch
    {
        (DescribeClusterRequest { IncludeFindings: true }, DescribeClusterResponse cluster) => cluster is { Findings: null, Brokers: [_] },
        (_, DeleteTopicsResponse { KeptTopics: [] } or DeleteTopicsResponse { Responses: [{ ErrorCode: (short)ErrorCode.UnknownTopicId }] })
            => true,
        _ => HasDenial(response),
    };

    private static bool HasDenial(object? part) => part switch
    {
        short code => (ErrorCode)code
            is ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed,
        null or ValueType or string => false,
        IEnumerable list => list.Cast<object>().Any(HasDenial),
        _ => part.GetType().GetProperties().Any(property => property.CanWrite && HasDenial(property.GetValue(part))),
    };

    private static void GrantOnly(SteppedClient admin, IEnumerable<Need> needs)
    {
        admin.Call<DeleteAclsResponse>(ApiKey.DeleteAcls, 3, new DeleteAclsRequest { Filters = [SteppedAcls.FilterOf(null)] });
        foreach ((_, AclOperation operation, AclResourceType type) in needs)
            admin.CreateAcls(SteppedAcls.Of("alice", operation, type == AclResourceType.Cluster ? AclNames.Cluster : "*", type));
    }

    private static string[] ActionsOfAlice(SteppedClient admin) =>
        [.. from entry in admin.ReadAudit().Records() where entry.User == "User:alice" select entry.Action];
}
