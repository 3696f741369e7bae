using System.Diagnostics;
using System.Globalization;

namespace Sluice.Scenarios.ExactlyOnce;

/// <summary>
/// Sends numbered records through two stages of copiers. They are written in portions, and each portion meets one fault, just after a
/// copier has said that it has a transaction open. So the number of faults doesn't depend on the speed of the machine.
/// </summary>
internal sealed class PipelineRun(ProcessCluster cluster, ClientProcesses clients, int records, int seed)
{
    public const int RecordsPerFault = 10_000;
    public const int Partitions = 6;

    private const int Stages = 2;
    private const int CopiersPerStage = 2;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly Random _random = new(seed);
    private readonly List<Copier> _copiers = [];
    private volatile Action<Copier>? _onOpen;
    private volatile int _arrived;
    private Process? _reader;

    /// <summary><c>./campaign exactly-once</c></summary>
    public static async Task RunAsync(Campaign campaign)
    {
        (int records, int seed, int port) = (campaign.Number("--records", 500_000, RecordsPerFault), campaign.Seed(), campaign.Port());
        int version = campaign.Number("--transaction-version", 2, least: 1, most: 2);
        string copiers = campaign.Choice("--copiers", "mixed", "java", "sluice");
        Needs.Kafka();
        campaign.Begin();
        var cluster = campaign.Own(new ProcessCluster(campaign.Program, 3, port) { Patience = Patience });
        await cluster.StartAsync("log.segment.bytes=1048576");
        Dictionary<string, short> older = new() { ["transaction.version"] = 1 };
        if (version == 1) await cluster.Admin.UpdateFeaturesAsync(older, FeatureChange.SafeDowngrade);
        await new PipelineRun(cluster, campaign.Own(new ClientProcesses("ExactlyOnce")), records, seed).RunAsync(copiers);
    }

    private async Task RunAsync(string copiers)
    {
        for (int stage = 0; stage <= Stages; stage++) await cluster.Admin.CreateTopicAsync($"records-{stage}", Partitions);
        for (int i = 0; i < Stages * CopiersPerStage; i++)
        {
            bool isJava = copiers == "mixed" ? i % 2 == 0 : copiers == "java";
            _copiers.Add(new Copier(1 + (i / CopiersPerStage), isJava, $"{(isJava ? "java" : "sluice")}-{i}"));
        }
        _reader = clients.Start(
            "reader", true, ["Audit", cluster.Servers], line => _arrived = int.Parse(line, CultureInfo.InvariantCulture));

        PipelineFault[] kinds = Enum.GetValues<PipelineFault>();
        PipelineFault[] faults = [.. Enumerable.Range(0, records / RecordsPerFault).Select(i => kinds[i % kinds.Length])];
        _random.Shuffle(faults);
        await WriteAndDisturbAsync(faults);
        Console.WriteLine(string.Join(", ", faults.Order().CountBy(static fault => fault).Select(static one => $"{one.Value} {one.Key}")));

        clients.Kill();
        Process audit = clients.Start("audit", true, ["Audit", cluster.Servers, $"{records}"], Console.WriteLine);
        await audit.WaitForExitAsync().WaitAsync(5 * Patience);
        if (audit.ExitCode != 0) throw new InvalidOperationException("The audit has failed.");
    }

    private static async Task WriteAsync(IProducer<string, string> producer, int from, int to) =>
        await producer.ProduceAllAsync(Enumerable.Range(from, to - from).Select(static number =>
            new ProducerRecord<string, string>("records-0", $"{number}", $"{number}") { Partition = number % Partitions }));

    private async Task WriteAndDisturbAsync(PipelineFault[] faults)
    {
        await using KafkaClient kafka = cluster.Connect();
        await using IProducer<string, string> producer = kafka.CreateProducer<string, string>();

        // There are no coordinators to aim at before the first records have passed.
        int written = RecordsPerFault / 10;
        await WriteAsync(producer, 0, written);
        await WaitAsync("the first records have arrived", () => _arrived == written);
        for (int i = 0; i < faults.Length; i++)
        {
            int stage = 1 + _random.Next(Stages), end = (int)((long)records * (i + 1) / faults.Length);
            Func<Copier, int>? findNode = await AimAsync(faults[i], stage);
            Task<Copier> opened = WatchForTransaction(stage);
            Task writing = WriteAsync(producer, written, end);
            await WaitAsync($"stage {stage} has a transaction open", () => opened.IsCompleted, opened);
            Copier copier = await opened;
            await Task.Delay(_random.Next(2) * _random.Next(20)); // reaches the later steps of the transaction too
            string victim = findNode is null ? copier.TransactionalId : $"node {findNode(copier)}";
            Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {_arrived} of {end} have arrived: {faults[i]}, stage {stage}, {victim}");
            await (findNode is null ? DisturbAsync(copier, faults[i]) : KillAsync(cluster.Nodes[findNode(copier) - 1]));
            await writing;

            // The next fault may come before the pipeline has recovered from this one.
            await WaitAsync($"more than {written} records have arrived", () => _arrived > written);
            written = end;
        }
        await WaitAsync("all records have arrived", () => _arrived == written);
    }

    /// <summary>Returns which node to kill for a copier, or null if the fault is for the copier itself.</summary>
    private async Task<Func<Copier, int>?> AimAsync(PipelineFault fault, int stage)
    {
        if (fault == PipelineFault.KillTransactionCoordinator)
        {
            int[] leaders = await FindLeadersAsync("__transaction_state");
            return copier => leaders[copier.FindPartition(leaders.Length)];
        }
        int? node = fault switch
        {
            PipelineFault.KillGroupCoordinator => (await cluster.Admin.DescribeGroupAsync($"stage-{stage}")).CoordinatorId,
            PipelineFault.KillLeader => (await FindLeadersAsync($"records-{stage}"))[_random.Next(Partitions)],
            PipelineFault.KillController => (await cluster.Admin.DescribeMetadataQuorumAsync()).LeaderId,
            _ => null,
        };
        return node is { } id ? _ => id : null;
    }

    private async Task<int[]> FindLeadersAsync(string topic) =>
        [.. (await cluster.Admin.DescribeTopicAsync(topic)).Partitions.Select(static one => one.Leader ?? one.Replicas[0])];

    /// <summary>Picks one of the next transactions of a stage. A portion of records needs at least 36 of them.</summary>
    private Task<Copier> WatchForTransaction(int stage)
    {
        var opened = new TaskCompletionSource<Copier>(TaskCreationOptions.RunContinuationsAsynchronously);
        int left = _random.Next(2, 16);
        _onOpen = copier =>
        {
            if (copier.Stage == stage && Interlocked.Decrement(ref left) == 0) opened.SetResult(copier);
        };
        return opened.Task;
    }

    private async Task KillAsync(NodeProcess node)
    {
        node.Kill();
        await Task.Delay(_random.Next(1_500));
        cluster.ThrowIfFailed();
        await cluster.HealAsync();
        await cluster.WaitUntilInSyncAsync();

        // Otherwise the node that was spared for longest would lead everything.
        await cluster.Admin.ElectLeadersAsync();
    }

    private async Task DisturbAsync(Copier copier, PipelineFault fault)
    {
        Process process = copier.Process!;
        if (fault is PipelineFault.KillCopier or PipelineFault.KillCopierForGood)
        {
            process.Kill();
            if (fault == PipelineFault.KillCopierForGood) copier.TransactionalId += "x";
            Start(copier);
            return;
        }
        SluiceProgram.Shell($"kill -STOP {process.Id} || true"); // it may just have been fenced
        if (fault == PipelineFault.PauseAndReplaceCopier) Start(copier);
        await Task.Delay(_random.Next(3_000, 8_000)); // its session ends after 3 s, and its transaction after 6 s
        SluiceProgram.Shell($"kill -CONT {process.Id} || true");
    }

    private void Start(Copier copier) => copier.Process = clients.Start(
        copier.TransactionalId,
        copier.IsJava,
        ["Copier", cluster.Servers, $"{copier.Stage}", copier.TransactionalId],
        _ => _onOpen?.Invoke(copier));

    /// <summary>Waits for a condition, and meanwhile starts the copiers that are not running, as a supervisor would.</summary>
    private async Task WaitAsync(string what, Func<bool> condition, Task? wakeUp = null)
    {
        long start = Stopwatch.GetTimestamp();
        while (!condition())
        {
            cluster.ThrowIfFailed();
            if (_reader!.HasExited) throw new InvalidOperationException("The reader of the last topic has failed.");
            if (Stopwatch.GetElapsedTime(start) > Patience) throw new TimeoutException($"{Patience} was not enough until {what}.");
            foreach (Copier copier in _copiers.Where(static one => one.Process is not { HasExited: false })) Start(copier);
            Task pause = Task.Delay(50);
            await Task.WhenAny(pause, wakeUp ?? pause);
        }
    }
}
