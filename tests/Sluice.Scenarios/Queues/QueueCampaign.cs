namespace Sluice.Scenarios.Queues;

/// <summary>Starts the nodes for a <see cref="QueueRun"/>: <c>./campaign queue</c>.</summary>
internal static class QueueCampaign
{
    public static async Task<int> RunAsync(string[] words)
    {
        string program = SluiceProgram.Path;
        Dictionary<string, int> numbers =
            new() { ["--faults"] = 30, ["--seed"] = Random.Shared.Next(1_000_000), ["--nodes"] = 3, ["--port"] = ProcessCluster.FirstPort };
        foreach (string[] option in words.Chunk(2))
        {
            if (option is ["--program", var file]) program = file == "kafka" ? ApacheKafka.Launcher : Path.GetFullPath(file);
            else if (!CampaignOptions.TrySetNumber(numbers, option)) return CampaignOptions.Refuse();
        }
        if (program == ApacheKafka.Launcher && ApacheKafka.Missing is { } missing) return CampaignOptions.Refuse(missing);
        Console.WriteLine($"repeat: ./campaign queue {CampaignOptions.Format(numbers)} --program {program}");
        using var cluster = new ProcessCluster(program, numbers["--nodes"], numbers["--port"]);
        bool hasLetters = program != ApacheKafka.Launcher; // Kafka drops them in these faults.
        string[] problems = await PlayAsync(cluster, numbers["--seed"], numbers["--faults"], hasLetters);
        foreach (string problem in problems.Take(Program.MostProblems)) Console.WriteLine($"    {problem}");
        Console.WriteLine(
            problems.Length == 0 ? "all promises kept" : $"FAILED {problems.Length} times\nlogs: {string.Join(' ', cluster.KeepFiles())}");
        return problems.Length == 0 ? 0 : 1;
    }

    private static async Task<string[]> PlayAsync(ProcessCluster cluster, int seed, int faults, bool hasLetters)
    {
        using var run = new QueueRun(cluster, new Random(seed), hasLetters);
        using var cleanup = new SignalCleanup(run.Dispose, cluster.Kill);
        int count = cluster.Nodes.Count;
        try
        {
            // With one partition each, the leaders of the internal topics are the coordinators.
            await cluster.StartAsync(
                "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1", "auto.leader.rebalance.enable=false",
                $"share.coordinator.state.topic.replication.factor={count}", $"share.coordinator.state.topic.min.isr={(count + 1) / 2}",
                "share.coordinator.state.topic.prune.interval.ms=5000", $"group.share.delivery.count.limit={Worker.DeliveryLimit}",
                "group.share.min.record.lock.duration.ms=1000", $"group.share.record.lock.duration.ms={Worker.LockMs}",
                "group.share.min.session.timeout.ms=1000", "group.share.session.timeout.ms=5000",
                "group.share.min.heartbeat.interval.ms=100", "group.share.heartbeat.interval.ms=500");
            return await run.RunAsync(faults);
        }
        catch (Exception failure)
        {
            return [failure.ToString()];
        }
    }
}
