using System.Runtime.ExceptionServices;
using Sluice.Streams.Operators;

namespace Sluice.Streams;

/// <summary>A <see cref="KeyState{T}"/> that also knows its key, and can send results to the next steps.</summary>
public sealed class KeyContext<TKey, TState, TResult> : KeyState<TState>
{
    private readonly Outlet<TKey, TResult> _outlet;
    private List<Item<TKey, TResult>>? _held; // while the handler runs beside its task
    private ExceptionDispatchInfo? _emitFailure;

    internal KeyContext(HandlerCall call, Outlet<TKey, TResult> outlet)
        : base(call) => _outlet = outlet;

    public TKey Key { get; private set; } = default!;

    /// <summary>True if the handler was called for <see cref="KeyState{T}.ClockTimer"/>.</summary>
    public bool IsClockTimer => Call.Trigger.Kind == TriggerKind.ClockTimer;

    /// <summary>Sends a result with this key and time. Null is a tombstone. Don't change the object afterwards.</summary>
    /// <param name="headers">By default, those of the record.</param>
    public void Emit(TResult? result, Headers? headers = null)
    {
        Trigger trigger = Call.Trigger;
        var item = new Item<TKey, TResult>(new(Key), new(result), trigger.Time, headers ?? trigger.Headers);
        try
        {
            if (Call.IsDetached) (_held ??= []).Add(item);
            else _outlet.Send(item);
        }
        catch (Exception exception)
        {
            _emitFailure = ExceptionDispatchInfo.Capture(exception);
            throw;
        }
    }

    internal void Load(TKey key, Maybe<TState> state) => (Key, Current, IsAssigned, _emitFailure) = (key, state, false, null);

    internal void FinishEmitting()
    {
        // A handler that catches the exception of a later step must not make half of that step's work commit.
        _emitFailure?.Throw();
        if (_held is null) return;
        foreach (Item<TKey, TResult> item in _held) _outlet.Send(item);
    }
}
