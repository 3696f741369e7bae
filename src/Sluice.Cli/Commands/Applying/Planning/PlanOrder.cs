using Sluice.Metadata.Scheduling;
using Sluice.Operations.Moves;
using Sluice.Operations.Topics;

namespace Sluice.Cli.Commands.Applying.Planning;

/// <summary>Orders the changes so that no state on the way, where a run may also end, loses records or refuses writes.</summary>
internal static class PlanOrder
{
    private const string Minimum = ReplicationFactorPlan.MinimumSetting;

    private enum Step
    {
        /// <summary>A topic gets its own retention before the default that it has inherited becomes shorter.</summary>
        KeptRetention,
        ClusterSettings,
        TopicSettings,
        NewTopics,
        Replicas,

        /// <summary>A higher minimum waits for the replicas that it counts on.</summary>
        HigherMinimums,

        /// <summary>New partitions get as many replicas as the others have.</summary>
        Partitions,

        /// <summary>A schedule topic needs its target, with all of that topic's partitions.</summary>
        ScheduleTargets,
        NewScheduleTopics,
        Quotas,
        DeletedTopics,

        /// <summary>ACLs may take the permissions for the other steps. New ones come first, so a replacement leaves no gap.</summary>
        NewAcls,
        DeletedAcls,
    }

    /// <summary>Returns the steps. The changes of one step have the same type.</summary>
    public static IEnumerable<Change[]> Split(IReadOnlyList<Change> changes)
    {
        bool shortensDefault = changes.Any(static change => change is Change.SetSetting { Target.Name: "", Risk: not null });
        bool addsReplicas = changes.OfType<Change.SetReplicas>().Any(static change => change.Factor > change.Topic.Factors[0]);
        HashSet<string> growing = [.. changes.OfType<Change.AddPartitions>().Select(static change => change.Name)];
        return changes.GroupBy(FindStep).OrderBy(static step => step.Key).Select(static step => step.ToArray());

        Step FindStep(Change change) => change switch
        {
            Change.SetSetting when FindScheduleTarget(change) is not null => Step.ScheduleTargets,
            Change.SetSetting when MarksScheduleTopic(change) && growing.Contains(change.Name) => Step.ScheduleTargets,
            Change.CreateTopic when FindScheduleTarget(change) is not null => Step.NewScheduleTopics,
            Change.SetSetting { Property: Minimum } when addsReplicas && !Lowers(change) => Step.HigherMinimums,
            Change.SetSetting setting when setting.Target == ConfigTarget.AllBrokers => Step.ClusterSettings,
            Change.SetSetting setting when shortensDefault && IsOwnRetention(setting) => Step.KeptRetention,
            Change.SetSetting => Step.TopicSettings,
            Change.CreateTopic => Step.NewTopics,
            Change.SetReplicas => Step.Replicas,
            Change.AddPartitions => Step.Partitions,
            Change.SetQuota => Step.Quotas,
            Change.DeleteTopic => Step.DeletedTopics,
            Change.CreateAcl => Step.NewAcls,
            _ => Step.DeletedAcls,
        };
    }

    /// <summary>Returns the target that a change gives to a schedule topic, or null.</summary>
    public static string? FindScheduleTarget(Change change) => ScheduleSettings.ReadTarget(change switch
    {
        Change.CreateTopic created => created.Topic.Settings.FirstOrDefault(static one => one.Name == ScheduleSettings.Target)?.Value,
        Change.SetSetting { Property: ScheduleSettings.Target } => change.After,
        _ => null,
    });

    /// <summary>Returns the <c>min.insync.replicas</c> that a topic has after the changes.</summary>
    public static int FindMinimumAfter(PresentState.Topic topic, IEnumerable<Change> changes)
    {
        Change[] minimums = [.. changes.Where(static change => change is Change.SetSetting { Property: Minimum })];
        ConfigValue? present = topic.Settings.GetValueOrDefault(Minimum);
        string? own = present?.Origin == ConfigOrigin.Topic ? present.Value : null;
        if (Array.Find(minimums, change => change.Name == topic.Name) is { } ofTopic) own = ofTopic.After;
        string? inherited = Array.Find(minimums, static change => change.Name == ConfigTarget.AllBrokers.Name)?.After
            ?? present?.Layers.FirstOrDefault(static layer => layer.Origin != ConfigOrigin.Topic)?.Value;
        return int.TryParse(own ?? inherited, out int minimum) ? minimum : 1;
    }

    /// <summary>Even without a target, these settings make a paused schedule topic, which can't get more partitions.</summary>
    private static bool MarksScheduleTopic(Change change) => change.Property is ScheduleSettings.Delay or ScheduleSettings.Target;

    private static bool Lowers(Change change) =>
        int.TryParse(change.Before, out int before) && int.TryParse(change.After, out int after) && after < before;

    /// <summary>A policy that begins to delete must not meet the old limits, so it is not brought forward.</summary>
    private static bool IsOwnRetention(Change.SetSetting change) =>
        change is { After: not null } and not { Property: "cleanup.policy", Risk: not null }
        && RetentionRisk.MayDeleteRecords(change.Setting.Name, before: null, after: null);
}
