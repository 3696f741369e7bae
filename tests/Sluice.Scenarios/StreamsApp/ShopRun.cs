using System.Diagnostics;
using Sluice.StreamsInstance;

namespace Sluice.Scenarios.StreamsApp;

/// <summary>One fault follows the other. After each, all instances must work again, and new orders must get their results.</summary>
internal sealed class ShopRun(ProcessCluster cluster, Instance[] instances, int seed, int standbys)
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly Random _random = new(seed);
    private readonly Ledger _ledger = new();
    private Task[] _clients = [];
    private Report[] _reports = [];

    public async Task RunAsync(int faults, int nodeFaults)
    {
        await using KafkaClient kafka = cluster.Connect();
        using CancellationTokenSource stopWriting = new(), stopReading = new();
        var traffic = new Traffic(kafka, _ledger, new Random(seed));
        await traffic.PrepareAsync();
        Task writing = traffic.WriteAsync(stopWriting.Token), reading = traffic.ReadAsync(stopReading.Token);
        _clients = [writing, reading];
        await HealAsync();
        await DisturbAsync(faults, nodeFaults);

        await stopWriting.CancelAsync();
        await writing;
        await WaitAsync("all orders are counted", instances, () => _ledger.Done == _ledger.Count);
        await traffic.CloseWindowsAsync();
        await WaitAsync("all results are there", instances, () => _ledger.Missing.Length == 0);
        await WaitAsync("no order waits for a timer", instances, () => IsShared() && _reports.All(static one => one.Waiting == 0));
        int copies = Traffic.Partitions * Math.Min(standbys, instances.Length - 1);
        await WaitAsync("all standbys exist", instances, () => IsShared() && _reports.Sum(static one => one.Standbys) >= copies);
        foreach (Instance instance in instances) instance.StopCleanly();
        await stopReading.CancelAsync();
        await reading.WaitAsync(Patience);
        Console.WriteLine($"{faults} faults, {_ledger.Close(_reports)}, {instances.Sum(static one => one.Rebuilds)} stores rebuilt");
    }

    /// <summary>Each kind of fault comes once before any comes again.</summary>
    private async Task DisturbAsync(int faults, int nodeFaults)
    {
        int[] kinds = [.. Enumerable.Range(0, ListFaults(instances[0], cluster.Nodes[0]).Length)];
        for (int i = 0, done = 0; done < faults; i++)
        {
            if (i % kinds.Length == 0) _random.Shuffle(kinds);
            var (name, cause) = ListFaults(instances[_random.Next(3)], cluster.Nodes[_random.Next(3)])[kinds[i % kinds.Length]];
            if (name.StartsWith("node", StringComparison.Ordinal) && --nodeFaults < 0) continue;
            await Task.Delay(_random.Next(600));
            Console.Write($"{DateTime.Now:HH:mm:ss.fff} {++done}: {name}");
            var watch = Stopwatch.StartNew();
            await cause();
            await HealAsync();
            Console.WriteLine($"; {_ledger.Done} orders are done {watch.Elapsed.TotalSeconds:0.0} s later");
        }
    }

    private (string Name, Func<Task> Cause)[] ListFaults(Instance instance, NodeProcess node)
    {
        var harm = new Random(_random.Next()); // The number of files must not change the later faults of a seed.
        Instance[] others = [.. instances.Except([instance])];
        return
        [
            ($"{instance.Name} is killed", Do(instance.Kill)),
            ($"{instance.Name} is killed, and the others take over", Outlast(others, instance.Kill)),
            ($"{instance.Name} stops, and the others take over", Outlast(others, instance.StopCleanly)),
            ($"{instance.Name} is paused until the others have taken over", Outlast(others, instance.Pause, instance.Continue)),
            ($"{instance.Name} is paused until the others have taken over", Outlast(others, instance.Pause, instance.Continue)),
            ($"{instance.Name} is killed, and loses its state", Do(instance.Kill, instance.LoseState)),
            ($"{instance.Name} is killed, and its state is corrupted", Do(instance.Kill, () => instance.CorruptState(harm))),
            ($"{instance.Name} stops, and its state is corrupted", Do(instance.StopCleanly, () => instance.CorruptState(harm))),
            ("all instances are killed, and two lose their state", Do(KillInstances, others[0].LoseState, others[1].LoseState)),
            ($"node {node.Id} is killed, and the others take over", Outlast(instances, node.Kill)),
            ($"node {node.Id} stops", Do(() => node.Stop())),
            ($"node {node.Id} is paused beyond its session", Do(node.Pause, static () => Thread.Sleep(4_000))),
            ($"node {node.Id} and {instance.Name} are killed", Do(node.Kill, instance.Kill)),
        ];
    }

    private static Func<Task> Do(params Action[] steps) => () => Task.Run(() => Array.ForEach(steps, static step => step()));

    private Func<Task> Outlast(Instance[] survivors, Action begin, Action? end = null) => async () =>
    {
        begin();
        await WaitForProgressAsync(survivors);
        end?.Invoke();
    };

    private void KillInstances() => Array.ForEach(instances, static instance => instance.Kill());

    private async Task HealAsync()
    {
        cluster.ThrowIfFailed();
        foreach (Instance instance in instances)
        {
            instance.ThrowIfFailed();
            if (!instance.IsRunning) instance.Start();
        }
        await cluster.HealAsync();
        await WaitForProgressAsync(instances);
    }

    private Task WaitForProgressAsync(Instance[] running)
    {
        int wanted = _ledger.Count + 20;
        return WaitAsync("the instances share the work, and new orders get results", running, () => _ledger.Done >= wanted && IsShared());
    }

    private bool IsShared() => _reports.All(static report => report.Partitions.Length > 0)
        && _reports.SelectMany(static report => report.Partitions).Order().SequenceEqual(Enumerable.Range(0, Traffic.Partitions));

    /// <summary>Queries the instances all the while, because a query is most likely to be wrong while tasks abort and move.</summary>
    private async Task WaitAsync(string what, Instance[] running, Func<bool> condition)
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Patience; await Task.Delay(250))
        {
            await Task.WhenAll(_clients.Where(static client => client.IsCompleted));
            cluster.ThrowIfFailed();
            _reports = await Task.WhenAll(running.Select(static instance => instance.QueryAsync()));
            Array.ForEach(_reports, _ledger.OnReport);
            if (condition()) return;
        }
        throw new TimeoutException($"After {Patience}, it is not true that {what}. {_ledger.Done} of {_ledger.Count} orders are done. "
            + $"Partitions: {string.Join(" | ", _reports.Select(static report => string.Join(',', report.Partitions)))}. "
            + $"Missing results: {string.Join(", ", _ledger.Missing.Take(10))}.");
    }
}
