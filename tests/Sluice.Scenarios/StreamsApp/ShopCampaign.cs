namespace Sluice.Scenarios.StreamsApp;

/// <summary>Sets up three nodes and three instances for a <see cref="ShopRun"/>: <c>./campaign streams-app</c>.</summary>
internal static class ShopCampaign
{
    public static async Task<int> RunAsync(string[] words)
    {
        string program = SluiceProgram.Path, instance = Path.Combine(AppContext.BaseDirectory, "Sluice.StreamsInstance"), store = "mixed";
        Dictionary<string, int> numbers = new()
        {
            ["--faults"] = 100, ["--seed"] = Random.Shared.Next(1_000_000), ["--standbys"] = 1, ["--session-timeout"] = 2_000,
            ["--port"] = ProcessCluster.FirstPort, ["--commit-interval"] = 200, ["--node-faults"] = 1_000_000,
            ["--concurrency"] = 16, ["--parallelism"] = 2,
        };
        foreach (string[] option in words.Chunk(2))
        {
            if (option is ["--program", var file]) program = file == "kafka" ? ApacheKafka.Launcher : Path.GetFullPath(file);
            else if (option is ["--instance", _]) instance = Path.GetFullPath(option[1]);
            else if (option is ["--store", "memory" or "sqlite" or "mixed"]) store = option[1];
            else if (!CampaignOptions.TrySetNumber(numbers, option)) return CampaignOptions.Refuse();
        }
        if (program == ApacheKafka.Launcher && ApacheKafka.Missing is { } missing) return CampaignOptions.Refuse(missing);
        Console.WriteLine(
            $"repeat: ./campaign streams-app {CampaignOptions.Format(numbers)} --store {store} --program {program} --instance {instance}");

        using var cluster = new ProcessCluster(program, 3, numbers["--port"]);
        using var cleanup = new SignalCleanup(cluster.Kill);
        string[] stores = store == "mixed" ? ["memory", "sqlite", numbers["--seed"] % 2 == 0 ? "memory" : "sqlite"] : [store, store, store];
        string[] settings = ListSettings(cluster.Servers, numbers);
        Instance[] instances = [.. cluster.Nodes.Zip(stores, (node, kind) => new Instance(node, instance, kind, settings))];
        try
        {
            await cluster.StartAsync("auto.leader.rebalance.enable=true", "leader.imbalance.check.interval.seconds=5");
            await new ShopRun(cluster, instances, numbers["--seed"], numbers["--standbys"])
                .RunAsync(numbers["--faults"], numbers["--node-faults"]);
            Console.WriteLine("all sums are exact");
            return 0;
        }
        catch (Exception failure)
        {
            Console.WriteLine($"\nFAILED: {failure}\nlogs: {string.Join(' ', cluster.KeepFiles())}, and instance.txt beside them");
            return 1;
        }
        finally
        {
            foreach (Instance one in instances) one.Dispose();
        }
    }

    /// <summary>The timeouts are short, because most faults last as long as one of them.</summary>
    private static string[] ListSettings(string servers, Dictionary<string, int> numbers)
    {
        (int sessionMs, int commitMs, int standbys) = (numbers["--session-timeout"], numbers["--commit-interval"], numbers["--standbys"]);
        string[] own =
        [
            $"Standbys={standbys}", $"CommitInterval={commitMs}ms", $"Consumer:SessionTimeoutMs={sessionMs}",
            "Consumer:HeartbeatIntervalMs=200", $"Producer:TransactionTimeoutMs={sessionMs + 1_000}",
            $"Concurrency={numbers["--concurrency"]}", $"Parallelism={numbers["--parallelism"]}", "Retry:InPlaceBackoff=20ms",
        ];
        return [$"--ConnectionStrings:kafka={servers}", .. own.Select(static setting => $"--Kafka:Streams:shop:{setting}")];
    }
}
