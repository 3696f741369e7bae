using System.Diagnostics;
using Sluice.TestKit;

namespace Sluice.ScheduleLoad;

/// <summary>Measures the latency of an ordinary producer before and while all records of the backlog are due at once.</summary>
internal static class BurstCell
{
    private const string OrdinaryTopic = "ordinary";
    private const int CalmMs = 4_000;
    private const int PauseMs = 2;
    private const int GoalMs = 100;

    public static async Task<bool> RunAsync(Backlog backlog)
    {
        using NodeProcess node = backlog.StartNode();
        await using var kafka = new KafkaClient(node.Bootstrap);
        await using var ordinary = new KafkaClient(node.Bootstrap);
        await Backlog.CreateTopicsAsync(kafka.Admin, [node.Id], [node.Id]);
        await kafka.Admin.CreateTopicAsync(OrdinaryTopic, partitions: 1);
        await using var producer = ordinary.CreateProducer<string, byte[]>(new ProducerConfig { LingerMs = 0 });
        await MeasureAsync(producer, Task.Delay(1_000)); // This warms up the client.

        long dueMs = Backlog.NowMs + backlog.WritingMs + CalmMs;
        await Backlog.ScheduleAsync(kafka, Enumerable.Repeat(dueMs, backlog.Count));
        await backlog.WaitUntilPendingAsync(kafka.Admin, dueMs - CalmMs);
        List<double> calm = await MeasureAsync(producer, Task.Delay((int)Math.Max(1, dueMs - Backlog.NowMs)));
        TopicPartition[] target = [new(Backlog.Target, 0)];
        List<double> busy = await MeasureAsync(producer, Until.TrueAsync(AreAllDeliveredAsync, pauseMs: 50));

        Console.WriteLine($"  {backlog.Count:N0} records are delivered in {(Backlog.NowMs - dueMs) / 1000.0:0.0} s");
        Console.WriteLine($"  an ordinary producer before: {Describe(calm)}");
        Console.WriteLine($"  and meanwhile:               {Describe(busy)} (goal for p99: {GoalMs})");
        return Backlog.Percentile(busy, 0.99) < GoalMs;

        async Task<bool> AreAllDeliveredAsync() =>
            (await kafka.Admin.ListOffsetsAsync(target, OffsetSpec.Latest))[0].EnsureSuccess().Offset.Value >= backlog.Count;
    }

    private static string Describe(List<double> latencyMs) => $"median {Backlog.Percentile(latencyMs, 0.5):0.0} ms, "
        + $"p99 {Backlog.Percentile(latencyMs, 0.99):0.0} ms, most {latencyMs[^1]:0.0} ms, of {latencyMs.Count} records";

    /// <summary>Sends records without waiting for responses, so that a stall counts for each record that it delays.</summary>
    private static async Task<List<double>> MeasureAsync(IProducer<string, byte[]> producer, Task end)
    {
        List<Task<double>> sent = [];
        do
        {
            sent.Add(SendAsync());
            await Task.Delay(PauseMs);
        }
        while (!end.IsCompleted);
        await end;
        return [.. await Task.WhenAll(sent)];

        async Task<double> SendAsync()
        {
            long begun = Stopwatch.GetTimestamp();
            await producer.ProduceAsync(OrdinaryTopic, "key", Backlog.Value);
            return Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
        }
    }
}
