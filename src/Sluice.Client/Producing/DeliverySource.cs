using System.Collections.Concurrent;
using System.Threading.Tasks.Sources;

namespace Sluice.Producing;

/// <summary>
/// The task of one record, which is used again for another one as soon as it was awaited. Awaiting it twice throws an
/// <see cref="InvalidOperationException"/>.
/// </summary>
internal sealed class DeliverySource : IValueTaskSource<DeliveryResult>
{
    private const int MaxKept = 10_000;

    private static readonly ConcurrentQueue<DeliverySource> Free = new();

    private ManualResetValueTaskSourceCore<DeliveryResult> _core = new() { RunContinuationsAsynchronously = true };

    /// <summary>Completes the source that is the state of the record.</summary>
    public static DeliveryHandler Handler { get; } = static (in report, state) => ((DeliverySource)state!).Complete(in report);

    public ValueTask<DeliveryResult> Task => new(this, _core.Version);

    public static DeliverySource Rent() => Free.TryDequeue(out DeliverySource? free) ? free : new DeliverySource();

    DeliveryResult IValueTaskSource<DeliveryResult>.GetResult(short token)
    {
        // Somebody may ask too early, without awaiting. The source must not get another record then, because this one will complete it.
        bool isDone = _core.GetStatus(token) != ValueTaskSourceStatus.Pending;
        try
        {
            return _core.GetResult(token);
        }
        finally
        {
            if (isDone) Return();
        }
    }

    ValueTaskSourceStatus IValueTaskSource<DeliveryResult>.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<DeliveryResult>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    private void Complete(in DeliveryReport report)
    {
        if (report.Succeeded) _core.SetResult(report.Result);
        else _core.SetException(ProduceErrors.ToException(in report));
    }

    private void Return()
    {
        _core.Reset();
        if (Free.Count < MaxKept) Free.Enqueue(this);
    }
}
