using System.Diagnostics;

namespace Sluice.Cli.Support.Clients;

/// <summary>Asks for a topic that may be so new that not every broker has heard of it. Asking never creates it.</summary>
internal static class FreshTopic
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongPatience = TimeSpan.FromSeconds(10);

    /// <summary>Describes the topic, and asks again for a time while it is unknown.</summary>
    public static async Task<AdminResult<string, TopicDescription>> DescribeAsync(IAdminClient admin, string topic, TimeSpan patience) =>
        (await DescribeAsync(admin, [topic], patience))[0];

    /// <summary>The same for several topics, which share the time.</summary>
    public static async Task<AdminResult<string, TopicDescription>[]> DescribeAsync(IAdminClient admin, string[] topics, TimeSpan patience)
    {
        var found = (await AskBrieflyAsync(admin, topics)).ToDictionary(static one => one.Item);
        for (long began = Stopwatch.GetTimestamp(); found.Values.Any(IsUnknown) && Stopwatch.GetElapsedTime(began) < patience;)
        {
            await Task.Delay(Pause);
            string[] unknown = [.. found.Values.Where(IsUnknown).Select(static one => one.Item)];
            foreach (var result in await AskBrieflyAsync(admin, unknown)) found[result.Item] = result;
        }
        return [.. topics.Distinct().Select(topic => found[topic])];
    }

    public static bool IsUnknown(AdminResult<string, TopicDescription> result) => result.Error?.Code == ErrorCode.UnknownTopicOrPartition;

    /// <summary>Returns the partitions of a topic that is known to exist.</summary>
    public static async Task<TopicPartition[]> FindPartitionsAsync(IAdminClient admin, string topic) =>
        [.. (await DescribeAsync(admin, topic, LongPatience)).EnsureSuccess().Partitions.Select(one => new TopicPartition(topic, one.Id))];

    /// <summary>By itself, the client would ask for an unknown topic for most of a second. Other failures get all its patience.</summary>
    private static async Task<IReadOnlyList<AdminResult<string, TopicDescription>>> AskBrieflyAsync(IAdminClient admin, string[] topics)
    {
        try
        {
            var found = await admin.WithPatience(Pause).DescribeTopicsAsync(topics);
            if (found.All(static one => IsUnknown(one) || one.Error is not { IsRetriable: true })) return found;
        }
        catch (KafkaException e) when (e is not KafkaTimeoutException)
        {
            // If it lasts, the next call throws it.
        }
        return await admin.DescribeTopicsAsync(topics);
    }
}
