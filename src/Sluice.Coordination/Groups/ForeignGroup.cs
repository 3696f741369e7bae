using Sluice.Coordination.Shards;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;

namespace Sluice.Coordination.Groups;

/// <summary>
/// A share group or streams group that Apache Kafka has left in the log. Sluice can't run it, and only keeps its id from being taken: Kafka
/// can't load a partition in which the records of another group follow those of such a group.
/// </summary>
internal sealed class ForeignGroup(string id, GroupType type) : Group(id)
{
    public override GroupType Type => type;

    public override string StateName => "Empty";

    public override string ProtocolType => type == GroupType.Share ? "share" : "streams";

    public override int MemberCount => 0;

    /// <summary>Empty groups are replaced and deleted, so this one never counts as empty.</summary>
    public override bool IsEmpty => false;

    public override long? UnusedSinceMs => null;

    /// <summary>Applies a record of such a group, and ignores others. In a compacted log, any of them may be the first.</summary>
    public static void Apply(GroupShard shard, in CoordinatorRecord record)
    {
        (string? groupId, GroupType groupType) = record.Key switch
        {
            ShareGroupMetadataKey key => (key.GroupId, GroupType.Share),
            ShareGroupMemberMetadataKey key => (key.GroupId, GroupType.Share),
            ShareGroupTargetAssignmentMetadataKey key => (key.GroupId, GroupType.Share),
            ShareGroupTargetAssignmentMemberKey key => (key.GroupId, GroupType.Share),
            ShareGroupCurrentMemberAssignmentKey key => (key.GroupId, GroupType.Share),
            ShareGroupStatePartitionMetadataKey key => (key.GroupId, GroupType.Share),
            StreamsGroupMetadataKey key => (key.GroupId, GroupType.Streams),
            StreamsGroupMemberMetadataKey key => (key.GroupId, GroupType.Streams),
            StreamsGroupTargetAssignmentMetadataKey key => (key.GroupId, GroupType.Streams),
            StreamsGroupTargetAssignmentMemberKey key => (key.GroupId, GroupType.Streams),
            StreamsGroupCurrentMemberAssignmentKey key => (key.GroupId, GroupType.Streams),
            StreamsGroupTopologyKey key => (key.GroupId, GroupType.Streams),
            _ => default((string?, GroupType)),
        };
        if (groupId is null) return;
        bool exists = shard.TryFind(groupId, out Group? group) && group.Type == groupType;
        if (!exists && record.Value is not null) shard.Put(new ForeignGroup(groupId, groupType));
        if (exists && record is { Value: null, Key: ShareGroupMetadataKey or StreamsGroupMetadataKey }) shard.Remove(groupId);
    }

    public override ErrorCode AdmitCommit(Committer committer, Decision decision) => ErrorCode.GroupIdNotFound;

    /// <summary>Share groups have no committed offsets.</summary>
    public override ErrorCode CheckFetch(string? memberId, int memberEpoch) =>
        type == GroupType.Share ? ErrorCode.GroupIdNotFound : ErrorCode.None;

    /// <summary>The offsets stay for Kafka.</summary>
    public override Predicate<string> ReadSubscriptions() => static _ => true;

    public override void WriteDeletion(Decision decision) => throw new InvalidOperationException("Only empty groups are deleted.");

    public override IEnumerable<PendingRequest> TakeWaiting() => [];
}
