using System.Globalization;
using ClientBenchmarks;
using Sluice;

// Compares Sluice.Client with Confluent.Kafka in alternating runs, and prints a table for docs/performance.md.
int runs = 5;
if (args.Length is 0 or > 3 || (args.Length > 1 && !(int.TryParse(args[1], CultureInfo.InvariantCulture, out runs) && runs > 0)))
{
    Console.Error.WriteLine("usage: BOOTSTRAP [RUNS [RECORDS | listener[:ROW]]], for example: localhost:9092 5 \"1 KiB, lz4\"");
    return 2;
}
await using var kafka = new KafkaClient(args[0]);
if (args is [_, _, string what] && what.Split(':', 2) is ["listener", .. var row])
{
    await ListenerComparison.RunAsync(kafka, args[0], runs, row is [string part] ? part : "");
    return 0;
}
IBenchmarkedClient[] clients = [new SluiceClient(), new ConfluentClient()];
if (Environment.GetEnvironmentVariable("SLUICE_COLD") != "1") await WarmUpAsync(clients[0]);
Console.WriteLine("| Records | Work | CPU-s per million, Sluice | librdkafka | Thousands per second, Sluice | librdkafka |");
Console.WriteLine("|---|---|---|---|---|---|");
foreach ((string name, int size, int count) in new[] { ("100 B", 100, 1_000_000), ("1 KiB", 1024, 500_000), ("10 KiB", 10240, 50_000) })
{
    await CompareAsync(name, size, count, isCompressed: false);
    await CompareAsync($"{name}, lz4", size, count, isCompressed: true);
    await CompareAsync($"{name}, defaults", size, count / 2, isCompressed: false, hasDefaults: true); // librdkafka's consumer pauses often
}
return 0;

// .NET compiles a method again after 30 calls, and once more after 30 further ones. What a client calls once or a few times would thus be
// compiled during the measured runs, at about the cost of a whole run. librdkafka has that part in C.
async Task WarmUpAsync(IBenchmarkedClient client)
{
    byte[][] values = ClientRun.CreateValues(10240);
    for (int round = 0; round < 80; round++)
    {
        int count = round % 8 == 0 ? 10_000 : 500; // some runs fill the producer's buffer
        var run = new ClientRun(args[0], $"clients-{Guid.NewGuid():N}", values, count, IsCompressed: round % 2 == 1);
        await kafka.Admin.CreateTopicAsync(run.Topic, partitions: 1);
        await client.ProduceAsync(run);
        await client.ConsumeAsync(run);
        await kafka.Admin.DeleteTopicAsync(run.Topic);
    }
}

async Task CompareAsync(string name, int size, int count, bool isCompressed, bool hasDefaults = false)
{
    if (args.Length > 2 && !name.StartsWith(args[2], StringComparison.Ordinal)) return;
    Measurements[] produced = [new(), new()];
    Measurements[] consumed = [new(), new()];
    var common = new ClientRun(args[0], "", ClientRun.CreateValues(size), count, isCompressed) { HasDefaults = hasDefaults };
    for (int round = 0; round <= runs; round++)
    {
        // Each client is first in turn. Both read what the first one has written.
        int[] order = round % 2 == 0 ? [0, 1] : [1, 0];
        ClientRun[] work = [.. clients.Select(_ => common with { Topic = $"clients-{Guid.NewGuid():N}" })];
        foreach (ClientRun run in work) await kafka.Admin.CreateTopicAsync(run.Topic, partitions: 1);
        foreach (int client in order) await produced[client].AddAsync(clients[client].ProduceAsync, work[client]);
        foreach (int client in order) await consumed[client].AddAsync(clients[client].ConsumeAsync, work[order[0]]);
        foreach (ClientRun run in work) await kafka.Admin.DeleteTopicAsync(run.Topic);
    }
    Console.WriteLine($"| {name} | produce | {produced[0].Cpu} | {produced[1].Cpu} | {produced[0].Rate} | {produced[1].Rate} |");
    Console.WriteLine($"| {name} | consume | {consumed[0].Cpu} | {consumed[1].Cpu} | {consumed[0].Rate} | {consumed[1].Rate} |");
}
