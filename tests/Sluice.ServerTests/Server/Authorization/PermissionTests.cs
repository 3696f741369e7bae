using Microsoft.Extensions.Logging;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Server.Network.Authorization;
using Xunit;

namespace Sluice.Tests.Server.Authorization;

/// <summary>What the matrix can't show: permissions that change, and the audit log.</summary>
public sealed class PermissionTests
{
    private const short Denied = (short)ErrorCode.TopicAuthorizationFailed;

    private readonly SteppedNode _node = SteppedNode.Running(options: SteppedOptions.With(
    [
        .. SteppedLogins.Plain("alice", "bob"), .. SteppedAcls.Checked, ("sluice.authorizer.audit", "all"),
        ("offsets.topic.replication.factor", "1"), ("offsets.topic.num.partitions", "1"),
    ]));

    private readonly SteppedClient _admin;
    private readonly SteppedClient _alice;
    private readonly Uuid _topic;

    public PermissionTests()
    {
        _admin = _node.Connect().LogIn(SteppedLogins.NodeUser);
        _alice = _node.Connect().LogIn("alice");
        _topic = _admin.CreateTopic("t");
        _admin.CreateAcls(SteppedAcls.Of("alice", AclOperation.Read, "t"));
    }

    [Fact]
    public void A_refused_batch_is_not_written_and_closes_a_connection_without_acks()
    {
        Assert.Equal(0, _alice.Fetch("t", 0, 0).ErrorCode);
        Assert.Equal(Denied, _alice.Produce("t", 0, Batches.Of("a")).ErrorCode);
        _alice.Send(ApiKey.Produce, 12, SteppedRequests.ProduceOf("t", 0, Batches.Of("b"), acks: 0));
        _alice.Settle();

        Assert.True(_alice.IsClosed);
        Assert.Empty(_admin.ReadAll("t"));
    }

    [Fact]
    public void A_fetch_session_gives_no_records_after_its_permission_has_ended()
    {
        int session = OpenSession();
        _admin.DeleteAcls("t");
        _admin.Produce("t", 0, Batches.Of("secret"));

        AssertDenied(_alice.Fetch(new FetchRequest { SessionId = session, SessionEpoch = 1 }));
    }

    [Fact]
    public void A_fetch_session_is_refused_its_idle_partitions_after_its_permission_has_ended()
    {
        int session = OpenSession();
        Assert.Empty(_alice.Fetch(new FetchRequest { SessionId = session, SessionEpoch = 1 }).Responses);

        _admin.DeleteAcls("t");

        AssertDenied(_alice.Fetch(new FetchRequest { SessionId = session, SessionEpoch = 2 }));
    }

    [Fact]
    public void A_fetch_session_that_waits_gets_no_records_of_an_idle_partition_after_its_permission_has_ended()
    {
        _alice.Send(ApiKey.Fetch, 12, new FetchRequest { SessionId = OpenSession(), SessionEpoch = 1, MaxWaitMs = 60_000, MinBytes = 1 });
        _alice.Settle();
        _admin.DeleteAcls("t");
        _node.RunFor(1_000);

        _admin.Produce("t", 0, Batches.Of("secret"));

        AssertDenied(_alice.Receive<FetchResponse>(ApiKey.Fetch, 12));
    }

    [Fact]
    public void A_fetch_that_waits_gets_no_records_after_its_permission_has_ended()
    {
        FetchRequest request = SteppedRequests.FetchOf("t", (0, 0));
        request.MaxWaitMs = 60_000;
        _alice.Send(ApiKey.Fetch, 12, request);
        _alice.Settle();

        _admin.DeleteAcls("t");
        _admin.Produce("t", 0, Batches.Of("secret"));

        AssertDenied(_alice.Receive<FetchResponse>(ApiKey.Fetch, 12));
    }

    [Theory]
    [InlineData(30)]
    [InlineData(249)]
    public void Only_those_who_may_read_a_topic_may_read_its_failed_jobs_however_long_the_name_is(int length)
    {
        string letters = "sluice-failed.t".PadLeft(length, 'x');
        _admin.CreateTopic(letters);
        _admin.CreateAcls(SteppedAcls.Of("alice", AclOperation.Read, letters), SteppedAcls.Of("bob", AclOperation.Read, letters));

        Assert.Equal(0, _alice.Fetch(letters, 0, 0).ErrorCode);
        Assert.Equal(Denied, _node.Connect().LogIn("bob").Fetch(letters, 0, 0).ErrorCode);
    }

    [Fact]
    public void A_group_that_is_named_like_a_topic_of_failed_jobs_needs_only_its_own_permission()
    {
        const string group = "sluice-failed.g";
        _admin.CreateAcls(SteppedAcls.Of("alice", AclOperation.Read, group, AclResourceType.Group));
        _alice.FindCoordinator(group);

        Assert.Equal(ErrorCode.None, _alice.CommitOffset(group, "t", 0, 1));
    }

    [Fact]
    public void Another_user_can_neither_use_nor_close_a_fetch_session()
    {
        var next = new FetchRequest { SessionId = OpenSession(), SessionEpoch = 1 };
        SteppedClient bob = _node.Connect().LogIn("bob");

        Assert.Equal(ErrorCode.FetchSessionIdNotFound, (ErrorCode)bob.Fetch(next).ErrorCode);
        bob.Fetch(new FetchRequest { SessionId = next.SessionId, SessionEpoch = -1 });

        Assert.Equal(0, _node.Connect().LogIn("alice").Fetch(next).ErrorCode);
    }

    [Fact]
    public void A_regular_expression_finds_a_topic_only_when_the_member_may_describe_it()
    {
        Uuid hidden = _admin.CreateTopic("hidden");
        _admin.CreateAcls(SteppedAcls.Of("alice", AclOperation.Read, "g", AclResourceType.Group));
        _alice.FindCoordinator("g");
        var heartbeat = new ConsumerGroupHeartbeatRequest
        {
            GroupId = "g", MemberId = "m", RebalanceTimeoutMs = 60_000, SubscribedTopicRegex = ".*", TopicPartitions = [],
        };
        Assert.Equal([_topic], StayInGroup(heartbeat));

        _admin.CreateAcls(SteppedAcls.Of("alice", AclOperation.Describe, "hidden"));

        Assert.Contains(hidden, StayInGroup(heartbeat));
    }

    [Fact]
    public void The_audit_log_says_who_did_what_and_a_name_cannot_forge_a_line()
    {
        _alice.Fetch("t", 0, 0); // what the node remembers as allowed is logged, too
        _node.Log.Clear();
        _node.Log.Level = LogLevel.Debug;

        _alice.Fetch("t", 0, 0);
        _alice.Metadata("x\"\nAllowed");

        string host = _node.Log.Lines.First().Split(" from ")[1].Split(' ')[0];
        Assert.Equal(
            [
                $"Allowed: Read on Topic \"t\" for \"User:alice\" from {host} in Fetch.",
                $"Denied: Describe on Topic \"x\\u0022\\u000aAllowed\" for \"User:alice\" from {host} in Metadata. No ACL allows it.",
            ],
            _node.Log.Lines.Select(line => line.Trim()));
    }

    [Fact]
    public void The_audit_log_counts_the_refusals_that_are_too_many_to_list()
    {
        _node.Log.Clear();
        _node.Log.Level = LogLevel.Information;
        var request = new MetadataRequest
        {
            Topics = [.. Enumerable.Range(0, AuditLog.LinesPerSecond + 7).Select(i => new MetadataRequestTopic { Name = $"n{i}" })],
        };

        _alice.Call<MetadataResponse>(ApiKey.Metadata, 12, request);
        Assert.Equal(AuditLog.LinesPerSecond, _node.Log.Lines.Count());
        _node.RunFor(2_000);
        _alice.Metadata("later");

        Assert.Contains(_node.Log.Lines, line => line.StartsWith("7 decisions", StringComparison.Ordinal));
    }

    private int OpenSession()
    {
        FetchRequest request = SteppedRequests.FetchOf("t", (0, 0));
        request.SessionEpoch = 0;
        return _alice.Fetch(request).SessionId;
    }

    /// <summary>Sends heartbeats for long enough to get a new assignment, and returns its topics.</summary>
    private Uuid[] StayInGroup(ConsumerGroupHeartbeatRequest heartbeat)
    {
        ConsumerGroupHeartbeatResponse response = new();
        for (int i = 0; i < 5; i++)
        {
            _node.RunFor(5_000);
            response = _alice.Call<ConsumerGroupHeartbeatResponse>(ApiKey.ConsumerGroupHeartbeat, 1, heartbeat);
            heartbeat.MemberEpoch = response.MemberEpoch;
        }
        return [.. response.Assignment!.TopicPartitions.Select(topic => topic.TopicId)];
    }

    private static void AssertDenied(FetchResponse response)
    {
        FetchResponsePartition partition = response.Responses[0].Partitions[0];
        Assert.Equal((Denied, -1L, 0), (partition.ErrorCode, partition.HighWatermark, partition.Records?.Length ?? 0));
    }
}
