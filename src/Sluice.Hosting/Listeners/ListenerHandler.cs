namespace Sluice.Hosting.Listeners;

internal delegate ValueTask RecordCall<TKey, TValue>(
    in ConsumeResult<TKey, TValue> record, MessageContext context, CancellationToken cancellationToken);

internal delegate ValueTask BatchCall<TKey, TValue>(
    ConsumeBatch<TKey, TValue> batch, MessageContext context, CancellationToken cancellationToken);

/// <summary>The application's code as a listener calls it, whether it is a lambda, a method or a class.</summary>
internal sealed class ListenerHandler<TKey, TValue>(RecordCall<TKey, TValue>? onRecord, BatchCall<TKey, TValue>? onBatch)
{
    /// <summary>Says which of the two methods is called.</summary>
    public bool IsBatch => onBatch is not null;

    /// <summary>Without this, the context may be null, which saves an allocation for each record.</summary>
    public bool NeedsContext { get; init; }

    public IDeadLetterObserver? Observer { get; init; }

    public ValueTask HandleAsync(in ConsumeResult<TKey, TValue> record, MessageContext? context, CancellationToken cancellationToken) =>
        onRecord!(in record, context!, cancellationToken);

    public ValueTask HandleAsync(ConsumeBatch<TKey, TValue> batch, MessageContext? context, CancellationToken cancellationToken) =>
        onBatch!(batch, context!, cancellationToken);
}
