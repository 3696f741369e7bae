using Sluice.Cli.Clients;
using Sluice.Server.Settings;

namespace Sluice.Cli.Commands.Lookups;

/// <summary>
/// Finds the topics and groups that a user has named. It never creates one, so that a typing error does no harm, but suggests a similar
/// name.
/// </summary>
internal static class ClusterLookup
{
    /// <summary>A script can create a topic and use it faster than the brokers hear of it.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(200);

    public static async Task<TopicDescription> FindTopicAsync(this IAdminClient admin, string name)
    {
        AdminResult<string, TopicDescription> found = await FreshTopic.DescribeAsync(admin, name, Patience);
        if (found.Error?.Code != ErrorCode.UnknownTopicOrPartition) return found.EnsureSuccess();
        throw CommandFailedException.NotFound(
            $"There is no topic \"{name}\".{Suggest(name, await admin.ListTopicsAsync(includeInternal: true))}\n"
            + $"'sluice topic list' shows the topics, and 'sluice topic create {name}' makes this one.");
    }

    /// <summary>Returns the partitions with these numbers in each topic, or all if there are no numbers.</summary>
    public static async Task<TopicPartition[]> FindPartitionsAsync(this IAdminClient admin, IEnumerable<string> names, int[] numbers)
    {
        TopicDescription[] found = await Task.WhenAll(names.Distinct().Select(admin.FindTopicAsync));
        return [.. found.SelectMany(topic => Select(topic, numbers).Select(one => new TopicPartition(topic.Name, one.Id)))];
    }

    public static async Task<GroupDescription> FindGroupAsync(this IAdminClient admin, string name)
    {
        if (await admin.TryFindGroupAsync(name) is { } group) return group;
        string hint = Suggest(name, (await admin.ListGroupsAsync()).Select(static one => one.Id));
        throw CommandFailedException.NotFound($"There is no group \"{name}\".{hint}\n'sluice group list' shows the groups.");
    }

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
        PartitionDescription[] chosen = Select(topic, numbers);
        if (Array.Find(chosen, static one => one.Leader is null) is not { } offline)
            return [.. chosen.Select(one => new TopicPartition(topic.Name, one.Id))];
        throw new CommandFailedException(
            $"Partition {offline.Id} of the topic \"{topic.Name}\" has no leader.\n"
            + $"Start its brokers ({string.Join(',', offline.Replicas)}), or choose other partitions with -p.")
        {
            Code = ExitCode.Unreachable,
        };
    }

    private static PartitionDescription[] Select(TopicDescription topic, int[] numbers)
    {
        int last = topic.Partitions.Count - 1;
        if (numbers.Length > 0 && numbers.Max() > last)
            throw CommandFailedException.NotFound($"The topic \"{topic.Name}\" has no partition {numbers.Max()}.\nIts last one is {last}.");
        return [.. topic.Partitions.Where(one => numbers.Length == 0 || numbers.Contains(one.Id))];
    }

    private static string Suggest(string name, IEnumerable<string> names) =>
        NearestName.Find(name, names) is { } meant ? $" Did you mean \"{meant}\"?" : "";
}
