using System.Diagnostics;
using System.Globalization;
using Confluent.Kafka;

namespace ClientBenchmarks;

/// <summary>Callers await each record of 100 bytes, as those of a web server do. Both clients have acks=all and idempotence.</summary>
internal static class AwaitedComparison
{
    /// <summary>The runtime has compiled the path for good after so much time.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RunTime = TimeSpan.FromMilliseconds(400);

    private static readonly byte[] Value = ClientRun.CreateValues(100)[0];

    /// <summary>Sends records until a time, and tells each wait in ticks of the stopwatch.</summary>
    private delegate Task Caller(long end, List<long> waits);

    public static async Task RunAsync(string bootstrap, int runs)
    {
        await using var kafka = new Sluice.KafkaClient(bootstrap);
        string topic = $"awaited-{Guid.NewGuid():N}";
        await kafka.Admin.CreateTopicAsync(topic, partitions: 1);
        Console.WriteLine("| Awaited sends | Median wait in µs, Sluice | librdkafka | ratio | CPU-µs for each, Sluice | librdkafka "
            + "| ratio | Allocated bytes, Sluice | librdkafka |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|---|");
        await RowAsync("1 caller, linger.ms=0", callers: 1, lingerMs: 0);
        await RowAsync("32 callers, linger.ms=0", callers: 32, lingerMs: 0);
        await RowAsync("1 caller, defaults", callers: 1, lingerMs: null);
        await RowAsync("32 callers, defaults", callers: 32, lingerMs: null);
        await kafka.Admin.DeleteTopicAsync(topic);

        async Task RowAsync(string name, int callers, double? lingerMs)
        {
            await using var ours = kafka.CreateProducer<Sluice.Null, byte[]>(new Sluice.ProducerConfig { LingerMs = lingerMs });
            var config = new ProducerConfig { BootstrapServers = bootstrap, Acks = Acks.All, EnableIdempotence = true };
            if (lingerMs is not null) config.LingerMs = lingerMs;
            using IProducer<Null, byte[]> theirs = new ProducerBuilder<Null, byte[]>(config).Build();
            Cell[] cells =
                [new((end, waits) => CallAsync(ours, topic, end, waits)), new((end, waits) => CallAsync(theirs, topic, end, waits))];
            for (int round = 0; round <= runs; round++)
            {
                TimeSpan time = round == 0 && lingerMs is not null ? WarmUp : RunTime;
                await cells[round % 2].MeasureAsync(callers, time);
                await cells[1 - (round % 2)].MeasureAsync(callers, time);
            }
            (Cell one, Cell other) = (cells[0], cells[1]);
            Console.WriteLine($"| {name} | {Compare(one.Waits, other.Waits, "0")} | {Compare(one.Cpu, other.Cpu, "0.0")} "
                + $"| {Measurements.Summarize(one.Bytes, "0")} | {Measurements.Summarize(other.Bytes, "0")} |");
        }
    }

    /// <summary>Returns three columns: the values of both clients, and the ratio of the runs that followed one another.</summary>
    public static string Compare(List<double> ours, List<double> theirs, string format) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Measurements.Summarize(ours, format)} | {Measurements.Summarize(theirs, format)} | "
            + $"{Measurements.Summarize([.. ours.Zip(theirs, static (one, other) => one / other)], "0.00")}");

    private static async Task CallAsync(Sluice.IProducer<Sluice.Null, byte[]> producer, string topic, long end, List<long> waits)
    {
        for (long start = Stopwatch.GetTimestamp(); start < end; start += waits[^1])
        {
            await producer.ProduceAsync(topic, null, Value);
            waits.Add(Stopwatch.GetTimestamp() - start);
        }
    }

    private static async Task CallAsync(IProducer<Null, byte[]> producer, string topic, long end, List<long> waits)
    {
        var message = new Message<Null, byte[]> { Value = Value };
        for (long start = Stopwatch.GetTimestamp(); start < end; start += waits[^1])
        {
            await producer.ProduceAsync(topic, message);
            waits.Add(Stopwatch.GetTimestamp() - start);
        }
    }

    /// <summary>The runs of one client. CPU time and bytes are those of the whole process.</summary>
    private sealed class Cell(Caller caller)
    {
        /// <summary>The lists of waits have so much room from the start, so that they don't count as allocations of the client.</summary>
        private const int MostWaits = 50_000;

        public List<double> Waits { get; } = [];

        public List<double> Cpu { get; } = [];

        public List<double> Bytes { get; } = [];

        public async Task MeasureAsync(int callers, TimeSpan time)
        {
            List<long>[] waits = [.. Enumerable.Range(0, callers).Select(static _ => new List<long>(MostWaits))];
            await caller(Stopwatch.GetTimestamp() + (Stopwatch.Frequency / 100), []); // it connects
            GC.Collect();
            long bytesBefore = GC.GetTotalAllocatedBytes(precise: true);
            TimeSpan cpuBefore = Environment.CpuUsage.TotalTime;
            long end = Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency);
            await Task.WhenAll(waits.Select(own => caller(end, own)));
            TimeSpan cpu = Environment.CpuUsage.TotalTime - cpuBefore;
            long bytes = GC.GetTotalAllocatedBytes(precise: true) - bytesBefore;
            long[] all = [.. waits.SelectMany(static own => own).Order()];
            Waits.Add(Stopwatch.GetElapsedTime(0, all[all.Length / 2]).TotalMicroseconds);
            Cpu.Add(cpu.TotalMicroseconds / all.Length);
            Bytes.Add((double)bytes / all.Length);
        }
    }
}
