using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Damage;
using Sluice.Simulation.Faults;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;

namespace Sluice.Simulation.Clusters;

/// <summary>What the parts of a simulated cluster share.</summary>
internal sealed record ClusterWorld(SteppedCluster Cluster, Prng Random, Trace Trace, Tally Tally) : IDisposable
{
    /// <summary>The hold-down time of a healthy broker after four relapses.</summary>
    public const long LongestDemotionMs = 30_000 << 4;

    private int _tracedLines;

    /// <summary>The members that are brokers.</summary>
    public SteppedMember[] Brokers { get; } = [.. Cluster.Members.Where(static one => one.IsBroker)];

    /// <summary>Makes the disk of each member fail.</summary>
    public DiskFaultPlan[] Disks { get; } = [.. Cluster.Members.Select(one =>
    {
        var plan = new DiskFaultPlan(Random.Stream($"disk-{one.Id}"), Tally, forbidsUseUnderLocks: true)
        {
            EvictsOneIn = DiskFaultPlan.DrawEviction(Random.Stream($"memory-{one.Id}")),
        };
        one.Disk.Faults = plan;
        return plan;
    })];

    /// <summary>True if topics are to use tiered storage.</summary>
    public bool IsTiered { get; init; }

    /// <summary>True if topics are to replicate through the store.</summary>
    public bool IsRelayed { get; init; }

    /// <summary>Reads records and checks what holds for every log.</summary>
    public RecordWalk Records { get; } = new();

    public StepBudget Budget { get; init; } = new StepBudget().Watch(Cluster);

    public DamageLedger Damage { get; } = new();

    /// <summary>The ids of the brokers that have got an empty disk.</summary>
    public HashSet<int> WithNewDisk { get; } = [];

    /// <summary>The processes whose metadata was damaged while they ran. They may give up, and repair it at their next start.</summary>
    public HashSet<(int Node, int Life)> LivesWithDamagedMetadata { get; } = [];

    /// <summary>The registrations of brokers that were killed while they served clients.</summary>
    public HashSet<(int Broker, long Epoch)> KilledEpochs { get; } = [];

    /// <summary>The newest metadata that a running node has, or null if none runs.</summary>
    public MetadataImage? NewestImage =>
        Cluster.Members.Select(static one => one.Metadata?.Image).MaxBy(static image => image?.Provenance.Offset ?? -1);

    /// <summary>All partitions of all topics, as the newest metadata has them.</summary>
    public IEnumerable<PartitionImage> Partitions => NewestImage?.Topics.ByName.Values.SelectMany(static topic => topic.Partitions) ?? [];

    /// <summary>True if the newest metadata says that all replicas of all partitions are in sync.</summary>
    public bool AreAllInSync => Partitions.All(static partition =>
        partition.HasLeader && !partition.IsReassigning && partition.Isr.Length == partition.Replicas.Length);

    public bool AreServing => Cluster.Members.All(static one => one.Process is not null && (one.Broker is null || one.IsServing));

    /// <summary>True if a broker is demoted, because it is sick or was so a short time ago.</summary>
    public bool IsAnyHeldDown => NewestImage is { } image && !DemotedBrokers.Of(image.Configs).Sick.IsEmpty;

    /// <summary>True once a disk has failed or a file was damaged, which nodes log as errors.</summary>
    public bool HasBadDisk { get; set; }

    /// <summary>A node may give up only because its disk has failed.</summary>
    public void CheckNodes()
    {
        foreach (SteppedMember member in Cluster.Members)
        {
            DiskFaultPlan disk = Disks[member.Id - 1];
            if (disk.Violation is { } violation) throw violation;
            HasBadDisk |= disk.HasFailed;
            bool isExcused = disk.HasFailed && member.Failure is DiskException or LogDirectoryException;
            isExcused |= LivesWithDamagedMetadata.Contains((member.Id, member.Life))
                && member.Failure is DiskException or MetadataFaultException;
            if (member.Failure is { } failure && !isExcused) throw new ViolationException("node-failed", $"{member.Id}: {failure}");
        }
    }

    /// <summary>Adds to the trace what the nodes have logged since the last call.</summary>
    public void TraceLog()
    {
        if (!Trace.IsOn) return;
        foreach (string line in Cluster.Log.Lines.Skip(_tracedLines))
        {
            Trace.Add($"logged: {line}");
            _tracedLines++;
        }
    }

    /// <summary>Ends a run, and adds what the scheduler has counted.</summary>
    public SimulationResult Finish(Exception? failure)
    {
        TraceLog();
        Tally.Count(Counter.SimulatedMs, Cluster.Time.Now.Nanoseconds / 1_000_000);
        string[] alarms = [.. Cluster.Log.Lines.Where(DamageLedger.IsAlarm)];
        if (!Damage.HasBegun && alarms is [var first, ..]) failure ??= new ViolationException("needless-repair", first);
        if (Budget.Violation is { } step) failure ??= new ViolationException("long-step", step);
        Tally.Count(Counter.TimedSteps, Budget.TimedSteps);
        Tally.Count(Counter.FoundDamage, alarms.Length);
        Tally.Count(Counter.Steps, Cluster.Scheduler.Steps);
        Tally.Count(Counter.Interleavings, Cluster.Scheduler.Interleavings);
        return new SimulationResult(Cluster.Scheduler.TraceHash, Tally, failure, Trace.Lines);
    }

    /// <inheritdoc/>
    public void Dispose() => Records.Dispose();
}
