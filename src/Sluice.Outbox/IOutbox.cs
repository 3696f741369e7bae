using System.Data.Common;

namespace Sluice.Outbox;

/// <summary>Publishes events if and only if their database transaction commits. Many threads can use it at once.</summary>
/// <remarks>
/// An event is published at least once. The first copies of the events with the same topic and key are in the order of their commits.
/// A further copy can come at any later time, and has the same <see cref="OutboxHeaders"/>.
/// </remarks>
/// <example><code>
/// var outbox = app.Services.GetRequiredService&lt;IOutbox&gt;();
/// await using DbTransaction transaction = await connection.BeginTransactionAsync();
/// // Change your own tables here, in the same transaction.
/// await outbox.AddAsync(transaction, "orders", "order-1", "placed");
/// await transaction.CommitAsync();
/// </code></example>
public interface IOutbox
{
    /// <summary>Serializes an event and stores it as a part of the transaction. It needs no broker.</summary>
    /// <remarks>
    /// The call waits for other open transactions that have added an event with the same topic and key, as an update of a row does.
    /// Several calls can therefore deadlock, which <see cref="OutboxBatchExtensions.AddAllAsync"/> avoids.
    /// Events without a key don't wait, and have no order. Unless a header names its type, an event that is neither text nor bytes gets
    /// the header <c>event-type</c>, by which <c>MapEvents</c> finds its handler. Its record has the time of this call.
    /// </remarks>
    /// <returns>The id of the event.</returns>
    /// <exception cref="ArgumentException">The event could never be sent. The transaction is unchanged.</exception>
    /// <exception cref="InvalidOperationException">The transaction has ended, or no relay reads its database.</exception>
    Task<Guid> AddAsync<TKey, TValue>(
        DbTransaction transaction,
        string topic,
        TKey? key,
        TValue? value,
        Headers? headers = null,
        CancellationToken cancellationToken = default);

    /// <summary>Asks the database what waits to be published.</summary>
    Task<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default);
}
