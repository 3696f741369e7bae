using System.Globalization;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Settings = System.Collections.Generic.IReadOnlyDictionary<string, Sluice.ConfigValue>;

namespace Sluice.Cli.Engines.Mirroring;

/// <summary>Gives the target's topics the settings of the source's.</summary>
internal sealed class SettingsCopy(MirrorContext context)
{
    private const int TopicsPerRequest = 200;
    private const string MaxBytes = "max.message.bytes";
    private const string MinInSync = "min.insync.replicas";
    private const string Policy = "cleanup.policy";
    private const string TimeType = "message.timestamp.type";

    /// <summary>These decide which records stay, so they are also copied if they are only the defaults of the source's brokers.</summary>
    private static readonly string[] Retention =
        [Policy, TimeType, "retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms"];

    /// <summary>Settings with these prefixes are not copied, because they are about the brokers and stores of one cluster.</summary>
    private static readonly string[] Local = ["leader.", "follower.", "remote.", "local.", "sluice.", "message.format.version"];

    /// <summary>Reads the settings of both sides, and copies them if it may. Returns false if some topic must be tried again.</summary>
    public async Task<bool> RunAsync(IEnumerable<MirroredTopic> topics, bool changes)
    {
        bool isDone = true;
        foreach (MirroredTopic[] some in topics.Chunk(TopicsPerRequest))
        {
            ConfigTarget[] names = [.. some.Select(static topic => ConfigTarget.Topic(topic.Name))];
            var sources = (await context.Source.Admin.DescribeConfigsAsync(names)).ToDictionary(static one => one.Item.Name);
            var targets = (await context.Target.Admin.DescribeConfigsAsync(names)).ToDictionary(static one => one.Item.Name);
            foreach (MirroredTopic topic in some)
            {
                try
                {
                    isDone &= await context.Report.TryAsync(
                        () => CopyAsync(topic, sources[topic.Name].EnsureSuccess(), targets[topic.Name].EnsureSuccess(), changes));
                }
                catch (KafkaException e)
                {
                    const string needs = "\nThe mirror needs DescribeConfigs on the source, and AlterConfigs on the target.";
                    topic.Stop(e.Error.Reason + (e.Error.Code == ErrorCode.TopicAuthorizationFailed ? needs : ""));
                }
            }
        }
        return isDone;
    }

    /// <summary>Returns the settings that a new topic gets in any case. Those of retention follow if the defaults differ.</summary>
    public static ConfigChange[] ListOwn(Settings source) =>
    [
        .. from one in source
           where one.Value is { Origin: ConfigOrigin.Topic, Value: not null } && !IsLocal(one.Key)
           select ConfigChange.Set(one.Key, one.Value.Value!),
    ];

    private static bool IsLocal(string name) =>
        Local.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)) || IsAboutSchemas(name);

    /// <summary>With these, the target would refuse records from before the rule, and those that overtake their schema.</summary>
    private static bool IsAboutSchemas(string name) => name.Split('.') is ["confluent", "key" or "value", ..];

    private static string Read(Settings settings, string name) => settings.GetValueOrDefault(name)?.Value ?? "";

    private static int ReadNumber(Settings settings, string name) =>
        int.TryParse(Read(settings, name), CultureInfo.InvariantCulture, out int number) ? number : 0;

    private static int FindLargestBatch(Settings settings) =>
        Math.Min(ReadNumber(settings, MaxBytes), ReadNumber(settings, "segment.bytes"));

    private static bool KeepsAsMuch(string name, string wanted, string present) => name == Policy
        ? wanted.Split(',', StringSplitOptions.TrimEntries).All(one => present.Contains(one, StringComparison.Ordinal))
        : ParseLimit(wanted) >= ParseLimit(present);

    private static long ParseLimit(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long limit) && limit >= 0 ? limit : long.MaxValue;

    private async Task CopyAsync(MirroredTopic topic, Settings source, Settings target, bool changes)
    {
        topic.IsCompacted |= (Read(source, Policy) + Read(target, Policy)).Contains("compact", StringComparison.Ordinal);
        topic.HasAppendTime = Read(target, TimeType) == "LogAppendTime";
        topic.MaxBatchBytes = ReadNumber(target, MaxBytes);
        topic.MaxJoinedBytes = Math.Min(FindLargestBatch(source), FindLargestBatch(target));
        topic.IsDescribed = true;
        if (context.Options is { IsDryRun: true, CopiesSettings: true }) topic.PlannedSettings = [.. Compare(topic.Name, source, target)];
        if (!changes) return;
        var own = target.Where(static one => one.Value.Origin == ConfigOrigin.Topic)
            .ToDictionary(static x => x.Key, static x => x.Value.Value);
        IEnumerable<ConfigChange> all = context.Options.CopiesSettings ? Compare(topic.Name, source, target) : [];
        if (MayHaveOriginals(topic)) all = all.Where(change => SparesOriginals(topic.Name, change, Read(target, change.Name)));

        // The retention settings change together: a new policy with the old retention could delete what the source keeps.
        foreach (var together in all.GroupBy(static one => Retention.Contains(one.Name) ? "" : one.Name))
        {
            ConfigChange change = together.First();
            try
            {
                await AlterAsync(topic.Name, [.. together], own);
                foreach (ConfigChange one in together) own[one.Name] = one.Value;
            }
            catch (KafkaException e) when (!Retention.Contains(change.Name)
                && e.Error.Code is ErrorCode.InvalidConfig or ErrorCode.InvalidRequest or ErrorCode.PolicyViolation)
            {
                context.Report.Warn($"The target refuses {change.Name}={change.Value} for {topic.Name}.\n{e.Error.Reason}");
            }
        }
        topic.IsConfigured = true;
    }

    /// <summary>The mirror knows nothing about partitions that only the target has.</summary>
    private bool MayHaveOriginals(MirroredTopic topic) => context.Target.Find(new(topic.Name, topic.Logs.Length)) is not null
        || topic.Logs.Any(static log => log.State?.Map.TargetHasOriginals == true);

    private bool SparesOriginals(string topic, ConfigChange change, string present)
    {
        if (change.Name == TimeType || !Retention.Contains(change.Name) || KeepsAsMuch(change.Name, change.Value!, present)) return true;
        context.Report.Warn($"{topic} keeps {change.Name}={present} on the target, although the source has {change.Value}.\n"
            + "That could delete the target's own records. Change it there yourself if you want that.");
        return false;
    }

    private IEnumerable<ConfigChange> Compare(string topic, Settings source, Settings target)
    {
        foreach ((string name, ConfigValue setting) in source)
        {
            if (IsAboutSchemas(name) && setting.Origin == ConfigOrigin.Topic && setting.Value != Read(target, name))
                context.Report.Warn($"{name} of {topic} is left out, so that all records can be copied. Set it when the producers move.");
            if (setting.Value is not { } value || IsLocal(name)) continue;
            bool isSet = setting.Origin == ConfigOrigin.Topic;
            if (!target.TryGetValue(name, out ConfigValue? there))
            {
                if (isSet) context.Report.Warn($"The target doesn't know the setting {name}, so it is left out.");
                continue;
            }
            if (name == MinInSync) value = ChooseMinInSync(topic, source, target).ToString(CultureInfo.InvariantCulture);
            bool isSetThere = there.Origin == ConfigOrigin.Topic;
            if (value == there.Value && (isSetThere || !isSet)) continue;
            bool isNeeded = Retention.Contains(name) || (name == MaxBytes && ReadNumber(source, name) > ReadNumber(target, name));
            if (isSet || isNeeded) yield return ConfigChange.Set(name, value);
            else if (isSetThere && name != MaxBytes) yield return ConfigChange.Reset(name);
        }
    }

    /// <summary>A source that asks for all its replicas may just have too few, so it doesn't lower what the target asks for.</summary>
    private int ChooseMinInSync(string topic, Settings source, Settings target)
    {
        int wanted = ReadNumber(source, MinInSync);
        if (wanted >= context.Source.Find(new(topic, 0))?.Replicas.Count) wanted = Math.Max(wanted, ReadNumber(target, MinInSync));
        return Math.Min(wanted, context.Target.Find(new(topic, 0))?.Replicas.Count ?? int.MaxValue);
    }

    private async Task AlterAsync(string topic, ConfigChange[] changes, Dictionary<string, string?> own)
    {
        try
        {
            await context.Target.Admin.AlterConfigAsync(ConfigTarget.Topic(topic), changes);
        }
        catch (KafkaException e) when (e.Error.Code == ErrorCode.UnsupportedVersion)
        {
            // Before Kafka 2.3, all settings of a topic are replaced at once.
            var all = changes.Select(static one => new KeyValuePair<string, string?>(one.Name, one.Value))
                .UnionBy(own, static one => one.Key).Where(static one => one.Value is not null)
                .Select(static one => new AlterConfigsRequestConfig { Name = one.Key, Value = one.Value });
            var request = new AlterConfigsRequest
            {
                Resources = [new() { ResourceType = (sbyte)ConfigTargetType.Topic, ResourceName = topic, Configs = [.. all] }],
            };
            var response = await context.Target.LinkToLeader(new(topic, 0))
                .SendAsync<AlterConfigsResponse>(ApiKey.AlterConfigs, 1, request);
            if (response.Responses is [{ ErrorCode: not 0 } failed])
                throw new KafkaException(e.Error with { Code = (ErrorCode)failed.ErrorCode, Reason = $"{failed.ErrorMessage}" });
        }
    }
}
