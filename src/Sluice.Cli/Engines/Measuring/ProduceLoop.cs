using System.Diagnostics;

namespace Sluice.Cli.Engines.Measuring;

/// <summary>Sends records, as fast as possible or at a rate, and measures how long each takes until it is confirmed.</summary>
/// <param name="topic">The topic.</param>
/// <param name="makeValue">Returns the value of the record with this number. It needs to be valid only until the next call.</param>
internal sealed class ProduceLoop(string topic, Func<long, ReadOnlyMemory<byte>> makeValue)
{
    /// <summary>Records that are sent within this time count as sent together, so that they don't need an object each.</summary>
    private static readonly TimeSpan Resolution = TimeSpan.FromMicroseconds(50);

    private readonly Stopwatch _clock = new();
    private ITransaction<byte[]?, ReadOnlyMemory<byte>>? _transaction;
    private TimeSpan _commitAt;

    public long Count { get; init; } = long.MaxValue;

    /// <summary>Does for keys what <c>makeValue</c> does for values. Without it, records have no keys.</summary>
    public Func<long, byte[]>? MakeKey { get; init; }

    /// <summary>How many of the first records are marked as <see cref="Delivery.IsWarmup"/>.</summary>
    public long WarmupCount { get; init; }

    /// <summary>The rate for the <see cref="Pacer"/>.</summary>
    public double RecordsPerSecond { get; init; } = Pacer.Unlimited;

    /// <summary>How long each transaction takes records, or null for no transactions. One that fails ends the loop.</summary>
    public TimeSpan? TransactionDuration { get; init; }

    /// <summary>Hears of each record that was delivered, one at a time.</summary>
    public required Action<Delivery> OnDelivered { get; init; }

    /// <summary>Hears of each record that was not delivered, on any thread. The loop goes on.</summary>
    public required Action<Error> OnFailed { get; init; }

    /// <summary>The time since the loop began. It stands still when the loop has ended.</summary>
    public TimeSpan Elapsed => _clock.Elapsed;

    /// <summary>Sends until the count is reached or it is told to stop, and then waits for the outcome of all records.</summary>
    public async Task RunAsync(IProducer<byte[]?, ReadOnlyMemory<byte>> producer, CancellationToken stop)
    {
        if (TransactionDuration is not null) await BeginTransactionAsync(producer, stop); // finding the coordinator is not measured
        _clock.Start();
        try
        {
            await SendAsync(producer, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // What was sent so far still counts.
        }
        await CommitAsync();
        await producer.FlushAsync(CancellationToken.None);
        _clock.Stop();
    }

    private async Task SendAsync(IProducer<byte[]?, ReadOnlyMemory<byte>> producer, CancellationToken stop)
    {
        var pacer = new Pacer(RecordsPerSecond);
        DeliveryHandler report = Report;
        Departure? departure = null;
        for (long number = 0; number < Count && !stop.IsCancellationRequested; number++)
        {
            if (TransactionDuration is not null && _transaction is null) await BeginTransactionAsync(producer, stop);
            byte[]? key = MakeKey?.Invoke(number);
            ReadOnlyMemory<byte> value = makeValue(number);
            TimeSpan now = _clock.Elapsed;
            if (pacer.Take(now) is { Ticks: > 0 } wait)
            {
                await Task.Delay(wait, stop);
                now = _clock.Elapsed;
            }
            if (departure is null || now - departure.Time > Resolution || number == WarmupCount) departure = new(now, number < WarmupCount);
            departure.AddBytes(value.Length);
            if (_transaction is not null)
            {
                await _transaction.EnqueueAsync(new(topic, key, value), report, departure, stop);
                if (now >= _commitAt) await CommitAsync();
                continue;
            }
            try
            {
                await producer.EnqueueAsync(new(topic, key, value), report, departure, stop);
            }
            catch (KafkaException refusal)
            {
                departure.AddBytes(-value.Length);
                OnFailed(refusal.Error);
            }
        }
    }

    private async Task BeginTransactionAsync(IProducer<byte[]?, ReadOnlyMemory<byte>> producer, CancellationToken stop)
    {
        _transaction = await producer.BeginTransactionAsync(stop);
        _commitAt = _clock.Elapsed + TransactionDuration!.Value;
    }

    private async Task CommitAsync()
    {
        if (_transaction is not null) await _transaction.CommitAsync();
        _transaction = null;
    }

    private void Report(in DeliveryReport report, object? state)
    {
        var departure = (Departure)state!;
        long bytes = departure.TakeBytes();
        if (report.Succeeded) OnDelivered(new Delivery(departure.Time, _clock.Elapsed, bytes, departure.IsWarmup));
        else OnFailed(report.Error);
    }

    /// <summary>Records that were sent together. The loop adds their bytes, and the first report that sees them takes them.</summary>
    private sealed class Departure(TimeSpan time, bool isWarmup)
    {
        private long _addedBytes;
        private long _takenBytes;

        public TimeSpan Time => time;

        public bool IsWarmup => isWarmup;

        public void AddBytes(int bytes) => Volatile.Write(ref _addedBytes, _addedBytes + bytes);

        public long TakeBytes()
        {
            long bytes = Volatile.Read(ref _addedBytes) - _takenBytes;
            _takenBytes += bytes;
            return bytes;
        }
    }
}
