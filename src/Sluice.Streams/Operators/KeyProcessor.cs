using System.Buffers;
using System.Runtime.CompilerServices;
using Sluice.Streams.State;
using Sluice.Streams.Tasks;

namespace Sluice.Streams.Operators;

/// <summary>Calls the application's handlers for records and timers, with the state of their key.</summary>
internal sealed class KeyProcessor<TKey, TValue, TState, TResult> : IHandlerCalls
{
    private readonly TaskContext _task;
    private readonly RawStore _store;
    private readonly ProcessPlan<TKey, TState, TResult> _plan;
    private readonly Func<TValue, KeyContext<TKey, TState, TResult>, ValueTask> _onRecord;
    private readonly HandlerCall _call;
    private readonly KeyContext<TKey, TState, TResult> _context;
    private readonly Queue<(TKey Key, TValue Value, Trigger Trigger)> _waiting = new();
    private readonly ArrayBufferWriter<byte> _key = new();
    private readonly ArrayBufferWriter<byte> _state = new();

    public KeyProcessor(
        TaskContext task,
        RawStore store,
        Outlet<TKey, TResult> outlet,
        ProcessPlan<TKey, TState, TResult> plan,
        Func<TValue, KeyContext<TKey, TState, TResult>, ValueTask> onRecord)
    {
        (_task, _store, _plan, _onRecord) = (task, store, plan, onRecord);
        RawStore? timers = null, clockTimers = null;
        if (plan.OnTimer is not null)
        {
            (timers, clockTimers) = (task.State.GetRaw(plan.TimerStore), task.State.GetRaw(plan.ClockTimerStore));
            var byEvents = new DueEntries<TKey>(timers, plan.Keys, () => task.StreamTime.Value, FireTimer);
            task.EventTimeWork.Add(byEvents);
            task.Time.Hold(byEvents.FindFirstTime);
            task.Time.Follow(watermark => task.StreamTime.Raise(Math.Min(watermark, task.Time.FindNextRecord())));

            var byClock = new DueEntries<TKey>(clockTimers, plan.Keys, task.Time.ReadClock, FireClockTimer);
            task.ClockWork.Add(byClock);
            task.Time.ClockTimers.Add(byClock.FindFirstTime);
        }
        _call = new HandlerCall(task, plan.Name, store.Committed.Partition.Partition, timers, clockTimers);
        _context = new(_call, outlet);
        task.Handlers.Add(this);
    }

    public bool HasCalls => _waiting.Count > 0;

    public void Receive(in Item<TKey, TValue> item)
    {
        if (_task.Admit(_plan.Name, item.Time, item.Key.Exists, item.Value.CanBePassed))
            _waiting.Enqueue((item.Key.Value, item.Value.Value, new(TriggerKind.Record, item.Time, item.Headers)));
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask CallNextAsync(CancellationToken cancellationToken)
    {
        (TKey key, TValue value, Trigger trigger) = _waiting.Dequeue();
        byte[]? stored = Load(key);
        _call.Begin(_key.WrittenMemory, trigger, cancellationToken);
        try
        {
            if (trigger.Kind == TriggerKind.Record) await _onRecord(value, _context).ConfigureAwait(false);
            else await _plan.OnTimer!(_context).ConfigureAwait(false);
            _context.ThrowIfEmitHasFailed();
            if (Save(stored, trigger.Time) && _plan.StateAsResult is { } toResult) _context.Send(toResult(_context.Current), headers: null);
        }
        finally
        {
            await _call.EndAsync().ConfigureAwait(false);
        }
    }

    public void Clear() => _waiting.Clear();

    private void FireTimer(TKey key, Cell timer) => _waiting.Enqueue((key, default!, new(TriggerKind.Timer, timer.Time, Headers.Empty)));

    /// <summary>Its results get the stream time. The clock's time could close the windows of all records that are still to come.</summary>
    private void FireClockTimer(TKey key, Cell timer) =>
        _waiting.Enqueue((key, default!, new(TriggerKind.ClockTimer, Math.Max(timer.Timestamp, _task.StreamTime.Value), Headers.Empty)));

    private byte[]? Load(TKey key)
    {
        _key.ResetWrittenCount();
        _plan.Keys.Serialize(key, _key, new(MessageComponentType.Key, _store.Committed.Partition.Topic));
        byte[]? stored = _store.TryGet(_key.WrittenSpan, time: 0, tag: 0, out Cell cell) ? cell.Value : null;
        _context.Load(key, stored is null ? default : new(_store.Deserialize(_plan.States, MessageComponentType.Value, stored)));
        return stored;
    }

    /// <summary>Returns true if the handler has set or changed the state. Only its bytes show whether it was changed in place.</summary>
    private bool Save(byte[]? stored, long time)
    {
        if (!_context.Current.Exists)
        {
            if (stored is not null) _store.Delete(_key.WrittenSpan, time: 0, tag: 0, time);
            return stored is not null;
        }
        _state.ResetWrittenCount();
        _plan.States.Serialize(_context.Current.Value, _state, new(MessageComponentType.Value, _store.Committed.Partition.Topic));
        if (!_context.IsAssigned && _state.WrittenSpan.SequenceEqual(stored)) return false;
        _store.Put(_key.WrittenSpan, time: 0, tag: 0, _state.WrittenSpan, time);
        return true;
    }
}
