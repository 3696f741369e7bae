using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Logs;

namespace Sluice.Simulation.Schedules;

/// <summary>
/// A run with a schedule topic, whose records must be delivered once and never early. Some faults aim at a delivery or a copy that is half
/// done. In the end, new leaders replay the logs, and all clocks jump ahead, so that everything that is still pending must come out.
/// <para>Each record must reach the target unchanged and in order. It may be early only if the clock of a single node, or two clocks that
/// agree, are wrong. It may be repeated only if a clock is wrong by many hours. A set of seeds fails if no leader has trimmed its
/// log.</para>
/// </summary>
internal sealed class ScheduleSimulation : WorkloadSimulation
{
    private const int StepsPerAimedFault = 300;
    private const int BusyGapMs = 200;
    private const int RestingGapMs = 2_000;
    private const int RestingStepMs = 50;
    private const int LongestRestMs = 65_000; // leaders copy and trim about once a minute
    private const int MostRests = 2; // between the rounds of faults
    private const int LongestLastRestsMs = 4 * LongestRestMs;
    private const int SettlingMs = 4_000;

    private readonly SchedulePlan _plan;
    private readonly AgreedClock _clock;
    private readonly RecordMaker _maker;
    private readonly ScheduledPartition[] _partitions;
    private readonly ScheduleWriter[] _writers;
    private readonly ScheduleAdmin _admin;
    private readonly List<ClusterClient> _movers = [];
    private int _rests;
    private long _lastMs;

    private ScheduleSimulation(ClusterWorld world, ClusterPlan cluster, SchedulePlan plan, ClusterPartition[] partitions)
        : base(world, cluster, partitions)
    {
        (_plan, _clock, _maker) = (plan, new AgreedClock(world), new RecordMaker(world, plan));
        SteppedClient admin = world.Brokers[0].Connect();
        admin.CreateTransactionTopic();
        world.Cluster.Scheduler.RunFor(1000, int.MaxValue);
        plan.CreateTopics(admin);
        _partitions = [.. partitions.Chunk(2).Select(pair => new ScheduledPartition(world, plan, _clock, _maker.Sent, pair[0], pair[1]))];
        _writers = [.. Enumerable.Range(0, 2 + world.Random.NextInt(3)).Select(i =>
            new ScheduleWriter(world, $"writer-{i}", plan, _maker, isTransactional: i % 2 == 1) { LongestGapMs = BusyGapMs })];
        _admin = new ScheduleAdmin(world, plan, _maker);
        _movers.Add(new DirectoryMover(world, "mover", partitions));

        // A move could leave the damaged replica as the only one with all records.
        if (cluster.Nodes > 1 && cluster.Losses != LossRule.AnythingOnOne) _movers.Add(new ReassignmentAdmin(world, "admin", partitions));
    }

    protected override bool IsDone => _partitions.All(partition => partition.HasDelivered(_lastMs));

    private bool ReliesOnCopies => _partitions.Any(static partition => partition.ReliesOnCopies);

    public static SimulationResult Run(ulong seed, bool isTraced, bool isWindows)
    {
        var random = new Prng(seed, "schedules");
        var cluster = new ClusterPlan(random, hasAcls: false, hasTransactions: true, hasShares: false, isOneNode: random.NextInt(6) == 0);
        var plan = new SchedulePlan(random, cluster);
        return Run(seed, isTraced, isWindows, random, cluster, world => new ScheduleSimulation(world, cluster, plan, List(world, plan)));
    }

    protected override void RunWithAimedFaults(int milliseconds)
    {
        _clock.Observe();
        if (World.Random.NextInt(StepsPerAimedFault) == 0) StrikeAfterAppend();
        if (World.Random.NextInt(20) == 0) _movers.ForEach(static mover => mover.Turn());
        World.Cluster.Scheduler.RunFor(milliseconds, int.MaxValue);
    }

    protected override void Turn()
    {
        _clock.Observe();
        _admin.ObservePause();
        foreach (ScheduledPartition partition in _partitions) partition.Follow();
        foreach (ScheduleWriter writer in _writers) writer.Turn();
        _admin.Turn();
    }

    protected override void AfterRound()
    {
        if (World.Cluster.Size > 1 && World.Random.NextInt(6) == 0) ReplaceLeaderUnawares();
        else if (World.Random.NextInt(3) == 0) Settle();
        if (!_plan.IsLong || _rests >= MostRests || World.Random.NextInt(3) == 0) return;
        _rests++;
        Settle();
        if (RestUntilReclaiming() is not { } reclaiming || World.Random.NextInt(2) == 0) return;
        Depose(reclaiming.Source);
        TryStepUntil(static () => false, World.Random.NextInt(SettlingMs));
        Heal();
    }

    protected override void BeginLast()
    {
        Settle();
        long endMs = World.Cluster.NowMs + (_plan.IsLong ? LongestLastRestsMs : 0);
        while (World.Cluster.NowMs < endMs && !ReliesOnCopies) RestUntilReclaiming();
        foreach (ScheduleWriter writer in _writers) writer.IsEnding = true;
        _admin.IsResting = true;
        Settle();
        _lastMs = World.Cluster.NowMs;
    }

    protected override void Check()
    {
        if (ReliesOnCopies) World.Tally.Count(Counter.RunsThatRelyOnCopies);
        foreach (ScheduledPartition partition in _partitions) Depose(partition.Source);
        Settle();
        World.Trace.Add($"all clocks jump ahead");
        foreach (SteppedMember member in World.Cluster.Members)
            member.Process?.SetWallClock(TimeSpan.FromMilliseconds(SchedulePlan.FarthestMs), rate: 1);
        _lastMs = World.Cluster.NowMs + SchedulePlan.FarthestMs;
        StepUntil(() => IsDone);
        TryStepUntil(static () => false, SettlingMs / 4); // A record that was cancelled must not follow.
        StepUntil(() => IsDone);
        if (_maker.Sent.Find(static record => record.IsAcknowledged && record.IsCommitted != true) is { } lost)
            throw new ViolationException("lost-record", $"{lost} was acknowledged");
    }

    protected override string Describe() => string.Join("; ", _partitions.AsEnumerable());

    /// <summary>Lists each partition of the schedule topic, followed by that of the target.</summary>
    private static ClusterPartition[] List(ClusterWorld world, SchedulePlan plan) =>
    [
        .. from index in Enumerable.Range(0, plan.Partitions)
           from topic in (string[])[SchedulePlan.Topic, SchedulePlan.Target]
           select new ClusterPartition(topic, index, new PartitionModel($"{topic}-{index}", hasRetention: false, world.Tally)),
    ];

    /// <summary>Ends a leader just after a note or a delivery was appended, before or after the followers have got it.</summary>
    private void StrikeAfterAppend()
    {
        ScheduledPartition partition = _partitions[World.Random.NextInt(_partitions.Length)];
        if (!RunUntilAppend([DrawLog(partition).LeaderLog], BusyGapMs)) return;
        long endStep = World.Cluster.Scheduler.Steps + World.Random.NextInt(1 << World.Random.NextInt(7));
        World.Cluster.RunUntil(() => World.Cluster.Scheduler.Steps >= endStep, RestingStepMs);
        _clock.Observe();
        Depose(DrawLog(partition));
    }

    private WatchedLog DrawLog(ScheduledPartition partition) => World.Random.NextInt(2) == 0 ? partition.Source : partition.Target;

    private void Depose(WatchedLog log)
    {
        if (log.Leader is { } leader) Faults.TryDepose(leader);
    }

    private bool RunUntilAppend(PartitionLog?[] logs, int limitMs)
    {
        long before = SumEnds();
        return World.Cluster.RunUntil(() => SumEnds() != before, limitMs);

        long SumEnds() => logs.Sum(static log => log?.LogEndOffset ?? 0);
    }

    /// <summary>Lets a former leader of the schedule topic go on beside its successor, while both can reach the target.</summary>
    private void ReplaceLeaderUnawares()
    {
        WatchedLog log = _partitions[World.Random.NextInt(_partitions.Length)].Source;
        if (!TryStepUntil(() => World.AreServing && World.AreAllInSync, SettlingMs)) return;
        if (log.Leader is not { } former || !Faults.TryHoldMetadata(former)) return;
        if (TryStepUntil(() => log.Leader is { } now && now != former, 2 * SettlingMs)) World.Tally.Count(Counter.LeadersReplacedUnawares);
        TryStepUntil(static () => false, SettlingMs / 4);
        Heal();
    }

    /// <summary>Ends all faults, and waits until no node can remember a wrong clock.</summary>
    private void Settle()
    {
        Heal();
        StepUntil(() => World.AreServing);
        TryStepUntil(static () => false, SettlingMs);
        if (World.AreServing) _clock.OnAllRight();
    }

    /// <summary>Lets up to a minute pass with few records and no faults, until the moment when a leader copies or trims.</summary>
    private ScheduledPartition? RestUntilReclaiming()
    {
        SetResting(true);
        ScheduledPartition? reclaiming = null;
        for (long endMs = World.Cluster.NowMs + LongestRestMs; reclaiming is null && World.Cluster.NowMs < endMs;)
        {
            RunUntilAppend([.. _partitions.Select(static partition => partition.Source.LeaderLog)], RestingStepMs);
            World.TraceLog();
            Checker.Check();
            Turn();
            reclaiming = _partitions.FirstOrDefault(static partition => partition.IsReclaiming);
        }
        SetResting(false);
        return reclaiming;
    }

    private void SetResting(bool isResting)
    {
        _admin.IsResting = isResting;
        foreach (ScheduleWriter writer in _writers) writer.LongestGapMs = isResting ? RestingGapMs : BusyGapMs;
    }
}
