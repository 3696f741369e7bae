using Sluice.Server.Settings;

namespace Sluice.Cli.Commands.Frame;

/// <summary>Finds the topics and groups that a user has named. If one does not exist, the error suggests a similar name.</summary>
internal static class ClusterLookup
{
    public static async Task<TopicDescription> FindTopicAsync(this IAdminClient admin, string name)
    {
        try
        {
            return await admin.DescribeTopicAsync(name);
        }
        catch (KafkaException e) when (e.Error.Code == ErrorCode.UnknownTopicOrPartition)
        {
            throw NotFound("topic", name, await admin.ListTopicsAsync(includeInternal: true));
        }
    }

    public static async Task<GroupDescription> FindGroupAsync(this IAdminClient admin, string name) =>
        await admin.TryFindGroupAsync(name) ?? throw NotFound("group", name, (await admin.ListGroupsAsync()).Select(static one => one.Id));

    /// <summary>Returns null if there is no such group.</summary>
    public static async Task<GroupDescription?> TryFindGroupAsync(this IAdminClient admin, string name)
    {
        AdminResult<string, GroupDescription> result = (await admin.DescribeGroupsAsync([name]))[0];
        return result.Error?.Code == ErrorCode.GroupIdNotFound ? null : result.EnsureSuccess();
    }

    /// <summary>
    /// Returns the partitions with these numbers, or all if there are no numbers. If one has no leader, it throws instead of letting the
    /// client wait for one.
    /// </summary>
    public static TopicPartition[] SelectPartitions(this TopicDescription topic, int[] numbers)
    {
        int last = topic.Partitions.Count - 1;
        if (numbers.Length > 0 && numbers.Max() > last)
            throw CommandFailedException.NotFound($"The topic \"{topic.Name}\" has no partition {numbers.Max()}.\nIts last one is {last}.");
        PartitionDescription[] chosen = [.. topic.Partitions.Where(one => numbers.Length == 0 || numbers.Contains(one.Id))];
        if (Array.Find(chosen, static one => one.Leader is null) is not { } offline)
            return [.. chosen.Select(one => new TopicPartition(topic.Name, one.Id))];
        throw new CommandFailedException(
            $"Partition {offline.Id} of the topic \"{topic.Name}\" has no leader.\n"
            + $"Start its brokers ({string.Join(',', offline.Replicas)}), or choose other partitions with -p.")
        {
            Code = ExitCode.Unreachable,
        };
    }

    private static CommandFailedException NotFound(string kind, string name, IEnumerable<string> names) => CommandFailedException.NotFound(
        $"There is no {kind} \"{name}\".\n"
        + (NearestName.Find(name, names) is { } meant ? $"Did you mean \"{meant}\"? " : "")
        + $"'sluice {kind} list' shows the {kind}s.");
}
