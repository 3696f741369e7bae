using Sluice.Load.Cells;
using Sluice.Load.Servers;

namespace Sluice.Load.Measuring;

/// <summary>Measures a run: CPU time, memory and allocations of the server, and the CPU time of the tool and of other programs.</summary>
internal static class Meter
{
    private const double QuietSeconds = 3;

    public static RunResult Measure(Cell cell, IWorkload workload, Server server)
    {
        Machine.AwaitQuiet(QuietSeconds);
        workload.Prepare();
        Node[] nodes = server.HasEnded ? [] : [.. server.Nodes];
        foreach (Node node in nodes) MemoryReading.ResetPeak(node.ProcessId);
        double allocated = Allocated(server);
        var journal = new FileSystemJournal();
        ProcessReading cpu = ProcessReading.Of(nodes);
        double compiling = JavaCompilers.Seconds(nodes);
        double exact = ExactSeconds(nodes);
        ProcessReading self = ProcessReading.Of(Environment.ProcessId);
        double busy = Machine.BusySeconds();
        double stolen = Machine.StolenSeconds();
        long start = System.Diagnostics.Stopwatch.GetTimestamp();
        Sample sample = workload.Run();
        double seconds = System.Diagnostics.Stopwatch.GetElapsedTime(start).TotalSeconds;
        // A paced run leaves out the pauses of the machine by itself.
        stolen = cell.IsPaced ? Machine.StolenSeconds() - stolen : 0;
        exact = sample.Server?.Cpu.Seconds ?? ExactSeconds(nodes) - exact;
        double load = (ProcessReading.Of(Environment.ProcessId) - self).Seconds + sample.LoadSeconds;
        ServerReading reading = sample.Server ?? ServerReading.Since(cpu, nodes) with { AllocatedBytes = Allocated(server) - allocated };
        busy = Machine.BusySeconds() - busy;
        compiling = sample.Server is null ? Math.Clamp(JavaCompilers.Seconds(nodes) - compiling, 0, exact) : 0;
        double journalSeconds = journal.ReadSeconds();
        double foreign = Math.Max(0, (busy - stolen - reading.Cpu.Seconds - journalSeconds - load) / seconds);
        var result = new RunResult
        {
            Cost = sample.Cost ?? cell.Cost(exact - compiling + journalSeconds, sample),
            Seconds = sample.Seconds,
            CountPerSecond = sample.Count / sample.Seconds,
            MiBPerSecond = sample.Bytes / (1 << 20) / sample.Seconds,
            P50Ms = Milliseconds(sample, 0.5),
            P99Ms = Milliseconds(sample, 0.99),
            P999Ms = Milliseconds(sample, 0.999),
            Also = sample.Also,
            CompilingShare = compiling / exact,
            JournalSeconds = journalSeconds,
            Server = reading,
            AllocatedPerCount = reading.AllocatedBytes / sample.Count,
            DirtyMiB = MemoryReading.DirtyMiB(),
            WritebackMiB = MemoryReading.WritebackMiB(),
            LoadCores = load / seconds,
            ForeignCores = foreign,
            IsDisturbed = sample.WasPaused || (foreign > Machine.MostForeignCores && !cell.KeepsDiskBusy),
        };
        workload.Clean();
        return result;
    }

    private static double ExactSeconds(Node[] nodes) => nodes.Sum(node => CpuClock.Seconds(node.ProcessId));

    private static double Allocated(Server server) =>
        server.HasEnded ? double.NaN : server.Nodes.Sum(node => node.Allocations?.AllocatedBytes(node.ProcessId) ?? double.NaN);

    private static double Milliseconds(Sample sample, double share) =>
        sample.Latencies is null ? double.NaN : sample.Latencies.Percentile(share) / 1000;
}
