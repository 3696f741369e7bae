using System.Collections.Concurrent;

namespace Sluice.Scenarios.Everyday;

/// <summary>The consumers of the campaign. Each library has one with its default limits for fetches, and one with small ones.</summary>
internal sealed class Readers(IReadOnlyList<ClientLibrary> libraries, Layout layout, RecordJudge judge) : IAsyncDisposable
{
    private const int PauseMs = 200;

    private readonly ConcurrentDictionary<JudgedReading, Consumer> _running = new();
    private readonly CancellationTokenSource _end = new();
    private int _lateCount;

    public (ClientLibrary Library, bool HasSmallLimits)[] Kinds =>
        [.. libraries.SelectMany(static library => ((ClientLibrary, bool)[])[(library, true), (library, false)])];

    /// <summary>Starts the readers that follow the producers all the time.</summary>
    public void StartFollowing()
    {
        foreach ((ClientLibrary library, bool hasSmallLimits) in Kinds)
            Start(new JudgedReading(NameOf(library, hasSmallLimits), judge), library, hasSmallLimits, isLate: false, _end.Token);
    }

    /// <summary>Reads all that is there by now with a new consumer. Returns its name, and how many records that was.</summary>
    public async Task<(string Name, long Records)> ReadLateAsync(
        ClientLibrary library, bool hasSmallLimits, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
        var reading = new JudgedReading($"late-{++_lateCount}-{NameOf(library, hasSmallLimits)}", judge);
        Consumer consumer = Start(reading, library, hasSmallLimits, isLate: true, stop.Token);
        try
        {
            while (reading.CountMissing(consumer.Goal) > 0) await Task.Delay(PauseMs, cancellationToken);
            return (reading.Name, consumer.Goal.Values.Sum());
        }
        finally
        {
            _running.TryRemove(reading, out _);
            await stop.CancelAsync();
            await consumer.Work;
        }
    }

    /// <summary>Waits until all readers have all records that anybody knows of, and judges what they have got.</summary>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        while (_running.Keys.Any(reading => reading.CountMissing(judge.ReadEnds()) > 0)) await Task.Delay(PauseMs, cancellationToken);
        foreach (JudgedReading reading in _running.Keys) judge.CheckWhole(reading);
    }

    /// <summary>Looks at all readers once, and gives those a new goal that have reached theirs.</summary>
    public void FindStalls()
    {
        foreach ((JudgedReading reading, Consumer consumer) in _running)
        {
            long missing = reading.CountMissing(consumer.Goal);
            IEnumerable<TopicPartition> behind = from end in consumer.Goal where reading.PositionIn(end.Key) < end.Value select end.Key;
            if (consumer.Work.Exception is { } failure) reading.Fail(failure.ToString());
            else if (consumer.Progress.IsStalled(missing > 0, missing))
                reading.Fail($"for {Progress.MostIdleLooks} s it has got none of {missing} records, as in {behind.FirstOrDefault()}");
            else if (missing == 0 && !consumer.IsLate) consumer.Goal = judge.ReadEnds();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_running.Values.Select(static one => one.Work)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    private static string NameOf(ClientLibrary library, bool hasSmallLimits) => $"{library.Name}-{(hasSmallLimits ? "small" : "default")}";

    /// <summary>A consumer assigns its partitions itself, because a rebalance may repeat records. Those that stay commit.</summary>
    private Consumer Start(JudgedReading reading, ClientLibrary library, bool hasSmallLimits, bool isLate, CancellationToken stop)
    {
        string[] limits = hasSmallLimits ? ["max.partition.fetch.bytes=65536", "fetch.max.bytes=262144"] : [];
        string[] settings = [isLate ? "enable.auto.commit=false" : "auto.commit.interval.ms=30000", .. limits];
        var plan = new ConsumerPlan(reading.Name, reading.Note, reading.Fail) { Partitions = [.. layout.All], Settings = settings };
        return _running[reading] = new Consumer(library.ReadAsync(plan, stop), isLate, new Progress()) { Goal = judge.ReadEnds() };
    }

    private sealed record Consumer(Task Work, bool IsLate, Progress Progress)
    {
        /// <summary>Progress is measured towards these ends, so that new records elsewhere can't hide a partition that is stuck.</summary>
        public required Dictionary<TopicPartition, long> Goal { get; set; }
    }
}
