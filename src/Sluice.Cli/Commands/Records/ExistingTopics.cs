using Sluice.Cli.Clients;

namespace Sluice.Cli.Commands.Records;

/// <summary>Finds the partitions that a user has named. It never creates a topic, so that a typing error does no harm.</summary>
internal static class ExistingTopics
{
    /// <summary>A script can create a topic and use it faster than the brokers hear of it.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(200);

    /// <param name="admin">Asks the cluster.</param>
    /// <param name="topics">The names.</param>
    /// <param name="numbers">The partitions that each topic must have, or none for all that it has.</param>
    public static async Task<TopicPartition[]> FindPartitionsAsync(IAdminClient admin, IEnumerable<string> topics, params int[] numbers)
    {
        List<TopicPartition> partitions = [];
        foreach (string name in topics.Distinct())
        {
            AdminResult<string, TopicDescription> topic = await FreshTopic.DescribeAsync(admin, name, Patience);
            if (topic.Error?.Code == ErrorCode.UnknownTopicOrPartition)
            {
                throw CommandFailedException.NotFound(
                    $"There is no topic \"{name}\".\n"
                    + $"'sluice topic list' shows the topics. To make this one, run: sluice topic create {name}");
            }
            int count = topic.EnsureSuccess().Partitions.Count;
            if (numbers.Length > 0 && numbers.Max() >= count)
                throw CommandFailedException.NotFound($"\"{name}\" has no partition {numbers.Max()}. Its last one is {count - 1}.");
            foreach (int id in numbers.Length > 0 ? numbers : Enumerable.Range(0, count)) partitions.Add(new(name, id));
        }
        return [.. partitions];
    }
}
