using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Scenarios.Capacity;

/// <summary>What consumers ask, with the classic protocol.</summary>
internal static class GroupRequests
{
    /// <summary>About the size of a subscription to one topic, and of an assignment of a few partitions.</summary>
    private static readonly byte[] Subscription = new byte[40];

    /// <summary>Lets one member join each group. Its session is as long as a node allows, so that it needs no heartbeats.</summary>
    public static Membership[] JoinGroups(this RawClient client, string[] groups)
    {
        JoinGroupResponse[] named = client.AskAll<JoinGroupResponse>(
            ApiKey.JoinGroup, 7, groups.Select(static group => CreateJoin(group, "")), expected: ErrorCode.MemberIdRequired);
        JoinGroupResponse[] joined =
            client.AskAll<JoinGroupResponse>(ApiKey.JoinGroup, 7, groups.Zip(named, static (group, id) => CreateJoin(group, id.MemberId)));
        Membership[] members = [.. groups.Zip(joined, static (group, join) => new Membership(group, join.MemberId, join.GenerationId))];
        client.AskAll<SyncGroupResponse>(ApiKey.SyncGroup, 4, members.Select(static member => new SyncGroupRequest
        {
            GroupId = member.Group,
            MemberId = member.Id,
            GenerationId = member.Generation,
            Assignments = [new() { MemberId = member.Id, Assignment = Subscription }],
        }));
        return members;
    }

    /// <summary>Lets each member commit this offset for the first partitions of a topic.</summary>
    public static void Commit(this RawClient client, IEnumerable<Membership> members, string topic, int partitions, long offset) =>
        client.AskAll<OffsetCommitResponse>(ApiKey.OffsetCommit, 8, members.Select(member => new OffsetCommitRequest
        {
            GroupId = member.Group,
            MemberId = member.Id,
            GenerationIdOrMemberEpoch = member.Generation,
            Topics = [new() { Name = topic, Partitions = [.. Enumerable.Range(0, partitions).Select(i => CreateOffset(i, offset))] }],
        }));

    /// <summary>Returns what a group has committed for partition 0.</summary>
    public static long FetchOffset(this RawClient client, string group, string topic)
    {
        var request = new OffsetFetchRequest { GroupId = group, Topics = [new() { Name = topic, PartitionIndexes = [0] }] };
        return client.Ask<OffsetFetchResponse>(ApiKey.OffsetFetch, 7, request).Topics![0].Partitions[0].CommittedOffset;
    }

    private static OffsetCommitRequestPartition CreateOffset(int partition, long offset) =>
        new() { PartitionIndex = partition, CommittedOffset = offset, CommittedMetadata = "" };

    private static JoinGroupRequest CreateJoin(string group, string member) => new()
    {
        GroupId = group,
        MemberId = member,
        SessionTimeoutMs = 1_800_000,
        RebalanceTimeoutMs = 300_000,
        ProtocolType = "consumer",
        Protocols = [new() { Name = "range", Metadata = Subscription }],
    };
}
