using Sluice.Cli.Support.Terminals;
using Sluice.Metadata.Balancing;

namespace Sluice.Cli.Engines.Balancing;

/// <summary>
/// Carries out a plan. The cluster copies the replicas by itself; this class only starts moves, a few at a time, and watches them. So
/// whoever stops it or loses the connection can run the same command again, which makes a plan for what is left.
/// </summary>
internal sealed class ClusterBalancer(BalancedCluster cluster, ProgressBar progress, IReporter reporter, CancellationToken stop)
{
    private const int MaxAtOnce = 50;
    private const int PollMs = 250;

    private readonly Dictionary<TopicPartition, ReplicaMove> _started = [];
    private readonly HashSet<int> _missedBrokers = [];
    private bool _wasRefused;

    /// <summary>Carries out the moves, and waits also for those that are under way already.</summary>
    /// <param name="underWay">The moves that are under way.</param>
    /// <param name="moves">The moves to begin.</param>
    /// <param name="rate">The most bytes per second, or null.</param>
    /// <exception cref="CommandFailedException">Not all moves have ended. The message says how to go on.</exception>
    public async Task RunAsync(ReplicaMove[] underWay, ReplicaMove[] moves, long? rate)
    {
        ReplicaMove[] copying = [.. underWay.Concat(moves).Where(static move => move.Added.Length > 0)];
        var throttle = new MoveThrottle(cluster);
        try
        {
            if (rate is { } bytesPerSecond && copying.Length > 0) await throttle.SetAsync(bytesPerSecond, copying);
            await CarryOutAsync(underWay, moves, isThrottled: rate is not null);
        }
        finally
        {
            // The throttle is removed even if there was nothing to copy, because an earlier run may have been killed before it could do so.
            if (rate is not null) await throttle.RemoveAsync();
        }
    }

    private async Task CarryOutAsync(ReplicaMove[] underWay, ReplicaMove[] moves, bool isThrottled)
    {
        foreach (ReplicaMove move in underWay) _started[move.Partition] = move;
        var waiting = new Queue<ReplicaMove>(moves.OrderByDescending(move => _started.ContainsKey(move.Partition)));
        try
        {
            await WatchAsync(waiting);
            if (_started.Count > 0) await cluster.Admin.ElectLeadersAsync(cancellationToken: stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            throw new CommandFailedException($"Stopped. {Advise(waiting.Count, isThrottled)}");
        }
        catch (KafkaException e) when (reporter.Explain(e) is { } failure)
        {
            throw new CommandFailedException($"{failure.Message}\n{Advise(waiting.Count, isThrottled)}") { Code = failure.Code };
        }
        if (_wasRefused) throw new CommandFailedException("Some partitions were not moved. Run the same command again to try the rest.");
    }

    /// <summary>Starts moves and waits for them.</summary>
    private async Task WatchAsync(Queue<ReplicaMove> waiting)
    {
        while (true)
        {
            var listed = await cluster.Admin.ListPartitionReassignmentsAsync(cancellationToken: stop);
            HashSet<TopicPartition> underWay = [.. listed.Select(static move => move.Partition)];
            ReplicaMove[] running = [.. _started.Values.Where(move => underWay.Contains(move.Partition))];
            if (waiting.Count == 0 && running.Length == 0) return;

            // A partition that is being moved can be in the plan again.
            ReplicaMove[] all = [.. waiting.Concat(_started.Values).DistinctBy(static move => move.Partition)];
            string note = $"{_started.Count - running.Length} of {all.Length} partitions";
            progress.Show(await CountCopiedBytesAsync(running), all.Sum(static move => move.Bytes), note);
            await NameMissedBrokersAsync(running.ExceptBy(waiting.Select(static move => move.Partition), static move => move.Partition));

            // A move that only gets another target takes no further place. Its old target may be dead, and would never make room.
            int redirected = waiting.Count(move => underWay.Contains(move.Partition));
            await StartAsync(waiting, Math.Max(redirected, MaxAtOnce - running.Length));
            await Task.Delay(PollMs, stop);
        }
    }

    /// <summary>A broker that is down may only be restarting, so the wait goes on.</summary>
    private async Task NameMissedBrokersAsync(IEnumerable<ReplicaMove> running)
    {
        ClusterDescription now = await cluster.Admin.DescribeClusterAsync(stop);
        IEnumerable<int> live = now.Brokers.Where(static broker => !broker.IsFenced).Select(static broker => broker.Id);
        foreach (int id in running.SelectMany(static move => move.Added).Except(live).Where(_missedBrokers.Add))
            cluster.Warn($"Moves wait for broker {id}, which is down. Start it, or end this command and run: sluice cluster remove {id}");
    }

    /// <summary>Ctrl-C does not end it, so that the advice can say how many moves have started.</summary>
    private async Task StartAsync(Queue<ReplicaMove> waiting, int most)
    {
        var next = new List<ReplicaMove>();
        while (next.Count < most && waiting.TryDequeue(out ReplicaMove? move)) next.Add(move);
        foreach (ReplicaMove move in next) _started[move.Partition] = move;
        foreach (TopicPartition refused in await cluster.ReassignAsync(next, static move => move.To, "was not moved"))
        {
            _started.Remove(refused);
            _wasRefused = true;
        }
    }

    /// <summary>Returns the bytes of all moves that have ended, and what the new replicas of the others have so far.</summary>
    private async Task<long> CountCopiedBytesAsync(ReplicaMove[] running)
    {
        var sizes = await cluster.ReadSizesAsync(
            running.SelectMany(static move => move.Added), [.. running.Select(static move => move.Partition)], stop);
        IEnumerable<long> growing =
            from move in running
            join one in sizes on move.Partition equals one.Replica.Partition
            where move.Added.Contains(one.Broker)
            select Math.Min(move.From.Bytes, one.Replica.SizeBytes);
        return _started.Values.Except(running).Sum(static move => move.Bytes) + growing.Sum();
    }

    private string Advise(int waiting, bool wasThrottled) =>
        $"The moves that have started continue{(wasThrottled ? ", without the throttle" : "")}. "
        + $"Partitions that have not started: {waiting}.\n"
        + "to continue  run the same command again\n"
        + $"to cancel    sluice cluster balance --cancel --bootstrap-server {cluster.Address}";
}
