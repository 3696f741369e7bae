using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>
/// A run with transactional clients, and one that deletes keys. Some faults aim at their coordinators.
/// <para>The clients avoid what Kafka's protocol can't make safe. With <c>transaction.version</c> 1, they get a new epoch whenever a
/// request had no response, or the markers took long. They send EndTxn and OffsetFetch only to the newest coordinator. Their group has no
/// members, so the coordinator rejects a commit only if its generation is made up.</para>
/// <para>Compaction removes markers only on one node, and never in the internal topics. Abandoned transactions must end within a minute
/// after the faults, but the exact time is not checked. Producer epochs are exhausted only because some transactional ids start with one of
/// the last 30 epochs. If a log loses records before the checker has seen them, only the clients check the rest of that log
/// (<c>LogsCheckedInPart</c>).</para>
/// </summary>
internal sealed class TransactionSimulation : WorkloadSimulation
{
    private readonly ClusterTransactions _transactions;
    private readonly CoordinatorFaults _aimed;
    private KeyDeleter? _deleter;

    private TransactionSimulation(ClusterWorld world, ClusterPlan plan)
        : base(world, plan)
    {
        _transactions = new ClusterTransactions(world, plan.Transactions!);
        _aimed = new CoordinatorFaults(world, Faults, [.. _transactions.StateLogs]);
        SteppedClient admin = world.Brokers[0].Connect();
        plan.Transactions!.CreateTopics(admin);
        if (!plan.Transactions.IsOneNode) _deleter = new KeyDeleter(world, world.Random.Stream("keys"));
        _deleter?.CreateTopic(admin, replicas: 3);
        admin.CreateTransactionTopic();
        admin.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 3, new FindCoordinatorRequest { Key = "x" });
        world.Cluster.Scheduler.RunFor(1000, int.MaxValue);
        if (world.Random.NextInt(3) == 0) OldProducers.Create(world, _transactions.Ids);
    }

    protected override bool IsDone => _transactions.AreDone && LiveKeys.AreAtRest(World, KeyDeleter.Partition);

    public static SimulationResult Run(ulong seed, bool isTraced, bool isWindows)
    {
        var random = new Prng(seed, "transactions");
        var plan = new ClusterPlan(random, hasAcls: false, hasTransactions: true, hasShares: false, isOneNode: random.NextInt(3) == 0);
        plan.Transactions!.AddReusesAndRemovals(random.Stream("removals"));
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
        _deleter?.Turn();
    }

    protected override void BeginLast()
    {
        _deleter = null;
        _transactions.BeginLast();
    }

    protected override void Check()
    {
        _transactions.Check();
        LiveKeys.Compare(World);
        int copies = World.Cluster.Log.Lines.Count(static line => line.Contains("is copied anew", StringComparison.Ordinal));
        World.Tally.Count(Counter.LogsCopiedAnew, copies);
    }

    protected override string Describe() => _transactions.Describe();
}
