using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Sluice.Streams;
using Sluice.Streams.Runtime;
using Sluice.Streams.State;
using Bytes = System.ReadOnlyMemory<byte>?;
using Sluice.Streams.Watermarks;

namespace Sluice.StreamsTests.Rules;

/// <summary>A task that counts the keys of <c>in</c>, without a client. Its timers fire at once.</summary>
internal sealed class PlayedTask : TimeProvider, ILogger
{
    public const string Changelog = "app-counts-changelog";

    public PlayedTask(Action<StreamsBuilder>? define = null, bool readsRepartition = false, int concurrency = 1)
    {
        ServiceProvider services = new ServiceCollection().BuildServiceProvider();
        var builder = new StreamsBuilder("app", SerdeRegistry.Default, services);
        (define ?? (streams => streams.From<string, string>("in").GroupByKey().Count("counts").To("out")))(builder);
        var topology = builder.Build();
        Context = new StreamsContext(topology, new() { Concurrency = concurrency }, null!, null!, services, this, this)
        {
            PartitionCounts = topology.Subtopologies.SelectMany(part => part.Sources).ToDictionary(source => source.Name, _ => 1),
            Admin = Stub.Of<IAdminClient>(Answer),
        };
        Context.Assignor.Orders = new([], [], [], []) { AllKnowWatermarks = true };
        Context.Watermarks.Advance([], 0, isAwaited: false, default);
        var chosen = topology.Subtopologies.Single(part => part.Sources.Any(source => source.IsRepartition) == readsRepartition);
        Owner = new StreamTask(Context, Consumer, new StateFolder("app", this, this) { Heap = Heap }, chosen, 0);
        Inputs = Context.FindInputs(Owner.Part, 0);
    }

    public StreamsContext Context { get; }

    public StreamTask Owner { get; }

    public TopicPartition[] Inputs { get; }

    public TopicPartition Input => Inputs[0];

    public PlayedConsumer<Bytes> Consumer { get; } = new();

    public HeapWatch Heap { get; } = new(long.MaxValue);

    /// <summary>The offsets of the group in topics that the topology doesn't read.</summary>
    public List<TopicPartitionOffset> OtherOffsets { get; } = [];

    public long InputStart { get; set; }

    public Func<string, long> FindEnd { get; set; } = _ => 20;

    public long Ticks { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public int Timers { get; private set; }

    public List<string> Said { get; } = [];

    public Task<TaskStart> PrepareAsync(long restoredUpTo = 0) => TaskStart.PrepareAsync(Context, Consumer, Owner, Inputs, async () =>
    {
        await Owner.State.OpenAsync(default);
        ConsumeResult<byte[], byte[]>[] records = restoredUpTo > 0 ? [new() { Key = [0], Value = new byte[8] }] : [];
        foreach (CommittedStore store in Owner.State.Stores) await store.ApplyAsync(records, new(default, restoredUpTo, 0, 0), default);
    }, default);

    public async Task<TaskRun> StartAsync(long restoredUpTo = 0) => new(Context, Consumer, Owner, await PrepareAsync(restoredUpTo));

    /// <summary>Starts the task, lets it pass markers up to an offset in all its inputs, and returns what it commits.</summary>
    public async Task<TopicPartitionOffset[]> PassAsync(long offset, long restoredUpTo = 0)
    {
        TaskRun run = await StartAsync(restoredUpTo);
        Consumer.Position = offset;
        while (!run.IsAtEnd) await run.WorkAsync(default);
        TopicPartitionOffset[] offsets = run.GetOffsets();
        run.OnCommitted();
        return offsets;
    }

    public void Add(TaskRun run, string keys)
    {
        foreach (byte[] key in keys.Select(key => new[] { (byte)key }))
            run.Feeds[0].Add([new() { Offset = Consumer.Position++, Key = key, Value = key, Headers = new() { { "h", key } } }]);
    }

    public override long GetTimestamp() => Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Timers++;
        return base.CreateTimer(callback, state, dueTime > TimeSpan.Zero ? TimeSpan.Zero : dueTime, period);
    }

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
        Said.Add(formatter(state, exception));

    /// <summary>Returns the event time up to which a committed offset reports its task as settled, or null if the task is busy.</summary>
    public static long? ReadSettledMs(TopicPartitionOffset offset) => WriterReport.Read(offset.Metadata, "").SettledUpTo?.Ms;

    private object Answer(string call, object?[] arguments)
    {
        if (call == nameof(IAdminClient.ListGroupOffsetsAsync)) return Stub.List<TopicPartitionOffset>(OtherOffsets);
        return Stub.List(
            from id in (IEnumerable<TopicPartition>)arguments[0]!
            let offset = OffsetSpec.Earliest.Equals(arguments[1]) ? InputStart : FindEnd(id.Topic)
            select new AdminResult<TopicPartition, PartitionOffset>(id, new(offset, null, 0)));
    }
}
