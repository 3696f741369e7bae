using System.Data.Common;

namespace Sluice.Outbox;

/// <summary>The SQL for processed events. If two transactions add the same event, the primary key makes the second one wait.</summary>
internal sealed class Inbox(OutboxOptions options) : IInbox
{
    private const int RowsAtOnce = 5000;
    private const int IdsAtOnce = 200;

    private readonly string _table = $"{options.TablePrefix}_inbox";
    private readonly SqlDialect _sql = options.Dialect;

    public async Task<bool> TryAddAsync(
        DbTransaction transaction, string consumer, string eventId, CancellationToken cancellationToken = default) =>
        (await TryAddAllAsync(transaction, consumer, [eventId], cancellationToken).ConfigureAwait(false))[0];

    public async Task<bool[]> TryAddAllAsync(
        DbTransaction transaction, string consumer, IReadOnlyList<string> eventIds, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(consumer);
        if (eventIds.Any(string.IsNullOrEmpty))
            throw new ArgumentException("An event has no id. Check that it was published through an outbox.", nameof(eventIds));
        _sql.CheckInboxText(consumer, nameof(consumer));
        foreach (string id in eventIds) _sql.CheckInboxText(id, nameof(eventIds));
        HashSet<string> added = [];
        // The ids are sorted, so that two calls with the same events can't deadlock.
        foreach (string[] ids in eventIds.Order(StringComparer.Ordinal).Chunk(IdsAtOnce))
            added.UnionWith(await _sql.AddToInboxAsync(transaction, _table, consumer, ids, cancellationToken).ConfigureAwait(false));
        return [.. eventIds.Select(added.Remove)];
    }

    /// <summary>Forgets some events that are older than the retention. Returns true if there may be more of them.</summary>
    public async Task<bool> DeleteOldAsync(CancellationToken cancellationToken)
    {
        using DbConnection connection = await options.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        DbCommand delete = connection.CreateCommand(_sql.DeleteOldIds(_table, RowsAtOnce))
            .With("@retention", (long)options.InboxRetention.TotalMilliseconds);
        return await delete.RunAsync(cancellationToken).ConfigureAwait(false) == RowsAtOnce;
    }
}
