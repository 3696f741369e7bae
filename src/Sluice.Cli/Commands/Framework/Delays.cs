using System.Globalization;
using Sluice.Cli.Commands.Doctor;
using Sluice.Metadata;

namespace Sluice.Cli.Commands.Framework;

/// <summary>Looks for the reason why a cluster keeps a command waiting.</summary>
internal static class Delays
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    /// <summary>Returns a sentence, or nothing if all seems well.</summary>
    /// <param name="admin">A client of the cluster.</param>
    /// <param name="isForShareGroup">True if the command also needs the topic of share groups.</param>
    public static async Task<string> FindCauseAsync(IAdminClient admin, bool isForShareGroup = false)
    {
        using var limit = new CancellationTokenSource(Limit);
        try
        {
            ClusterDescription cluster = await admin.DescribeClusterAsync(limit.Token);
            return string.Join(", ", from broker in cluster.Brokers where broker.IsFenced select broker.Id) is [_, ..] down
                ? $"These brokers are down: {down}. 'sluice cluster health' shows what that affects."
                : await FindImpossibleTopicAsync(admin, cluster, isForShareGroup, limit.Token);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException or ObjectDisposedException)
        {
            return "A broker doesn't respond.";
        }
    }

    /// <summary>A group has no coordinator for as long as its internal topic needs more brokers than there are.</summary>
    private static async Task<string> FindImpossibleTopicAsync(
        IAdminClient admin, ClusterDescription cluster, bool isForShareGroup, CancellationToken stop)
    {
        if (cluster.Brokers is not [var broker, ..]) return "";
        var settings = (await admin.DescribeConfigsAsync([ConfigTarget.Broker(broker.Id)], cancellationToken: stop))[0].Value;
        foreach (CoordinatorTopic topic in CoordinatorTopic.All)
        {
            bool isNeeded = topic.Name == InternalTopics.Offsets || (isForShareGroup && topic.Name == InternalTopics.ShareStates);
            string? text = settings?.GetValueOrDefault(topic.FactorSetting)?.Value;
            if (!isNeeded || !int.TryParse(text, CultureInfo.InvariantCulture, out int factor) || factor <= cluster.Brokers.Count) continue;
            if ((await admin.ListTopicsAsync(includeInternal: true, stop)).Contains(topic.Name)) continue;
            (_, _, string problem, string? cure) = topic.Judge(factor, cluster.Brokers.Count);
            return $"{problem} {cure}";
        }
        return "";
    }
}
