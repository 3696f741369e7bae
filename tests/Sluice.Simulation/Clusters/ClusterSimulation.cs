using System.Globalization;
using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Replication.Raft;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// One run of a whole cluster: clients follow the leaders and coordinators of replicated partitions while machines, processes and links
/// fail. At the end all faults are repaired, and every replica must have every acknowledged record once.
/// <para>All replicas of a compacted log must have the same live keys. One seed in six uses PLAIN for the controllers and has ACLs, and one
/// in six damages files as <c>DamageSimulation</c> does. No run starts a second process with the id of a running broker;
/// <c>FaultyBrokerTests</c> cover that.</para>
/// </summary>
internal sealed class ClusterSimulation : IDisposable
{
    private const long HealingLimitMs = 120_000; // of simulated time
    private const int LateChangesMs = 4000; // for so long, brokers may still pass the last requests on to the controller
    private const int StepsPerTurn = 10;
    private const int LongestStepMs = 40;
    private const int TransactionStepMs = 6; // a transaction needs many requests, so its producer has more turns
    private const int FewestOperations = 500;
    private const int TurnsPerMove = 50;

    private readonly ClusterPlan _plan;
    private readonly ClusterWorld _world;
    private readonly ClusterFaults _faults;
    private readonly List<ClusterPartition> _partitions; // those of temporary topics only in the end
    private readonly ClusterChecker _checker;
    private readonly MetadataChecker _metadata;
    private readonly ClusterHistory _history;
    private readonly ClusterTiering? _tiering;
    private readonly ClusterRelay? _relay;
    private readonly ClusterBalancing? _balancing;
    private ClusterClients? _clients; // once the topic exists

    private ClusterSimulation(ulong seed, bool isTraced, bool isWindows, bool isTiered, bool isBalanced, bool isRelayed)
    {
        var random = new Prng(seed, "turns");
        bool hasTransactions = new Prng(seed, "transactions").NextInt(3) > 0;
        bool hasShares = !hasTransactions && new Prng(seed, "shares").NextInt(2) == 0;
        _plan = new ClusterPlan(random, hasAcls: new Prng(seed, "acls").NextInt(6) == 0, hasTransactions, hasShares, isTiered: isTiered);
        if (isBalanced) _plan.AddBalancing(random);
        ClusterOptions surroundings = _plan.Options with
        {
            HasWindowsRules = isWindows,
            ResumeIntervalBytes = SimulationOptions.ResumeIntervalOf(seed),
            PartitionsPerTurn = SimulationOptions.PartitionsPerTurnOf(seed),
        };
        var cluster = new SteppedCluster(
            _plan.Nodes, seed, _plan.IsDynamic, _plan.Settings, surroundings, _plan.RolesOf);
        _world = new ClusterWorld(cluster, random, new Trace(isTraced), new Tally { Phase = LifePhase.Running })
        {
            IsTiered = isTiered,
            IsRelayed = isRelayed,
        };
        if (isRelayed) _relay = new ClusterRelay(_world, _plan);
        if (isTiered) _tiering = new ClusterTiering(_world);
        _partitions = [.. Enumerable.Range(0, _plan.Partitions).Select(i => new ClusterPartition(ClusterPlan.Topic, i,
            new PartitionModel($"{ClusterPlan.Topic}-{i}", _plan.HasRetention, _world.Tally)
            {
                IsCompact = _plan.IsCompact, MayRepeat = _plan.HasWildClocks,
            }))];
        _checker = new ClusterChecker(_world, _partitions);
        _metadata = new MetadataChecker(_world);
        _history = new ClusterHistory(_world);
        _faults = new ClusterFaults(_world, new Prng(seed, "faults"), _plan.Losses, _plan.HasWildClocks);
        if (isBalanced) _balancing = new ClusterBalancing(_world, _faults, StepUntilCaughtUp);
    }

    /// <summary>Runs a seed. Never throws: whatever goes wrong is part of the result.</summary>
    public static SimulationResult Run(
        ulong seed, bool isTraced, bool isWindows, bool isTiered = false, bool isBalanced = false, bool isRelayed = false)
    {
        using var simulation = new ClusterSimulation(seed, isTraced, isWindows, isTiered, isBalanced, isRelayed);
        ClusterWorld world = simulation._world;
        Exception? failure = null;
        try
        {
            simulation.Play();
        }
#pragma warning disable CA1031 // Any exception is a finding.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            failure = exception;
            world.Trace.Add($"{simulation._checker.Describe()}");
            world.Trace.Add($"{simulation._clients?.Describe()}");
            if (simulation._tiering?.Orphan is { } orphan) world.Trace.Add($"the store has the orphan {orphan}");
        }
        return world.Finish(failure);
    }

    public void Dispose() => _world.Dispose();

    private void Play()
    {
        _clients = Start();
        _tiering?.Begin(_world.Brokers[0].Connect());
        _relay?.Begin(_world.Brokers[0].Connect());
        PlayFaults();
        _clients.EndAdministration();
        _tiering?.Heal();
        _relay?.Heal();
        _faults.Heal(StepUntil);
        StepUntilCaughtUp(_faults.TryEndDamage);
        long settledMs = _world.Cluster.NowMs + LateChangesMs;
        StepUntil(() => !IsShort); // clients can do little while the cluster has no leader
        if (_balancing is not null) StepUntilCaughtUp(() => _world.Cluster.NowMs >= settledMs && _balancing.IsDone);
        else if (_world.Random.NextInt(3) == 0) WorkWithoutOneNode();
        _clients.BeginLast();
        StepUntil(() => _world.Cluster.NowMs >= settledMs);
        StepUntilInSync(() =>
            _world.AreServing && _clients.AreDone && _checker.AreInSync() && _world.AreAllInSync && _metadata.AreEqual());
        _clients.Check();
        _partitions.AddRange(_clients.FindTemporary());
        ClusterPartition[] readable = [.. _partitions];
        _partitions.AddRange(_clients.FindUnclean());
        _checker.Check();
        StepUntilInSync(() => _checker.AreInSync() && !_clients.HasRemains());
        _checker.CompareReplicas();
        _tiering?.Check(_partitions);
        _clients.ReadReplicas(readable);
        StepUntil(() => _clients.HaveReadReplicas && _tiering?.Orphan is null);
        long sweptMs = _world.Cluster.NowMs + ClusterRelay.LongestSweepMs;
        while (_relay?.OldObject is { } key)
        {
            if (_world.Cluster.NowMs > sweptMs) throw new ViolationException("stuck", $"the store still has the old object {key}");
            Step();
        }
        if (_plan.IsCompact) _clients.CheckNewest();
        _tiering?.LoseAllReplicas();
    }

    private void PlayFaults()
    {
        int turns = 50 + _world.Random.NextInt(150);
        long lastFaultMs = _world.Cluster.NowMs + ClusterGroups.LongestFaultsMs;
        for (int turn = 0; (turn < turns || IsShort) && _world.Cluster.NowMs < lastFaultMs; turn++)
        {
            for (int step = 0; step < StepsPerTurn; step++) Step();
            if (_balancing is not null && turn % TurnsPerMove == 0) InterruptMoves(_balancing);
            _faults.Turn();
            _tiering?.Turn();
            _relay?.Turn();
        }
    }

    private void InterruptMoves(ClusterBalancing balancing)
    {
        _faults.Heal(StepUntil);
        StepUntilCaughtUp(() => _world.AreServing && balancing.IsDone && _metadata.AreEqual());
        balancing.Provoke();
        SteppedMember any = _world.Cluster.Members[_world.Random.NextInt(_world.Cluster.Size)];
        SteppedMember one = _world.Random.NextInt(2) == 0 ? any : _world.Cluster.Leader ?? any;
        if (one.Process is not null) _faults.TryDepose(one);
    }

    private ClusterClients Start()
    {
        _faults.StartAll();
        if (!_world.Cluster.RunUntil(() => _world.AreServing, HealingLimitMs))
            throw new ViolationException("stuck", "the cluster does not start");
        SteppedClient admin = _world.Brokers[0].Connect();
        Uuid topicId = admin.CreateTopic(ClusterPlan.Topic, _plan.Partitions, replicas: 3, _plan.TopicSettings);
        UncleanTopicClient.CreateTopic(admin);
        _plan.Transactions?.CreateTopics(admin);
        if (_plan.BytesPerSecond > 0) QuotaAdmin.Limit(admin, _plan.BytesPerSecond);
        return new ClusterClients(_world, _plan, topicId, _partitions);
    }

    /// <summary>
    /// Some plans let followers fetch less than producers write. Such a follower catches up only while producers rest. A move then takes a
    /// round trip for each batch of the whole run, so no time is enough for all seeds: the limit counts from its last progress.
    /// </summary>
    private void StepUntilCaughtUp(Func<bool> isDone)
    {
        long restMs = _world.Cluster.NowMs + HealingLimitMs / 2;
        bool wasDone = false;
        _balancing?.BeginWait();
        do StepUntilInSync(() => IsDone() || _balancing?.HasGained() == true);
        while (!wasDone);
        _clients!.AreProducersPaused = false;

        bool IsDone()
        {
            _clients!.AreProducersPaused = _world.Cluster.NowMs >= restMs;
            return wasDone = isDone();
        }
    }

    /// <summary>A healthy cluster must go on without any one of its nodes, wherever the others are enough to acknowledge records.</summary>
    private void WorkWithoutOneNode()
    {
        _clients!.AreProducersPaused = true;
        StepUntilHealthy();
        _clients.AreProducersPaused = false;
        SteppedMember away = _world.Cluster.Members[_world.Random.NextInt(_world.Cluster.Size)];
        VoterSet voters = _world.Cluster.Leader!.Metadata!.Node.Membership.Voters;
        if (voters.Count < 3 && voters.Find(away.Id) is not null) return;
        _world.Tally.Count(Counter.RunsWithNodeAway);
        _faults.TakeAway(away);
        StepUntilInSync(() => _world.Cluster.Leader is { } leader && leader != away && _world.Partitions.All(partition =>
            partition.HasLeader && partition.Isr.Order().SequenceEqual(partition.Replicas.Where(id => id != away.Id).Order())));
        long[] ends = [.. _partitions.Select(static one => one.Model.End)];
        StepUntil(() => _partitions.All(one => one.Model.End > ends[one.Index] || !HasEnoughInSync(one)));
        _faults.Heal(StepUntil);
    }

    /// <summary>One healthy moment is not enough. A controller may be about to commit what it has decided during the faults.</summary>
    private void StepUntilHealthy()
    {
        long sinceMs = _world.Cluster.NowMs;
        StepUntilInSync(() =>
        {
            if (!_world.AreServing || !_world.AreAllInSync || _world.Cluster.Leader is null) sinceMs = _world.Cluster.NowMs;
            return _world.Cluster.NowMs - sinceMs >= LateChangesMs && _metadata.AreEqual();
        });
    }

    private void StepUntil(Func<bool> isDone) => StepUntil(isDone, demotionMs: 0);

    /// <summary>A demoted broker stays out of the ISR, so for this condition the time counts from the end of the demotion.</summary>
    private void StepUntilInSync(Func<bool> isDone) => StepUntil(isDone, ClusterWorld.LongestDemotionMs);

    private void StepUntil(Func<bool> isDone, long demotionMs)
    {
        long end = _world.Cluster.NowMs + HealingLimitMs;
        long latestEnd = end + demotionMs;
        while (!isDone())
        {
            if (_world.IsAnyHeldDown) end = Math.Min(_world.Cluster.NowMs + HealingLimitMs, latestEnd);
            if (_world.Cluster.NowMs > end)
                throw new ViolationException("stuck", "the cluster does not work again:\n" + _checker.Describe());
            Step();
        }
    }

    private void Step()
    {
        int leftMs = 1 + _world.Random.NextInt(LongestStepMs);
        for (; _plan.Transactions is not null && leftMs > TransactionStepMs; leftMs -= TransactionStepMs)
        {
            _world.Cluster.Scheduler.RunFor(TransactionStepMs, int.MaxValue);
            _clients!.TurnTransactions();
        }
        _world.Cluster.Scheduler.RunFor(leftMs, int.MaxValue);
        _history.Update();
        _checker.Check();
        _metadata.Check();
        _balancing?.Check();
        _clients!.Turn();
    }

    /// <summary>True if clients have had few responses so far, so that the seed has hardly tested anything.</summary>
    private bool IsShort => _world.Tally.Counts[(int)Counter.Responses] < FewestOperations;

    private bool HasEnoughInSync(ClusterPartition partition)
    {
        MetadataImage image = _world.NewestImage!;
        PartitionImage state = image.Topics.Find(partition.Topic)!.Partitions[partition.Index];
        string? needed = image.Configs.Value(ConfigResource.Topic(partition.Topic), "min.insync.replicas");
        return state.Isr.Length >= (needed is null ? 2 : int.Parse(needed, CultureInfo.InvariantCulture));
    }
}
