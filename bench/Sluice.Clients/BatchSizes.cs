using System.Diagnostics;
using Sluice;
using Producer = Sluice.IProducer<Sluice.Null, byte[]>;

namespace ClientBenchmarks;

/// <summary>Counts the records in a batch under several kinds of load. Sluice's producer has its default settings.</summary>
internal static class BatchSizes
{
    private static readonly TimeSpan RunTime = TimeSpan.FromMilliseconds(500);

    private static readonly byte[] Value = ClientRun.CreateValues(100)[0];

    public static async Task RunAsync(string bootstrap, int runs)
    {
        await using var kafka = new KafkaClient(bootstrap);
        string topic = $"batches-{Guid.NewGuid():N}";
        await kafka.Admin.CreateTopicAsync(topic, partitions: 1); // so that a request has one batch
        Console.WriteLine("| Load | Records in a batch |");
        Console.WriteLine("|---|---|");
        await RowAsync("a loop of EnqueueAsync", async producer =>
        {
            for (int i = 0; i < 100_000; i++) await producer.EnqueueAsync(topic, null, Value);
            await producer.FlushAsync();
        });
        await RowAsync("a loop of ProduceAsync, awaited at its end", producer => Task.WhenAll(Start(producer, 100_000)));
        await RowAsync("10,000 calls a second", PaceAsync);
        foreach (int callers in (int[])[8, 32, 256])
            await RowAsync($"{callers} callers", producer => Task.WhenAll(Enumerable.Repeat(producer, callers).Select(CallAsync)));
        await kafka.Admin.DeleteTopicAsync(topic);

        async Task RowAsync(string name, Func<Producer, Task> load)
        {
            List<double> sizes = [];
            for (int round = 0; round <= Math.Min(runs, 3); round++)
            {
                await using Producer producer = kafka.CreateProducer<Null, byte[]>();
                await producer.ProduceAsync(topic, null, Value);
                await load(producer);
                IReadOnlyDictionary<string, double> metrics = producer.GetMetrics();
                sizes.Add((metrics["record-send-total"] - 1) / (metrics["request-total"] - 1));
            }
            Console.WriteLine($"| {name} | {Measurements.Summarize(sizes, "0.0")} |");
        }

        IEnumerable<Task> Start(Producer producer, int count) =>
            Enumerable.Range(0, count).Select(_ => producer.ProduceAsync(topic, null, Value).AsTask());

        async Task CallAsync(Producer producer)
        {
            for (var watch = Stopwatch.StartNew(); watch.Elapsed < RunTime;) await producer.ProduceAsync(topic, null, Value);
        }

        // The calls don't wait for each other, like those for the requests of many users.
        Task PaceAsync(Producer producer)
        {
            List<Task> calls = [];
            for (var watch = Stopwatch.StartNew(); watch.Elapsed < RunTime; Thread.Yield())
            {
                while (calls.Count < watch.Elapsed.TotalSeconds * 10_000) calls.Add(producer.ProduceAsync(topic, null, Value).AsTask());
            }
            return Task.WhenAll(calls);
        }
    }
}
