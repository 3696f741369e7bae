using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Simulation.Transactions;
using Sluice.Stepped;

namespace Sluice.Simulation.Damage;

/// <summary>
/// A run with few clients and much damage. After each round of faults, all replicas must become sound and equal.
/// <para>At least one copy of each committed record stays intact. Partitions are not reassigned, and the topic that allows unclean
/// elections is never damaged. Besides <c>QuorumSimulation</c>, only this simulation damages the metadata log.</para>
/// <para>After a kill, damage beyond the recovery point looks like a torn write, and a replica that loses its folder or its topic id starts
/// empty. So these kinds of damage hit one broker at a time, while the others are in sync. A broker loses power only after all earlier
/// damage has been repaired, but it may be killed at any time.</para>
/// <para>Between two scrubs, a broker loses either data (records, transaction indexes and leader epochs) or the files that would reveal the
/// loss (inventories and their id, checkpoints and their checksums, and the marker of a clean shutdown), but not both. As an exception, one
/// flushed segment may lose its records or its transaction index together with the inventory.</para>
/// <para>A sealed segment is shortened or deleted only once the inventory lists it. <c>meta.properties</c>, <c>bootstrap.checkpoint</c>,
/// <c>.sluice_*</c> and files that are being written are never harmed. If a batch was damaged while the broker that serves it was running,
/// clients ignore the response that contains the batch.</para>
/// </summary>
internal sealed class DamageSimulation : WorkloadSimulation
{
    private const int StepsPerTurn = 8;

    private readonly ClusterPlan _plan;
    private readonly ClusterPartition _partition;
    private readonly ClusterProducer _producer;
    private readonly List<ClusterClient> _admins = [];
    private readonly ClusterTransactions? _transactions;
    private readonly MetadataFaults? _metadata;
    private ClusterConsumer[] _readers;
    private bool _areWritersPaused;
    private bool _isFollowerAway;
    private bool _isEnding;
    private bool _hasFaults; // in this step

    private DamageSimulation(ClusterWorld world, ClusterPlan plan, ClusterPartition partition)
        : base(world, plan, partition)
    {
        (_plan, _partition) = (plan, partition);
        SteppedClient admin = world.Brokers[0].Connect();
        (string, string)[] settings =
            [.. plan.TopicSettings.Append((Name: "segment.ms", $"{100 + world.Random.NextInt(3000)}")).DistinctBy(static one => one.Name)];
        admin.CreateTopic(ClusterPlan.Topic, partitions: 1, replicas: 3, settings);
        plan.Transactions?.CreateTopics(admin);
        if (plan.Transactions is not null) _transactions = new ClusterTransactions(world, plan.Transactions);
        _producer = new ClusterProducer(world, "producer", writer: 1, partition, hasLargeRecords: false);
        _readers = [new ClusterConsumer(world, "consumer", partition)];
        if (world.Random.NextInt(4) == 0) _metadata = new MetadataFaults(world, world.Random.Stream("metadata"));
        if (world.Random.NextInt(2) == 0) _admins.Add(new DirectoryMover(world, "mover", [partition]));
        if (world.Random.NextInt(3) == 0 && !plan.IsCompact) _admins.Add(new ClusterDeleter(world, "deleter", partition));
    }

    protected override bool IsDone =>
        _producer.IsDone && _readers.All(static one => one.HasReadAll) && _transactions is not { AreDone: false };

    public static SimulationResult Run(ulong seed, bool isTraced, bool isWindows)
    {
        var random = new Prng(seed, "damage");
        var plan = new ClusterPlan(random, hasAcls: false, hasTransactions: random.NextInt(4) == 0, hasShares: false, isDamaged: true);
        return Run(seed, isTraced, isWindows, random, plan, world => new DamageSimulation(world, plan, new ClusterPartition(
            ClusterPlan.Topic, 0, new PartitionModel($"{ClusterPlan.Topic}-0", plan.HasRetention, world.Tally)
            {
                IsCompact = plan.IsCompact, MayRepeat = plan.HasWildClocks,
            })));
    }

    protected override void RunWithAimedFaults(int milliseconds)
    {
        _hasFaults = true;
        World.Cluster.Scheduler.RunFor(milliseconds, int.MaxValue);
        if (World.Random.NextInt(100) == 0) Faults.Damage();
        if (World.Random.NextInt(200) == 0) Faults.TryEndDamage();
        if (_metadata is not null && World.Random.NextInt(300) == 0) Faults.DamageMetadata(_metadata);

        // A new reader meets what no other has read since it was damaged.
        if (World.Random.NextInt(200) > 0) return;
        _readers[0].Disconnect();
        _readers[0] = new ClusterConsumer(World, "consumer", _partition);
    }

    protected override void Turn()
    {
        _metadata?.Observe();

        // A node ends by itself when it meets damaged metadata, which may be after the faults have ended.
        if (!_hasFaults && !_isFollowerAway) Faults.RestartEnded();
        _hasFaults = false;
        _transactions?.FollowLogs();
        if (!_areWritersPaused && (_isEnding || World.Random.NextInt(2) == 0)) _transactions?.Turn();
        if (!_isEnding && World.Random.NextInt(StepsPerTurn) > 0) return;
        foreach (ClusterConsumer reader in _readers) reader.Turn();
        if (_areWritersPaused) return;
        _producer.Turn();
        if (!_isEnding && World.Random.NextInt(StepsPerTurn) == 0) _admins.ForEach(static one => one.Turn());
    }

    protected override void AfterRound()
    {
        _areWritersPaused = true;
        StepUntil(Faults.TryEndDamage);
        StepUntil(Checker.AreInSync);
        Checker.CompareReplicas();
        CommittedView.CompareAll(World);
        _areWritersPaused = false;
        if (World.Random.NextInt(5) == 0 && Faults.TryStopFollower()) MisleadFollower();
    }

    protected override void BeginLast()
    {
        _isEnding = true;
        _producer.BeginLast();
        _transactions?.BeginLast();
    }

    protected override void Check()
    {
        _transactions?.Check();
        StepUntil(Checker.AreInSync);
        _readers = [.. World.Brokers.Select(broker => new ClusterConsumer(World, _partition, broker))];
        StepUntil(() => _readers.All(static one => one.HasReadAll));
        if (_plan.IsCompact) Array.ForEach(_readers, static one => one.CheckNewest());
    }

    protected override string Describe() => string.Join("\n", [_transactions?.Describe(), .. _readers]);

    /// <summary>While a follower is away, the others write on until a batch that it lacks can be damaged. Then it fetches that.</summary>
    private void MisleadFollower()
    {
        _isFollowerAway = true;
        for (int left = 40; left > 0 && !World.Damage.IsOpen; left--)
        {
            TryStepUntil(static () => false, limitMs: 200);
            Faults.DamageAheadOfFollower();
        }
        _isFollowerAway = false;
        TryStepUntil(() => World.AreServing && World.AreAllInSync, limitMs: 2_000);
    }
}
