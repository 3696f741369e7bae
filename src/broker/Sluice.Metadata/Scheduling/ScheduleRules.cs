using System.Globalization;
using Sluice.Metadata.Controller;
using Sluice.Metadata.DeletedTopics;
using Sluice.Metadata.Images;
using Sluice.Protocol.Errors;

namespace Sluice.Metadata.Scheduling;

/// <summary>
/// Decides which topics may be schedule topics, and with which targets. An instance serves one request. It remembers what the request has
/// done so far, because two changes that are each allowed can together make one schedule topic the target of another.
/// </summary>
/// <param name="view">The state before the request.</param>
/// <param name="mayWrite">Says whether the sender may write to a topic. Null allows everything.</param>
internal sealed class ScheduleRules(ControllerView view, Func<string, bool>? mayWrite)
{
    private const string UsualRegistryTopic = "_schemas";

    private readonly Dictionary<string, (int Partitions, string? Target)> _accepted = new(StringComparer.Ordinal);

    /// <summary>One schedule topic for each target. Finding them visits the settings of all topics, so it is done only if needed.</summary>
    private Dictionary<string, string> SourcesByTarget => field ??= FindSources();

    /// <summary>Returns why a topic can't get more partitions, if it is a schedule topic. A paused one has pending records too.</summary>
    public static ApiError CheckGrowth(ControllerView view, string topic)
    {
        IReadOnlyDictionary<string, string> settings = view.Image.Configs.Of(ConfigResource.Topic(topic));
        bool isPaused = ScheduleSettings.IsPaused(settings);
        if (!isPaused && ScheduleSettings.TargetOf(settings) is null) return ApiError.None;
        string advice = isPaused
            ? $"If the topic has no pending records, first remove its settings {ScheduleSettings.Delay} and {ScheduleSettings.Target}."
            : "Create a new schedule topic, and keep this one until its records are delivered.";
        return new(
            ErrorCode.InvalidPartitions,
            $"The schedule topic {topic} can't get more partitions, because a key must reach the partition that holds its pending records. "
            + advice);
    }

    /// <summary>
    /// Checks the settings that a new or an existing topic would have. A target that the topic already has is not checked again, because
    /// the target may have grown or may have been deleted since.
    /// </summary>
    public ApiError Check(string topic, int partitions, IReadOnlyDictionary<string, string> settings)
    {
        if (ScheduleSettings.TargetOf(settings) is not { } target) return ApiError.None;
        if (target == StoredTargetOf(view, topic)) return CheckSettings(settings);
        ApiError error = CheckRestored(topic, settings);
        return error.IsFailure ? error : CheckPartitions(topic, partitions, target);
    }

    /// <summary>
    /// Checks a deleted topic that is restored under this name. Its target may be missing or may have grown, like that of any schedule
    /// topic. Nobody can change the settings of a deleted topic, so a refusal for these reasons could make its records unreachable.
    /// </summary>
    public ApiError CheckRestored(string topic, IReadOnlyDictionary<string, string> settings)
    {
        if (ScheduleSettings.TargetOf(settings) is not { } target) return ApiError.None;
        if (TopicNames.Check(target) is { IsFailure: true } invalid)
            return Refuse($"{ScheduleSettings.Target} must name one topic. {invalid.Message}");

        // The permission comes before all that would tell the sender something about the target.
        if (mayWrite?.Invoke(target) == false)
        {
            return new(
                ErrorCode.TopicAuthorizationFailed,
                $"Making {topic} a schedule topic needs the permission Write on its target {target}, which gets the records of {topic}.");
        }
        if (KeepingRules.FindOldNode(view.Image.Cluster, ScheduleSettings.Feature, featureVersion: 0) is { } old)
            return Refuse($"{ScheduleSettings.Target} can't be set while {old}. Upgrade that node, or unregister it if it is gone.");
        return FindWrongRole(topic, target) is { } reason ? Refuse(reason) : CheckSettings(settings);
    }

    /// <summary>Notes a topic that the request creates or changes, with all settings that it will have.</summary>
    public void OnAccepted(string topic, int partitions, IReadOnlyDictionary<string, string> settings)
    {
        string? target = ScheduleSettings.TargetOf(settings);
        _accepted[topic] = (partitions, target);
        if (target is not null && target != StoredTargetOf(view, topic)) SourcesByTarget.TryAdd(target, topic);
    }

    private static string? StoredTargetOf(ControllerView view, string topic) =>
        ScheduleSettings.TargetOf(view.Image.Configs.Of(ConfigResource.Topic(topic)));

    private static ApiError Refuse(string reason) => new(ErrorCode.InvalidConfig, reason);

    private ApiError CheckSettings(IReadOnlyDictionary<string, string> settings) =>
        ScheduleSettings.FindConflict(settings, view.Layers) is { } conflict ? Refuse(conflict) : ApiError.None;

    private string? FindWrongRole(string topic, string target)
    {
        if (target == topic) return $"The topic {topic} can't be its own target. Name the topic that consumers read.";
        if (FindReservedUse(topic) is { } use) return $"The topic {topic} can't be a schedule topic, because it {use}.";
        if (FindReservedUse(target) is { } useOfTarget) return $"The topic {target} can't be a target, because it {useOfTarget}.";
        if ((_accepted.TryGetValue(target, out var accepted) ? accepted.Target : StoredTargetOf(view, target)) is { } next)
            return $"The topic {target} can't be a target, because it is a schedule topic itself, with the target {next}.";
        return SourcesByTarget.TryGetValue(topic, out string? source)
            ? $"The topic {topic} can't be a schedule topic, because it is the target of {source}."
            : null;
    }

    private string? FindReservedUse(string topic)
    {
        if (TopicNames.IsInternal(topic) || topic == TopicNames.ClusterMetadata) return "is an internal topic";
        bool hasSchemas = topic == UsualRegistryTopic || topic == view.Layers.String("sluice.registry.topic");
        return hasSchemas ? "belongs to the schema registry" : null;
    }

    private ApiError CheckPartitions(string topic, int partitions, string target)
    {
        int? ofTarget = _accepted.TryGetValue(target, out var accepted)
            ? accepted.Partitions
            : view.Image.Topics.Find(target)?.Partitions.Length;
        if (ofTarget is null) return Refuse($"The target {target} of the schedule topic {topic} doesn't exist. Create the target first.");

        // A paused topic or a standby must be able to deliver its pending records although the target has grown. If the topic had to grow
        // too, cancellations would miss the partitions of their records.
        bool isResumed = ScheduleSettings.IsPaused(view.Image.Configs.Of(ConfigResource.Topic(topic)));
        return ofTarget == partitions || (isResumed && ofTarget > partitions) ? ApiError.None : Refuse(string.Create(
            CultureInfo.InvariantCulture,
            $"The schedule topic {topic} has {partitions} partition(s), but its target {target} has {ofTarget}. "
            + $"Both need equally many, because a record is delivered to the partition with the same number."));
    }

    private Dictionary<string, string> FindSources()
    {
        Dictionary<string, string> sources = new(StringComparer.Ordinal);
        foreach ((ConfigResource resource, var settings) in view.Image.Configs.Resources)
        {
            if (resource.Type == ConfigResourceType.Topic && ScheduleSettings.TargetOf(settings) is { } target)
                sources.TryAdd(target, resource.Name);
        }
        return sources;
    }
}
