namespace Sluice.Cli.Measuring;

/// <summary>A topic that exists, but may be so new that not every broker has heard of it.</summary>
internal static class FreshTopic
{
    private const int MaxAttempts = 200;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the partitions, and asks again for some seconds if the topic is unknown.</summary>
    public static async Task<TopicPartition[]> FindPartitionsAsync(IAdminClient admin, string topic)
    {
        for (int attempt = 1; ; attempt++)
        {
            AdminResult<string, TopicDescription> found = (await admin.DescribeTopicsAsync([topic]))[0];
            if (found.Error?.Code != ErrorCode.UnknownTopicOrPartition || attempt == MaxAttempts)
                return [.. found.EnsureSuccess().Partitions.Select(partition => new TopicPartition(topic, partition.Id))];
            await Task.Delay(Pause);
        }
    }
}
