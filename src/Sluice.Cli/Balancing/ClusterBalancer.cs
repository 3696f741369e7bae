using System.Globalization;
using Sluice.Cli.Terminals;

namespace Sluice.Cli.Balancing;

/// <summary>
/// Carries out a plan. The cluster copies the replicas by itself; this class only starts moves, a few at a time, and watches them. So
/// whoever stops it or loses the connection can run the same command again, which makes a plan for what is left.
/// </summary>
internal sealed class ClusterBalancer(BalanceAdmin admin, ProgressBar progress, Output output, CancellationToken stop)
{
    private const int MaxAtOnce = 50;
    private const int PollMs = 250;

    private readonly Dictionary<TopicPartition, ReplicaMove> _started = [];
    private readonly HashSet<int> _silentBrokers = [];
    private int _refused;

    /// <summary>Carries out the moves, and waits also for those that are under way already.</summary>
    /// <param name="underWay">The moves that are under way.</param>
    /// <param name="moves">The moves to begin.</param>
    /// <param name="throttle">The most bytes per second, or null.</param>
    /// <returns>The exit code of the process.</returns>
    public int Run(ReplicaMove[] underWay, ReplicaMove[] moves, long? throttle)
    {
        if (throttle is not { } rate) return CarryOut(underWay, moves);

        // The throttle is removed even if there is nothing to copy, because an earlier run may have been killed before it could do so.
        ReplicaMove[] copying = [.. underWay.Concat(moves).Where(static move => move.Added.Length > 0)];
        var limit = new MoveThrottle(admin, output);
        try
        {
            if (copying.Length > 0) limit.Set(rate, copying);
            return CarryOut(underWay, moves);
        }
        finally
        {
            limit.Remove();
        }
    }

    private int CarryOut(ReplicaMove[] underWay, ReplicaMove[] moves)
    {
        foreach (ReplicaMove move in underWay) _started[move.Partition] = move;
        var waiting = new Queue<ReplicaMove>(moves);
        try
        {
            bool isDone = Watch(waiting);
            progress.Clear();
            if (!isDone) return output.Fail($"Stopped. {Advice(waiting.Count)}");
            if (_started.Count > 0) admin.ElectPreferredLeaders();
        }
        catch (Exception e) when (e is IOException or CommandFailedException)
        {
            progress.Clear();
            return output.Fail($"{e.Message} {Advice(waiting.Count)}");
        }
        if (_refused > 0) return output.Fail("Some partitions were not moved. Run the same command again to try the rest.");
        if (_started.Count > 0) output.Out.WriteLine("Done.");
        return ExitCode.Ok;
    }

    /// <summary>Starts moves and waits for them.</summary>
    /// <returns>False if the user stopped it.</returns>
    private bool Watch(Queue<ReplicaMove> waiting)
    {
        while (!stop.IsCancellationRequested)
        {
            // A partition that is being moved can be in the plan again.
            ReplicaMove[] all = [.. waiting.Concat(_started.Values).DistinctBy(static move => move.Partition)];
            (int count, long total) = (all.Length, all.Sum(static move => move.Bytes));
            HashSet<TopicPartition> underWay = [.. admin.ListReassignments().Keys];
            int finished = _started.Keys.Count(partition => !underWay.Contains(partition));
            if (count > 0) progress.Show(Copied(underWay), total, $"{finished} of {count} partitions");
            if (waiting.Count == 0 && finished == _started.Count) return true;
            Start(waiting, MaxAtOnce - underWay.Count);
            stop.WaitHandle.WaitOne(PollMs);
        }
        return false;
    }

    private void Start(Queue<ReplicaMove> waiting, int most)
    {
        var next = new List<ReplicaMove>();
        while (next.Count < most && waiting.TryDequeue(out ReplicaMove? move)) next.Add(move);
        if (next.Count == 0) return;
        foreach (ReplicaMove move in next) _started[move.Partition] = move;
        foreach ((TopicPartition partition, string reason) in admin.Reassign(next.Select(static move => (move.Partition, (int[]?)move.To))))
        {
            output.Warn($"{partition} was not moved: {reason}");
            _started.Remove(partition);
            _refused++;
        }
    }

    /// <summary>The bytes of all moves that have ended, and what the new replicas of the others have so far.</summary>
    private long Copied(HashSet<TopicPartition> underWay)
    {
        long copied = _started.Values.Where(move => !underWay.Contains(move.Partition)).Sum(static move => move.Bytes);
        var growing = _started.Values.Where(move => underWay.Contains(move.Partition))
            .SelectMany(static move => move.Added.Select(broker => (Broker: broker, Move: move)))
            .Where(one => admin.LiveBrokers.Except(_silentBrokers).Contains(one.Broker)).GroupBy(static one => one.Broker);
        foreach (var broker in growing)
        {
            try
            {
                Dictionary<TopicPartition, long> sizes = admin.ReadSizes(broker.Key, broker.Select(static one => one.Move.Partition));
                copied += broker.Sum(one => Math.Min(one.Move.From.Bytes, sizes.GetValueOrDefault(one.Move.Partition)));
            }
            catch (IOException e)
            {
                // The moves to this broker go on when it is back. Until then, the others must not wait for it.
                progress.Clear();
                output.Warn(e.Message);
                _silentBrokers.Add(broker.Key);
            }
        }
        return copied;
    }

    private string Advice(int waiting) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        The moves that have started continue. Partitions that have not started: {waiting}.
          to continue  run the same command again
          to cancel    sluice cluster balance --cancel --bootstrap-server {admin.BootstrapServers}
        """);
}
