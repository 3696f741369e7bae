using System.Diagnostics;
using System.Globalization;
using Sluice.Scenarios.Capacity;
using Sluice.Scenarios.Damage;
using Sluice.Scenarios.Everyday;
using Sluice.Scenarios.ExactlyOnce;
using Sluice.Scenarios.Growth;
using Sluice.Scenarios.Migration;
using Sluice.Scenarios.Mirroring;
using Sluice.Scenarios.Moves;
using Sluice.Scenarios.Outages;
using Sluice.Scenarios.Power;
using Sluice.Scenarios.Queues;
using Sluice.Scenarios.Scale;
using Sluice.Scenarios.Tiering;
using Sluice.TestKit.Histories;

namespace Sluice.Scenarios;

/// <summary>Plays scenarios with Sluice's client against Sluice and Apache Kafka: <c>./campaign client</c>.</summary>
internal static class Program
{
    public const int MostProblems = 10;

    private const string Failed = "FAILED";

    private static readonly string[] Targets = ["sluice1", "sluice3", "kafka1", "kafka3"];

    private static Task<int> Main(string[] words) => words switch
    {
        ["exactly-once", .. var options] => PipelineCampaign.RunAsync(options),
        ["chaos", .. var options] => Task.FromResult(Chaos.ChaosCampaign.Run(options)),
        ["streams-app", .. var options] => StreamsApp.ShopCampaign.RunAsync(options),
        ["power", .. var options] => PowerCampaign.RunAsync(options),
        ["uploads", .. var options] => UploadCampaign.RunAsync(options),
        ["damage", .. var options] => DamageCampaign.RunAsync(options),
        [("grow" or "years") and var kind, .. var options] => GrowCampaign.RunAsync(kind, options),
        ["outages", .. var options] => OutageCampaign.RunAsync(options),
        ["moves", .. var options] => MoveCampaign.RunAsync(options),
        ["queue", .. var options] => QueueCampaign.RunAsync(options),
        ["mirror", .. var options] => MirrorCampaign.RunAsync(options),
        ["migrate", .. var options] => MigrationCampaign.RunAsync(options),
        ["everyday", .. var options] => EverydayCampaign.RunAsync(options),
        ["capacity", .. var options] => Task.FromResult(CapacityCampaign.Run(options)),
        ["scale", .. var options] => Task.FromResult(ScaleCampaign.Run(options)),
        ["Worker", var servers, var mode] => Worker.RunAsync(servers, Enum.Parse<ShareAcquireMode>(mode)),
        ["upgrade", var previous] => new RollingUpgrade(Path.GetFullPath(previous)).RunAsync(),
        ["Copier", var servers, var stage, var id] => SluiceCopier.RunAsync(servers, int.Parse(stage, CultureInfo.InvariantCulture), id),
        _ => PlayScenariosAsync(words),
    };

    private static async Task<int> PlayScenariosAsync(string[] words)
    {
        int seed = Random.Shared.Next(1_000_000);
        string[] targets = Targets;
        string wanted = "";
        for (int i = 0; i < words.Length; i += 2)
        {
            string value = i + 1 < words.Length ? words[i + 1] : "";
            if (words[i] == "--seed" && int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int number)) seed = number;
            else if (words[i] == "--on" && Targets.Contains(value)) targets = [value];
            else if (words[i] == "--only" && value.Length > 0) wanted = value;
            else return Explain();
        }
        Scenario[] scenarios = [.. Scenario.All.Where(one => one.Name.Contains(wanted, StringComparison.OrdinalIgnoreCase))];
        if (scenarios.Length == 0) return Explain();
        Dictionary<(string Scenario, string Cluster), string> results = [];
        foreach (string name in targets)
        {
            try
            {
                await PlayAllAsync(scenarios, name, seed, results);
            }
            catch (Exception failure)
            {
                Console.WriteLine($"{name}: the other scenarios are left out, because the cluster doesn't work: {failure}");
                results[("", name)] = Failed;
            }
        }
        Console.WriteLine($"\n{"",-72}{string.Concat(targets.Select(static name => $"{name,-9}"))}");
        foreach (Scenario scenario in scenarios)
        {
            IEnumerable<string> cells = targets.Select(name => $"{results.GetValueOrDefault((scenario.Name, name), "–"),-9}");
            Console.WriteLine($"{scenario.Name,-72}{string.Concat(cells)}");
        }
        return results.ContainsValue(Failed) ? 1 : 0;
    }

    private static int Explain()
    {
        Console.Error.WriteLine($"usage: ./campaign client [--seed S] [--on {string.Join('|', Targets)}] [--only \"PART OF A NAME\"]");
        return 2;
    }

    /// <summary>Plays scenarios one after the other on the same cluster.</summary>
    private static async Task PlayAllAsync(
        Scenario[] scenarios, string name, int seed, Dictionary<(string Scenario, string Cluster), string> results)
    {
        bool isApache = name.StartsWith("kafka", StringComparison.Ordinal);
        if (isApache && ApacheKafka.Missing is { } missing)
        {
            Console.WriteLine($"{name} is left out: {missing}");
            return;
        }
        int count = name[^1] - '0';
        using var cluster = new ProcessCluster(isApache ? ApacheKafka.Program : SluiceProgram.Path, count, ProcessCluster.FirstPort);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => cluster.Kill();
        await cluster.StartAsync();
        foreach (Scenario scenario in scenarios.Where(one => one.LeastNodes <= count))
        {
            long start = Stopwatch.GetTimestamp();
            IReadOnlyList<string> problems = await PlayAsync(scenario, cluster, seed);
            string time = $"{Stopwatch.GetElapsedTime(start).TotalSeconds:0} s";
            results[(scenario.Name, name)] = problems.Count > 0 ? Failed : time;
            Console.WriteLine($"{name}: {scenario.Name}: {(problems.Count > 0 ? Failed : "all promises kept")} ({time})");
            if (problems.Count == 0) continue;
            foreach (string problem in problems.Take(MostProblems)) Console.WriteLine($"    {problem}");
            if (problems.Count > MostProblems) Console.WriteLine($"    and {problems.Count - MostProblems} more problems");
            Console.WriteLine($"    repeat: ./campaign client --seed {seed} --on {name} --only \"{scenario.Name}\"");
            Console.WriteLine($"    logs: {string.Join(' ', cluster.KeepFiles())}");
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
