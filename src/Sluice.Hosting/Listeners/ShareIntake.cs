namespace Sluice.Hosting.Listeners;

/// <summary>Brings the records of a share group to the dispatcher.</summary>
internal sealed class ShareIntake<TKey, TValue>(ListenerRuntime runtime, ShareMembership<TKey, TValue> membership, ByteCapture capture)
    : IIntake
{
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(1);

    /// <summary>After this time, a read sees that the listener was paused, or that more handlers are free.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Dispatcher _dispatcher = runtime.Dispatcher;

    public bool ShouldWait => _dispatcher.IsPaused || _dispatcher.InFlight >= Math.Max(runtime.Options.MaxInFlight, _dispatcher.RunSize);

    public void Resume()
    {
        // Nothing was paused: the consumer fetches only during a read.
    }

    public async ValueTask ReadAsync(CancellationToken stopping)
    {
        try
        {
            capture.Clear();
            Add(await membership.Consumer.ConsumeManyAsync(CountWanted(), MaxWait, stopping).ConfigureAwait(false));
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The listener stops.
        }
        catch (KafkaException failure) when (!failure.IsFatal)
        {
            runtime.OnTrouble("read", failure);
            await Task.Delay(Backoff, runtime.Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>A record that waits here for a handler is kept from members that have nothing to do.</summary>
    private int CountWanted()
    {
        if (runtime.IsBatch) return _dispatcher.RunSize;
        int freeSlots;
        lock (runtime.Lock) freeSlots = _dispatcher.Concurrency - _dispatcher.Running;
        return Math.Clamp(runtime.Options.Consumer.MaxPollRecords ?? freeSlots, 1, _dispatcher.RunSize);
    }

    /// <summary>Except in batches, each record is a run of its own, so that a slow one keeps no others in flight.</summary>
    private void Add(IReadOnlyList<ShareRecord<TKey, TValue>> records)
    {
        TimeSpan now = runtime.Now;
        int captured = 0;
        lock (runtime.Lock)
        {
            foreach (ShareRecord<TKey, TValue> one in records)
            {
                DeserializationException? poison = one.Failure is { } failure ? ListenerErrors.Undecodable(failure) : null;
                if (poison is not null) runtime.OnFailed(poison);
                RecordBytes bytes = poison is not null ? new RecordBytes(null, poison.Record.Key, poison.Record.Value)
                    : capture.Records.IsEmpty ? default
                    : capture.Records[captured++];
                _dispatcher.Add<TKey, TValue>([one.Record], [bytes with { Held = membership.Hold(one, now) }], poison, now, default);
            }
        }
    }
}
