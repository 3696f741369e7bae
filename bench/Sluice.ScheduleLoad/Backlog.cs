using System.Globalization;
using Sluice.TestKit;

namespace Sluice.ScheduleLoad;

/// <summary>What the cells share: brokers with a small heap, and one partition that is filled with pending records.</summary>
internal sealed class Backlog(string program, int count, bool isMachineSlow)
{
    public const string Topic = "later";
    public const string Target = "due";
    public const int HeapMiB = 512;

    private const int WrittenPerMs = 60;

    public static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>The value of all records.</summary>
    public static byte[] Value { get; } = new byte[100];

    public string Program => program;

    public int Count => count;

    /// <summary>How long before the first due time the writing begins.</summary>
    public int WritingMs => (3_000 + (count / WrittenPerMs)) * (isMachineSlow ? 4 : 1);

    public NodeProcess StartNode() => NodeProcess.Standalone(new NodeProcess(1, program) { HeapMiB = HeapMiB });

    public static async Task CreateTopicsAsync(IAdminClient admin, int[] replicas, int[] targetReplicas)
    {
        (await admin.CreateTopicsAsync([new NewTopic(Target) { Replicas = [targetReplicas] }]))[0].EnsureSuccess();
        var settings = new Dictionary<string, string> { ["sluice.schedule.target"] = Target };
        (await admin.CreateTopicsAsync([new NewTopic(Topic) { Replicas = [replicas], Configs = settings }]))[0].EnsureSuccess();
    }

    /// <summary>Schedules a record for each time. Each has a key and an id of its own.</summary>
    public static async Task ScheduleAsync(KafkaClient kafka, IEnumerable<long> dueMs, int batchBytes = 16_384)
    {
        await using var producer = kafka.CreateProducer<string, byte[]>(new ProducerConfig { BatchSize = batchBytes, LingerMs = 1_000 });
        string prefix = $"order-{NowMs}-";
        foreach ((int number, long due) in dueMs.Index())
        {
            Headers headers = new Headers()
                .Add("sluice-deliver-at", due.ToString(CultureInfo.InvariantCulture)).Add("sluice-schedule-id", $"unpaid-{number}");
            await producer.EnqueueAsync(new ProducerRecord<string, byte[]>(Topic, $"{prefix}{number}", Value) { Headers = headers });
        }
        await producer.FlushAsync();
    }

    /// <summary>Waits until the leader has read all records, and throws unless that is the case before a time.</summary>
    public async Task WaitUntilPendingAsync(IAdminClient admin, long limitMs = long.MaxValue)
    {
        long pending = (await admin.ListScheduledAsync(Topic, new ScheduledFilter { Limit = 1 })).Partitions[0].PendingCount;
        if (NowMs > limitMs) throw new TimeoutException("The first records were due before all were written. Use --slow-machine.");
        if (pending < count) throw new InvalidOperationException($"Only {pending} of {count} records are pending.");
    }

    /// <summary>Returns the due time and the time of arrival of each delivered record.</summary>
    public static async IAsyncEnumerable<(long DueMs, long ArrivedMs)> ReadAsync(KafkaClient kafka)
    {
        using var limit = new CancellationTokenSource(SluiceProgram.Patience);
        await using var consumer = kafka.CreateConsumer<byte[], byte[]>();
        consumer.Assign([new TopicPartitionOffset(Target, 0, 0)]);
        await foreach (ConsumeResult<byte[], byte[]> record in consumer.ConsumeAsync(limit.Token))
            yield return (record.Timestamp.UnixMilliseconds, NowMs);
    }

    /// <summary>Sorts a list, and returns the value below which a share of it lies.</summary>
    public static double Percentile(List<double> values, double share)
    {
        values.Sort();
        return values[(int)(share * (values.Count - 1))];
    }
}
