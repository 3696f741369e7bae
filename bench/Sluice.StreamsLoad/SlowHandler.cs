using System.Diagnostics;
using Sluice;
using Sluice.TestKit;

namespace StreamsLoad;

/// <summary>Compares the records a second of a handler that awaits 50 ms: one at a time, and with a concurrency of 64.</summary>
internal sealed class SlowHandler(NodeProcess node, int seconds)
{
    public const int DelayMs = 50;

    private const int Concurrency = 64;
    private const int Keys = 500;
    private const int WantedGain = 50;

    /// <summary>Returns whether all results were exact, and each gain was as wanted.</summary>
    public async Task<bool> RunAsync()
    {
        await using var client = new KafkaClient(node.Bootstrap);
        Console.WriteLine("| Partitions | Concurrency | Records a second | Gain | Wrong |");
        Console.WriteLine("|--:|--:|--:|--:|--:|");
        bool isGood = true;
        double? single = null;
        foreach ((int partitions, int concurrency) in new[] { (1, 1), (1, Concurrency), (12, Concurrency) })
        {
            using var state = new TemporaryDirectory();
            var job = new Job(node.Bootstrap, $"handler-{partitions}-{concurrency}", "handler", false, false, state.Path);
            await WriteAsync(client, job, partitions, records: concurrency * 1000 / DelayMs * (seconds + 10));
            double rate = await MeasureAsync(client, job, concurrency);
            long wrong = await CountWrongAsync(client, job);
            single ??= rate;
            isGood &= wrong == 0 && (concurrency == 1 || rate >= WantedGain * single);
            Console.WriteLine($"| {partitions} | {concurrency} | {rate:N1} | {rate / single:F1} | {wrong} |");
        }
        return isGood;
    }

    /// <summary>The keys are random. Each value says which record of its key it is.</summary>
    private static async Task WriteAsync(KafkaClient client, Job job, int partitions, int records)
    {
        await client.Admin.CreateTopicAsync(job.OwnInput, partitions);
        await client.Admin.CreateTopicAsync(job.Output, Input.Partitions);
        await using var producer = client.CreateProducer<string, long>();
        (Random random, long[] counts) = (new(1), new long[Keys]);
        for (int i = 0; i < records; i++)
        {
            int key = random.Next(Keys);
            await producer.EnqueueAsync(new(job.OwnInput, $"key-{key}", ++counts[key]));
        }
        await producer.FlushAsync();
    }

    /// <summary>The handler adds the values up, so the results of each key must be 1, 3, 6 and so on.</summary>
    private static async Task<long> CountWrongAsync(KafkaClient client, Job job)
    {
        Dictionary<string, long> counts = [];
        long wrong = 0;
        long results = await client.ReadAllAsync<string, long>(job.Output, (key, sum) =>
        {
            long count = counts[key] = counts.GetValueOrDefault(key) + 1;
            if (sum != count * (count + 1) / 2) wrong++;
        });
        return wrong + Math.Abs((await client.ReadOffsetsAsync(job.Application)).Values.Sum() - results);
    }

    /// <summary>Counts the committed records from one commit to another, after two seconds for warming up.</summary>
    private async Task<double> MeasureAsync(KafkaClient client, Job job, int concurrency)
    {
        using Worker worker = Worker.OfDotNet(job with { Concurrency = concurrency }, "sluice");
        worker.Start();
        long before = (await worker.WatchAsync(client, long.MaxValue, TimeSpan.FromSeconds(2)))[^1].Records;
        before = await WaitForCommitAsync(before);
        var watch = Stopwatch.StartNew();
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        long after = await WaitForCommitAsync((await client.ReadOffsetsAsync(job.Application)).Values.Sum());
        double rate = (after - before) / watch.Elapsed.TotalSeconds;
        await worker.EndAsync();
        return rate;

        async Task<long> WaitForCommitAsync(long known) => (await worker.WatchAsync(client, known + 1, TimeSpan.MaxValue))[^1].Records;
    }
}
