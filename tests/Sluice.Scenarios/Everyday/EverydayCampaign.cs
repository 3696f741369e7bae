namespace Sluice.Scenarios.Everyday;

/// <summary>Starts three small nodes and the clients for an <see cref="EverydayRun"/>: <c>./campaign everyday</c>.</summary>
internal static class EverydayCampaign
{
    private const int HeapMiB = 384;

    public static async Task RunAsync(Campaign campaign)
    {
        var layout = new Layout(campaign.Number("--partitions", 3_000, least: 1));
        var options = new EverydayOptions(campaign.Number("--minutes", 30, least: 1), layout, campaign.Seed(), campaign.Port());
        Needs.Linux();
        Needs.Kafka();
        Needs.That(
            new DriveInfo(Path.GetTempPath()).DriveType != DriveType.Ram,
            $"{Path.GetTempPath()} is in memory, so its files can't leave the page cache. Set TMPDIR to a folder on a disk.");
        campaign.Begin();
        var cluster = campaign.Own(new ProcessCluster(campaign.Program, 3, options.Port));
        await using var kafka = new KafkaClient(new ClientConfig { BootstrapServers = cluster.Servers, DefaultApiTimeoutMs = 180_000 });
        await StartAsync(cluster, kafka.Admin, options);
        var restarts = new Restarts(cluster, kafka.Admin);
        await restarts.WaitForBalanceAsync(CancellationToken.None);
        string[] connection = [$"bootstrap.servers={cluster.Servers}"];
        ClientLibrary[] libraries =
            [new JavaLibrary(connection), new LibrdkafkaLibrary(connection, cluster.Nodes[0].Folder), new SluiceLibrary(connection)];
        foreach (ClientLibrary library in libraries) campaign.Own(library);
        var judge = new RecordJudge();
        await using var readers = new Readers(libraries, layout, judge);
        var load = new PacedLoad(libraries, options.Layout, judge, new Random(options.Seed));
        var run = new EverydayRun(cluster, restarts, load, readers, judge, options);
        await run.RunAsync();
        foreach (string line in run.Report) Console.WriteLine(line);
        campaign.Report(judge.Problems);
    }

    /// <summary>Nodes get Kafka's default timeouts, because the short ones of other campaigns need an idle machine.</summary>
    private static async Task StartAsync(ProcessCluster cluster, IAdminClient admin, EverydayOptions options)
    {
        foreach (NodeProcess node in cluster.Nodes)
            (node.HeapMiB, node.OwnSettings) = (HeapMiB, [$"sluice.http.listeners={options.MetricsListener(node.Id)}"]);
        await cluster.StartAsync("broker.session.timeout.ms=9000", "broker.heartbeat.interval.ms=2000", "replica.lag.time.max.ms=30000");
        for (int topic = 0; topic < options.Layout.Topics; topic++)
            await admin.EnsureTopicAsync($"{Layout.Prefix}{topic}", options.Layout.SizeOf(topic));
    }
}
