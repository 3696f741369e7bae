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
    private const int Records = 8_000_000; // so that even a run with bytes takes more than a second
    private const int StartRecords = Records / 4; // during these, the runtime still compiles what the start has called

    private enum Handler { Lambda, Method, Scoped, ByKey }

    /// <summary>Measures the rows whose names contain a text.</summary>
    public static async Task RunAsync(KafkaClient kafka, string bootstrap, int runs, string rows)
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
        await RowAsync<Order>("JSON, a lambda", Handler.Lambda);
        await RowAsync<Order>("JSON, a method of a class", Handler.Method);
        await RowAsync<Order>("JSON, a scoped service", Handler.Scoped);
        await RowAsync<byte[]>("bytes", Handler.Lambda);
        await RowAsync<Order>("JSON, 8 handlers by key", Handler.ByKey);
        await kafka.Admin.DeleteTopicAsync(topic);

        Task RowAsync<T>(string name, Handler handler) =>
            name.Contains(rows, StringComparison.Ordinal) ? CompareAsync<T>(name, bootstrap, topic, runs, handler) : Task.CompletedTask;
    }

    private static async Task CompareAsync<T>(string name, string bootstrap, string topic, int runs, Handler handler)
    {
        List<(Tally Loop, Tally Listener)> rounds = [];
        for (int round = 0; round <= runs; round++)
        {
            Tally loop = new(), listener = new();
            if (round % 2 == 0) await loop.MeasureAsync(() => LoopAsync<T>(bootstrap, topic, handler, loop));
            await listener.MeasureAsync(() => ListenAsync<T>(bootstrap, topic, handler, listener));
            if (round % 2 == 1) await loop.MeasureAsync(() => LoopAsync<T>(bootstrap, topic, handler, loop));
            rounds.Add((loop, listener));
        }
        Console.WriteLine($"| {name} | {Show(one => one.Loop.Steady)} | {Show(one => one.Listener.Steady)} | "
            + $"{Show(one => one.Listener.Steady / one.Loop.Steady)} | {Show(one => one.Listener.Whole / one.Loop.Whole)} |");

        string Show(Func<(Tally Loop, Tally Listener), double> read) => Measurements.Summarize([.. rounds.Select(read)], "0.00");
    }

    private static async Task LoopAsync<T>(string bootstrap, string topic, Handler handler, Tally tally)
    {
        await using var kafka = new KafkaClient(bootstrap);
        await using IConsumer<Ignore, T> consumer = kafka.CreateConsumer<Ignore, T>(
            new ConsumerConfig { GroupId = Guid.NewGuid().ToString("N"), AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Subscribe(topic);
        await (handler == Handler.Scoped ? CountInScopesAsync(consumer, tally) : CountAsync(consumer, tally));
    }

    private static async Task CountInScopesAsync<T>(IConsumer<Ignore, T> consumer, Tally tally)
    {
        await using ServiceProvider services = new ServiceCollection().AddSingleton(tally).AddScoped<ScopedTally>().BuildServiceProvider();
        IServiceScopeFactory scopes = services.GetRequiredService<IServiceScopeFactory>();
        await foreach (ConsumeResult<Ignore, T> record in consumer.ConsumeAsync())
        {
            await using AsyncServiceScope scope = scopes.CreateAsyncScope();
            if (record.Value is not null && scope.ServiceProvider.GetRequiredService<ScopedTally>().Count()) break;
        }
    }

    private static async Task CountAsync<T>(IConsumer<Ignore, T> consumer, Tally tally)
    {
        await foreach (ConsumeResult<Ignore, T> record in consumer.ConsumeAsync())
        {
            if (record.Value is not null && tally.Count()) break;
        }
    }

    private static async Task ListenAsync<T>(string bootstrap, string topic, Handler handler, Tally tally)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        ISluiceBuilder sluice = builder.AddSluice(configure: config => config.BootstrapServers = bootstrap);
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        builder.Services.AddSingleton(tally).AddSingleton(done).AddScoped<ScopedTally>();
        ListenerBuilder? listener = handler == Handler.Method ? sluice.AddListener<OrderCounter>().WithTopics(topic) : null;
        IHost app = builder.Build();
        await using var disposal = (IAsyncDisposable)app;
        if (handler == Handler.Scoped)
        {
            listener = app.MapTopic(topic, (T value, ScopedTally scoped) =>
            {
                if (value is not null && scoped.Count()) done.SetResult();
            });
        }
        listener ??= app.MapTopic(topic, (T value) =>
        {
            if (value is not null && tally.Count()) done.SetResult();
        });
        listener.WithGroup(Guid.NewGuid().ToString("N"));
        if (handler == Handler.ByKey) listener.WithConcurrency(8, Ordering.PerKey);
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

    private sealed class ScopedTally(Tally tally)
    {
        public bool Count() => tally.Count();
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
