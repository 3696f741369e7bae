using System.Diagnostics;
using static Sluice.Scenarios.Outages.OutageResult;

namespace Sluice.Scenarios.Outages;

/// <summary>
/// Watches a cluster in which no node is sick, and which must demote none: traffic is skewed, nodes restart one after the other, the links
/// are long, nobody reaches the external listeners, and the processors may be overloaded.
/// <para>One broker gets 2 MB/s more than the others, and a round trip between nodes takes 40 ms.</para>
/// </summary>
internal sealed class HealthyRun(OutageCluster cluster)
{
    private const string HotTopic = "hot";
    private const int HotRecordBytes = 100_000;
    private const int HotPauseMs = 50;
    private const int BusyLoopsPerProcessor = 4;

    private static readonly TimeSpan BetweenRestarts = TimeSpan.FromSeconds(20);

    private readonly List<string> _problems = [];
    private volatile string _phase = "before the first restart";
    private int _restarts;

    public async Task<OutageResult> PlayAsync(IReadOnlyList<ClientLibrary> libraries)
    {
        IReadOnlyList<int>[] replicas = (await Cast.ChooseAsync(cluster, round: 0)).PlaceReplicas();
        using var load = new Load(cluster, libraries, "healthy", recordBytes: 0);
        await load.StartAsync(replicas);
        foreach (Waits client in load.Clients) client.ForgetEnded();

        using var end = new CancellationTokenSource(cluster.Options.HealthyLength);
        using var restartsEnded = new CancellationTokenSource();
        if (cluster.Options.IsOverloaded) Overload(end.Token);
        Task watching = WatchAsync(restartsEnded.Token), skewing = SkewAsync(replicas[0][0], end.Token);
        await RestartInTurnAsync(end.Token);
        await restartsEnded.CancelAsync();
        await Task.WhenAll(watching, skewing);
        await load.WaitUntilFluentAsync();

        List<(string, string)> cells = [("Restarts", $"{_restarts}"), ("Demotions", $"{_problems.Count}")];
        cells.AddRange(load.Columns.Select(static column =>
            (column.Title, string.Join(" / ", column.Clients.Select(static client => Seconds(client.Longest))))));
        _problems.AddRange(from client in load.Clients from reason in client.Failures.Take(1) select $"{client.Client} failed: {reason}");
        return new OutageResult(cells, [.. _problems, .. (await load.VerifyAsync(replacedAt: null)).Problems]);
    }

    private static void Overload(CancellationToken end)
    {
        for (int loop = 0; loop < BusyLoopsPerProcessor * Environment.ProcessorCount; loop++)
        {
            new Thread(() =>
            {
                while (!end.IsCancellationRequested) Thread.SpinWait(10_000);
            })
            { IsBackground = true }.Start();
        }
    }

    private static async Task<bool> PauseAsync(TimeSpan time, CancellationToken end)
    {
        await Task.Delay(time, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !end.IsCancellationRequested;
    }

    private async Task RestartInTurnAsync(CancellationToken end)
    {
        for (; await PauseAsync(BetweenRestarts, end); _restarts++)
        {
            NamespaceNode node = cluster.All[_restarts % cluster.All.Count];
            long start = Stopwatch.GetTimestamp();
            _phase = $"while {node.Name} restarted";
            await node.StopAsync(CancellationToken.None).WaitAsync(SluiceProgram.Patience, CancellationToken.None);
            node.Start();
            if (!node.IsApache) await Task.Run(node.WaitUntilReady, CancellationToken.None);
            await cluster.RestoreAsync();
            await cluster.WaitUntilAsync("leaders are elected", async () => await cluster.Admin.ElectLeadersAsync() is not null);
            _phase = $"after the restart of {node.Name}";
            Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {node.Name} has restarted in {Seconds(Stopwatch.GetElapsedTime(start))} s");
        }
    }

    /// <summary>A demotion lasts for the hold-down time, which is far longer than the time between two questions.</summary>
    private async Task WatchAsync(CancellationToken end)
    {
        string? before = null, demoted = null;
        for (; await PauseAsync(TimeSpan.FromSeconds(2), end); before = demoted)
        {
            await cluster.WaitUntilAsync("the settings are read", async () =>
            {
                demoted = await cluster.ReadDemotedAsync();
                return true;
            });
            if (demoted is null || demoted == before) continue;
            _problems.Add($"node {demoted} was demoted at {DateTime.UtcNow:HH:mm:ss}, {_phase}");
            Console.WriteLine(_problems[^1]);
        }
    }

    /// <summary>Writes 2 MB a second to a partition that only one broker has.</summary>
    private async Task SkewAsync(int broker, CancellationToken end)
    {
        var settings = new Dictionary<string, string>
        {
            ["min.insync.replicas"] = "1", ["segment.bytes"] = "16777216", ["retention.bytes"] = "67108864", ["file.delete.delay.ms"] = "0",
        };
        (await cluster.Admin.CreateTopicsAsync([new(HotTopic) { Replicas = [[broker]], Configs = settings }], cancellationToken: end))[0]
            .EnsureSuccess();
        await using KafkaClient kafka = cluster.ConnectWith("client.id=hot-producer");
        await using IProducer<Null, byte[]> producer = kafka.CreateProducer<Null, byte[]>();
        byte[] value = new byte[HotRecordBytes];
        Random.Shared.NextBytes(value);
        while (await PauseAsync(TimeSpan.FromMilliseconds(HotPauseMs), end))
            producer.TryEnqueue(new ProducerRecord<Null, byte[]>(HotTopic, null, value));
    }
}
