using Microsoft.Extensions.DependencyInjection;
using Sluice.Hosting.Listeners;

namespace Sluice.Hosting;

/// <summary>One call of a handler. For a batch, the properties are those of its first record, and the methods apply to all.</summary>
/// <remarks>
/// Only the first call of <see cref="Ack"/>, <see cref="Nack"/> or <see cref="DeadLetter"/> counts. Calls are also ignored after the
/// handler has thrown, and after the partition was given up: the record is delivered again, with another context.
/// A handler that throws has failed even if it has called <see cref="Ack"/>.
/// </remarks>
public sealed class MessageContext
{
    private static readonly object Acknowledged = new();
    private static readonly object Ended = new();

    private readonly ListenerRuntime _runtime;
    private readonly OwnedPartition _partition;
    private readonly RecordFacts _record; // a copy, because the application may keep the context for longer than the run lives
    private readonly int _failures;
    private object? _outcome; // null, Acknowledged, an exception, or the callback that waits for one of these
    private object? _scope; // null, the scope, or Ended

    internal MessageContext(ListenerRuntime runtime, Job job, int failures)
    {
        (_runtime, _partition, _record, _failures) = (runtime, job.Partition, job.Run[job.Start], failures);
        DeliveryCount = job.Run.FindHeld(job.Start)?.DeliveryCount ?? 1;
    }

    public string Topic => _partition.Id.Topic;

    public int Partition => _partition.Id.Partition;

    public Offset Offset => _record.Offset;

    public Headers Headers => _record.Headers;

    public Timestamp Timestamp => _record.Timestamp;

    public string GroupId => _runtime.Options.GroupId!;

    /// <summary>1 for the first delivery. It counts attempts in place and in retry topics. Only the latter survive a rebalance.</summary>
    public int Attempt => (_partition.Route.IsRetry ? FailureHeaders.ReadAttempts(Headers) : 0) + _failures + 1;

    /// <summary>How often a share group has delivered the record, each time with new attempts. In other groups, it is always 1.</summary>
    public int DeliveryCount { get; }

    /// <summary>The topic from which the listener first read the record, also if it now comes from a retry topic.</summary>
    public string OriginalTopic => _partition.Route.Source;

    /// <summary>The services of a scope that ends when the handler has returned.</summary>
    public IServiceProvider Services
    {
        get
        {
            if (_scope is null)
            {
                IServiceScope created = _runtime.Scopes.CreateScope();
                if (Interlocked.CompareExchange(ref _scope, created, null) is not null) created.Dispose();
            }
            return (_scope as IServiceScope)?.ServiceProvider
                ?? throw new ObjectDisposedException(nameof(Services), "The handler has returned. Create a scope for work that goes on.");
        }
    }

    internal bool HasEnded => _scope == Ended;

    internal bool HasOutcome => Volatile.Read(ref _outcome) is not null;

    internal Exception? Failure => Volatile.Read(ref _outcome) as Exception;

    /// <summary>
    /// With <see cref="AckMode.Manual"/>, says that the record is processed. It may be called later, from any thread and in any order.
    /// Commits never pass a record that is not acknowledged. In other modes, this does nothing.
    /// </summary>
    public void Ack()
    {
        if (_runtime.Options.AckMode == AckMode.Manual) Settle(Acknowledged);
    }

    /// <summary>Says that the attempt has failed, as an exception does. If the handler has returned, later records come first.</summary>
    public void Nack(Exception? cause = null) => Settle(cause ?? ListenerErrors.Refused());

    /// <summary>Sends the record to the dead letter topic without more attempts. A batch is first split to find the record.</summary>
    /// <exception cref="InvalidOperationException">The listener has no dead letter topic.</exception>
    public void DeadLetter(string reason)
    {
        if (!_runtime.Options.HasDeadLetters)
        {
            throw new InvalidOperationException(
                $"The listener {_runtime.Id} has no dead letter topic. Call WithDeadLetter, or set Retry.WhenExhausted to DeadLetter.");
        }
        Settle(ListenerErrors.GivenUp(reason));
    }

    /// <summary>Calls back once, now or later, with the failure or with null.</summary>
    internal void AwaitOutcome(Action<Exception?> callback)
    {
        if (Interlocked.CompareExchange(ref _outcome, callback, null) is { } outcome) callback(outcome as Exception);
    }

    /// <summary>An exception outweighs an acknowledgement: what came after that, such as flushing a file, has failed.</summary>
    internal void OnThrown(Exception failure)
    {
        Settle(failure);
        Interlocked.CompareExchange(ref _outcome, failure, Acknowledged);
    }

    internal ValueTask EndScopeAsync() =>
        Interlocked.Exchange(ref _scope, Ended) is IServiceScope scope ? new AsyncServiceScope(scope).DisposeAsync() : default;

    private void Settle(object outcome)
    {
        if (Interlocked.CompareExchange(ref _outcome, outcome, null) is not Action<Exception?> callback) return;
        if (ReferenceEquals(Interlocked.CompareExchange(ref _outcome, outcome, callback), callback)) callback(outcome as Exception);
    }
}
