using Microsoft.Extensions.Configuration;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Sluice.Hosting.Settings;
using static Sluice.Hosting.Settings.SettingText;
using Setter = System.Action<Sluice.Streams.StreamsOptions, string>;

namespace Sluice.Streams.Hosting;

/// <summary>Reads <c>Kafka:Streams:{id}</c> into the options, and checks them.</summary>
internal static class StreamsSection
{
    private static readonly Dictionary<string, Setter> Setters = new(
        FailureSettings.Setters.ToDictionary(
            static setter => setter.Key,
            static Setter (setter) => (options, text) => setter.Value(options.Retry, options.DeadLetter, text)),
        StringComparer.OrdinalIgnoreCase)
    {
        ["StateDirectory"] = static (options, text) => options.StateDirectory = text,
        ["CommitInterval"] = static (options, text) => options.CommitInterval = ToDuration(text),
        ["PaceTimeout"] = static (options, text) => options.PaceTimeout = ToDuration(text),
        ["IdleClockDelay"] = static (options, text) => options.IdleClockDelay = ToDuration(text),
        ["Concurrency"] = static (options, text) => options.Concurrency = ToNumber(text),
        ["Parallelism"] = static (options, text) => options.Parallelism = ToNumber(text),
        ["Standbys"] = static (options, text) => options.Standbys = ToNumber(text),
        ["Endpoint"] = static (options, text) => options.Endpoint = text,
        ["AllowStaleQueries"] = static (options, text) => options.AllowStaleQueries = ToFlag(text),
        ["CheckPartitioner"] = static (options, text) => options.CheckPartitioner = ToFlag(text),
        ["RetiredStores"] = static (options, text) => options.RetiredStores.UnionWith(ToList(text)),
        ["IncompleteStores"] = static (options, text) => options.IncompleteStores.UnionWith(ToList(text)),
        ["ReplicationFactor"] = static (options, text) => options.ReplicationFactor = short.CreateSaturating(ToNumber(text)),
        ["LagDegraded"] = static (options, text) => options.LagDegraded = ToNumber(text),
    };

    /// <summary>Returns the warnings. Afterwards, the settings of the consumer and of the producer include those of the client.</summary>
    /// <exception cref="ConfigException">Settings are wrong. The exception names all problems.</exception>
    public static IReadOnlyList<ConfigProblem> Read(ISluiceHost host, string id, StreamsOptions options)
    {
        var problems = new StartProblems();
        IConfigurationSection section = host.Section.GetSection($"Streams:{id}");
        Complete(options.Consumer, host.GetConsumerConfig(), section.GetSection("Consumer"), problems);
        Complete(options.Producer, host.GetProducerConfig(), section.GetSection("Producer"), problems);
        foreach (IConfigurationSection child in section.GetChildren())
        {
            if (child.Key.ToUpperInvariant() is not ("CONSUMER" or "PRODUCER")) Read(child, child.Key, options, problems);
        }
        foreach (string problem in FindProblems(id, options)) problems.AddError(StartProblems.WrongSetting, section.Path, problem);
        problems.ThrowIfErrors();
        return problems.All;
    }

    private static void Complete<TConfig>(TConfig own, TConfig ofClient, IConfigurationSection section, StartProblems problems)
        where TConfig : Config, new()
    {
        var layers = new SettingLayers<TConfig>(problems).Add(section.Path, config => Copy(Config.Combine<TConfig>(own, ofClient), config));
        Copy(layers.Add(section).Check(section.Path), own);

        static void Copy(Config from, Config to)
        {
            foreach ((string name, string value) in from) to.Set(name, value);
        }
    }

    private static void Read(IConfigurationSection section, string key, StreamsOptions options, StartProblems problems)
    {
        if (SettingText.Read(section) is not { } text)
        {
            foreach (IConfigurationSection child in section.GetChildren()) Read(child, $"{key}:{child.Key}", options, problems);
            return;
        }
        if (!Setters.TryGetValue(key, out Setter? set))
        {
            string? suggestion = ConfigProblem.Suggest(key, Setters.Keys);
            problems.AddError(StartProblems.WrongSetting, section.Path, $"Streams have no setting {key}.", suggestion);
            return;
        }
        try
        {
            set(options, text);
        }
        catch (FormatException wrong)
        {
            problems.AddError(StartProblems.WrongSetting, section.Path, wrong.Message);
        }
    }

    private static IEnumerable<string> FindProblems(string id, StreamsOptions options)
    {
        RetryOptions retry = options.Retry;
        if (!IsUsable(options.CommitInterval)) yield return "CommitInterval must be between 0 ms and 49 days.";
        if (!IsUsable(options.PaceTimeout) && options.PaceTimeout != Timeout.InfiniteTimeSpan)
            yield return "PaceTimeout must be between 0 ms and 49 days, or Infinite.";
        if (options.IdleClockDelay is { } delay && !IsUsable(delay)) yield return "IdleClockDelay must be between 0 ms and 49 days.";
        if (options.IdleClockDelay is not null && options.PaceTimeout == TimeSpan.Zero)
            yield return "IdleClockDelay needs watermarks to see lag, but a PaceTimeout of 0 turns them off. Remove one of the two.";
        if (options.Concurrency < 1) yield return $"Concurrency is {options.Concurrency}, but must be at least 1.";
        if (options.Parallelism < 1) yield return $"Parallelism is {options.Parallelism}, but must be at least 1.";
        if (options.Standbys < 0) yield return $"Standbys is {options.Standbys}, but must be at least 0.";
        if (options.ReplicationFactor < 1) yield return $"ReplicationFactor is {options.ReplicationFactor}, but must be at least 1.";
        if (options.StateDirectory is "") yield return "StateDirectory is empty. Name a folder, or remove the setting.";
        if (retry.InPlaceAttempts < 1) yield return $"Retry:InPlaceAttempts is {retry.InPlaceAttempts}, but must be at least 1.";
        if (!IsUsable(retry.InPlaceBackoff)) yield return "Retry:InPlaceBackoff must be between 0 ms and 49 days.";
        if (!IsUsable(retry.MaxBlockBackoff, leastMs: 1)) yield return "Retry:MaxBlockBackoff must be between 1 ms and 49 days.";
        if (retry.TopicDelays.Count > 0)
            yield return "Streams can't have Retry:TopicDelays, because state depends on the order of records. Use attempts in place.";
        if (retry.WhenExhausted == ExhaustedAction.Release) yield return "Only a share group can release. Change Retry:WhenExhausted.";
        if (options.Producer.Partitioner == Partitioner.RoundRobin)
            yield return "State needs each key in one partition. Set Producer:Partitioner to Murmur2Random or ConsistentRandom.";
        if (options.Consumer.AutoOffsetReset == AutoOffsetReset.ByDuration)
            yield return "Streams can't start by a duration. Set Consumer:AutoOffsetReset to Earliest, and reset the group to a time.";
        if (NewTopic.FindNameProblem(FailureTopicNames.Fill(options.DeadLetter.TopicFormat, "topic", id)) is { } problem)
            yield return $"DeadLetter:TopicFormat is wrong. {problem}";
    }

    private static bool IsUsable(TimeSpan time, int leastMs = 0) => time.TotalMilliseconds >= leastMs && time.TotalDays <= 49;
}
