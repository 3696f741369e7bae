using System.Diagnostics;

namespace Sluice.Scenarios.Moves;

/// <summary>
/// Measures what moves cost producers on a full link: <c>./campaign moves</c>. Phases with and without a move alternate, so that other work
/// on the machine disturbs both kinds alike. Odd rounds fill the new node, and even rounds empty it.
/// </summary>
internal sealed class MoveCampaign(Campaign campaign)
{
    private const double MaxFactor = 2;

    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(15);
    private static readonly string[] Empty = ["cluster", "balance", "--yes", "--remove", "4"];

    private readonly int _mbit = campaign.Number("--mbit", 20);
    private readonly int _megabytes = campaign.Number("--megabytes", 120, least: 1);
    private readonly int _rounds = campaign.Number("--rounds", 2, least: 1);
    private readonly int _kilobytes = campaign.Number("--kilobytes", 600, least: 1);
    private readonly int _bursts = campaign.Number("--bursts", 10, least: 1);

    public async Task RunAsync()
    {
        string[] settings = campaign.All("--set");
        Needs.Linux("tc");
        var cluster = campaign.Own(new NamespaceCluster(campaign.Program, campaign.BeginIsolated(), count: 4));
        foreach (NamespaceNode node in cluster.All) node.IsController = node.Id == 1;
        await cluster.FoundAsync(settings);
        double factor = await MeasureAsync(cluster);
        cluster.ThrowIfFailed();
        Console.WriteLine($"moves multiply the p99 by {factor:F2}");
        if (factor > MaxFactor) campaign.Report($"That is more than {MaxFactor}.");
        if (factor < 1 / MaxFactor) campaign.Report("Writes have stalled while nothing was moving, so the factor proves nothing.");
    }

    private async Task<double> MeasureAsync(NamespaceCluster cluster)
    {
        await using KafkaClient kafka = cluster.ConnectWith();
        await kafka.Admin.CreateTopicAsync(TimedProducer.Topic, TimedProducer.Partitions, replicationFactor: 3);
        await using var producer = new TimedProducer(kafka);

        // A build that is not native compiles its code at the first use. So node 4 leads and follows once, and is emptied on free links.
        await producer.FillAsync(_megabytes);
        await PlayAsync("warm-up", TypeAsync(Empty));
        foreach (NamespaceNode node in _mbit > 0 ? cluster.All : []) NodeNetwork.Limit(node.Id, _mbit);

        await PlayAsync("warm-up", Task.Delay(Quiet / 3));
        List<double> quiet = [.. await PlayAsync("no move", Task.Delay(Quiet))];
        List<double> moving = [];
        for (int round = 1; round <= _rounds; round++)
        {
            bool fills = round % 2 == 1;
            if (fills) await kafka.Admin.AlterConfigAsync(ConfigTarget.Broker(4), [ConfigChange.Reset("cordoned.log.dirs")]);
            string[] command = fills ? ["cluster", "balance", "--yes"] : Empty;
            moving.AddRange(await PlayAsync(fills ? "filling node 4" : "emptying node 4", TypeAsync(command)));
            var directories = (await kafka.Admin.DescribeLogDirectoriesAsync([4]))[0].EnsureSuccess();
            if (fills && directories[0].Replicas.Count == 0) throw new InvalidOperationException("Nothing has moved to node 4.");
            quiet.AddRange(await PlayAsync("no move", Task.Delay(Quiet)));
        }
        Console.WriteLine($"p99 without moves {Percentile(quiet, 99):F0} ms, with moves {Percentile(moving, 99):F0} ms");
        return Percentile(moving, 99) / Percentile(quiet, 99);

        Task TypeAsync(string[] words) =>
            Task.Run(() => cluster.Type([.. words, "-b", cluster.Servers, "-X", "default.api.timeout.ms=120000"]));

        async Task<double[]> PlayAsync(string name, Task phase)
        {
            long start = Stopwatch.GetTimestamp();
            double[] latencies = await producer.WriteDuringAsync(phase, _kilobytes, _bursts);
            Console.WriteLine(
                $"{name,-16} {Stopwatch.GetElapsedTime(start).TotalSeconds,5:F1} s   p50 {Percentile(latencies, 50),4:F0} ms   "
                + $"p90 {Percentile(latencies, 90),4:F0} ms   p99 {Percentile(latencies, 99),4:F0} ms   max {latencies.Max(),4:F0} ms");
            IEnumerable<int> worst = latencies.Chunk(_kilobytes).Select(static second => (int)second.Max());
            Console.WriteLine($"    slowest of each second: {string.Join(' ', worst)}");
            return latencies;
        }
    }

    private static double Percentile(IReadOnlyCollection<double> values, int percent) =>
        values.Order().ElementAt((int)(values.Count * (long)percent / 100));
}
