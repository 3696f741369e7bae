using System.Diagnostics;
using System.Globalization;
using Sluice;
using Sluice.TestKit;

namespace StreamsLoad;

/// <summary>Compares the CPU time in which one instance and two read the history of a day, with a repartition and sessions.</summary>
internal sealed class History(NodeProcess node, int records)
{
    public const int GapMs = 60_000;
    public const int GraceMs = 10_000;

    private const int Partitions = 6;
    private const int RecordsPerSession = 10;
    private const long DayMs = TimeSpan.MillisecondsPerDay;

    /// <summary>Returns whether all results were exact, and two instances took at most twice the CPU time of one.</summary>
    public async Task<bool> RunAsync()
    {
        await using var client = new KafkaClient(node.Bootstrap);
        Console.WriteLine("| Instances | CPU-s | This ÷ one | CPU-s of the start | Seconds | Wrong |");
        Console.WriteLine("|--:|--:|--:|--:|--:|--:|");
        bool isGood = true;
        double? single = null;
        for (int instances = 1; instances <= 2; instances++)
        {
            using var state = new TemporaryDirectory();
            var job = new Job(node.Bootstrap, $"history-{instances}", "history", false, false, state.Path);
            (double startCpu, double cpu, double seconds) = await MeasureAsync(client, job, instances);
            long wrong = await CountWrongAsync(client, job);
            single ??= cpu;
            isGood &= wrong == 0 && cpu <= 2 * single;
            Console.WriteLine($"| {instances} | {cpu:F2} | {cpu / single:F2} | {startCpu:F2} | {seconds:F1} | {wrong} |");
        }
        return isGood;
    }

    private static async Task<bool> AreSharedAsync(KafkaClient client, Job job, int instances)
    {
        var group = (await client.Admin.DescribeGroupsAsync([job.Application]))[0].Value;
        return group?.Members.Count(member => member.Partitions.Count == 2 * Partitions / instances) == instances;
    }

    /// <summary>The input gets its history in one transaction, which commits when the instances have their shares.</summary>
    private async Task<(double StartCpu, double Cpu, double Seconds)> MeasureAsync(KafkaClient client, Job job, int instances)
    {
        await client.Admin.CreateTopicAsync(job.OwnInput, Partitions);
        await client.Admin.CreateTopicAsync(job.Output, Input.Partitions);
        await using var producer =
            client.CreateProducer<string, string>(new() { TransactionalId = $"load-{job.Application}", TransactionTimeoutMs = 600_000 });
        ITransaction<string, string> history = await producer.BeginTransactionAsync();
        await WriteAsync(history, job);
        await producer.FlushAsync();
        Worker[] workers = [.. Enumerable.Range(0, instances).Select(_ => Worker.OfDotNet(job, "sluice"))];
        try
        {
            Array.ForEach(workers, worker => worker.Start());
            await Until.TrueAsync(() => AreSharedAsync(client, job, instances), TimeSpan.FromMinutes(5), what: "the group is stable");
            double startCpu = workers.Sum(worker => worker.CpuSeconds);
            var watch = Stopwatch.StartNew();
            await history.CommitAsync();
            await WaitForSessionsAsync(client, job);
            var result = (startCpu, workers.Sum(worker => worker.CpuSeconds) - startCpu, watch.Elapsed.TotalSeconds);
            await Task.WhenAll(workers.Select(worker => worker.EndAsync()));
            return result;
        }
        finally
        {
            Array.ForEach(workers, worker => worker.Dispose());
        }
    }

    /// <summary>Each user has one session, in all partitions. The last record of each partition only closes the sessions.</summary>
    private async Task WriteAsync(ITransaction<string, string> history, Job job)
    {
        DateTimeOffset start = DateTimeOffset.UtcNow.AddHours(-26);
        long stepMs = Math.Min(DayMs / records, GapMs / 2);
        for (int i = 0; i < records + Partitions; i++)
        {
            string user = i < records ? (i / RecordsPerSession).ToString(CultureInfo.InvariantCulture) : "end";
            DateTimeOffset time = i < records ? start.AddMilliseconds(i * stepMs) : start.AddHours(25);
            await history.EnqueueAsync(new(job.OwnInput, null, user) { Partition = i % Partitions, Timestamp = time });
        }
    }

    private async Task WaitForSessionsAsync(KafkaClient client, Job job)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        await using var consumer = client.CreateConsumer<string, long>(new() { IsolationLevel = IsolationLevel.ReadCommitted });
        consumer.Assign([.. Enumerable.Range(0, Input.Partitions).Select(number => new TopicPartitionOffset(job.Output, number, 0))]);
        var results = new ConsumeResult<string, long>[500];
        for (int seen = 0; seen * RecordsPerSession < records;)
            seen += await consumer.ConsumeManyAsync(results, TimeSpan.FromSeconds(1), limit.Token);
    }

    private async Task<long> CountWrongAsync(KafkaClient client, Job job)
    {
        long[] missing = [.. Enumerable.Range(0, records).Chunk(RecordsPerSession).Select(session => (long)session.Length)];
        long results = await client.ReadAllAsync<string, long>(
            job.Output, (user, count) => missing[int.Parse(user, CultureInfo.InvariantCulture)] -= count);
        return missing.Count(count => count != 0) + Math.Abs(results - missing.Length);
    }
}
