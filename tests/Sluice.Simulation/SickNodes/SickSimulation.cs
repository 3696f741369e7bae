using Sluice.Base;
using Sluice.Protocol;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.SickNodes;

/// <summary>
/// A run in which one node at a time is sick, and the cluster becomes healthy in between. The clients whose progress is checked wait for a
/// response as long as Java's do, so the sick node must send them away. Impatient producers beside them leave requests behind.
/// <para>Each healthy broker must report the sick node within 10 s. No other node may be blamed, demoted or fenced, and nothing may
/// expire.</para>
/// <para>Timeouts and sizes are the defaults, and no disk has the rules of Windows. Clients always reach the sick node, and a link always
/// fails for all ports. A hung operation takes effect before it blocks its lane. Reads, and the opening of files, never hang.</para>
/// </summary>
internal sealed class SickSimulation
{
    private const int Episodes = 3;
    private const int LargeOneIn = 5;
    private const int StepMs = 25;
    private const int HealingLimitMs = 180_000;
    private const int RequestTimeoutMs = 30_000;
    private const string IdleGroup = "idle";
    private const long IdleOffset = 7;

    private readonly ClusterWorld _world;
    private readonly ClusterPartition[] _partitions;
    private readonly ClusterChecker _checker;
    private readonly MetadataChecker _metadata;
    private readonly ProgressChecker _progress;
    private readonly ClusterHistory _history;
    private readonly List<ClusterProducer> _producers = [];
    private readonly List<ClusterConsumer> _consumers = [];
    private readonly List<ClusterCommitter> _committers = [];

    private SickSimulation(ClusterWorld world)
    {
        _world = world;
        _partitions = [.. Enumerable.Range(0, world.Brokers.Length).Select(index => new ClusterPartition(
            ClusterPlan.Topic, index, new PartitionModel($"{ClusterPlan.Topic}-{index}", hasRetention: false, world.Tally)))];
        _checker = new ClusterChecker(world, _partitions);
        _metadata = new MetadataChecker(world);
        _progress = new ProgressChecker(world, _partitions);
        _history = new ClusterHistory(world);
    }

    private long NowMs => _world.Cluster.NowMs;

    /// <summary>Runs a seed. Never throws: whatever goes wrong is part of the result.</summary>
    public static SimulationResult Run(ulong seed, bool isTraced)
    {
        var random = new Prng(seed, "sick");
        var plan = new SickPlan(random, hasSeveralGroups: seed % LargeOneIn == 0);
        var cluster = new SteppedCluster(plan.Nodes, seed, plan.IsDynamic, plan.Settings, plan.Options, plan.RolesOf);
        using var world = new ClusterWorld(cluster, random, new Trace(isTraced), new Tally { Phase = LifePhase.Running });
        world.Trace.Add($"{plan.Nodes} nodes, of which {plan.Brokers} are brokers, with {string.Join(' ', plan.Settings)}");
        try
        {
            new SickSimulation(world).Play(new Prng(seed, "episodes"));
            return world.Finish(failure: null);
        }
#pragma warning disable CA1031 // Any exception is a finding.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            return world.Finish(exception);
        }
    }

    private void Play(Prng random)
    {
        long firstMs = NowMs;
        Start();
        for (int left = Episodes; left > 0; left--)
        {
            StepUntilHealthy(forMs: 2000 + random.NextInt(2000));
            using var episode = new Episode(_world, random);
            _progress.Begin(episode);

            // Most episodes end soon after the limits have been met. Some outlast the sessions of brokers and the lag of followers.
            long endMs = NowMs + ProgressChecker.LongestWaitMs + 1000 + random.NextInt(random.NextInt(4) == 0 ? 40_000 : 4000);
            StepUntil(() => _progress.IsNamed);
            if (episode.HasWrongClock) CommitHistory.CheckTimes(_world, firstMs); // before compaction removes the first commits
            StepUntil(() => NowMs >= endMs);
            episode.Heal();
        }
        StepUntilHealthy(forMs: 1000);
        Finish();
    }

    private void Start()
    {
        foreach (SteppedMember member in _world.Cluster.Members) member.Start();
        if (!_world.Cluster.RunUntil(() => _world.AreServing)) throw new ViolationException("stuck", "the cluster does not start");
        SteppedClient admin = _world.Brokers[0].Connect();
        admin.CreateTopic(ClusterPlan.Topic, _partitions.Length, replicas: 3);
        foreach (ClusterPartition partition in _partitions) AddClients(partition);
        _producers.Add(new ClusterProducer(_world, "impatient", _partitions.Length + 1, _partitions[0], hasLargeRecords: false));
        StepUntilHealthy(forMs: 1000);
        StepUntil(() => _world.Brokers.Any(static broker => AskOnce(
            broker, static client => client.CommitOffset(IdleGroup, ClusterPlan.Topic, 0, IdleOffset)) == ErrorCode.None));
    }

    private static T AskOnce<T>(SteppedMember broker, Func<SteppedClient, T> ask)
    {
        SteppedClient client = broker.Connect();
        T response = ask(client);
        client.Close();
        return response;
    }

    /// <summary>The names of the groups differ by one, so that each partition of the offsets topic has one.</summary>
    private void AddClients(ClusterPartition partition)
    {
        int index = partition.Index;
        var producer = new ClusterProducer(_world, $"producer-{index}", index + 1, partition, hasLargeRecords: false)
        {
            PatienceMs = RequestTimeoutMs,
            TimeoutMs = RequestTimeoutMs,
        };
        var consumer = new ClusterConsumer(_world, $"consumer-{index}", partition) { PatienceMs = RequestTimeoutMs };
        var committer = new ClusterCommitter(_world, $"group-{index}", partition) { PatienceMs = RequestTimeoutMs };
        _progress.Follow($"producer-{index}", () => producer.AcknowledgedRecords);
        _progress.Follow($"consumer-{index}", () => consumer.Position);
        _progress.Follow($"group-{index}", () => committer.Commits);
        _producers.Add(producer);
        _consumers.Add(consumer);
        _committers.Add(committer);
    }

    private void Finish()
    {
        _progress.StopFollowing();
        foreach (ClusterProducer producer in _producers) producer.BeginLast();
        foreach (ClusterCommitter committer in _committers) committer.BeginLast();
        StepUntil(() => _producers.TrueForAll(static producer => producer.IsDone) && _committers.TrueForAll(static group => group.IsDone)
            && _checker.AreInSync() && _metadata.AreEqual());
        _checker.CompareReplicas();
        _consumers.AddRange(_partitions.Select(partition => new ClusterConsumer(_world, $"last-reader-{partition.Index}", partition)));
        StepUntil(() => _consumers.TrueForAll(static consumer => consumer.HasReadAll));
        StepUntil(() => _world.Brokers.Any(HasIdleOffset));
    }

    /// <summary>Returns false unless the broker is the group's coordinator.</summary>
    private static bool HasIdleOffset(SteppedMember broker)
    {
        (ErrorCode error, long offset) = AskOnce(broker, static client => client.FetchOffset(IdleGroup, ClusterPlan.Topic, 0));
        if (error != ErrorCode.None) return false;
        return offset == IdleOffset ? true : throw new ViolationException("expired", $"the offset of a group without members is {offset}");
    }

    private void StepUntilHealthy(int forMs)
    {
        long sinceMs = NowMs;
        StepUntil(() =>
        {
            if (!_world.AreAllInSync || _world.Cluster.Leader is null || !_progress.IsQuiet) sinceMs = NowMs;
            return NowMs - sinceMs >= forMs && _progress.HaveProgressedSince(NowMs - forMs);
        });
    }

    private void StepUntil(Func<bool> isDone)
    {
        for (long endMs = NowMs + HealingLimitMs; !isDone(); Step())
        {
            if (NowMs > endMs) throw new ViolationException("stuck", $"{_progress.Describe()}\n{_checker.Describe()}");
        }
    }

    private void Step()
    {
        _world.Cluster.Scheduler.RunFor(StepMs, int.MaxValue);
        _history.Update();
        _checker.Check();
        _metadata.Check();
        foreach (ClusterClient client in _producers.Concat<ClusterClient>(_consumers).Concat(_committers)) client.Turn();
        _progress.Check();
    }
}
