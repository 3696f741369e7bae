using Sluice.Cli.Engines.Balancing;
using Sluice.Cli.Support.Terminals;
using Sluice.Metadata.Balancing;
using Sluice.Operations.Moves;

namespace Sluice.Cli.Engines.ReplicationFactors;

/// <summary>
/// Gives topics other replication factors, in Sluice or Apache Kafka. <c>PlanAsync</c> changes nothing, so a caller can show the plan and
/// ask before <see cref="RunAsync"/>. A change that was interrupted can be planned again, and then waits for the moves that still run.
/// </summary>
internal sealed class ReplicationFactorChange
{
    /// <summary>More plans than this mean that somebody else keeps changing the same partitions.</summary>
    private const int MaxPlans = 4;

    private readonly BalancedCluster _cluster;
    private readonly ClusterState _state;
    private readonly Func<PlannedPartition, int> _factorOf;
    private readonly IReadOnlyDictionary<string, int>? _newMinimums;

    private ReplicationFactorChange(
        BalancedCluster cluster, ClusterState state, ReplicationFactorPlan plan, Func<PlannedPartition, int> factorOf,
        IReadOnlyDictionary<string, int>? newMinimums) =>
        (_cluster, _state, Plan, _factorOf, _newMinimums) = (cluster, state, plan, factorOf, newMinimums);

    public ReplicationFactorPlan Plan { get; }

    /// <summary>True if the topics have their factors already, and none of their partitions is being moved.</summary>
    public bool IsEmpty => Plan.Moves.Length == 0 && _state.UnderWay.Length == 0;

    /// <summary>Plans that each partition of some topics gets exactly so many replicas.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="factors">The replication factors by topic.</param>
    /// <param name="newMinimums">The <c>min.insync.replicas</c> that the caller is about to give to topics, if any.</param>
    /// <exception cref="CommandFailedException">A topic is missing, or its factor can't be had now. The message says why.</exception>
    public static async Task<ReplicationFactorChange> PlanAsync(
        BalancedCluster cluster, IReadOnlyDictionary<string, int> factors, IReadOnlyDictionary<string, int>? newMinimums = null)
    {
        if (factors.Values.Any(static factor => factor < 1)) throw CommandFailedException.Usage("A topic needs at least one replica.");
        ClusterState state = await ClusterState.ReadAsync(cluster, leaving: []);
        if (factors.Keys.Except(state.Partitions.Select(static partition => partition.Partition.Topic)).FirstOrDefault() is { } missing)
            throw CommandFailedException.NotFound($"The topic \"{missing}\" does not exist.");

        state = state with { UnderWay = [.. state.UnderWay.Where(move => factors.ContainsKey(move.Partition.Topic))] };
        return await PlanAsync(
            cluster, state, partition => factors.GetValueOrDefault(partition.Partition.Topic, partition.Replicas.Length), newMinimums);
    }

    /// <summary>Plans that each partition of each topic, also of the internal ones, gets at least so many replicas.</summary>
    /// <exception cref="CommandFailedException">The factor can't be had now. The message says why.</exception>
    public static async Task<ReplicationFactorChange> PlanForAllAsync(BalancedCluster cluster, int leastFactor) => await PlanAsync(
        cluster, await ClusterState.ReadAsync(cluster, leaving: []), partition => Math.Max(leastFactor, partition.Replicas.Length),
        newMinimums: null);

    /// <summary>Writes what each broker gains and loses, and what is copied.</summary>
    public void Report(TextWriter to, bool isDetailed)
    {
        if (!IsEmpty) BalanceReport.Write(to, _state, Plan.Moves, isDetailed);
    }

    /// <summary>Moves the replicas, and returns when all partitions have their new ones.</summary>
    /// <param name="bar">Shows the progress in bytes.</param>
    /// <param name="reporter">The command.</param>
    /// <param name="rate">The most bytes per second, or null.</param>
    /// <param name="stop">Ends the wait. The moves that have started go on.</param>
    /// <exception cref="CommandFailedException">Some partitions have not got there. The message says how to go on.</exception>
    public async Task RunAsync(ProgressBar bar, IReporter reporter, long? rate, CancellationToken stop)
    {
        if (IsEmpty) return;
        using IDisposable waiting = reporter.WaitFor("the replicas to be copied");
        ReplicationFactorChange change = this;
        for (int plans = 1; ; plans++)
        {
            var balancer = new ClusterBalancer(_cluster, bar, reporter, stop);
            IReadOnlyList<TrackedMove> superseded = await balancer.RunAsync(change._state.UnderWay, change.Plan.Moves, rate);
            bar.Clear();
            if (superseded.Count == 0) return;
            if (plans == MaxPlans)
            {
                throw new CommandFailedException(
                    $"{BalanceReport.DescribeSuperseded(superseded)}\nRun the same command again for a new plan.");
            }
            reporter.Say($"Planning again for {HumanText.FormatCount(superseded.Count, "partition")} that moved in the meantime.");
            change = await PlanAgainAsync(superseded);
        }
    }

    private static async Task<ReplicationFactorChange> PlanAsync(
        BalancedCluster cluster, ClusterState state, Func<PlannedPartition, int> factorOf, IReadOnlyDictionary<string, int>? newMinimums)
    {
        var plan = await ReplicationFactorPlan.ReadAsync(
            cluster.Admin, state, factorOf, newMinimums ?? new Dictionary<string, int>(), CancellationToken.None);
        return plan.Obstacle is null
            ? new ReplicationFactorChange(cluster, state, plan, factorOf, newMinimums)
            : throw CommandFailedException.Refusal(plan.Obstacle);
    }

    /// <summary>
    /// Plans for partitions that were moved before their turn, usually by the controller, which fills new brokers by itself. The others are
    /// left out, because a broker may not have heard yet that they are done.
    /// </summary>
    private async Task<ReplicationFactorChange> PlanAgainAsync(IEnumerable<TrackedMove> superseded)
    {
        HashSet<TopicPartition> moved = [.. superseded.Select(static move => move.Partition)];
        ClusterState state = await ClusterState.ReadAsync(_cluster, leaving: []);
        state = state with { UnderWay = [.. state.UnderWay.Where(move => moved.Contains(move.Partition))] };
        return await PlanAsync(
            _cluster, state, partition => moved.Contains(partition.Partition) ? _factorOf(partition) : partition.Replicas.Length,
            _newMinimums);
    }
}
