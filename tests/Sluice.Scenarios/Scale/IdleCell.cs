using System.Diagnostics;
using System.Globalization;

namespace Sluice.Scenarios.Scale;

/// <summary>What the real brokers of a cluster without topics need, on average. The kernel counts, and <c>ss</c> tells.</summary>
internal static class IdleCell
{
    private const double MostGrowth = 1.5;
    private const int WindowMs = 10_000;

    /// <summary>New brokers change the probe groups, and a link that was in doubt meanwhile is watched for another ten seconds.</summary>
    private const int SettleMs = 15_000;

    public static IEnumerable<Measurement> Measure(ScaleCluster cluster)
    {
        Thread.Sleep(SettleMs);
        Dictionary<string, long> before = ReadBytesBySocket(cluster.Brokers);
        NodeProcess controller = cluster.ActiveController;
        double cpuMs = ScaleCluster.CpuMsOf(controller);
        var watch = Stopwatch.StartNew();
        Thread.Sleep(WindowMs);
        Dictionary<string, long> after = ReadBytesBySocket(cluster.Brokers);
        double seconds = watch.Elapsed.TotalSeconds;

        // This misses the last bytes of the connections that were renewed meanwhile, which are the same share at each size.
        double bytes = after.Sum(socket => socket.Value - before.GetValueOrDefault(socket.Key));
        yield return new("sockets of a broker", (double)after.Count / cluster.Brokers.Length) { MostGrowth = MostGrowth };
        yield return new("bytes/s of a broker", bytes / seconds / cluster.Brokers.Length) { MostGrowth = MostGrowth };
        yield return new("CPU ms/s of the controller", (ScaleCluster.CpuMsOf(controller) - cpuMs) / seconds);
    }

    private static Dictionary<string, long> ReadBytesBySocket(NodeProcess[] nodes)
    {
        string table = SluiceProgram.Succeed("ss", "--tcp", "--info", "--numeric", "--processes", "--oneline", "state", "established");
        Dictionary<string, long> sockets = [];
        foreach (string line in table.Split('\n'))
        {
            if (!nodes.Any(node => line.Contains($"pid={node.Process.Id},", StringComparison.Ordinal))) continue;
            string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            sockets[$"{words[2]} {words[3]}"] = words.Sum(static word =>
                word.Split(':') is ["bytes_sent" or "bytes_received", var count] ? long.Parse(count, CultureInfo.InvariantCulture) : 0);
        }

        return sockets.Count > 0 ? sockets : throw new InvalidOperationException("ss shows no socket of the brokers.");
    }
}
