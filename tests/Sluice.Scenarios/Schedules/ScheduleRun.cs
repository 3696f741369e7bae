namespace Sluice.Scenarios.Schedules;

/// <summary>
/// Java, kcat and Sluice's client schedule, replace and cancel records, while three nodes are killed or stopped in turn:
/// <c>./campaign schedules</c>. Each record must be delivered once, and never early.
/// </summary>
internal sealed class ScheduleRun(ProcessCluster cluster, int seed)
{
    private const int Partitions = 3;
    private const int KeysPerShipment = 30;
    private const int LongestDelayMs = 15_000;

    private readonly ScheduleHistory _history = new();

    public static async Task RunAsync(Campaign campaign)
    {
        (int faults, int seed, int port) = (campaign.Number("--faults", 6, least: 1), campaign.Seed(), campaign.Port());
        Needs.Kafka();
        Needs.Linux("javac", "kcat");
        campaign.Begin();
        ProcessCluster cluster = campaign.Own(new ProcessCluster(campaign.Program, 3, port));
        await cluster.StartAsync();
        campaign.Report(await new ScheduleRun(cluster, seed).RunAsync(campaign.Own(new SchedulingClients(cluster.Servers)), faults));
    }

    private async Task<string[]> RunAsync(SchedulingClients clients, int faults)
    {
        await CreateTopicsAsync();
        using var writing = new CancellationTokenSource();
        using var reading = new CancellationTokenSource();
        Task reader = ReadAsync(reading.Token);
        Task writers = Task.WhenAll(clients.All.Select((client, i) => WriteAsync(client, new Random(seed + i + 1), writing.Token)));
        await HitNodesAsync(faults);
        await writing.CancelAsync();
        await writers;

        await cluster.WaitUntilAsync("nothing is pending", async () =>
            (await cluster.Admin.ListScheduledAsync(Shipment.Topic)).Partitions.All(static partition => partition.PendingCount == 0));
        TopicPartition[] targets = [.. Enumerable.Range(0, Partitions).Select(static index => new TopicPartition(Shipment.Target, index))];
        await cluster.WaitUntilAsync("the target is read", async () =>
            (await cluster.Admin.ListOffsetsAsync(targets, OffsetSpec.Latest)).Sum(static end => end.EnsureSuccess().Offset.Value)
                <= _history.DeliveredCount);
        await reading.CancelAsync();
        await reader;

        List<string> problems = [.. _history.FindWrong(), .. _history.FindMissing()];
        foreach ((string client, int delivered, int revoked, int either) in _history.Count())
        {
            Console.WriteLine($"{client}: {delivered} records had to come, {revoked} were revoked in time, {either} could go either way");
            if (delivered == 0 || revoked == 0) problems.Add($"the run has tested too little with {client}");
        }
        Console.WriteLine($"the target has {_history.DeliveredCount} records");
        return [.. problems];
    }

    /// <summary>In the beginning, one partition has the same leader in both topics, and two have different ones.</summary>
    private async Task CreateTopicsAsync()
    {
        await CreateAsync(Shipment.Target, [[1, 2, 3], [3, 1, 2], [2, 3, 1]], "message.timestamp.type", "LogAppendTime");
        await CreateAsync(Shipment.Topic, [[1, 2, 3], [2, 3, 1], [3, 1, 2]], "sluice.schedule.target", Shipment.Target);

        async Task CreateAsync(string name, int[][] replicas, string setting, string value)
        {
            var topic = new NewTopic(name) { Replicas = replicas, Configs = new Dictionary<string, string> { [setting] = value } };
            (await cluster.Admin.CreateTopicsAsync([topic]))[0].EnsureSuccess();
        }
    }

    private async Task HitNodesAsync(int faults)
    {
        var random = new Random(seed);
        for (int fault = 0; fault < faults; fault++)
        {
            int goal = _history.DeliveredCount + (3 * KeysPerShipment);
            await cluster.WaitUntilAsync("records are delivered", () => Task.FromResult(_history.DeliveredCount >= goal));
            await Task.Delay(random.Next(2_000));

            // Each node is killed in one turn of three, and stopped in another.
            NodeProcess node = cluster.Nodes[fault % cluster.Nodes.Count];
            bool isKill = fault / cluster.Nodes.Count % 3 != 1;
            Console.WriteLine($"{node.Name} is {(isKill ? "killed" : "stopped")} ({_history.DeliveredCount} records delivered so far)");
            if (isKill) node.Kill();
            else node.Stop();
            await Task.Delay(random.Next(1_000, 7_000));
            await cluster.HealAsync();
            await cluster.WaitUntilInSyncAsync();
            await cluster.Admin.ElectLeadersAsync();
        }
    }

    /// <summary>Schedules records, and then replaces a third of them and cancels another third.</summary>
    private async Task WriteAsync((string Name, Func<Shipment, Task<string?>> SendAsync) client, Random random, CancellationToken stop)
    {
        for (int round = 0; !stop.IsCancellationRequested; round++)
        {
            string[] keys = [.. Enumerable.Range(0, KeysPerShipment).Select(index => $"{client.Name}-{round}-{index}")];
            long dueMs = Shipment.NowMs + random.Next(LongestDelayMs);
            if (!await TrySendAsync(new Shipment(keys, dueMs))) continue;
            await Task.Delay(random.Next(500), CancellationToken.None);
            long otherDueMs = dueMs + (random.Next(1, LongestDelayMs / 3) * (random.Next(2) == 0 ? 1 : -1));
            await TrySendAsync(new Shipment(keys[..(KeysPerShipment / 3)], otherDueMs));
            await TrySendAsync(new Shipment(keys[^(KeysPerShipment / 3)..], DueMs: null));
        }

        async Task<bool> TrySendAsync(Shipment shipment)
        {
            string? failure = await client.SendAsync(shipment);
            _history.Add(shipment with { AcknowledgedMs = failure is null ? Shipment.NowMs : null });
            if (failure is null) return true;
            Console.WriteLine($"    {client.Name}: {failure}");
            await Task.Delay(500, CancellationToken.None);
            return false;
        }
    }

    private async Task ReadAsync(CancellationToken stop)
    {
        await using KafkaClient kafka = cluster.Connect();
        var config = new ConsumerConfig { IsolationLevel = IsolationLevel.ReadUncommitted };
        await using var consumer = kafka.CreateConsumer<string, string>(config);
        consumer.Assign([.. Enumerable.Range(0, Partitions).Select(static index => new TopicPartitionOffset(Shipment.Target, index, 0))]);
        try
        {
            await foreach (ConsumeResult<string, string> record in consumer.ConsumeAsync(stop)) _history.Add(record);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The reading is over.
        }
    }
}
