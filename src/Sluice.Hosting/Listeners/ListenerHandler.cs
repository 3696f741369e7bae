namespace Sluice.Hosting.Listeners;

/// <summary>The application's code as a listener calls it, whether it is a lambda, a method or a class.</summary>
internal abstract class ListenerHandler<TKey, TValue>
{
    /// <summary>Says which of the two methods is called.</summary>
    public bool IsBatch { get; init; }

    /// <summary>Without this, the context may be null, which saves an allocation for each record.</summary>
    public bool NeedsContext { get; init; }

    public IDeadLetterObserver? Observer { get; init; }

    /// <summary>Replaces the deserializer that the client has for the type.</summary>
    public IDeserializer<TKey>? Keys { get; init; }

    /// <inheritdoc cref="Keys"/>
    public IDeserializer<TValue>? Values { get; init; }

    public virtual ValueTask HandleAsync(
        in ConsumeResult<TKey, TValue> record, MessageContext? context, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public virtual ValueTask HandleAsync(ConsumeBatch<TKey, TValue> batch, MessageContext? context, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
