using System.Diagnostics;
using Sluice.TestKit.Histories;

namespace Sluice.Scenarios;

/// <summary>Plays scenarios with Sluice's client against Sluice and Apache Kafka: <c>./campaign client</c>.</summary>
internal static class ClientCampaign
{
    public static async Task RunAsync(Campaign campaign)
    {
        (int seed, string wanted) = (campaign.Seed(), campaign.Text("--only") ?? "");
        string[] targets = campaign.Choices("--on", ["sluice1", "sluice3", "kafka1", "kafka3"]);
        Scenario[] scenarios = [.. Scenario.All.Where(one => one.Name.Contains(wanted, StringComparison.OrdinalIgnoreCase))];
        if (scenarios.Length == 0) throw campaign.Wrong($"No scenario has \"{wanted}\" in its name");
        campaign.Begin();
        Dictionary<(string Scenario, string Cluster), string> results = [];
        foreach (string name in targets) await campaign.PlayAsync(() => PlayAllAsync(campaign, scenarios, name, seed, results));
        Console.WriteLine($"\n{"",-72}{string.Concat(targets.Select(static name => $"{name,-9}"))}");
        foreach (Scenario scenario in scenarios)
        {
            IEnumerable<string> cells = targets.Select(name => $"{results.GetValueOrDefault((scenario.Name, name), "–"),-9}");
            Console.WriteLine($"{scenario.Name,-72}{string.Concat(cells)}");
        }
    }

    /// <summary>Plays scenarios one after the other on the same cluster.</summary>
    private static async Task PlayAllAsync(
        Campaign campaign, Scenario[] scenarios, string name, int seed, Dictionary<(string Scenario, string Cluster), string> results)
    {
        bool isApache = name.StartsWith("kafka", StringComparison.Ordinal);
        if (isApache && ApacheKafka.Missing is { } missing)
        {
            Console.WriteLine($"{name} is left out: {missing}");
            return;
        }
        int count = name[^1] - '0';
        var cluster = campaign.Own(new ProcessCluster(isApache ? ApacheKafka.Program : campaign.Program, count, ProcessCluster.FirstPort));
        await cluster.StartAsync();
        foreach (Scenario scenario in scenarios.Where(one => one.LeastNodes <= count))
        {
            long start = Stopwatch.GetTimestamp();
            IReadOnlyList<string> problems = await PlayAsync(scenario, cluster, seed);
            string time = $"{Stopwatch.GetElapsedTime(start).TotalSeconds:0} s";
            results[(scenario.Name, name)] = problems.Count > 0 ? "FAILED" : time;
            Console.WriteLine($"{name}: {scenario.Name}: {(problems.Count > 0 ? "FAILED" : "all promises kept")} ({time})");
            campaign.Report(problems);
            if (problems.Count > 0) Console.WriteLine($"repeat: ./campaign client --seed {seed} --on {name} --only \"{scenario.Name}\"");
        }
    }

    /// <summary>Plays a scenario, and returns what is wrong.</summary>
    public static async Task<IReadOnlyList<string>> PlayAsync(Scenario scenario, ProcessCluster cluster, int seed)
    {
        int number = Array.IndexOf(Scenario.All, scenario);
        string topic = $"scenario-{number + 1}";
        await cluster.Admin.CreateTopicAsync(topic, ScenarioRun.PartitionCount);
        using var limit = new CancellationTokenSource(scenario.Limit);
        await using var run = new ScenarioRun(cluster, topic, seed + number, limit.Token);
        try
        {
            await scenario.Play(run);
            return await run.FinishAsync();
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            HistoryEntry[] history = run.History.Read();
            string[] counts = [.. history.CountBy(static entry => entry.Kind).Select(static one => $"{one.Key} {one.Value}")];
            return [$"it was not over after {scenario.Limit}: {string.Join(", ", counts)}", .. HistoryChecker.FindFailures(history)];
        }
        catch (Exception failure) when (failure is KafkaException or InvalidOperationException)
        {
            return [failure.ToString()];
        }
        finally
        {
            await cluster.HealAsync(); // clients can't end well without brokers
        }
    }
}
