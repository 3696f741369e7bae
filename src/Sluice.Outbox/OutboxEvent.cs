using System.Data.Common;

namespace Sluice.Outbox;

/// <summary>One of the events for <see cref="OutboxBatchExtensions.AddAllAsync"/>, which may all have different types.</summary>
public abstract class OutboxEvent
{
    private protected OutboxEvent()
    {
    }

    /// <summary>Takes the arguments of <see cref="IOutbox.AddAsync"/>. They are checked and serialized when the event is added.</summary>
    public static OutboxEvent Create<TKey, TValue>(string topic, TKey? key, TValue? value, Headers? headers = null) =>
        new Typed<TKey, TValue>(topic, key, value, headers);

    internal abstract Task<Guid> AddToAsync(IOutbox outbox, DbTransaction transaction, CancellationToken cancellationToken);

    internal abstract ValueTask<StoredEvent> ToRowAsync(OutboxWriter writer, Guid id, CancellationToken cancellationToken);

    private sealed class Typed<TKey, TValue>(string topic, TKey? key, TValue? value, Headers? headers) : OutboxEvent
    {
        internal override Task<Guid> AddToAsync(IOutbox outbox, DbTransaction transaction, CancellationToken cancellationToken) =>
            outbox.AddAsync(transaction, topic, key, value, headers, cancellationToken);

        internal override ValueTask<StoredEvent> ToRowAsync(OutboxWriter writer, Guid id, CancellationToken cancellationToken) =>
            writer.ToRowAsync(id, topic, key, value, headers, cancellationToken);
    }
}
