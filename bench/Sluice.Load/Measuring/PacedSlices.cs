using Sluice.Load.Cells;
using Sluice.Load.Loops;
using Sluice.Load.Servers;

namespace Sluice.Load.Measuring;

/// <summary>
/// Measures a run at a fixed rate in slices, and replaces those in which the hypervisor paused the machine. Only stolen time decides that,
/// so a server's own pauses count. Each slice waits for its responses, so the backlog of a pause does not reach the next one.
/// </summary>
internal static class PacedSlices
{
    private const int PerSecond = 4;
    private const int MostReplacedTimes = 2;

    /// <summary>Linux counts stolen time in steps of 10 ms, so one step may be no more than rounding.</summary>
    private const double MostStolenSeconds = 0.015;

    public static Sample Run(ClosedLoopCell cell, Server server, LoadLoop loop, string directory)
    {
        int requests = cell.Rate / PerSecond;
        int wanted = cell.Requests / requests;
        var latencies = new LatencyHistogram();
        int paused = 0;
        double seconds = 0;
        double cpu = 0;
        for (int kept = 0; kept < wanted;)
        {
            var journal = new FileSystemJournal();
            double before = ServerSeconds(server);
            double stolen = Machine.StolenSeconds();
            double taken = loop.RunPaced(requests, cell.Rate);
            double used = ServerSeconds(server) - before + journal.ReadSeconds();
            if (Machine.StolenSeconds() - stolen > MostStolenSeconds && ++paused <= MostReplacedTimes * wanted)
            {
                MemoryBacking.Back(directory, (long)(wanted - kept) * requests * cell.Bytes * cell.Nodes);
                continue;
            }
            latencies.Add(loop.Latencies);
            seconds += taken;
            cpu += used;
            kept++;
        }
        var sample = new Sample
        {
            Seconds = seconds,
            Count = wanted * requests,
            Bytes = (double)wanted * requests * cell.Bytes,
            Latencies = latencies,
            Also = paused,
            WasPaused = paused > MostReplacedTimes * wanted,
        };
        return sample with { Cost = cell.Cost(cpu, sample) };
    }

    private static double ServerSeconds(Server server) =>
        server.Nodes.Sum(node => CpuClock.Seconds(node.ProcessId)) - JavaCompilers.Seconds(server.Nodes);
}
