using Sluice.Base;
using Sluice.Server.Settings;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Storage.Disks.Memory;

namespace Sluice.Simulation.Faults;

/// <summary>Faults that don't end the node's life at once: of its clocks, its processor and its disk.</summary>
internal sealed class Disturbances(World world, DiskFaultPlan plan)
{
    private static readonly DiskOperationKind[] Kinds =
    [
        DiskOperationKind.Read, DiskOperationKind.Write, DiskOperationKind.Flush, DiskOperationKind.Open, DiskOperationKind.Rename,
        DiskOperationKind.SyncDirectory, DiskOperationKind.Truncate, DiskOperationKind.Allocate, DiskOperationKind.Delete,
        DiskOperationKind.List, DiskOperationKind.CreateDirectory,
    ];

    // Far below broker.session.timeout.ms, because several pauses may add up.
    private const int LongPauseMs = 1_000;

    private readonly Prng _random = world.Stream("disturbances");
    private int _turnsToHold;

    public void JumpClock()
    {
        const long day = 86_400_000;
        long[] spans = [1_000, 60_000, 3_600_000, day / 2, 3 * day, 3650 * day];
        long span = spans[_random.NextInt(spans.Length)];
        long by = (long)(span * (_random.NextInt(1000) / 1000.0)) * (_random.NextInt(2) == 0 ? 1 : -1);
        if (Math.Abs(by) >= day / 2)
        {
            world.ProducersMayExpire = true;
            foreach (TopicModel topic in world.Topics) topic.MayRepeat = true;
        }
        world.Tally.Count(FaultKind.ClockJump);
        world.Trace.Add($"the wall clock jumps by {by} ms");
        world.Node.Time.JumpWall(by);
    }

    /// <summary>The whole process stands still, as if the machine had slept.</summary>
    public void Pause()
    {
        world.Tally.Count(FaultKind.Pause);
        int ms = 1 + _random.NextInt(_random.NextInt(2) == 0 ? 1_000 : 30_000);
        world.Trace.Add($"the node stands still for {ms} ms");
        world.MayLackLeader |= ms >= LongPauseMs;
        world.Node.Time.AdvanceMs(ms);
    }

    /// <summary>
    /// Some threads don't run for a while, as if a disk or the system kept them waiting. Meanwhile clients see what the others do.
    /// </summary>
    public void HoldThreads()
    {
        long salt = (long)_random.Next();
        _turnsToHold = 1 + _random.NextInt(60);
        world.Tally.Count(FaultKind.SlowThreads);
        world.MayLackLeader = true;
        world.Trace.Add($"some threads don't run for {_turnsToHold} turns");
        world.Node.Scheduler.Held = name => (Fnv.Add(Fnv.Hash(name), salt) >> 20) % 4 == 0;
    }

    /// <summary>Called once per turn while the node runs.</summary>
    public void Turn()
    {
        if (_turnsToHold > 0 && --_turnsToHold == 0) ReleaseThreads();
    }

    /// <summary>All threads run again.</summary>
    public void ReleaseThreads() => world.Node.Scheduler.Held = null;

    public void EvictPages() => plan.Evict(world.Node.Disk, isRunning: true);

    public void StallDisk() => plan.Stall(1 + _random.NextInt(5));

    /// <summary>The next operations of some kind fail in one directory.</summary>
    public void BreakDisk()
    {
        DiskSettings disk = world.Node.Settings.Disk;
        string path = disk.AllDirs[_random.NextInt(disk.AllDirs.Count)];
        bool mayFailData = world.Tally.Phase != LifePhase.Starting || disk.LogDirs.Count == 1
            || world.Options.HardFaults.HasFlag(HardFaults.Directories);
        if (!mayFailData && disk.LogDirs.Contains(path)) return;
        DiskOperationKind kind = Kinds[_random.NextInt(_random.NextInt(2) == 0 ? 3 : Kinds.Length)];
        world.Trace.Add($"{kind} will fail below {path}");
        plan.Break(path, kind, 1 + _random.NextInt(3));
    }

    public void FillDisk()
    {
        world.Tally.Count(FaultKind.FullDisk);
        world.IsDamaged = true;
        world.Node.Disk.CapacityBytes = world.Node.Disk.UsedBytes + _random.NextInt(4096);
        world.Trace.Add($"the disk is full at {world.Node.Disk.CapacityBytes}");
    }
}
