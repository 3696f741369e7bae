using System.Collections.Concurrent;

namespace Sluice.Scenarios.Everyday;

/// <summary>The consumers of the campaign. Each library has one with its default limits for fetches, and one with small ones.</summary>
internal sealed class Readers(IReadOnlyList<IClientLibrary> libraries, RecordBook book) : IAsyncDisposable
{
    private const int PauseMs = 200;

    private readonly ConcurrentDictionary<Reading, Task> _running = new();
    private readonly CancellationTokenSource _end = new();
    private int _lateCount;

    public (IClientLibrary Library, bool HasSmallLimits)[] Kinds =>
        [.. libraries.SelectMany(static library => ((IClientLibrary, bool)[])[(library, true), (library, false)])];

    /// <summary>Starts the readers that follow the producers all the time.</summary>
    public void StartFollowing()
    {
        foreach ((IClientLibrary library, bool hasSmallLimits) in Kinds)
        {
            var reading = new Reading(NameOf(library, hasSmallLimits), hasSmallLimits, isLate: false, book);
            _running[reading] = library.ReadAsync(reading, _end.Token);
        }
    }

    /// <summary>Reads all that is there by now with a new consumer. Returns its name, and how many records that was.</summary>
    public async Task<(string Name, long Records)> ReadLateAsync(
        IClientLibrary library, bool hasSmallLimits, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_end.Token);
        var reading = new Reading($"late-{++_lateCount}-{NameOf(library, hasSmallLimits)}", hasSmallLimits, isLate: true, book);
        long records = reading.CountMissing();
        Task consumer = _running[reading] = library.ReadAsync(reading, stop.Token);
        try
        {
            while (reading.CountMissing() > 0) await Task.Delay(PauseMs, cancellationToken);
            return (reading.Name, records);
        }
        finally
        {
            _running.TryRemove(reading, out _);
            await stop.CancelAsync();
            await consumer;
        }
    }

    /// <summary>Waits until all readers have all records that anybody knows of.</summary>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        for (bool hasAll = false; !hasAll;)
        {
            int[] ends = book.ReadEnds();
            foreach (Reading reading in _running.Keys) reading.AimAtEnds();
            while (_running.Keys.Any(static reading => reading.CountMissing() > 0)) await Task.Delay(PauseMs, cancellationToken);
            hasAll = ends.SequenceEqual(book.ReadEnds());
        }
    }

    /// <summary>Looks at all readers once, and gives those a new goal that have reached theirs.</summary>
    public void FindStalls()
    {
        foreach ((Reading reading, Task consumer) in _running)
        {
            long missing = reading.CountMissing();
            if (consumer.Exception is { } failure) reading.Fail(failure.ToString());
            else if (reading.Progress.IsStalled(missing > 0, missing))
                reading.Fail($"for {Progress.MostIdleLooks} s it has got nothing of {reading.DescribeMissing()}");
            else if (missing == 0 && !reading.IsLate) reading.AimAtEnds();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_running.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    private static string NameOf(IClientLibrary library, bool hasSmallLimits) => $"{library.Name}-{(hasSmallLimits ? "small" : "default")}";
}
