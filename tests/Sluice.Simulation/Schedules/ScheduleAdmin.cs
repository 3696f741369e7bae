using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Schedules;

/// <summary>Pauses and resumes the delivery, and lets the target refuse large records for a while.</summary>
internal sealed class ScheduleAdmin(ClusterWorld world, SchedulePlan plan, RecordMaker maker) : ClusterClient(world, "schedule-admin")
{
    private const sbyte TopicResource = 2;
    private const string LimitSetting = "max.message.bytes";

    private long _nextMs;

    /// <summary>While this is true, the admin only undoes its changes, including those that are carried out late.</summary>
    public bool IsResting { get; set; }

    /// <summary>Tells the producers whether a pause has reached all nodes.</summary>
    public void ObservePause()
    {
        bool isPaused = World.AreServing && World.Cluster.Members.All(IsPausedOn);
        if (isPaused && maker.Pause is null) World.Tally.Count(Counter.SchedulePauses);
        maker.Pause = isPaused ? maker.Pause ?? new Pause() : null;
        maker.Pause?.LastSeenMs = World.Cluster.NowMs;
    }

    protected override void Act()
    {
        if (World.Cluster.NowMs < _nextMs || World.NewestImage is not { } image) return;
        _nextMs = World.Cluster.NowMs + 200 + World.Random.NextInt(3_000);
        bool isTight = image.Configs.Value(ConfigResource.Topic(SchedulePlan.Target), LimitSetting) is not null;
        if (IsPausedIn(image)) Alter(SchedulePlan.Topic, SchedulePlan.TargetSetting, SchedulePlan.Target);
        else if (isTight) Alter(SchedulePlan.Target, LimitSetting, null);
        else if (IsResting || World.Random.NextInt(2) == 0) return;
        else if (plan.HasTightLimits && World.Random.NextInt(2) == 0)
            Alter(SchedulePlan.Target, LimitSetting, $"{SchedulePlan.TightLimitBytes}");
        else if (plan.HasPauses) Alter(SchedulePlan.Topic, SchedulePlan.TargetSetting, null);
    }

    private static bool IsPausedOn(SteppedMember member) =>
        member.Metadata is { } metadata && IsPausedIn(metadata.Image) && (member.Broker is null || IsPausedIn(member.Broker.View.Image));

    private static bool IsPausedIn(MetadataImage image) =>
        image.Configs.Value(ConfigResource.Topic(SchedulePlan.Topic), SchedulePlan.TargetSetting) is null;

    /// <summary>Sets a setting, or deletes it if the value is null.</summary>
    private void Alter(string topic, string name, string? value)
    {
        var request = new IncrementalAlterConfigsRequest { Resources = [new() { ResourceType = TopicResource, ResourceName = topic }] };
        request.Resources[0].Configs = [new() { Name = name, Value = value, ConfigOperation = (sbyte)(value is null ? 1 : 0) }];
        World.Trace.Add($"{Name} sets {name} of {topic} to '{value}' at {World.Cluster.NowMs}");
        Ask<IncrementalAlterConfigsResponse>(
            AnyBroker(), ApiKey.IncrementalAlterConfigs, 1, request,
            response => World.Trace.Add($"{Name}: {(ErrorCode)response.Responses[0].ErrorCode} {response.Responses[0].ErrorMessage}"));
    }
}
