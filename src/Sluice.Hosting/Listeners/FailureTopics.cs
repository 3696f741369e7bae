using System.Globalization;

namespace Sluice.Hosting.Listeners;

/// <summary>Creates retry and dead letter topics that can keep whatever their source has.</summary>
internal static class FailureTopics
{
    private const string Retention = "retention.ms";
    private const string SizeLimit = "max.message.bytes";
    private const int RoomForHeaders = 64 << 10;
    private const long UsualRetentionMs = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>If the cluster doesn't allow the settings, the topic gets its defaults.</summary>
    /// <param name="delay">That of a retry topic, or null. Its records must not be deleted while they wait.</param>
    public static async Task CreateAsync(
        IAdminClient admin, string topic, string source, int partitions, TimeSpan? delay, CancellationToken cancellationToken)
    {
        var ofSource = (await admin.DescribeConfigsAsync([ConfigTarget.Topic(source)], cancellationToken).ConfigureAwait(false))[0].Value;
        var configs = new Dictionary<string, string> { ["cleanup.policy"] = "delete" }; // Compaction would keep one failure of each key.
        if (Find(SizeLimit) is { } bytes) configs[SizeLimit] = $"{Math.Min(bytes + RoomForHeaders, int.MaxValue)}";
        if (delay is { } wait)
        {
            long ms = Find(Retention) ?? UsualRetentionMs;
            configs[Retention] = ms is < 0 or > long.MaxValue / 2 ? "-1" : $"{ms + (long)wait.TotalMilliseconds}";
        }
        try
        {
            await admin.EnsureTopicAsync(topic, partitions, -1, configs, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException failure) when (failure is not (BrokerUnreachableException or KafkaTimeoutException or { IsRetriable: true }))
        {
            await admin.EnsureTopicAsync(topic, partitions, cancellationToken: cancellationToken).ConfigureAwait(false);
        }

        long? Find(string name) =>
            long.TryParse(ofSource?.GetValueOrDefault(name)?.Value, CultureInfo.InvariantCulture, out long number) ? number : null;
    }
}
