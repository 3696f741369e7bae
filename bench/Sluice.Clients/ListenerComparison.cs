using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice;
using Sluice.Hosting;

namespace ClientBenchmarks;

/// <summary>Compares a listener with a plain consume loop. Both are members of a group, commit, and only count the records.</summary>
internal static class ListenerComparison
{
    private const int Records = 2_000_000;
    private const int StartRecords = Records / 4; // during these, the runtime still compiles what the start has called

    public static async Task RunAsync(KafkaClient kafka, string bootstrap, int runs)
    {
        byte[][] values =
        [
            .. Enumerable.Range(0, 1000).Select(static i => JsonSerializer.SerializeToUtf8Bytes(
                new Order(i, $"customer-{i}", $"product-{i % 50}", i % 5, 19.99m, DateTimeOffset.UtcNow), JsonSerializerOptions.Web)),
        ];
        string topic = $"listener-{Guid.NewGuid():N}";
        await kafka.Admin.CreateTopicAsync(topic, partitions: 6);
        await using (IProducer<int, byte[]> producer = kafka.CreateProducer<int, byte[]>())
        {
            for (int i = 0; i < Records; i++) await producer.EnqueueAsync(topic, i % 10_000, values[i % values.Length]);
        }
        Console.WriteLine($"| Values of {values[^1].Length} B | CPU-s per million, loop | listener | ratio | ratio with start and stop |");
        Console.WriteLine("|---|---|---|---|---|");
        await CompareAsync<Order>("JSON", bootstrap, topic, runs, handlers: 1);
        await CompareAsync<Order>("JSON, a method of a class", bootstrap, topic, runs, handlers: 1, isClass: true);
        await CompareAsync<byte[]>("bytes", bootstrap, topic, runs, handlers: 1);
        await CompareAsync<Order>("JSON, 8 handlers by key", bootstrap, topic, runs, handlers: 8);
        await kafka.Admin.DeleteTopicAsync(topic);
    }

    private static async Task CompareAsync<T>(string name, string bootstrap, string topic, int runs, int handlers, bool isClass = false)
    {
        List<(Tally Loop, Tally Listener)> rounds = [];
        for (int round = 0; round <= runs; round++)
        {
            Tally loop = new(), listener = new();
            if (round % 2 == 0) await loop.MeasureAsync(() => LoopAsync<T>(bootstrap, topic, loop));
            await listener.MeasureAsync(() => ListenAsync<T>(bootstrap, topic, handlers, isClass, listener));
            if (round % 2 == 1) await loop.MeasureAsync(() => LoopAsync<T>(bootstrap, topic, loop));
            rounds.Add((loop, listener));
        }
        Console.WriteLine($"| {name} | {Show(one => one.Loop.Steady)} | {Show(one => one.Listener.Steady)} | "
            + $"{Show(one => one.Listener.Steady / one.Loop.Steady)} | {Show(one => one.Listener.Whole / one.Loop.Whole)} |");

        string Show(Func<(Tally Loop, Tally Listener), double> read) => Measurements.Summarize([.. rounds.Select(read)], "0.00");
    }

    private static async Task LoopAsync<T>(string bootstrap, string topic, Tally tally)
    {
        await using var kafka = new KafkaClient(bootstrap);
        await using IConsumer<Ignore, T> consumer = kafka.CreateConsumer<Ignore, T>(
            new ConsumerConfig { GroupId = Guid.NewGuid().ToString("N"), AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Subscribe(topic);
        await foreach (ConsumeResult<Ignore, T> record in consumer.ConsumeAsync())
        {
            if (record.Value is not null && tally.Count()) break;
        }
    }

    private static async Task ListenAsync<T>(string bootstrap, string topic, int handlers, bool isClass, Tally tally)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        ISluiceBuilder sluice = builder.AddSluice(configure: config => config.BootstrapServers = bootstrap);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        builder.Services.AddSingleton(tally).AddSingleton(done);
        ListenerBuilder? listener = isClass ? sluice.AddListener<OrderCounter>().WithTopics(topic) : null;
        IHost app = builder.Build();
        await using var disposal = (IAsyncDisposable)app;
        listener ??= app.MapTopic(topic, (T value) =>
        {
            if (value is not null && tally.Count()) done.SetResult();
        });
        listener.WithGroup(Guid.NewGuid().ToString("N"));
        if (handlers > 1) listener.WithConcurrency(handlers, Ordering.PerKey);
        await app.StartAsync();
        await done.Task;
        await app.StopAsync();
    }

    internal sealed record Order(long Id, string Customer, string Product, int Quantity, decimal Price, DateTimeOffset PlacedAt);

    /// <summary>It has the default registration, so each record gets a new one.</summary>
    private sealed class OrderCounter(Tally tally, TaskCompletionSource done)
    {
        [KafkaListener]
        public void OnOrder(Order order)
        {
            if (order is not null && tally.Count()) done.SetResult();
        }
    }

    /// <summary>Counts the records and the CPU-seconds of one run.</summary>
    private sealed class Tally
    {
        private int _count;
        private double _afterStart;

        /// <summary>For a million records, without the first ones.</summary>
        public double Steady { get; private set; }

        public double Whole { get; private set; }

        private static double Cpu => Environment.CpuUsage.TotalTime.TotalSeconds;

        public async Task MeasureAsync(Func<Task> work)
        {
            GC.Collect();
            double before = Cpu;
            await work();
            Whole = Cpu - before;
        }

        /// <summary>Returns true for the last record.</summary>
        public bool Count()
        {
            int count = Interlocked.Increment(ref _count);
            if (count == StartRecords) _afterStart = Cpu;
            if (count == Records) Steady = (Cpu - _afterStart) / (Records - StartRecords) * 1e6;
            return count == Records;
        }
    }
}
