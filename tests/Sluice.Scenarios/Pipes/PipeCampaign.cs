namespace Sluice.Scenarios.Pipes;

/// <summary>Starts the nodes and the databases for a <see cref="PipeRun"/>: <c>./campaign pipes</c>.</summary>
internal static class PipeCampaign
{
    public static async Task RunAsync(Campaign campaign)
    {
        (int faults, int count) = (campaign.Number("--faults", 40), campaign.Number("--nodes", 3, least: 1, most: 3));
        (int seed, int port, bool isApache) = (campaign.Seed(), campaign.Port(), campaign.Flag("--kafka"));
        string? release = campaign.Text("--postgres"); // The script has installed this release.
        Needs.Linux("python");
        Needs.That(PostgresServer.Missing is null, PostgresServer.Missing);
        if (isApache) Needs.Kafka();
        campaign.Begin();

        var cluster = campaign.Own(new ProcessCluster(isApache ? ApacheKafka.Launcher : campaign.Program, count, port));
        await cluster.StartAsync();
        PostgresServer source = await StartDatabaseAsync(port + 1, "wal_level=logical", "max_slot_wal_keep_size=10GB");
        PostgresServer target = await StartDatabaseAsync(port + 2);
        string version = source.Query("SHOW server_version");
        Console.WriteLine($"PostgreSQL {version}");
        if (!version.StartsWith(release ?? "", StringComparison.Ordinal)) throw campaign.Wrong($"PostgreSQL {release} is not installed");

        // The folder lies within a node's, so that the pipes' logs and the lake stay after a failure.
        string folder = Directory.CreateDirectory(Path.Combine(cluster.Nodes[0].Folder, "pipes")).FullName;
        var rig = campaign.Own(new PipeRig(campaign.Program, cluster, source, target, folder));
        await new PipeRun(rig, new Random(seed)).RunAsync(faults, campaign);

        async Task<PostgresServer> StartDatabaseAsync(int databasePort, params string[] settings)
        {
            PostgresServer server = await PostgresServer.CreateAsync(databasePort, flushes: false, settings);
            campaign.Defer(() => server.DisposeAsync().AsTask().GetAwaiter().GetResult());
            return server;
        }
    }
}
