using System.Data.Common;

namespace Sluice.Outbox;

/// <summary>The SQL for processed events. If two transactions add the same event, the primary key makes the second one wait.</summary>
internal sealed class Inbox(OutboxOptions options) : IInbox
{
    private const int RowsAtOnce = 5000;

    private readonly string _table = $"{options.TablePrefix}_inbox";

    public async Task<bool> TryAddAsync(
        DbTransaction transaction, string consumer, string eventId, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(consumer);
        ArgumentException.ThrowIfNullOrEmpty(eventId);
        DbCommand insert = transaction.CreateCommand(
            $"insert into {_table} (consumer, event_id, added_ms) values (@consumer, @id, {options.Dialect.NowMs}) on conflict do nothing");
        return await insert.With("@consumer", consumer).With("@id", eventId).RunAsync(cancellationToken).ConfigureAwait(false) == 1;
    }

    /// <summary>Forgets some events that are older than the retention. Returns true if there may be more of them.</summary>
    public async Task<bool> DeleteOldAsync(CancellationToken cancellationToken)
    {
        using DbConnection connection = await options.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        DbCommand delete = connection.CreateCommand($"""
            delete from {_table} where (consumer, event_id) in
                (select consumer, event_id from {_table} where added_ms < {options.Dialect.NowMs} - @retention limit {RowsAtOnce})
            """).With("@retention", (long)options.InboxRetention.TotalMilliseconds);
        return await delete.RunAsync(cancellationToken).ConfigureAwait(false) == RowsAtOnce;
    }
}
