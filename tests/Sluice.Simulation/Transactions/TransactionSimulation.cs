using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>
/// A run of one node or a cluster with only transactional clients. It has the faults of <see cref="ClusterSimulation"/> and some that aim
/// at coordinators, and repairs them sooner, so that more transactions meet them.
/// </summary>
internal sealed class TransactionSimulation
{
    private const int HealingLimitMs = 180_000;
    private const int StepMs = 6;

    private readonly ClusterWorld _world;
    private readonly TransactionPlan _plan;
    private readonly ClusterFaults _faults;
    private readonly ClusterChecker _checker;
    private readonly ClusterHistory _history;
    private readonly ClusterTransactions _transactions;

    private TransactionSimulation(ClusterWorld world, ClusterPlan plan)
    {
        (_world, _plan) = (world, plan.Transactions!);
        _faults = new ClusterFaults(world, world.Random.Stream("faults"), plan.Losses, plan.HasWildClocks);
        _checker = new ClusterChecker(world, []);
        _history = new ClusterHistory(world);
        _transactions = new ClusterTransactions(world, _plan);
    }

    /// <summary>Runs a seed. Never throws: whatever goes wrong is part of the result.</summary>
    public static SimulationResult Run(ulong seed, bool isTraced)
    {
        var random = new Prng(seed, "transactions");
        var plan = new ClusterPlan(random, hasAcls: false, hasTransactions: true, isOneNode: random.NextInt(3) == 0);
        (string, string)[] settings = [.. plan.Settings, ("broker.session.timeout.ms", $"{1000 + random.NextInt(1500)}")];
        var cluster = new SteppedCluster(plan.Nodes, seed, plan.IsDynamic, settings, plan.Options, plan.RolesOf);
        using var world = new ClusterWorld(cluster, random, new Trace(isTraced), new Tally { Phase = LifePhase.Running });
        try
        {
            new TransactionSimulation(world, plan).Play();
            return world.Finish(failure: null);
        }
#pragma warning disable CA1031 // Any exception is a finding.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            return world.Finish(exception);
        }
    }

    private void Play()
    {
        Start();
        var aimed = new CoordinatorFaults(_world, _faults, [.. _transactions.StateLogs]);
        int stepsPerFault = 20 << _world.Random.NextInt(4);
        for (int round = 3 + _world.Random.NextInt(6); round > 0; round--)
        {
            for (long endMs = _world.Cluster.NowMs + 500 + _world.Random.NextInt(5000); _world.Cluster.NowMs < endMs;)
            {
                Step(aimed);
                if (_world.Random.NextInt(stepsPerFault) == 0) _faults.Turn();
            }
            _faults.Heal(StepUntil);
            if (_world.Random.NextInt(2) == 0) StepUntil(() => _world.AreServing);
        }
        _transactions.BeginLast();
        StepUntil(() => _transactions.AreDone && _world.AreServing && _world.AreAllInSync);
        _transactions.Check();
    }

    private void Start()
    {
        _faults.StartAll();
        if (!_world.Cluster.RunUntil(() => _world.AreServing)) throw new ViolationException("stuck", "the cluster does not start");
        SteppedClient admin = _world.Brokers[0].Connect();
        _plan.CreateTopics(admin);
        admin.CreateTransactionTopic();
        admin.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 3, new FindCoordinatorRequest { Key = "x" });
        _world.Cluster.Scheduler.RunFor(1000, int.MaxValue);
        if (_world.Random.NextInt(3) == 0) OldProducers.Create(_world, _transactions.Ids);
        if (_plan.IsOneNode) _world.Tally.Count(Counter.RunsOnOneNode);
    }

    private void StepUntil(Func<bool> isDone)
    {
        for (long endMs = _world.Cluster.NowMs + HealingLimitMs; !isDone(); Step(aimed: null))
        {
            if (_world.Cluster.NowMs > endMs) throw new ViolationException("stuck", $"{_transactions.Describe()}\n{_checker.Describe()}");
        }
    }

    private void Step(CoordinatorFaults? aimed)
    {
        if (aimed?.TryRun(StepMs) != true) _world.Cluster.Scheduler.RunFor(StepMs, int.MaxValue);
        _history.Update();
        _checker.Check();
        _transactions.FollowLogs();
        _transactions.Turn();
    }
}
