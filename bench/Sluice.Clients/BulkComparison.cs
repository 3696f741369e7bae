using Sluice;

namespace ClientBenchmarks;

/// <summary>Writes and reads many records with each client, in the rows whose names begin with a text.</summary>
internal sealed class BulkComparison(KafkaClient kafka, string bootstrap, int runs, string rows)
{
    private readonly IBenchmarkedClient[] _clients = [new SluiceClient(), new ConfluentClient()];

    public async Task RunAsync()
    {
        if (Environment.GetEnvironmentVariable("SLUICE_COLD") != "1") await WarmUpAsync(_clients[0]);
        Console.WriteLine("| Records | Work | CPU-s per million, Sluice | librdkafka | Thousands per second, Sluice | librdkafka |");
        Console.WriteLine("|---|---|---|---|---|---|");
        (string, int, int)[] sizes = [("100 B", 100, 1_000_000), ("1 KiB", 1024, 500_000), ("10 KiB", 10240, 50_000)];
        foreach ((string name, int size, int count) in sizes)
        {
            await CompareAsync(name, size, count, isCompressed: false);
            await CompareAsync($"{name}, lz4", size, count, isCompressed: true);
            // With its defaults, librdkafka's consumer pauses often.
            await CompareAsync($"{name}, defaults", size, count / 2, isCompressed: false, hasDefaults: true);
        }
    }

    // .NET compiles a method again after 30 calls, and once more after 30 further ones. What a client calls once or a few times would thus
    // be compiled during the measured runs, at about the cost of a whole run. librdkafka has that part in C.
    private async Task WarmUpAsync(IBenchmarkedClient client)
    {
        byte[][] values = ClientRun.CreateValues(10240);
        for (int round = 0; round < 80; round++)
        {
            int count = round % 8 == 0 ? 10_000 : 500; // some runs fill the producer's buffer
            var run = new ClientRun(bootstrap, $"clients-{Guid.NewGuid():N}", values, count, IsCompressed: round % 2 == 1);
            await kafka.Admin.CreateTopicAsync(run.Topic, partitions: 1);
            await client.ProduceAsync(run);
            await client.ConsumeAsync(run);
            await kafka.Admin.DeleteTopicAsync(run.Topic);
        }
    }

    private async Task CompareAsync(string name, int size, int count, bool isCompressed, bool hasDefaults = false)
    {
        if (!name.StartsWith(rows, StringComparison.Ordinal)) return;
        Measurements[] produced = [new(), new()];
        Measurements[] consumed = [new(), new()];
        var common = new ClientRun(bootstrap, "", ClientRun.CreateValues(size), count, isCompressed) { HasDefaults = hasDefaults };
        for (int round = 0; round <= runs; round++)
        {
            // Each client is first in turn. Both read what the first one has written.
            int[] order = round % 2 == 0 ? [0, 1] : [1, 0];
            ClientRun[] work = [.. _clients.Select(_ => common with { Topic = $"clients-{Guid.NewGuid():N}" })];
            foreach (ClientRun run in work) await kafka.Admin.CreateTopicAsync(run.Topic, partitions: 1);
            foreach (int client in order) await produced[client].AddAsync(_clients[client].ProduceAsync, work[client]);
            foreach (int client in order) await consumed[client].AddAsync(_clients[client].ConsumeAsync, work[order[0]]);
            foreach (ClientRun run in work) await kafka.Admin.DeleteTopicAsync(run.Topic);
        }
        Console.WriteLine($"| {name} | produce | {produced[0].Cpu} | {produced[1].Cpu} | {produced[0].Rate} | {produced[1].Rate} |");
        Console.WriteLine($"| {name} | consume | {consumed[0].Cpu} | {consumed[1].Cpu} | {consumed[0].Rate} | {consumed[1].Rate} |");
    }
}
