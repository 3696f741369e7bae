using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// A run of one node or a cluster with only one kind of clients. It has the faults of <see cref="ClusterSimulation"/> and some of its own,
/// and repairs them sooner, so that more requests meet them.
/// </summary>
internal abstract class WorkloadSimulation
{
    private const int HealingLimitMs = 180_000;
    private const int StepMs = 6;

    private readonly ClusterHistory _history;

    /// <summary>Starts the nodes.</summary>
    protected WorkloadSimulation(ClusterWorld world, ClusterPlan plan, params ClusterPartition[] partitions)
    {
        World = world;
        Faults = new ClusterFaults(world, world.Random.Stream("faults"), plan.Losses, plan.HasWildClocks);
        Checker = new ClusterChecker(world, partitions);
        _history = new ClusterHistory(world);
        Faults.StartAll();
        if (!world.Cluster.RunUntil(() => world.AreServing)) throw new ViolationException("stuck", "the cluster does not start");
        if (plan.Nodes == 1) world.Tally.Count(Counter.RunsOnOneNode);
    }

    protected ClusterWorld World { get; }

    protected ClusterFaults Faults { get; }

    protected ClusterChecker Checker { get; }

    /// <summary>True if the clients have finished what they had begun before <see cref="BeginLast"/>.</summary>
    protected abstract bool IsDone { get; }

    /// <summary>Runs a seed. Never throws: whatever goes wrong is part of the result.</summary>
    protected static SimulationResult Run(
        ulong seed, bool isTraced, bool isWindows, Prng random, ClusterPlan plan, Func<ClusterWorld, WorkloadSimulation> create)
    {
        (string, string)[] settings = [.. plan.Settings, ("broker.session.timeout.ms", $"{1000 + random.NextInt(1500)}")];
        ClusterOptions surroundings = plan.Options with
        {
            HasWindowsRules = isWindows,
            ResumeIntervalBytes = SimulationOptions.ResumeIntervalOf(seed),
        };
        var cluster = new SteppedCluster(
            plan.Nodes, seed, plan.IsDynamic, settings, surroundings, plan.RolesOf);
        using var world = new ClusterWorld(cluster, random, new Trace(isTraced), new Tally { Phase = LifePhase.Running })
        {
            IsTiered = plan.IsTiered,
        };
        try
        {
            create(world).Play();
            return world.Finish(failure: null);
        }
#pragma warning disable CA1031 // Any exception is a finding.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            return world.Finish(exception);
        }
    }

    /// <summary>Runs the nodes for about so long.</summary>
    protected abstract void RunWithAimedFaults(int milliseconds);

    /// <summary>Lets each client act.</summary>
    protected abstract void Turn();

    /// <summary>Called after each round of faults, when they have ended. It must end the faults that it causes.</summary>
    protected virtual void AfterRound()
    {
    }

    protected abstract void BeginLast();

    /// <summary>Checks what holds when <see cref="IsDone"/> is true.</summary>
    protected abstract void Check();

    /// <summary>Says what the clients wait for.</summary>
    protected abstract string Describe();

    /// <summary>Runs nodes and clients without new faults until a condition holds, but at most for so long.</summary>
    protected bool TryStepUntil(Func<bool> isDone, int limitMs)
    {
        for (long endMs = World.Cluster.NowMs + limitMs; !isDone(); Step(hasFaults: false))
        {
            if (World.Cluster.NowMs > endMs) return false;
        }
        return true;
    }

    protected void Heal() => Faults.Heal(StepUntil);

    private void Play()
    {
        int stepsPerFault = 20 << World.Random.NextInt(4);
        for (int round = 3 + World.Random.NextInt(6); round > 0; round--)
        {
            for (long endMs = World.Cluster.NowMs + 500 + World.Random.NextInt(5000); World.Cluster.NowMs < endMs;)
            {
                Step(hasFaults: true);
                if (World.Random.NextInt(stepsPerFault) == 0) Faults.Turn();
            }
            Heal();
            if (World.Random.NextInt(2) == 0) StepUntil(() => World.AreServing);
            AfterRound();
        }
        StepUntil(Faults.TryEndDamage);
        BeginLast();
        StepUntil(() => IsDone && World.AreServing && World.AreAllInSync);
        Check();
    }

    protected void StepUntil(Func<bool> isDone)
    {
        if (!TryStepUntil(isDone, HealingLimitMs)) throw new ViolationException("stuck", $"{Describe()}\n{Checker.Describe()}");
    }

    private void Step(bool hasFaults)
    {
        if (hasFaults) RunWithAimedFaults(StepMs);
        else World.Cluster.Scheduler.RunFor(StepMs, int.MaxValue);
        _history.Update();
        Checker.Check();
        Turn();
    }
}
