using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Simulation.Transactions;
using Sluice.Stepped;

namespace Sluice.Simulation.Restores;

/// <summary>
/// A run in which topics are deleted and restored while producers, consumers, groups and transactions use them. These clients and their
/// checkers know nothing of that: a restored topic must hold all that one holds which was only without a leader for a while.
/// </summary>
internal sealed class RestoreSimulation : WorkloadSimulation
{
    private const int LateRequestsMs = 6_000;

    private readonly ClusterPlan _plan;
    private readonly ClusterPartition[] _partitions;
    private readonly ClusterProducer[] _producers;
    private readonly ClusterCommitter _committer;
    private readonly ClusterTransactions? _transactions;
    private readonly ClusterTiering? _tiering;
    private readonly List<ClusterConsumer> _consumers = [];
    private readonly List<RestoreAdmin> _admins = [];
    private readonly ReplacementAdmin _replacer;
    private bool _isEnding;
    private bool _wasRefused;

    private RestoreSimulation(ClusterWorld world, ClusterPlan plan, ClusterPartition[] partitions)
        : base(world, plan, partitions)
    {
        (_plan, _partitions) = (plan, partitions);
        SteppedClient admin = world.Brokers[0].Connect();
        admin.CreateTopic(ClusterPlan.Topic, plan.Partitions, (short)Math.Min(3, plan.Nodes), plan.TopicSettings);
        plan.Transactions?.CreateTopics(admin);
        admin.FindCoordinator("group");
        foreach (string topic in (string[])[ClusterPlan.Topic, TransactionPlan.Ledger])
        {
            if (world.NewestImage!.Topics.Find(topic) is { } created) _admins.Add(new RestoreAdmin(world, topic, created.Id));
        }
        _replacer = new ReplacementAdmin(world, "successor", world.NewestImage!.Topics.Find(ClusterPlan.Topic)!.Id);
        if (plan.Transactions is not null) _transactions = new ClusterTransactions(world, plan.Transactions);
        if (world.IsTiered) (_tiering = new ClusterTiering(world)).Begin(admin);
        _producers = [.. partitions.Select((partition, i) => new ClusterProducer(world, $"producer-{i}", i + 1, partition, false))];
        _committer = new ClusterCommitter(world, "group", partitions[0]) { MayLackTopic = true };
        AddConsumers("consumer");
    }

    protected override bool IsDone => _wasRefused || (_producers.All(static producer => producer.IsDone) && _committer.IsDone
        && _transactions is not { AreDone: false } && Checker.AreInSync());

    public static SimulationResult Run(ulong seed, bool isTraced, bool isWindows)
    {
        var random = new Prng(seed, "restores");
        var plan = new ClusterPlan(
            random, hasAcls: false, hasTransactions: random.NextInt(2) == 0, hasShares: false, isOneNode: random.NextInt(4) == 0,
            isTiered: random.NextInt(4) == 0);
        plan.AddRestores();
        return Run(seed, isTraced, isWindows, random, plan, world => new RestoreSimulation(world, plan, CreatePartitions(world, plan)));
    }

    /// <summary>Ends a node now and then while a deletion or a restore has reached only some of them.</summary>
    protected override void RunWithAimedFaults(int milliseconds)
    {
        World.Cluster.Scheduler.RunFor(milliseconds, int.MaxValue);
        int states = World.Brokers.Select(static broker => broker.Broker?.View.Image.KeptTopics.ById.Count)
            .OfType<int>().Distinct().Count();
        if (states > 1 && World.AreServing && World.Random.NextInt(20) == 0) Faults.Turn();
        if (World.Random.NextInt(30) == 0) _tiering?.Turn();
    }

    protected override void Turn()
    {
        if (_wasRefused) return;
        _transactions?.FollowLogs();
        _transactions?.Turn();
        foreach (RestoreAdmin admin in _admins) admin.Turn();
        _replacer.TurnWithWriter();
        if (!_isEnding && World.Random.NextInt(4) > 0) return;
        foreach (ClusterProducer producer in _producers) producer.Turn();
        foreach (ClusterConsumer consumer in _consumers) consumer.Turn();
        _committer.Turn();
    }

    protected override void AfterRound() => TryStepUntil(() => _admins.TrueForAll(static admin => admin.IsBack), LateRequestsMs);

    protected override void BeginLast()
    {
        _tiering?.Heal();
        foreach (RestoreAdmin admin in _admins) admin.IsEnding = true;
        _replacer.IsEnding = true;
        long calmSinceMs = World.Cluster.NowMs;
        StepUntil(() =>
        {
            bool isCalm = World.AreServing && World.Cluster.Leader is not null;
            if (!isCalm || _admins.Exists(static admin => !admin.IsBack && admin.Loss is null)) calmSinceMs = World.Cluster.NowMs;
            return World.Cluster.NowMs - calmSinceMs > LateRequestsMs;
        });
        _admins.FindAll(static admin => !admin.IsBack).ForEach(OnRefused);
        _isEnding = true;
        foreach (ClusterProducer producer in _producers) producer.BeginLast();
        _committer.BeginLast();
        _transactions?.BeginLast();
    }

    protected override void Check()
    {
        if (_wasRefused) return;
        _transactions?.Check();
        Checker.CompareReplicas();
        _tiering?.Check(_partitions);
        AddConsumers("last-consumer");
        StepUntil(() => _consumers.TrueForAll(static consumer => consumer.HasReadAll) && !HasDeletedFolders());
    }

    protected override string Describe() =>
        $"{string.Join(' ', _admins.Select(static admin => admin.LastRefusal))} "
        + $"{string.Join(", ", _consumers)} {_transactions?.Describe()}";

    private static ClusterPartition[] CreatePartitions(ClusterWorld world, ClusterPlan plan) =>
    [
        .. from index in Enumerable.Range(0, plan.Partitions)
           let model = new PartitionModel($"{ClusterPlan.Topic}-{index}", plan.HasRetention, world.Tally) { IsCompact = plan.IsCompact }
           select new ClusterPartition(ClusterPlan.Topic, index, model),
    ];

    /// <summary>Only a full disk or a power cut before a flush may take what a restore needs.</summary>
    private void OnRefused(RestoreAdmin admin)
    {
        bool wasGivenUp = World.Cluster.Log.Lines.Any(static line =>
            line.Contains("are given up", StringComparison.Ordinal) || line.Contains("could not be kept", StringComparison.Ordinal));
        World.Tally.Count(Counter.RefusedRestores);
        _wasRefused = wasGivenUp || (_plan.Losses == LossRule.UnflushedOnOne && World.Tally.Has(FaultKind.PowerCut));
        if (_wasRefused) return;

        // Without a boot id, a broker can't tell the end of its process from a power cut.
        bool isInDoubt = admin.LacksInSyncLog || (World.Cluster.Options.HasWindowsRules && _plan.Losses != LossRule.Unflushed);
        if (!isInDoubt) throw new ViolationException("needless-refusal", admin.Loss!);

        // The controller can't know that no record is lost, but this run does. So the best logs must pass all checks.
        admin.AcceptsLoss = true;
        StepUntil(() => admin.IsBack);
    }

    private void AddConsumers(string name) =>
        _consumers.AddRange(_partitions.Select(partition => new ClusterConsumer(World, $"{name}-{partition.Index}", partition)));

    private bool HasDeletedFolders() => World.Brokers.SelectMany(static broker => broker.LogDirs.SelectMany(broker.Disk.List))
        .Any(static folder => folder.Name.EndsWith("-delete", StringComparison.Ordinal));
}
