using System.Globalization;

namespace Sluice.Hosting.Listeners;

/// <summary>Chooses the settings with which a retry or dead letter topic takes all that its source has, and keeps it as safely.</summary>
internal static class FailureTopicSettings
{
    private const string MinInSync = "min.insync.replicas";
    private const string Cleanup = "cleanup.policy";
    private const string Retention = "retention.ms";
    private const string RetentionBytes = "retention.bytes";
    private const string SizeLimit = "max.message.bytes";
    private const int RoomForHeaders = 64 << 10;
    private const long UsualRetentionMs = 7 * TimeSpan.MillisecondsPerDay;

    private static readonly string[] Durability =
        [MinInSync, "unclean.leader.election.enable", "flush.messages", "flush.ms", "sluice.flush.before.ack"];

    /// <summary>What the source has from the brokers is not repeated, so that the topic follows them too.</summary>
    /// <param name="delay">That of a retry topic, or null. Its records must not be deleted while they wait.</param>
    public static Dictionary<string, string> Derive(IReadOnlyDictionary<string, ConfigValue> source, TimeSpan? delay)
    {
        var configs = new Dictionary<string, string> { [Cleanup] = "delete" }; // Compaction would keep one failure of each key.
        foreach (string name in Durability)
        {
            if (FindOwn(name) is { } value) configs[name] = value;
        }
        if (FindNumber(SizeLimit) is { } bytes) configs[SizeLimit] = $"{Math.Min(bytes + RoomForHeaders, int.MaxValue)}";
        if (FindOwn(RetentionBytes) is not null) configs[RetentionBytes] = "-1";
        long ms = FindNumber(Retention) ?? UsualRetentionMs;
        bool isForEver = ms is < 0 or > long.MaxValue / 2;
        if (delay is { } wait) configs[Retention] = isForEver ? "-1" : $"{ms + (long)wait.TotalMilliseconds}";
        else if (isForEver || source.GetValueOrDefault(Cleanup)?.Value == "compact") configs[Retention] = "-1";
        else if (FindOwn(Retention) is not null) configs[Retention] = $"{Math.Max(ms, UsualRetentionMs)}"; // people need time to react
        return configs;

        string? FindOwn(string name) => source.GetValueOrDefault(name) is { Origin: ConfigOrigin.Topic } own ? own.Value : null;

        long? FindNumber(string name) =>
            long.TryParse(source.GetValueOrDefault(name)?.Value, CultureInfo.InvariantCulture, out long number) ? number : null;
    }

    /// <summary>
    /// Returns as much of the wanted settings as a cluster accepts that has refused them together, or null. A policy doesn't say which one
    /// it means, and may also demand some. So this begins with what the source got past it, and then asks for one setting at a time.
    /// </summary>
    public static async Task<Dictionary<string, string>?> NegotiateAsync(
        Dictionary<string, string> wanted,
        IReadOnlyDictionary<string, ConfigValue> source,
        Func<Dictionary<string, string>, Task<bool>> accepts)
    {
        // Compaction would drop failures, so that is never taken from the source.
        Dictionary<string, string> ofSource = wanted.Keys
            .Where(name => name != Cleanup && source.GetValueOrDefault(name) is { Origin: ConfigOrigin.Topic, Value: not null })
            .ToDictionary(static name => name, name => source[name].Value!);
        Dictionary<string, string>? accepted = await FindFirstAsync(
            new(ofSource) { [Cleanup] = wanted[Cleanup] }, ofSource.Where(static one => one.Key == MinInSync).ToDictionary(), [])
            .ConfigureAwait(false);
        if (accepted is null) return null;
        foreach ((string name, string value) in wanted)
        {
            IEnumerable<string> values = new[] { value, ofSource.GetValueOrDefault(name, value) }.Distinct()
                .TakeWhile(one => one != accepted.GetValueOrDefault(name));
            accepted = await FindFirstAsync([.. values.Select(one => new Dictionary<string, string>(accepted) { [name] = one })])
                .ConfigureAwait(false) ?? accepted;
        }
        return accepted;

        async Task<Dictionary<string, string>?> FindFirstAsync(params Dictionary<string, string>[] candidates)
        {
            foreach (Dictionary<string, string> candidate in candidates)
            {
                if (await accepts(candidate).ConfigureAwait(false)) return candidate;
            }
            return null;
        }
    }

    /// <summary>Creates a topic with the settings that follow from its source, as far as the cluster accepts them.</summary>
    /// <param name="onRefused">Gets the settings that were left out, and the cluster's reason.</param>
    public static async Task CreateAsync(
        IAdminClient admin, NewTopic shape, string source, TimeSpan? delay, Action<string, string> onRefused,
        CancellationToken cancellationToken)
    {
        (string topic, int partitions, short replicas) = shape;
        var described = await admin.DescribeConfigsAsync([ConfigTarget.Topic(source)], cancellationToken).ConfigureAwait(false);
        if (described[0].Error is { IsRetriable: true, Code: not ErrorCode.UnknownTopicOrPartition }) described[0].EnsureSuccess();
        IReadOnlyDictionary<string, ConfigValue> ofSource = described[0].Value ?? new Dictionary<string, ConfigValue>();
        Dictionary<string, string> wanted = Derive(ofSource, delay);
        try
        {
            await admin.EnsureTopicAsync(topic, partitions, replicas, wanted, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException failure) when (RefusesSettings(failure.Error))
        {
            if (await NegotiateAsync(wanted, ofSource, AcceptsAsync).ConfigureAwait(false) is not { } accepted) throw;
            await admin.EnsureTopicAsync(topic, partitions, replicas, accepted, cancellationToken).ConfigureAwait(false);
            string refused = string.Join(", ", wanted.Except(accepted).Select(static one => $"{one.Key}={one.Value}"));
            if (refused.Length > 0) onRefused(refused, failure.Message);
        }

        async Task<bool> AcceptsAsync(Dictionary<string, string> configs)
        {
            NewTopic trial = new(topic, partitions, replicas) { Configs = configs };
            var result = (await admin.CreateTopicsAsync([trial], validateOnly: true, cancellationToken).ConfigureAwait(false))[0];
            if (RefusesSettings(result.Error)) return false;
            if (result.Error?.Code != ErrorCode.TopicAlreadyExists) result.EnsureSuccess(); // Another instance may have been quicker.
            return true;
        }
    }

    public static bool RefusesSettings(Error? error) => error?.Code is ErrorCode.PolicyViolation or ErrorCode.InvalidConfig;
}
