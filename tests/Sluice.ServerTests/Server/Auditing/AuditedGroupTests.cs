using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Auditing;

/// <summary>What one node records of groups, offsets and transactions.</summary>
public sealed class AuditedGroupTests : AuditedNode
{
    [Theory]
    [InlineData("adminclient-1", -1, 20, "group.reset g: t-0 10>20", "group.reset g: t-0 20>21")]
    [InlineData("some-tool", -1, 5, "group.reset g: t-0 10>5")]
    [InlineData("old-consumer", -1, 20, "group.commit g: t-0 10>20")]
    [InlineData("restarted-consumer", 0, 20)]
    public void Resets_are_told_from_the_commits_of_consumers_with_assign(string clientId, int epoch, long offset, params string[] expected)
    {
        Carol.FindCoordinator("g");
        for (int position = 1; position <= 10; position++) Commit(Carol, position);

        SteppedClient other = Connect(clientId);
        Commit(other, offset, epoch);
        Commit(other, offset + 1, epoch);

        AssertNew(expected);
    }

    [Fact]
    public void Two_jobs_that_share_a_group_id_do_not_fill_the_log()
    {
        Carol.FindCoordinator("g");
        SteppedClient slower = Connect("job");

        for (int offset = 0; offset < 20; offset++)
        {
            Commit(Carol, offset + 100);
            Commit(slower, offset);
        }

        AssertNew(
            "group.reset g: t-0 100>0", "group.reset g: t-0 101>1", "group.reset g: t-0 102>2", "group.reset g: t-0 103>3",
            "group.commit g: t-0 104>4");
    }

    [Fact]
    public void What_is_removed_from_a_group_is_recorded_but_not_that_a_member_leaves()
    {
        Carol.FindCoordinator("g");
        SteppedClient member = Connect("billing");
        Leave(member, Join());
        string removed = Join();
        Leave(Carol, removed);
        Commit(Carol, 4);
        var deletion = new OffsetDeleteRequest { GroupId = "g", Topics = [new() { Name = "t", Partitions = [new()] }] };
        Carol.Call<OffsetDeleteResponse>(ApiKey.OffsetDelete, 0, deletion);
        for (int offset = 5; offset <= 20; offset++) Commit(Carol, offset); // Only the first in a row counts as a reset.
        Carol.Call<DeleteGroupsResponse>(ApiKey.DeleteGroups, 2, new DeleteGroupsRequest { GroupsNames = ["g", "missing"] });

        AssertNew(
            $"group.remove-members g: {removed} billing/{Carol.ReadAudit().Records()[0].Address}>", "group.reset g: t-0 >4",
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

    [Fact]
    public void Transactions_are_recorded_only_when_somebody_else_aborts_them()
    {
        TransactionRequests first = Carol.InitTransactions();
        Assert.Equal(ErrorCode.None, Carol.Ask(first.Produce("t", 0, 0, "a")));
        Assert.Equal(ErrorCode.None, Carol.Ask(first.End(isCommit: false)));
        TransactionRequests open = Carol.InitTransactions();
        Assert.Equal(ErrorCode.None, Carol.Ask(open.Produce("t", 0, 0, "b")));
        AssertNew();

        Carol.InitTransactions();
        var abort =
            new WriteTxnMarkersRequest { Markers = [new() { ProducerId = 9, Topics = [new() { Name = "t", PartitionIndexes = [0] }] }] };
        Carol.Call<WriteTxnMarkersResponse>(ApiKey.WriteTxnMarkers, 1, abort);

        AssertNew($"transaction.abort x: producer {open.Producer.Id} open>aborted", "transaction.abort t: producer 9 in t-0 >aborted");
    }

    [Theory]
    [InlineData("sluice-replay.g", "shell", "at letters=[3-5]", "topic.replay-letters t: letters of partition 0 >3-5")]
    [InlineData("sluice-replay.g", "shell", "at")]
    [InlineData("sluice-replay.g", "sluice-mirror", "at letters=[3-5]")]
    [InlineData("g", "shell", "at letters=[3-5]")]
    public void A_replay_of_dead_letters_is_recorded_but_not_its_copy_by_a_mirror(
        string group, string clientId, string metadata, params string[] expected)
    {
        Carol.FindCoordinator(group);
        var request = new OffsetCommitRequest
        {
            GroupId = group, Topics = [new() { Name = "t", Partitions = [new() { CommittedMetadata = metadata }] }],
        };

        Connect(clientId).Call<OffsetCommitResponse>(ApiKey.OffsetCommit, 9, request);

        AssertNew(expected);
    }
}
