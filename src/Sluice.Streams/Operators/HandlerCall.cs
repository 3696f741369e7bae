using Microsoft.Extensions.DependencyInjection;
using Sluice.Streams.State;
using Sluice.Streams.Tasks;

namespace Sluice.Streams.Operators;

/// <summary>The timers and services of the handler that is running. A step uses one object for all its calls.</summary>
internal sealed class HandlerCall(TaskContext task, string name, int partition, RawStore? eventTimers, RawStore? clockTimers)
{
    private AsyncServiceScope? _scope;

    public bool IsRunning { get; private set; }

    public ReadOnlyMemory<byte> Key { get; private set; }

    public Trigger Trigger { get; private set; }

    public CancellationToken CancellationToken { get; private set; }

    public TimeProvider Clock => task.Clock;

    public TopicPartitionOffset? Origin => task.Input is { } input ? new(input.Topic, partition, input.Head.Offset) : null;

    public IServiceProvider Services => (_scope ??= task.Services.CreateAsyncScope()).ServiceProvider;

    public void Begin(ReadOnlyMemory<byte> key, in Trigger trigger, CancellationToken cancellationToken) =>
        (IsRunning, Key, Trigger, CancellationToken) = (true, key, trigger, cancellationToken);

    public ValueTask EndAsync()
    {
        AsyncServiceScope? scope = _scope;
        (IsRunning, _scope) = (false, null);
        return scope?.DisposeAsync() ?? default;
    }

    public DateTimeOffset? GetTimer(bool byClock) =>
        (byClock ? clockTimers : eventTimers)?.Read(Key.Span, 0, long.MaxValue) is [Cell timer] ? EventTime.ToDate(timer.Time) : null;

    public void SetTimer(bool byClock, DateTimeOffset? value)
    {
        long? due = value is { } date ? Math.Max(0, date.ToUnixTimeMilliseconds()) : null;
        long? current = GetTimer(byClock)?.ToUnixTimeMilliseconds();
        if (due == current) return;
        RawStore timers = (byClock ? clockTimers : eventTimers)
            ?? throw new InvalidOperationException($"The step {name} sets a timer that nothing handles. Call OnTimer after Process.");
        if (!byClock && Trigger.Kind == TriggerKind.Timer && due <= Trigger.Time)
        {
            throw new ArgumentOutOfRangeException(
                nameof(value), value, $"A timer of {name} would fire for ever. Its handler must set a time after the one that has fired.");
        }
        if (current is not null) timers.Delete(Key.Span, current.Value, tag: 0, Trigger.Time);
        if (due is not null) timers.Put(Key.Span, due.Value, tag: 0, [1], Trigger.Time);
    }
}
