using System.Globalization;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Scheduling;

namespace Sluice.Cli.Engines.Costs;

/// <summary>Asks each broker for its counts and sizes. What a broker doesn't tell in time is unknown, and no failure.</summary>
/// <param name="admin">The client.</param>
/// <param name="limit">How long one request may take.</param>
internal sealed class UsageReader(IAdminClient admin, TimeSpan limit)
{
    private const string NotCounted = "Apache Kafka and earlier releases of Sluice count neither bytes by rack nor requests to the store.";

    private static readonly string[] Settings =
    [
        "cleanup.policy", "remote.storage.enable", "remote.log.copy.disable", "retention.ms", "retention.bytes", "local.retention.ms",
        "local.retention.bytes", "segment.bytes", ScheduleSettings.Target,
    ];

    public async Task<CountedUsage> ReadAsync(ClusterDescription cluster)
    {
        Answer[] answers = await Task.WhenAll(cluster.Brokers.Select(AskAsync));
        var replicas = answers.SelectMany(static answer => answer.Directories ?? []).SelectMany(static directory => directory.Replicas)
            .Where(static replica => !replica.IsFuture).ToLookup(static replica => replica.Partition.Topic);
        BrokerDescription? reached = answers.FirstOrDefault(static answer => answer.Directories is not null)?.Broker;
        var settings = reached is null ? [] : await ReadSettingsAsync(reached, replicas.Select(static topic => topic.Key));
        var counts = answers.Where(static answer => answer.Counts is not null)
            .ToDictionary(static answer => answer.Broker.Id, static answer => answer.Counts!);
        StoredTopic[] topics = [.. replicas.Select(topic => Describe(topic.Key, [.. topic], settings.GetValueOrDefault(topic.Key)))];
        return new CountedUsage(cluster.Brokers, counts, topics)
        {
            WithoutSizes = [.. answers.Where(static answer => answer.LacksSizes()).Select(static answer => answer.Broker.Id)],
            Obstacles =
            [
                .. from answer in answers
                   where answer.Obstacle is not null
                   group answer.Broker.Id by answer.Obstacle into brokers
                   select $"The traffic of {CountedUsage.Name(brokers)} is unknown. {brokers.Key}",
            ],
        };
    }

    public static StoredTopic Describe(string name, ReplicaDescription[] replicas, IReadOnlyDictionary<string, string?>? settings)
    {
        long?[] remote =
        [
            .. replicas.GroupBy(static replica => replica.Partition)
                .Select(static partition => partition.Max(static replica => replica.TieredBytes)),
        ];
        var topic = new StoredTopic(name, replicas.Sum(static replica => (double)replica.SizeBytes), remote.Length, replicas.Length)
        {
            RemoteOnlyBytes = Array.Exists(remote, static bytes => bytes is null) ? null : remote.Sum(static bytes => (double?)bytes),
        };
        if (TopicNames.IsInternal(name)) return topic with { IsTiered = false };
        if (settings is null) return topic;
        bool isCompacted = settings.GetValueOrDefault("cleanup.policy")?.Contains("compact", StringComparison.Ordinal) == true;
        bool isScheduleTopic = ScheduleSettings.ReadTarget(settings.GetValueOrDefault(ScheduleSettings.Target)) is not null;
        return topic with
        {
            IsTiered = IsOn("remote.storage.enable"),
            MayUpload = !isCompacted && !isScheduleTopic && !IsOn("remote.log.copy.disable"),
            HasLocalRetention = Limit("local.retention.ms") is not null || Limit("local.retention.bytes") is not null,
            RetentionSeconds = Limit("retention.ms") / 1_000 ?? double.PositiveInfinity,
            HasSizeLimit = Limit("retention.bytes") is not null,
            SegmentBytes = Limit("segment.bytes") ?? CostModel.GiB,
        };

        bool IsOn(string setting) => bool.TryParse(settings.GetValueOrDefault(setting), out bool isOn) && isOn;

        double? Limit(string setting) =>
            long.TryParse(settings.GetValueOrDefault(setting), CultureInfo.InvariantCulture, out long value) && value >= 0 ? value : null;
    }

    private async Task<Answer> AskAsync(BrokerDescription broker)
    {
        var answer = new Answer(broker);
        if (broker.IsFenced) return answer with { Obstacle = "A fenced broker can't be asked." };
        using var deadline = new CancellationTokenSource(limit);
        try
        {
            IAdminClient direct = admin.Through(broker);
            var directories = await direct.DescribeLogDirectoriesAsync([broker.Id], deadline.Token);
            answer = answer with { Directories = directories[0].EnsureSuccess() };
            UsageDescription? counts = (await direct.DescribeStorageAsync([broker.Id], deadline.Token))[0].EnsureSuccess().Usage;
            return answer with { Counts = counts, Obstacle = counts is null ? NotCounted : null };
        }
        catch (KafkaException e)
        {
            return answer with { Obstacle = e.Error.Code == ErrorCode.UnsupportedVersion ? NotCounted : e.Error.Reason };
        }
        catch (OperationCanceledException)
        {
            return answer with { Obstacle = "No response has come in time." };
        }
    }

    private async Task<Dictionary<string, Dictionary<string, string?>>> ReadSettingsAsync(
        BrokerDescription broker, IEnumerable<string> topics)
    {
        using var deadline = new CancellationTokenSource(limit);
        try
        {
            var described =
                await admin.Through(broker).DescribeNamedConfigsAsync(topics.Select(ConfigTarget.Topic), Settings, deadline.Token);
            return described.Where(static topic => topic.IsSuccess).ToDictionary(
                static topic => topic.Item.Name,
                static topic => topic.EnsureSuccess().ToDictionary(static setting => setting.Key, static setting => setting.Value.Value));
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            return []; // The bill says that these settings are missing.
        }
    }

    private sealed record Answer(BrokerDescription Broker)
    {
        public IReadOnlyList<LogDirectoryDescription>? Directories { get; init; }

        public UsageDescription? Counts { get; init; }

        public string? Obstacle { get; init; }

        public bool LacksSizes() => Directories is null or [] || Directories.Any(static directory => directory.Error is not null);
    }
}
