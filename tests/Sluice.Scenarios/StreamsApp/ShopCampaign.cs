namespace Sluice.Scenarios.StreamsApp;

/// <summary>Sets up three nodes and three instances for a <see cref="ShopRun"/>: <c>./campaign streams-app</c>.</summary>
internal static class ShopCampaign
{
    public static async Task RunAsync(Campaign campaign)
    {
        string instance = campaign.File("--instance", Path.Combine(AppContext.BaseDirectory, "Sluice.StreamsInstance"));
        string store = campaign.Choice("--store", "mixed", "memory", "sqlite");
        (int faults, int nodeFaults) = (campaign.Number("--faults", 100), campaign.Number("--node-faults", int.MaxValue));
        (int standbys, int seed, int port) = (campaign.Number("--standbys", 1), campaign.Seed(), campaign.Port());
        string[] own = [.. ReadSettings(campaign, standbys).Select(static setting => $"--Kafka:Streams:shop:{setting}")];
        campaign.Begin();

        var cluster = campaign.Own(new ProcessCluster(campaign.Program, 3, port));
        string[] stores = store == "mixed" ? ["memory", "sqlite", seed % 2 == 0 ? "memory" : "sqlite"] : [store, store, store];
        string[] settings = [$"--ConnectionStrings:kafka={cluster.Servers}", .. own];
        Instance[] instances = [.. cluster.Nodes.Zip(stores, (node, kind) => campaign.Own(new Instance(node, instance, kind, settings)))];
        await cluster.StartAsync("auto.leader.rebalance.enable=true", "leader.imbalance.check.interval.seconds=5");
        await new ShopRun(cluster, instances, seed, standbys).RunAsync(faults, nodeFaults);
    }

    /// <summary>The timeouts are short, because most faults last as long as one of them.</summary>
    private static string[] ReadSettings(Campaign campaign, int standbys)
    {
        (int sessionMs, int commitMs) = (campaign.Number("--session-timeout", 2_000), campaign.Number("--commit-interval", 200));
        return
        [
            $"Standbys={standbys}", $"CommitInterval={commitMs}ms", $"Consumer:SessionTimeoutMs={sessionMs}",
            "Consumer:HeartbeatIntervalMs=200", $"Producer:TransactionTimeoutMs={sessionMs + 1_000}", "Retry:InPlaceBackoff=20ms",
            $"Concurrency={campaign.Number("--concurrency", 16)}", $"Parallelism={campaign.Number("--parallelism", 2)}",
        ];
    }
}
