using System.Diagnostics;

namespace Sluice.Inspection.Restoring;

/// <summary>
/// Makes the running consumers of a topic forget their positions. They would otherwise go on at the same offsets in the topic that
/// replaces it, and commit them there. A member that was removed from its group can't commit, joins again, and asks for its offsets.
/// </summary>
internal static class ConsumerRestart
{
    /// <summary>Members notice their removal with their next heartbeat, which comes every three or five seconds by default.</summary>
    private static readonly TimeSpan RejoinTime = TimeSpan.FromSeconds(12);

    /// <summary>The positions in the topic must be held, so that the consumers wait until it is replaced.</summary>
    public static async Task RunAsync(RestoreCalls calls, string topic, string stagingName)
    {
        string[] ids =
        [
            .. from listed in await calls.Admin.ListGroupsAsync(calls.Cancellation)
               where listed.Kind != GroupKind.Share && listed.State != GroupState.Empty
               select listed.Id,
        ];
        Dictionary<string, int> sizes = [];
        foreach (GroupDescription group in await FindReadersAsync(calls, await DescribeAsync(calls, ids), topic, stagingName))
        {
            var results = await calls.Admin.RemoveGroupMembersAsync(group.Id, group.Members, calls.Cancellation);
            foreach (AdminResult<string> result in results.Where(static one => one.Error?.Code != ErrorCode.UnknownMemberId))
                result.EnsureSuccess();
            calls.Say($"The consumers of the group \"{group.Id}\" join it again, to take their restored positions.");
            sizes[group.Id] = group.Members.Count;
        }

        // Until a member has noticed, it would read the restored topic at a wrong position.
        for (var waited = Stopwatch.StartNew(); sizes.Count > 0 && waited.Elapsed < RejoinTime; await calls.PauseAsync(250))
        {
            foreach (GroupDescription group in await DescribeAsync(calls, [.. sizes.Keys]))
            {
                if (group.Members.Count >= sizes[group.Id]) sizes.Remove(group.Id);
            }
        }
    }

    private static async Task<GroupDescription[]> DescribeAsync(RestoreCalls calls, string[] ids)
    {
        if (ids.Length == 0) return [];
        var found = await calls.Admin.DescribeGroupsAsync(ids, calls.Cancellation);
        return [.. from result in found where result.Error?.Code != ErrorCode.GroupIdNotFound select result.EnsureSuccess()];
    }

    /// <summary>A group that rebalances doesn't show what its members own, and a streams group shows only tasks.</summary>
    private static async Task<IEnumerable<GroupDescription>> FindReadersAsync(
        RestoreCalls calls, GroupDescription[] groups, string topic, string stagingName)
    {
        HashSet<string> readers = [];
        List<string> unclear = [];
        foreach (GroupDescription group in groups.Where(static group => group.Members.Count > 0))
        {
            bool ownsPartition = group.Members.SelectMany(static member => member.Partitions).Any(partition => partition.Topic == topic);
            if (ownsPartition) readers.Add(group.Id);
            else if (group is not { State: GroupState.Stable, Kind: not GroupKind.Streams }) unclear.Add(group.Id);
        }
        foreach (var group in await calls.Admin.ListOffsetsOfGroupsAsync(unclear, calls.Cancellation))
        {
            if (group.EnsureSuccess().Any(offset => offset.Topic == topic || offset.Topic == stagingName)) readers.Add(group.Item);
        }
        return groups.Where(group => readers.Contains(group.Id));
    }
}
