using System.Diagnostics;
using System.Globalization;

namespace ClientBenchmarks;

/// <summary>The runs of one client in one cell.</summary>
internal sealed class Measurements
{
    private readonly List<double> _cpuSeconds = []; // for a million records
    private readonly List<double> _rates = []; // in thousand records per second

    public string Cpu => Summarize(_cpuSeconds, "0.00");

    public string Rate => Summarize(_rates, "0");

    /// <summary>Measures the whole process, from the creation of the client to its end.</summary>
    public async Task AddAsync(Func<ClientRun, Task> work, ClientRun run)
    {
        GC.Collect(); // the other client's garbage must not count
        TimeSpan cpuBefore = Environment.CpuUsage.TotalTime;
        var watch = Stopwatch.StartNew();
        await work(run);
        _rates.Add(run.Count / watch.Elapsed.TotalSeconds / 1000);
        _cpuSeconds.Add((Environment.CpuUsage.TotalTime - cpuBefore).TotalSeconds / run.Count * 1e6);
    }

    /// <summary>Returns the median and the spread. The first run is left out, because the runtime compiles during it.</summary>
    public static string Summarize(List<double> values, string format)
    {
        string[] sorted = [.. values.Skip(1).Order().Select(value => value.ToString(format, CultureInfo.InvariantCulture))];
        return $"{sorted[sorted.Length / 2]} ({sorted[0]}–{sorted[^1]})";
    }
}
