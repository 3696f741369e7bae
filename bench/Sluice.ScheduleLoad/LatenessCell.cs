using Sluice.TestKit;

namespace Sluice.ScheduleLoad;

/// <summary>
/// Measures the time from a record's due time until a consumer has it, at 10,000 due records a second. The log has the records in random
/// order, so each delivery needs records from many batches.
/// </summary>
internal static class LatenessCell
{
    private const int GoalMs = 100;
    private const int DuePerMs = 10;
    private const int MostMeasured = 200_000;

    public static async Task<bool> RunAsync(Backlog backlog, int batchBytes)
    {
        using NodeProcess node = backlog.StartNode();
        await using var kafka = new KafkaClient(node.Bootstrap);
        await Backlog.CreateTopicsAsync(kafka.Admin, [node.Id], [node.Id]);
        long firstMs = Backlog.NowMs + backlog.WritingMs;
        long[] dueMs = [.. Enumerable.Range(0, backlog.Count).Select(number => firstMs + (number / DuePerMs))];
        new Random(1).Shuffle(dueMs);
        await Backlog.ScheduleAsync(kafka, dueMs, batchBytes);
        await backlog.WaitUntilPendingAsync(kafka.Admin, firstMs);

        int measured = Math.Min(backlog.Count, MostMeasured);
        List<double> lateMs = new(measured);
        double? cpuBefore = node.ReadUsage()?.ProcessorSeconds;
        await foreach ((long _, long arrivedMs) in Backlog.ReadAsync(kafka))
        {
            // The due time follows from the order, because a record that is over a minute late has another timestamp.
            lateMs.Add(arrivedMs - (firstMs + (lateMs.Count / DuePerMs)));
            if (lateMs.Count == measured) break;
        }

        double p99 = Backlog.Percentile(lateMs, 0.99);
        ProcessUsage? usage = node.ReadUsage();
        Console.WriteLine($"  lateness of the first {measured:N0} of {backlog.Count:N0} records: least {lateMs[0]} ms, "
            + $"median {Backlog.Percentile(lateMs, 0.5)} ms, p99 {p99} ms (goal: {GoalMs}), most {lateMs[^1]} ms");
        Console.WriteLine($"  the broker has used {usage?.ProcessorSeconds - cpuBefore:0.0} s of CPU time, and {usage?.MemoryMiB} MiB");
        return p99 < GoalMs && lateMs[0] >= 0;
    }
}
