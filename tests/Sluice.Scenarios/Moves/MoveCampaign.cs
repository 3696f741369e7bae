using System.Diagnostics;

namespace Sluice.Scenarios.Moves;

/// <summary>
/// Measures what moves cost producers on a full link: <c>./campaign moves</c>. Phases with and without a move alternate, so that other work
/// on the machine disturbs both kinds alike. Odd rounds fill the new node, and even rounds empty it.
/// </summary>
internal static class MoveCampaign
{
    private const string Isolated = "--in-own-namespace";
    private const double MaxFactor = 2;

    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(15);
    private static readonly string[] Empty = ["cluster", "balance", "--yes", "--remove", "4"];

    public static async Task<int> RunAsync(string[] words)
    {
        string program = SluiceProgram.Path;
        List<string> settings = [];
        Dictionary<string, int> numbers = new()
        {
            ["--mbit"] = 20, ["--megabytes"] = 120, ["--rounds"] = 2, ["--kilobytes"] = 600, ["--bursts"] = 10,
        };
        foreach (string[] option in words.Where(static word => word != Isolated).Chunk(2))
        {
            if (option is ["--program", var file]) program = Path.GetFullPath(file);
            else if (option is ["--set", var setting]) settings.Add(setting);
            else if (!CampaignOptions.TrySetNumber(numbers, option)) return CampaignOptions.Refuse();
        }
        if (numbers.Any(static number => number.Value < (number.Key == "--mbit" ? 0 : 1))) return CampaignOptions.Refuse();
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess) return CampaignOptions.Refuse("This needs root on Linux.");
        if (!words.Contains(Isolated))
        {
            using Process isolated = Process.Start("unshare", ["--net", Environment.ProcessPath!, "moves", Isolated, .. words]);
            await isolated.WaitForExitAsync();
            return isolated.ExitCode;
        }

        string folder = Directory.CreateTempSubdirectory("sluice-moves-").FullName;
        double factor;
        try
        {
            using var cluster = new ShapedCluster(program, folder, settings);
            using var cleanup = new SignalCleanup(cluster.Dispose);
            factor = await MeasureAsync(cluster, numbers);
        }
        catch (Exception failure)
        {
            Console.WriteLine($"FAILED: {failure}\nlogs: {folder}");
            return 1;
        }
        Directory.Delete(folder, recursive: true);
        Console.WriteLine($"{(factor <= MaxFactor ? "all promises kept" : "FAILED")}: moves multiply the p99 by {factor:F2}");
        return factor <= MaxFactor ? 0 : 1;
    }

    private static async Task<double> MeasureAsync(ShapedCluster cluster, Dictionary<string, int> numbers)
    {
        cluster.Start();
        await using var kafka = new KafkaClient(new ClientConfig { BootstrapServers = ShapedCluster.Bootstrap });
        await kafka.Admin.CreateTopicAsync(TimedProducer.Topic, TimedProducer.Partitions, replicationFactor: 3);
        await using var producer = new TimedProducer(kafka);

        // A build that is not native compiles its code at the first use. So node 4 leads and follows once, and is emptied on free links.
        await producer.FillAsync(numbers["--megabytes"]);
        await PlayAsync("warm-up", Task.Run(() => cluster.Run(Empty)));
        if (numbers["--mbit"] > 0) ShapedCluster.Limit(numbers["--mbit"]);

        await PlayAsync("warm-up", Task.Delay(Quiet / 3));
        List<double> quiet = [.. await PlayAsync("no move", Task.Delay(Quiet))];
        List<double> moving = [];
        for (int round = 1; round <= numbers["--rounds"]; round++)
        {
            bool fills = round % 2 == 1;
            if (fills) await kafka.Admin.AlterConfigAsync(ConfigTarget.Broker(4), [ConfigChange.Reset("cordoned.log.dirs")]);
            string[] command = fills ? ["cluster", "balance", "--yes"] : Empty;
            moving.AddRange(await PlayAsync(fills ? "filling node 4" : "emptying node 4", Task.Run(() => cluster.Run(command))));
            var directories = (await kafka.Admin.DescribeLogDirectoriesAsync([4]))[0].EnsureSuccess();
            if (fills && directories[0].Replicas.Count == 0) throw new InvalidOperationException("Nothing has moved to node 4.");
            quiet.AddRange(await PlayAsync("no move", Task.Delay(Quiet)));
        }
        Console.WriteLine($"p99 without moves {Percentile(quiet, 99):F0} ms, with moves {Percentile(moving, 99):F0} ms");
        return Percentile(moving, 99) / Percentile(quiet, 99);

        async Task<double[]> PlayAsync(string name, Task phase)
        {
            long start = Stopwatch.GetTimestamp();
            double[] latencies = await producer.WriteDuringAsync(phase, numbers["--kilobytes"], numbers["--bursts"]);
            Console.WriteLine(
                $"{name,-16} {Stopwatch.GetElapsedTime(start).TotalSeconds,5:F1} s   p50 {Percentile(latencies, 50),4:F0} ms   "
                + $"p90 {Percentile(latencies, 90),4:F0} ms   p99 {Percentile(latencies, 99),4:F0} ms   max {latencies.Max(),4:F0} ms");
            IEnumerable<int> worst = latencies.Chunk(numbers["--kilobytes"]).Select(static second => (int)second.Max());
            Console.WriteLine($"    slowest of each second: {string.Join(' ', worst)}");
            return latencies;
        }
    }

    private static double Percentile(IReadOnlyCollection<double> values, int percent) =>
        values.Order().ElementAt((int)(values.Count * (long)percent / 100));
}
