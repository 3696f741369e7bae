using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>A run with only transactional clients. Some faults aim at their coordinators.</summary>
internal sealed class TransactionSimulation : WorkloadSimulation
{
    private readonly ClusterTransactions _transactions;
    private readonly CoordinatorFaults _aimed;

    private TransactionSimulation(ClusterWorld world, ClusterPlan plan)
        : base(world, plan)
    {
        _transactions = new ClusterTransactions(world, plan.Transactions!);
        _aimed = new CoordinatorFaults(world, Faults, [.. _transactions.StateLogs]);
        SteppedClient admin = world.Brokers[0].Connect();
        plan.Transactions!.CreateTopics(admin);
        admin.CreateTransactionTopic();
        admin.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 3, new FindCoordinatorRequest { Key = "x" });
        world.Cluster.Scheduler.RunFor(1000, int.MaxValue);
        if (world.Random.NextInt(3) == 0) OldProducers.Create(world, _transactions.Ids);
    }

    protected override bool IsDone => _transactions.AreDone;

    public static SimulationResult Run(ulong seed, bool isTraced, bool isWindows)
    {
        var random = new Prng(seed, "transactions");
        var plan = new ClusterPlan(random, hasAcls: false, hasTransactions: true, hasShares: false, isOneNode: random.NextInt(3) == 0);
        return Run(seed, isTraced, isWindows, random, plan, world => new TransactionSimulation(world, plan));
    }

    protected override void RunWithAimedFaults(int milliseconds)
    {
        if (!_aimed.TryRun(milliseconds)) World.Cluster.Scheduler.RunFor(milliseconds, int.MaxValue);
    }

    protected override void Turn()
    {
        _transactions.FollowLogs();
        _transactions.Turn();
    }

    protected override void BeginLast() => _transactions.BeginLast();

    protected override void Check() => _transactions.Check();

    protected override string Describe() => _transactions.Describe();
}
