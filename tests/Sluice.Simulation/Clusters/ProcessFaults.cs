using Sluice.Base;
using Sluice.Replication.Raft;
using Sluice.Simulation.Faults;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;

namespace Sluice.Simulation.Clusters;

/// <summary>Kills, stops, pauses and restarts nodes, keeps some of their threads waiting, and changes their clocks.</summary>
internal sealed class ProcessFaults(ClusterWorld world, Prng random, LossGuard guard, LinkFaults links, bool hasWildClocks)
{
    private const int MostStepsOfStart = 200;
    private const int TenYearsS = 3650 * 86_400;
    private const int HalfAnHourS = 1800;

    private readonly SteppedCluster _cluster = world.Cluster;
    private int _powerCuts;

    public IEnumerable<Action<SteppedMember>> Kinds =>
        [End, Restart, RestartVoter, EndWhileStarting, EndAll, Stop, PauseOrContinue, PauseOrContinue, HoldOrReleaseThreads, ChangeClock];

    /// <summary>Starts the node if it doesn't run.</summary>
    public void Start(SteppedMember one)
    {
        if (one.Process is not null) return;
        world.Trace.Add($"{one.Id} starts");
        world.Tally.Count(Counter.Lives);
        world.Disks[one.Id - 1].Repair();
        one.Start();
    }

    public void Kill(SteppedMember one)
    {
        world.Trace.Add($"{one.Id} is killed");
        world.Tally.Count(FaultKind.Kill);
        one.Kill();
    }

    public void PauseOrContinue(SteppedMember one)
    {
        if (one.Process is not { } process) return;
        world.Trace.Add($"{one.Id} is {(process.IsPaused ? "continued" : "paused")}");
        if (!process.IsPaused) world.Tally.Count(FaultKind.Pause);
        process.IsPaused = !process.IsPaused;
    }

    /// <summary>Lets all threads and clocks of all nodes run again.</summary>
    public void ContinueAll()
    {
        foreach (SteppedMember member in _cluster.Members)
        {
            if (member.Process is not { } process) continue;
            (process.IsPaused, process.Held) = (false, null);
            process.SetWallClock(TimeSpan.Zero, rate: 1);
        }
    }

    /// <summary>Ends the processes of nodes that have stopped or given up.</summary>
    public void RemoveEnded()
    {
        world.CheckNodes();
        foreach (SteppedMember ended in _cluster.Members.Where(static one => one.HasEnded)) ended.Kill();
    }

    /// <summary>Kills the process, or the whole machine.</summary>
    private void End(SteppedMember one)
    {
        if (one.Process is null || !guard.MayEnd(one)) return;
        if (one is { IsServing: true, IsStopping: false } && one.Broker?.View.Image.Cluster.Broker(one.Id) is { } registration)
            world.KilledEpochs.Add((one.Id, registration.Epoch));
        if (random.NextInt(2) == 0 && guard.TryLosePower(one)) CutPower(one);
        else Kill(one);
    }

    /// <summary>A machine without power tells nobody that its connections have ended, and may not refuse new ones either.</summary>
    private void CutPower(SteppedMember one)
    {
        world.Trace.Add($"{one.Id} loses power");
        world.Tally.Count(FaultKind.PowerCut);
        if (HasJournal(one)) world.Tally.Count(Counter.PowerCutsWithJournal);
        _cluster.Links.Lose(() => one.Crash(PowerCuts.Draw(random, $"power-{_powerCuts++}")));
        if (random.NextInt(4) == 0) links.Isolate(one);
    }

    private static bool HasJournal(SteppedMember one)
    {
        MemoryDisk image = one.Disk.CrashImage(CrashPolicies.LoseUnsynced); // it has none of the disk's faults
        return one.LogDirs.Any(path => image.DirectoryExists(path) && JournalName.List(image, path).Count > 0);
    }

    public void Restart(SteppedMember one)
    {
        End(one);
        Start(one);
    }

    /// <summary>Restarts a controller that has just voted. It must not vote for another one in the same epoch.</summary>
    private void RestartVoter(SteppedMember _)
    {
        SteppedMember? voter = _cluster.Members.FirstOrDefault(static one =>
            one.Metadata?.Node.State is { VotedKey: { } voted, LeaderId: QuorumState.NoLeader } && voted.Id != one.Id);
        if (voter is not null) Restart(voter);
    }

    /// <summary>Ends a node several times, each time after the first steps of its start.</summary>
    private void EndWhileStarting(SteppedMember one)
    {
        if (!guard.MayEnd(one)) return;
        for (int left = 1 + random.NextInt(3); left > 0; left--)
        {
            Restart(one);
            _cluster.Scheduler.RunUntil(() => one.IsServing, 1 + random.NextInt(MostStepsOfStart));
            world.CheckNodes();
            world.Tally.Phase = one.IsServing ? LifePhase.Running : LifePhase.Starting;
        }
        Restart(one);
        world.Tally.Phase = LifePhase.Running;
    }

    /// <summary>While all replicas are in sync, one broker may lose records at the same moment. It must not win the election.</summary>
    private void EndAll(SteppedMember one)
    {
        int draw = random.NextInt(4);
        if (draw == 1 && guard.MayAllLosePower) CutPowerOfAll();
        if (draw > 0) return;
        bool losesPower = one is { IsBroker: true, Process: not null } && random.NextInt(2) == 0 && guard.TryLosePower(one);
        if (losesPower) CutPower(one);
        foreach (SteppedMember each in _cluster.Members.Where(static each => each.Process is not null))
        {
            if (losesPower) Kill(each);
            else End(each);
        }
    }

    private void CutPowerOfAll()
    {
        world.Tally.Count(Counter.PowerCutsOfAll);
        foreach (SteppedMember each in _cluster.Members.Where(static each => each.Process is not null)) CutPower(each);
    }

    public void Stop(SteppedMember one)
    {
        if (one is not { Process: not null, HasStopped: false, IsStopping: false }) return;
        world.Trace.Add($"{one.Id} stops");
        world.Tally.Count(FaultKind.OrderlyStop);
        one.BeginStop();
    }

    /// <summary>Some threads don't run for a while, as if a disk kept them waiting. The others go on.</summary>
    private void HoldOrReleaseThreads(SteppedMember one)
    {
        if (one.Process is not { } process) return;
        bool isHeld = process.Held is not null;
        if (!isHeld && !guard.MayEnd(one)) return; // it may be taken for dead, and the broker without the newest records for the last one
        world.Trace.Add($"{(isHeld ? "all" : "only some")} threads of {one.Id} run");
        if (!isHeld) world.Tally.Count(FaultKind.SlowThreads);
        long salt = (long)random.Next();
        process.Held = isHeld ? null : name => (Fnv.Add(Fnv.Hash(name), salt) >> 20) % 4 == 0;
    }

    /// <summary>The wall clock jumps, and then runs too fast or too slowly, or stands still.</summary>
    private void ChangeClock(SteppedMember one)
    {
        if (one.Process is not { } process) return;
        int mostS = hasWildClocks && random.NextInt(2) == 0 ? TenYearsS : HalfAnHourS;
        var error = TimeSpan.FromSeconds(random.NextInt(2 * mostS) - mostS);
        double rate = random.NextInt(4) == 0 ? 0 : 0.95 + (random.NextInt(11) / 100.0);
        world.Trace.Add($"the clock of {one.Id} is wrong by {error}, and runs at {(int)(rate * 100)} % of the right speed");
        world.Tally.Count(FaultKind.ClockJump);
        process.SetWallClock(error, rate);
    }
}
