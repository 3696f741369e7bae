using Sluice.Base;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.Schedules;

/// <summary>What the schedule topic of a run and its target are like.</summary>
internal sealed class SchedulePlan
{
    public const string Topic = "later";
    public const string Target = "due";
    public const string TargetSetting = "sluice.schedule.target";

    /// <summary>The target's <c>max.message.bytes</c> while it refuses large records.</summary>
    public const int TightLimitBytes = 2_000;

    /// <summary>No record is due later. The last step of a run sets all clocks ahead by so much.</summary>
    public const int FarthestMs = 2 * 3_600_000;

    private readonly short _replicas;
    private readonly bool _hasAppendTime;
    private readonly bool _beginsPaused;

    public SchedulePlan(Prng random, ClusterPlan cluster)
    {
        _replicas = (short)Math.Min(3, cluster.Nodes);

        // A network that carries a few bytes at a time would take too long for megabytes.
        IsLong = random.NextInt(3) == 0 && cluster.Options.Network.Chunks is null;
        Partitions = IsLong ? 1 + random.NextInt(2) : 1 + random.NextInt(3);
        DelayMs = random.NextInt(2) * random.NextInt(4_000);
        HasPauses = random.NextInt(2) == 0;
        HasTightLimits = random.NextInt(4) == 0;
        _hasAppendTime = random.NextInt(4) == 0;
        _beginsPaused = HasPauses && random.NextInt(3) == 0;
    }

    /// <summary>True if the run has enough bytes and enough time for the leaders to copy pending records and to trim their logs.</summary>
    public bool IsLong { get; }

    public int Partitions { get; }

    public int DelayMs { get; }

    /// <summary>True if the target is removed now and then.</summary>
    public bool HasPauses { get; }

    /// <summary>True if the target refuses large records now and then.</summary>
    public bool HasTightLimits { get; }

    public void CreateTopics(SteppedClient admin)
    {
        admin.CreateTopic(Target, Partitions, _replicas);
        List<(string, string)> settings = [("sluice.schedule.delay.ms", $"{DelayMs}")];
        if (!_beginsPaused) settings.Add((TargetSetting, Target));
        if (_hasAppendTime) settings.Add(("message.timestamp.type", "LogAppendTime"));
        admin.CreateTopic(Topic, Partitions, _replicas, [.. settings]);
    }
}
