using System.Diagnostics;
using Sluice.Load.Reports;
using Sluice.Load.Servers;

namespace Sluice.Load.Measuring;

/// <summary>
/// Reads the CPU time of the threads with which a JVM compiles. On few cores they work for minutes, but a broker that has run for days does
/// not pay for them. So their time is not counted as Kafka's cost, and much of it shows that Kafka is not warm yet.
/// </summary>
internal static class JavaCompilers
{
    private const double WarmShare = 0.1;
    private const int WarmRounds = 2;

    public static double Seconds(IEnumerable<Node> nodes) => nodes.Sum(node => Seconds(node.ProcessId));

    public static double Seconds(int processId) => Directory.EnumerateDirectories($"/proc/{processId}/task").Sum(SecondsIfCompiler);

    /// <summary>Repeats work until Kafka has compiled little twice in a row, or the time is over. Others do nothing.</summary>
    public static void RepeatUntilWarm(Server server, double mostSeconds, Action work)
    {
        if (server.Source.Kind != ServerKind.Kafka) return;
        long start = Stopwatch.GetTimestamp();
        for (int calm = 0; calm < WarmRounds && Stopwatch.GetElapsedTime(start).TotalSeconds < mostSeconds;)
        {
            ProcessReading all = ProcessReading.Of(server.Nodes);
            double compiling = Seconds(server.Nodes);
            work();
            double share = (Seconds(server.Nodes) - compiling) / (ProcessReading.Of(server.Nodes) - all).Seconds;
            Progress.Say($"{server.Name} warms, compiling {Figures.Percent(share)}");
            calm = share < WarmShare ? calm + 1 : 0;
        }
    }

    private static double SecondsIfCompiler(string thread)
    {
        try
        {
            if (!File.ReadAllText($"{thread}/comm").Contains(" CompilerThre", StringComparison.Ordinal)) return 0;
            return ProcessReading.Of($"{thread}/stat").Seconds;
        }
        catch (IOException)
        {
            // The thread has just ended.
            return 0;
        }
    }
}
