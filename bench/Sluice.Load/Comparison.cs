using Sluice.Load.Cells;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;

namespace Sluice.Load;

/// <summary>
/// Runs a cell for all servers. It warms them up, and then measures each once per round, in random order. Runs that other programs
/// disturbed are repeated a limited number of times. If a server fails, the others continue.
/// </summary>
internal sealed class Comparison(Options options, Random random, TsvFile tsv, CancellationToken abandoned)
{
    /// <summary>Runs the cell with the servers that can do its work. <paramref name="start"/> is asked only for those.</summary>
    public List<ServerRuns> Run(Cell cell, Func<ServerSource, Server> start, RunPlace place)
    {
        IEnumerable<ServerSource> able = options.Servers.Where(source =>
            cell.Includes(source.Kind) && source.CanHave(cell.Nodes) && (cell.IncludesFlushingKafka || !source.IsFlushingKafka));
        List<ServerRuns> all = [.. able.Select(source => new ServerRuns(source))];
        var workloads = new Dictionary<ServerRuns, IWorkload>();
        try
        {
            foreach (ServerRuns runs in all)
            {
                Guard(cell, runs, () => workloads[runs] = runs.Source.IsFlushingKafka
                    ? ShareWorkloadOfKafka(runs, all, workloads)
                    : OpenWarm(cell, runs.Server = start(runs.Source), place));
            }
            int pairs = Math.Min(options.Pairs, cell.MostPairs);
            int repeats = options.Repeats ?? pairs * all.Count / 2;
            for (int pair = 0; pair < pairs; pair++)
            {
                ServerRuns[] order = [.. all];
                random.Shuffle(order);
                foreach (ServerRuns runs in order.Where(runs => runs.Failure is null && pair < options.PairsFor(runs.Source)))
                    Guard(cell, runs, () => MeasureOne(cell, runs, workloads[runs], pair, ref repeats));
            }
        }
        finally
        {
            foreach ((ServerRuns runs, IWorkload workload) in workloads.Where(pair => !pair.Key.Source.IsFlushingKafka))
                Guard(cell, runs, workload.Dispose);
        }
        return all;
    }

    // With a workload of its own, the nodes would have twice the partitions, which makes Kafka's requests more expensive.
    private static IWorkload ShareWorkloadOfKafka(ServerRuns flushing, List<ServerRuns> all, Dictionary<ServerRuns, IWorkload> workloads)
    {
        ServerRuns kafka = all.First(runs => runs.Source.Kind == ServerKind.Kafka);
        flushing.Server = kafka.Server;
        return workloads.GetValueOrDefault(kafka) ?? throw new InvalidOperationException($"{kafka.Source.Name} has failed");
    }

    private IWorkload OpenWarm(Cell cell, Server server, RunPlace place)
    {
        Progress.Say($"{cell.Name}: {server.Name} warms");
        server.SetKafkaFlushing(false);
        if (!server.Endpoint.IsFloor) server.Idle.Resize(cell.Beside);
        IWorkload workload = cell.Open(server, place);
        try
        {
            workload.Warm(options.WarmSecondsFor(server.Source) * cell.WarmTimes);
            return workload;
        }
        catch
        {
            workload.Dispose();
            throw;
        }
    }

    private void MeasureOne(Cell cell, ServerRuns runs, IWorkload workload, int pair, ref int repeats)
    {
        runs.Server!.SetKafkaFlushing(runs.Source.IsFlushingKafka);
        while (true)
        {
            RunResult result = Meter.Measure(cell, workload, runs.Server);
            bool isRepeated = result.IsDisturbed && repeats > (cell.IsPaced ? runs.Dropped : 0);
            string cost = $"{Figures.Short(result.Cost)} {cell.Unit}, {Figures.Short(result.Seconds)} s";
            if (result.CompilingShare > 0) cost += $", compiling {Figures.Percent(result.CompilingShare)}";
            string others = $"others {Figures.Short(result.ForeignCores)}{(isRepeated ? ": dropped" : "")}";
            Progress.Say($"{cell.Name}: pair {pair + 1} {runs.Source.Name} {cost}, {others}");
            tsv.Write(cell, runs.Source.Name, pair, !result.IsDisturbed, result);
            if (!isRepeated)
            {
                runs.Add(pair, result);
                return;
            }
            runs.Drop();
            // Paced runs are disturbed more often, so each server has its own repeats there.
            if (!cell.IsPaced) repeats--;
        }
    }

    private void Guard(Cell cell, ServerRuns runs, Action work)
    {
        try
        {
            work();
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The user has ended the tool, which kills the servers and then exits. That is no failure of theirs.
            if (abandoned.IsCancellationRequested) Thread.Sleep(Timeout.Infinite);
            // The error is reported here, and the other servers continue.
            if (runs.Failure is null) tsv.WriteFailure(cell, runs.Source.Name);
            runs.Failure ??= failure.Message.Split('\n')[0];
            string died = runs.Server is { HasEnded: true } ? $"; its process ended:\n{runs.Server.LastWords()}" : "";
            Progress.Say($"{cell.Name}: {runs.Source.Name} FAILED: {failure.Message}{died}");
        }
    }
}
