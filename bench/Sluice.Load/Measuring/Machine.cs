using System.Diagnostics;
using System.Globalization;

namespace Sluice.Load.Measuring;

/// <summary>Measures how much CPU time all programs on the machine use.</summary>
internal static class Machine
{
    /// <summary>If other programs use more cores than this, a run doesn't count.</summary>
    public const double MostForeignCores = 0.4;

    private const int SampleMs = 200;
    private const int StealColumn = 8;

    public static string CongestionControl => File.ReadAllText("/proc/sys/net/ipv4/tcp_congestion_control").Trim();

    public static string Kernel => File.ReadAllText("/proc/sys/kernel/osrelease").Trim();

    /// <summary>The CPU seconds that were used on all cores, including those that the hypervisor gave to others.</summary>
    public static double BusySeconds() => SumSeconds(1, 2, 3, 6, 7, StealColumn);

    /// <summary>The seconds in which the hypervisor has kept cores waiting, added up.</summary>
    public static double StolenSeconds() => SumSeconds(StealColumn);

    /// <summary>Waits for a moment until other programs are less busy. If they stay busy, the run won't count.</summary>
    public static void AwaitQuiet(double mostSeconds)
    {
        long start = Stopwatch.GetTimestamp();
        do
        {
            double busy = BusySeconds();
            long from = Stopwatch.GetTimestamp();
            Thread.Sleep(SampleMs);
            if ((BusySeconds() - busy) / Stopwatch.GetElapsedTime(from).TotalSeconds < MostForeignCores) return;
        }
        while (Stopwatch.GetElapsedTime(start).TotalSeconds < mostSeconds);
    }

    private static double SumSeconds(params int[] columns)
    {
        // cpu user nice system idle iowait irq softirq steal
        string[] fields = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return columns.Sum(column => double.Parse(fields[column], CultureInfo.InvariantCulture)) / ProcessReading.TicksPerSecond;
    }
}
