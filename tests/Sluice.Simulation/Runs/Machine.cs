using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Damage;
using Sluice.Simulation.Faults;
using Sluice.Stepped;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;

namespace Sluice.Simulation.Runs;

/// <summary>
/// Starts and ends the lives of the node. A life ends when the process is killed, when the machine loses power between two steps or before
/// a disk operation, when the node stops in order, or when it gives up because of a broken disk. All of this also happens while the node
/// starts or stops. After each start, what the node has is compared with what clients know.
/// </summary>
internal sealed class Machine(World world, DiskFaultPlan plan, Disturbances disturbances, LogComparison comparison)
{
    private const int MostSteps = 100_000;
    private const int MostDisturbedStarts = 3;
    private const int OperationsOfStart = 300;

    private readonly Prng _random = world.Stream("machine");
    private readonly DirectoryFaults _directories = new(world, plan);
    private readonly TransitionFaults _transitions = new(world, disturbances);

    private SteppedNode Node => world.Node;

    /// <summary>Nothing has failed in this life.</summary>
    public bool IsWhole => !world.IsDamaged && !plan.HasFailed;

    /// <summary>
    /// A flush has failed, so the page cache may have records that never reach the disk. The next life writes them again only if
    /// acknowledgements wait for the disk. Otherwise some could disappear much later.
    /// </summary>
    private bool HasDoubtfulPages => plan.HasFailedFlush && !world.Options.FlushBeforeAck;

    /// <summary>Runs one step of the node, and begins its next life if this one is over. False when the node had nothing to do.</summary>
    public bool Step()
    {
        bool stepped = Node.Scheduler.Step();
        Elapse();
        if (!EndIfOver()) return stepped;
        Start();
        return true;
    }

    /// <summary>Runs one step, after advancing the clock to the next timer if need be.</summary>
    public void Advance()
    {
        AdvanceOneStep();
        if (EndIfOver()) Start();
    }

    /// <summary>Starts the node, again and again if faults end the start, and compares what it has with what is known.</summary>
    public void Start() => Start(MostDisturbedStarts);

    /// <summary>Starts the node while nothing goes wrong.</summary>
    public void StartUndisturbed() => Start(mostDisturbed: 0);

    /// <summary>Kills the process between two steps; the machine goes on.</summary>
    public void Kill()
    {
        if (HasDoubtfulPages)
        {
            CutPower();
            return;
        }
        world.Tally.Count(FaultKind.Kill);
        world.Trace.Add($"--- killed");
        EndLife();
        Node.Kill();
        Repair();
    }

    /// <summary>The machine loses power between two steps.</summary>
    public void CutPower()
    {
        world.Tally.Count(FaultKind.PowerCut);
        world.Trace.Add($"--- power cut");
        EndLife();
        OnPowerLost();
        Node.Crash(PowerCuts.Draw(_random, $"power-{Node.Life}"));
        Repair();
    }

    /// <summary>The machine will lose power before one of the next disk operations.</summary>
    public void CutPowerSoon() => plan.StopAfter(1 + _random.NextInt(60), DrawImage());

    /// <summary>Stops the node in order while clients go on. Whatever goes wrong meanwhile ends the life early.</summary>
    public void Stop()
    {
        Instant begun = Node.Time.Now;
        bool hasStarted = Node.IsRunning;
        world.Tally.Count(FaultKind.OrderlyStop);
        world.Trace.Add($"--- stops in order");
        world.Tally.Phase = LifePhase.Stopping;
        world.MayLackLeader = true;
        _transitions.AreOn = world.IsOpen;
        disturbances.ReleaseThreads();
        Node.BeginStop();
        for (int step = 0; !Node.IsStopped; step++)
        {
            if (step > MostSteps)
            {
                throw new ViolationException("stuck",
                    $"the node does not stop: {Node.Node!.State} after {Node.Time.Now.MsSince(begun)} ms");
            }
            AdvanceOneStep();

            // What the node sent in this step may be later than a power cut in it, so clients must not see it.
            if (!Node.IsStopped && (EndIfOver() || EndByFault())) return;
            if (world.Clients.Count > 0 && _random.NextInt(2) == 0) world.Clients[_random.NextInt(world.Clients.Count)].Step();
        }
        FinishStop(hasStarted);
    }

    /// <summary>The disk works from now on; what broke in this life stays broken until the next.</summary>
    public void StopFailing()
    {
        disturbances.ReleaseThreads();
        plan.Disarm();
        plan.StopFailing();
        Node.Disk.CapacityBytes = long.MaxValue;
    }

    private void Start(int mostDisturbed)
    {
        for (int attempt = 0; ; attempt++)
        {
            world.Tally.Count(Counter.Lives);
            world.Tally.Phase = LifePhase.Starting;
            world.IsDamaged = false;
            world.MayLackLeader = false;
            plan.Evict(Node.Disk, isRunning: false);
            _transitions.AreOn = attempt < mostDisturbed;
            if (_transitions.AreOn)
            {
                _directories.BeforeStart();
                bool losesPower = world.Options.CutInRecovery > 0 && _random.NextInt(world.Options.CutInRecovery) == 0;
                if (losesPower) plan.StopAfter(1 + _random.NextInt(OperationsOfStart), DrawImage());
            }
            if (TryStart()) break;
        }
        plan.Disarm();
        world.Tally.Phase = LifePhase.Running;
        world.Trace.Add($"--- life {Node.Life} runs, {Node.NowMs} ms");
        comparison.Compare();
    }

    private bool TryStart()
    {
        try
        {
            Node.BeginStart();
        }
        catch (Exception failure) when (failure is DiskException or LogDirectoryException && !IsWhole)
        {
            world.Trace.Add($"--- does not open: {failure.Message}");
            GiveUp();
            return false;
        }
        for (int step = 0; !Node.IsRunning; step++)
        {
            if (step > MostSteps) throw new ViolationException("stuck", "the node does not start");
            if (EndIfOver() || EndByFault()) return false;
            AdvanceOneStep();
        }
        return !EndIfOver();
    }

    /// <summary>Ends the life if the machine stopped or the node gave up. True when it did.</summary>
    private bool EndIfOver()
    {
        if (plan.Violation is { } violation) throw violation;
        world.IsDamaged |= plan.HasFailed;
        if (plan.Image is { } image)
        {
            world.Tally.Count(FaultKind.PowerCut);
            world.Trace.Add($"--- power cut at a disk operation");
            EndLife();
            OnPowerLost();
            Node.CrashTo(image);
            Repair();
            return true;
        }
        if (Node.Failure is not { } failure) return false;
        bool isExcused = world.IsDamaged && failure is DiskException or LogDirectoryException;
        if (!isExcused) throw new ViolationException("node-failed", failure.ToString());
        world.Trace.Add($"--- gives up: {failure.Message}");
        GiveUp();
        return true;
    }

    /// <summary>Draws a fault while the node starts or stops. True when it ended the life.</summary>
    private bool EndByFault()
    {
        switch (_transitions.Draw())
        {
            case TransitionFault.Kill:
                Kill();
                return true;
            case TransitionFault.PowerCut:
                CutPower();
                return true;
            case TransitionFault.Stop
                when world.Tally.Phase == LifePhase.Starting && world.Options.HardFaults.HasFlag(HardFaults.Checkpoints):
                Stop();
                return true;
            default:
                return false;
        }
    }

    private void GiveUp()
    {
        world.Tally.Count(Counter.FailedLives);
        world.IsDamaged = true;
        Kill();
    }

    private void FinishStop(bool hasStarted)
    {
        bool mustCutPower = HasDoubtfulPages;
        bool isClean = hasStarted && IsWhole;
        EndLife();
        Node.FinishStop();
        if (mustCutPower)
        {
            OnPowerLost();
            Node.Disk.Crash(PowerCuts.Draw(_random, $"power-{Node.Life}"));
        }
        Repair();
        if (!isClean || !world.Options.HardFaults.HasFlag(HardFaults.Checkpoints)) return;
        foreach (PartitionModel partition in world.Partitions) partition.OnCleanStop();
    }

    private void OnPowerLost()
    {
        if (!world.Options.FlushBeforeAck) world.Losses++;
        foreach (PartitionModel partition in world.Partitions) partition.OnPowerLost(mayLose: !world.Options.FlushBeforeAck);
    }

    private void EndLife()
    {
        plan.Disarm();
        world.IsDamaged |= plan.HasFailed;
        CountSteps();
        foreach (Workloads.ClientProcess client in world.Clients) client.Disconnect();
        string? error = Node.Log.Errors.FirstOrDefault();
        if (error is not null && !world.IsDamaged) throw new ViolationException("error-logged", error);
        if (Node.Log.Lines.FirstOrDefault(DamageLedger.IsAlarm) is { } found)
            throw new ViolationException("needless-repair", found);
        Node.Log.Clear();
    }

    /// <summary>Counts what the node did in this life. Each life has a scheduler of its own.</summary>
    public void CountSteps()
    {
        world.Tally.Count(Counter.Steps, Node.Scheduler.Steps);
        world.Tally.Count(Counter.Interleavings, Node.Scheduler.Interleavings);
    }

    private void Repair()
    {
        plan.Repair();
        Node.Disk.CapacityBytes = long.MaxValue;
        _directories.Repair();
    }

    private Func<MemoryDisk> DrawImage()
    {
        ICrashPolicy policy = _random.NextInt(3) == 0 ? CrashPolicies.KeepAll : PowerCuts.Draw(_random, $"image-{Node.Life}");
        return () => Node.Disk.CrashImage(policy);
    }

    private void AdvanceOneStep()
    {
        Node.Scheduler.RunUntil(static () => false, 1);
        Elapse();
    }

    /// <summary>Disk operations took time.</summary>
    private void Elapse()
    {
        long delayNs = Node.Disk.TakeDelayNs();
        if (delayNs > 0) Node.Time.Advance(delayNs);
    }
}
