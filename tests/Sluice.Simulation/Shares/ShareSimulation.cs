using Sluice.Base;
using Sluice.Metadata;
using Sluice.Metadata.Images;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Shares;

/// <summary>
/// A run with only share groups. Some faults aim at the leaders of their partitions and at both of their coordinators.
/// <para>A leader that was replaced without noticing it may deliver a record that a member has accepted in the meantime. A fetch without a
/// response may have used up a delivery of any record (<c>RecordsExcusedByLostFetches</c>). Each session has only one request in flight,
/// and groups begin at <c>earliest</c>.</para>
/// </summary>
internal sealed class ShareSimulation : WorkloadSimulation
{
    private const int StepsPerAimedFault = 500;
    private const int PatienceMs = 6_000;
    private const int TwoLeadersMs = 500;

    private static readonly string[] Targets = [SharePlan.Topic, InternalTopics.ShareStates, InternalTopics.Offsets];

    private readonly ClusterShares _shares;
    private readonly SharePlan _plan;

    private ShareSimulation(ClusterWorld world, ClusterPlan plan, bool hasLetters)
        : base(world, plan) => (_shares, _plan) = (new ClusterShares(world, plan, hasLetters), plan.Shares!);

    protected override bool IsDone => _shares.AreDone;

    public static SimulationResult Run(ulong seed, bool isTraced, bool isWindows)
    {
        var random = new Prng(seed, "shares");
        var plan = new ClusterPlan(random, hasAcls: false, hasTransactions: false, hasShares: true, isOneNode: random.NextInt(3) == 0);
        return Run(seed, isTraced, isWindows, random, plan, world => new ShareSimulation(world, plan, hasLetters: seed % 2 == 0));
    }

    protected override void RunWithAimedFaults(int milliseconds)
    {
        if (World.Random.NextInt(StepsPerAimedFault) == 0) Strike(milliseconds);
        World.Cluster.Scheduler.RunFor(milliseconds, int.MaxValue);
    }

    protected override void Turn() => _shares.Turn();

    protected override void AfterRound()
    {
        switch (World.Random.NextInt(8))
        {
            case 0: LoadAfterIdleTime(); break;
            case 1 or 2 when World.Cluster.Size > 1: ReplaceLeaderUnawares(); break;
        }
    }

    protected override void BeginLast() => _shares.BeginLast();

    protected override void Check() => _shares.Check();

    protected override string Describe() => _shares.Describe();

    private void Strike(int milliseconds)
    {
        if (DrawLeader(Targets[World.Random.NextInt(Targets.Length)], out _) is not { } target) return;

        // The requests of the last turn are then half done.
        long endStep = World.Cluster.Scheduler.Steps + World.Random.NextInt(1 << World.Random.NextInt(7));
        World.Cluster.RunUntil(() => World.Cluster.Scheduler.Steps >= endStep, milliseconds);
        Faults.TryDepose(target);
    }

    /// <summary>
    /// A coordinator that is in use writes new snapshots right after it has pruned its log, and these would hide what was lost. So the
    /// members rest until their locks have ended and the log is as short as it gets. Then the states have to be loaded from it.
    /// </summary>
    private void LoadAfterIdleTime()
    {
        _shares.AreMembersPaused = true;
        TryStepUntil(() => World.AreServing, PatienceMs);
        TryStepUntil(static () => false, _plan.LockMs + (3 * _plan.PruneIntervalMs));
        World.Tally.Count(Counter.IdleTimes);
        if (DrawLeader(InternalTopics.ShareStates, out _) is { } target) Faults.TryDepose(target);
        _shares.AreMembersPaused = false;
        Heal();
    }

    /// <summary>
    /// Lets two leaders deliver the same records, while both can reach the coordinator. The other faults hardly ever do that, because they
    /// cut a leader off from the coordinator too, or it hears of its successor at once.
    /// </summary>
    private void ReplaceLeaderUnawares()
    {
        if (!TryStepUntil(() => World.AreServing && World.AreAllInSync, PatienceMs)) return;
        if (DrawLeader(SharePlan.Topic, out int index) is not { } old || !Faults.TryHoldMetadata(old)) return;
        _shares.AreMembersPaused = true;
        bool isReplaced = TryStepUntil(
            () => World.NewestImage?.Topics.Find(SharePlan.Topic)?.Partitions[index] is { HasLeader: true } now && now.Leader != old.Id,
            PatienceMs);
        _shares.AreMembersPaused = false;
        if (isReplaced) World.Tally.Count(Counter.LeadersReplacedUnawares);
        TryStepUntil(static () => false, TwoLeadersMs);
        Heal();
    }

    /// <summary>Draws a partition of a topic, and returns its leader if that runs.</summary>
    private SteppedMember? DrawLeader(string name, out int index)
    {
        TopicImage? topic = World.NewestImage?.Topics.Find(name);
        index = topic is null ? -1 : World.Random.NextInt(topic.Partitions.Length);
        int leader = topic?.Partitions[index].Leader ?? -1;
        return leader >= 0 && World.Cluster.Members[leader - 1] is { Process: not null, IsStopping: false } found ? found : null;
    }
}
