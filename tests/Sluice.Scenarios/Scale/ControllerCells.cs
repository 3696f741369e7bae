using System.Globalization;
using Sluice.Stepped.Pretended;

namespace Sluice.Scenarios.Scale;

/// <summary>The events that change most partitions of a cluster.</summary>
internal static class ControllerCells
{
    private const int MostRestarts = 5;

    /// <summary>A check that makes no progress for so long has ended.</summary>
    private static readonly TimeSpan Stillness = TimeSpan.FromSeconds(ScaleCluster.LeaderCheckSeconds / 4.0);

    /// <summary>A zone falls silent. The cell ends when every other broker has fetched the last change.</summary>
    public static IEnumerable<Measurement> LoseZone(ScaleCluster cluster)
    {
        PretendedBrokers pretended = cluster.Pretended;
        NodeProcess controller = cluster.ActiveController;
        double cpuMs = ScaleCluster.CpuMsOf(controller);
        pretended.InZone(0).ForEach(static broker => broker.Silence());
        cluster.Await("the zone is fenced and out of all ISRs", () => pretended.IsReplaced(0));
        cluster.AwaitFetched();
        yield return new("CPU s of the controller", (ScaleCluster.CpuMsOf(controller) - cpuMs) / 1000) { MostOfKafka = 1.0 / 3 };
        yield return new("MiB of the controller", controller.ReadUsage()!.MemoryMiB);
        yield return new("partitions without leader", pretended.CountPartitions(static partition => !partition.HasLeader)) { Most = 0 };
    }

    /// <summary>Restarts one zone after the other, and counts what the next check of the leaders leaves undone.</summary>
    public static IEnumerable<Measurement> BringLeadersBack(ScaleCluster cluster)
    {
        PretendedBrokers pretended = cluster.Pretended;
        for (int zone = 1; zone < PretendedBrokers.Zones; zone++) Restart(cluster, zone);

        // A check that comes during the restart takes the work of the one that is to be watched.
        int away = 0;
        for (int restarts = 0; away < pretended.Topics.PartitionCount / 5; restarts++)
        {
            if (restarts == MostRestarts) throw new TimeoutException("Each restart has met a check of the leaders.");
            Restart(cluster, 0);
            away = pretended.CountLeadersAway();
        }

        yield return new("leaderships away after the restart", away);
        bool hasCheckBegun = pretended.CountPartitions(one => one.Leader == one.PreferredReplica && IsInZone0(one.Leader)) > 0;
        if (hasCheckBegun) away = AwaitEndOfCheck(cluster);
        cluster.Await("the leaders are checked", () => away == 0 || pretended.CountLeadersAway() < away);
        yield return new("leaderships away after one check", AwaitEndOfCheck(cluster)) { Most = 0 };

        bool IsInZone0(int id) => pretended.Find(id)?.Zone == 0;
    }

    /// <summary>The longest steps of all nodes since their start, so those of the set-up and of earlier cells count too.</summary>
    public static IEnumerable<Measurement> ReadLongestSteps(ScaleCluster cluster)
    {
        const string Prefix = "sluice_lane_longest_step_seconds{lane=\"";
        const double MostMs = 50;
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = cluster.Options.Patience };
        List<(string Lane, double Ms)> steps = [];
        foreach (NodeProcess node in cluster.Nodes)
        {
            string page = http.GetStringAsync(new Uri($"{ScaleCluster.HttpAddressOf(node)}/metrics")).GetAwaiter().GetResult();
            (string Lane, double Ms)[] own =
            [
                .. from line in page.Split('\n')
                   where line.StartsWith(Prefix, StringComparison.Ordinal)
                   select (line.Split('"')[1], 1000 * double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture)),
            ];
            string role = node == cluster.ActiveController ? " (active)" : "";
            Console.WriteLine($"        {node.Name}{role}: {string.Join(", ", own.Select(static one => $"{one.Lane} {one.Ms:0} ms"))}");
            steps.AddRange(own);
        }

        ILookup<bool, double> byKind = steps.ToLookup(static one => one.Lane == "metadata", static one => one.Ms);
        yield return new("CPU ms of a metadata lane", byKind[true].DefaultIfEmpty(double.NaN).Max()) { Most = MostMs };
        yield return new("CPU ms of a processor loop", byKind[false].DefaultIfEmpty(double.NaN).Max());
    }

    private static void Restart(ScaleCluster cluster, int zone)
    {
        List<PretendedBroker> brokers = cluster.Pretended.InZone(zone);
        brokers.ForEach(static broker => broker.BeginStop());
        cluster.Await($"zone {zone} has stopped", () => brokers.TrueForAll(static broker => broker.State == PretendedState.Stopped));
        brokers.ForEach(static broker => broker.Start());
        cluster.AwaitInSync();
    }

    /// <summary>Returns how many leaderships are still away.</summary>
    private static int AwaitEndOfCheck(ScaleCluster cluster)
    {
        while (true)
        {
            int away = cluster.Pretended.CountLeadersAway();
            if (away == 0 || !cluster.TryAwait(() => cluster.Pretended.CountLeadersAway() < away, Stillness)) return away;
        }
    }
}
