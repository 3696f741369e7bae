using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Sluice.Metadata.Audit;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Audit;
using Sluice.Server.Network;
using Sluice.Server.Network.Authorization;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Auditing;

/// <summary>What one node records, and what it leaves out.</summary>
public sealed class AuditedChangesTests
{
    private readonly SteppedNode _node = SteppedNode.Running(options: SteppedOptions.With(
    [
        .. SteppedTransactions.Settings(), .. SteppedLogins.Plain("carol"), .. SteppedAcls.Open, .. AuditReads.Settings,
        ("offsets.topic.replication.factor", "1"), ("group.initial.rebalance.delay.ms", "0"), ("delegation.token.secret.key", "k"),
        ("log.dirs", "/data,/more"),
    ]));

    private readonly SteppedClient _carol;

    public AuditedChangesTests()
    {
        _carol = Connect("shell");
        _carol.CreateTopic("t");
    }

    [Fact]
    public void Each_API_is_audited_or_has_a_reason_not_to_be()
    {
        const string Reads =
            "^(Describe|List|Read|Fetch|Get)|(Describe|Fetch)$|^(Metadata|ApiVersions|FindCoordinator|OffsetForLeaderEpoch)$";
        ApiKey[] ofApplications =
        [
            ApiKey.Produce, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.PushTelemetry, ApiKey.JoinGroup, ApiKey.SyncGroup,
            ApiKey.Heartbeat, ApiKey.ConsumerGroupHeartbeat, ApiKey.ShareGroupHeartbeat, ApiKey.StreamsGroupHeartbeat,
            ApiKey.StreamsGroupTopologyDescriptionUpdate, ApiKey.ShareAcknowledge, ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn,
            ApiKey.TxnOffsetCommit, ApiKey.EndTxn,
        ];
        ApiKey[] ofNodes =
        [
            ApiKey.Vote, ApiKey.BeginQuorumEpoch, ApiKey.EndQuorumEpoch, ApiKey.UpdateRaftVoter, ApiKey.Envelope, ApiKey.AlterPartition,
            ApiKey.BrokerRegistration, ApiKey.BrokerHeartbeat, ApiKey.ControllerRegistration, ApiKey.AllocateProducerIds,
            ApiKey.AssignReplicasToDirs, ApiKey.InitializeShareGroupState, ApiKey.WriteShareGroupState, ApiKey.DeleteShareGroupState,
        ];
        ApiKey[] served = [.. Enum.GetValues<ApiKey>().Where(static key => ApiNeeds.Find(key, ListenerKind.Client) is not null)];

        Assert.Equal(
            served.Except(ofApplications).Except(ofNodes).Where(static key => !Regex.IsMatch($"{key}", Reads)),
            served.Where(AuditedApis.Contains));
    }

    [Fact]
    public void Changes_of_a_topic_have_user_address_time_and_the_values_before()
    {
        _node.Log.Level = LogLevel.Information;
        _carol.AlterTopic("t", ("retention.ms", "1000"));
        _carol.Call<AlterConfigsResponse>(ApiKey.AlterConfigs, 2, new AlterConfigsRequest
        {
            Resources = [new() { ResourceType = 2, ResourceName = "t", Configs = [new() { Name = "retention.ms", Value = "2000" }] }],
        });
        var growth = new CreatePartitionsRequest { Topics = [new() { Name = "t", Count = 3, Assignments = null }], TimeoutMs = 1000 };
        _carol.Call<CreatePartitionsResponse>(ApiKey.CreatePartitions, 3, growth);
        _carol.DeleteTopic("t");

        AssertNew(
            "topic.config t: retention.ms >1000", "topic.config t: retention.ms 1000>2000", "topic.add-partitions t: partitions 1>3",
            "topic.delete t: partitions 3>, replicas 1>, retention.ms 2000>");
        AuditRecord last = _carol.ReadAudit().Records()[^1];
        Assert.Equal(("User:carol", "shell", false), (last.User, last.ClientId, last.IsUncertain));
        Assert.InRange(_node.NowMs - last.TimeMs, 0, 1_000);
        string line = $"Audit: topic.delete \"t\" by \"User:carol\" from {IPAddress.Parse(last.Address)}, client \"shell\"";
        Assert.Single(_node.Log.Lines, logged => logged.StartsWith(line, StringComparison.Ordinal));
    }

    [Fact]
    public void Dry_runs_refusals_and_changes_to_the_same_value_leave_no_entry()
    {
        var dryRun =
            new CreateTopicsRequest { Topics = [new() { Name = "u", NumPartitions = 1, ReplicationFactor = 1 }], ValidateOnly = true };
        _carol.Call<CreateTopicsResponse>(ApiKey.CreateTopics, 7, dryRun);
        Assert.NotEqual(ErrorCode.None, _carol.AlterTopic("t", ("retention.ms", "soon")));
        _carol.AlterTopic("t", ("retention.ms", null));
        _carol.DeleteRecords("t", 0, 0);

        AssertNew();
    }

    [Fact]
    public void Access_and_settings_are_recorded_without_secrets()
    {
        _carol.CreateAcls(SteppedAcls.Of("bob", AclOperation.Read, "x"));
        _carol.DeleteAcls("x");
        _carol.SetQuota("user", "bob", "producer_byte_rate", 5);
        _carol.AlterBrokers(("plugin.token", "hunter2"));
        _carol.AlterBroker(1, ("listener.name.other.ssl.key.password", "hunter2"));
        AlterUser(
            new() { Upsertions = [new() { Name = "bob", Mechanism = 1, Iterations = 4096, Salt = [1], SaltedPassword = new byte[32] }] });
        AlterUser(new() { Deletions = [new() { Name = "bob", Mechanism = 1 }] });
        _carol.Call<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = 8, ResourceName = "1", Configs = [new() { Name = "root", Value = "WARN" }] }],
        });

        AssertNew(
            "acl.create x: User:bob >Allow Read on Topic (Literal) from *", "acl.delete x: User:bob Allow Read on Topic (Literal) from *>",
            "quota.alter user=bob: producer_byte_rate >5", "broker.config <default>: plugin.token >[hidden]",
            "broker.config 1: listener.name.other.ssl.key.password >[hidden]", "user.password bob: SCRAM-SHA-256 >[hidden]",
            "user.delete bob: SCRAM-SHA-256 [hidden]>", "broker.log-level 1: root TRACE>WARN");

        void AlterUser(AlterUserScramCredentialsRequest request) =>
            _carol.Call<AlterUserScramCredentialsResponse>(ApiKey.AlterUserScramCredentials, 0, request);
    }

    [Fact]
    public void Tokens_features_and_moves_between_disks_are_recorded()
    {
        byte[] hmac = _carol.Call<CreateDelegationTokenResponse>(ApiKey.CreateDelegationToken, 2, new CreateDelegationTokenRequest()).Hmac;
        var renewal = new RenewDelegationTokenRequest { Hmac = hmac, RenewPeriodMs = 60_000 };
        _carol.Call<RenewDelegationTokenResponse>(ApiKey.RenewDelegationToken, 2, renewal);
        var expiry = new ExpireDelegationTokenRequest { Hmac = hmac, ExpiryTimePeriodMs = -1 };
        _carol.Call<ExpireDelegationTokenResponse>(ApiKey.ExpireDelegationToken, 2, expiry);
        var downgrade = new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = "group.version", UpgradeType = 2 }] };
        _carol.Call<UpdateFeaturesResponse>(ApiKey.UpdateFeatures, 2, downgrade);
        (string from, string to) = _node.Disk.DirectoryExists("/data/t-0") ? ("/data", "/more") : ("/more", "/data");
        var move = new AlterReplicaLogDirsRequest { Dirs = [new() { Path = to, Topics = [new() { Name = "t", Partitions = [0] }] }] };
        _carol.Call<AlterReplicaLogDirsResponse>(ApiKey.AlterReplicaLogDirs, 2, move);

        AuditPage log = _carol.ReadAudit();
        Assert.Equal(["token.create", "token.renew", "token.expire"], log.Records()[1..4].Select(static record => record.Action));
        Assert.Equal(["feature.update group.version: level 1>0", $"topic.move-log-dir t: t-0 on broker 1 {from}>{to}"], log.Lines()[4..]);
    }

    [Fact]
    public void Transactions_are_recorded_only_when_somebody_else_aborts_them()
    {
        TransactionRequests first = _carol.InitTransactions();
        Assert.Equal(ErrorCode.None, _carol.Ask(first.Produce("t", 0, 0, "a")));
        Assert.Equal(ErrorCode.None, _carol.Ask(first.End(isCommit: false)));
        TransactionRequests open = _carol.InitTransactions();
        Assert.Equal(ErrorCode.None, _carol.Ask(open.Produce("t", 0, 0, "b")));
        AssertNew();

        _carol.InitTransactions();
        var abort =
            new WriteTxnMarkersRequest { Markers = [new() { ProducerId = 9, Topics = [new() { Name = "t", PartitionIndexes = [0] }] }] };
        _carol.Call<WriteTxnMarkersResponse>(ApiKey.WriteTxnMarkers, 1, abort);

        AssertNew($"transaction.abort x: producer {open.Producer.Id} open>aborted", "transaction.abort t: producer 9 in t-0 >aborted");
    }

    [Theory]
    [InlineData("shell", "app-x-repartition", true)]
    [InlineData("app-1-admin", "orders", true)]
    [InlineData("app-1-admin", "app-x-repartition", false)]
    [InlineData("app-1-admin", "app-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic", false)]
    public void Deleted_records_are_recorded_unless_Kafka_Streams_cleans_up(string clientId, string topic, bool isRecorded)
    {
        _carol.CreateTopic(topic);
        Assert.Equal(ErrorCode.None, _carol.Ask(_carol.InitTransactions().Produce(topic, 0, 0, "a")));

        Assert.Equal(1, Connect(clientId).DeleteRecords(topic, 0, 1).LowWatermark);

        Assert.Equal(isRecorded, _carol.ReadAudit().Lines().Contains($"topic.delete-records {topic}: {topic}-0 0>1"));
    }

    [Theory]
    [InlineData("adminclient-1", -1, 20, "group.reset g: t-0 10>20", "group.reset g: t-0 20>21")]
    [InlineData("some-tool", -1, 5, "group.reset g: t-0 10>5")]
    [InlineData("old-consumer", -1, 20, "group.commit g: t-0 10>20")]
    [InlineData("restarted-consumer", 0, 20)]
    public void Resets_are_told_from_the_commits_of_consumers_with_assign(string clientId, int epoch, long offset, params string[] expected)
    {
        _carol.FindCoordinator("g");
        for (int position = 1; position <= 10; position++) Commit(_carol, position);

        SteppedClient other = Connect(clientId);
        Commit(other, offset, epoch);
        Commit(other, offset + 1, epoch);

        AssertNew(expected);
    }

    [Fact]
    public void Two_jobs_that_share_a_group_id_do_not_fill_the_log()
    {
        _carol.FindCoordinator("g");
        SteppedClient slower = Connect("job");

        for (int offset = 0; offset < 20; offset++)
        {
            Commit(_carol, offset + 100);
            Commit(slower, offset);
        }

        AssertNew(
            "group.reset g: t-0 100>0", "group.reset g: t-0 101>1", "group.reset g: t-0 102>2", "group.reset g: t-0 103>3",
            "group.commit g: t-0 104>4");
    }

    [Fact]
    public void What_is_removed_from_a_group_is_recorded_but_not_that_a_member_leaves()
    {
        _carol.FindCoordinator("g");
        SteppedClient member = Connect("billing");
        Leave(member, Join());
        string removed = Join();
        Leave(_carol, removed);
        Commit(_carol, 4);
        var deletion = new OffsetDeleteRequest { GroupId = "g", Topics = [new() { Name = "t", Partitions = [new()] }] };
        _carol.Call<OffsetDeleteResponse>(ApiKey.OffsetDelete, 0, deletion);
        for (int offset = 5; offset <= 20; offset++) Commit(_carol, offset); // Only the first in a row counts as a reset.
        _carol.Call<DeleteGroupsResponse>(ApiKey.DeleteGroups, 2, new DeleteGroupsRequest { GroupsNames = ["g", "missing"] });

        AssertNew(
            $"group.remove-members g: {removed} billing/{_carol.ReadAudit().Records()[0].Address}>", "group.reset g: t-0 >4",
            "group.delete-offsets g: t-0 4>", "group.commit g: t-0 >5", "group.commit g: t-0 5>6", "group.commit g: t-0 6>7",
            "group.commit g: t-0 7>8", "group.delete g: type Classic>, t-0 20>");

        string Join() => member.Call<JoinGroupResponse>(ApiKey.JoinGroup, 3, new JoinGroupRequest
        {
            GroupId = "g", SessionTimeoutMs = 30_000, RebalanceTimeoutMs = 30_000, ProtocolType = "p", Protocols = [new() { Name = "p" }],
        }).MemberId;

        static void Leave(SteppedClient client, string id) =>
            client.Call<LeaveGroupResponse>(
                ApiKey.LeaveGroup, 5, new LeaveGroupRequest { GroupId = "g", Members = [new() { MemberId = id }] });
    }

    [Theory]
    [InlineData(ErrorCode.ClusterAuthorizationFailed, AclOperation.Describe)]
    [InlineData(ErrorCode.ClusterAuthorizationFailed, AclOperation.DescribeConfigs)]
    [InlineData(ErrorCode.None, AclOperation.Describe, AclOperation.DescribeConfigs)]
    public void A_reader_needs_both_permissions(ErrorCode expected, params AclOperation[] granted)
    {
        _carol.CreateAcls(
            [.. granted.Select(static operation => SteppedAcls.Of("carol", operation, "kafka-cluster", AclResourceType.Cluster))]);

        DescribeClusterResponse response = _carol.AskForAudit();

        Assert.Equal((expected, expected == ErrorCode.None), ((ErrorCode)response.ErrorCode, response.AuditPage is not null));
    }

    [Fact]
    public void Only_nodes_can_add_entries()
    {
        _carol.CreateAcls(SteppedAcls.Of("carol", AclOperation.All, "kafka-cluster", AclResourceType.Cluster));
        var page = new AuditPage { Entries = [new() { Data = AuditCodec.Encode(new AuditRecord { Sequence = 1 }) }] };

        Assert.Equal(ErrorCode.InvalidRequest, Send(_carol));
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, Send(_node.Connect(port: SteppedNode.ControllerPort)));
        Assert.Equal(2, _carol.ReadAudit().Entries.Count);

        ErrorCode Send(SteppedClient client) => (ErrorCode)client.Call<DescribeClusterResponse>(
            ApiKey.DescribeCluster, 2, new DescribeClusterRequest { AuditPage = AuditCodec.Encode(page) }).ErrorCode;
    }

    [Fact]
    public void While_the_file_fails_changes_go_on_and_are_saved_later()
    {
        _node.RunUntilIdle();
        _node.Disk.Faults = new FailingAuditFile(DiskOperationKind.Write);
        _carol.CreateTopic("u");
        _carol.CreateTopic("v");
        _node.RunFor(6_000);
        Assert.Contains("only in memory", Assert.Single(_carol.ReadAudit().Problems), StringComparison.Ordinal);

        _node.Disk.Faults = null;
        _node.RunFor(6_000);
        _node.Kill();
        _node.Start();

        AuditPage log = Connect("shell").ReadAudit();
        Assert.Equal((3, 0, 0), (log.Entries.Count, log.Problems.Count, log.MissingUntilMs));
    }

    [Fact]
    public void A_file_that_cannot_be_read_is_not_overwritten()
    {
        _node.Stop();
        _node.Disk.Faults = new FailingAuditFile(DiskOperationKind.Read);
        _node.Start();
        Connect("shell").CreateTopic("u");
        Assert.Single(Connect("shell").ReadAudit().Problems);

        _node.Stop();
        _node.Disk.Faults = null;
        _node.Start();

        Assert.Equal("t", Connect("shell").ReadAudit().Records()[0].Resource);
    }

    private static void Commit(SteppedClient client, long offset, int epoch = -1)
    {
        var request = new OffsetCommitRequest
        {
            GroupId = "g", Topics = [new() { Name = "t", Partitions = [new() { CommittedOffset = offset, CommittedLeaderEpoch = epoch }] }],
        };
        Assert.Equal(0, client.Call<OffsetCommitResponse>(ApiKey.OffsetCommit, 9, request).Topics[0].Partitions[0].ErrorCode);
    }

    private SteppedClient Connect(string clientId) => _node.Connect(clientId).LogIn("carol");

    private void AssertNew(params string[] expected) =>
        Assert.Equal(["topic.create t: partitions >1, replicas >1", .. expected], _carol.ReadAudit().Lines());

    private sealed class FailingAuditFile(DiskOperationKind kind) : IDiskFaults
    {
        public DiskFault Before(in DiskOperation operation) =>
            operation.Kind == kind && operation.Path.Contains(AuditFile.Name, StringComparison.Ordinal) ? new(DiskFailure.Io, 5) : default;
    }
}
