using System.Data.Common;

namespace Sluice.Outbox;

/// <summary>
/// The SQL for the events. A row stays until its event is acknowledged, and each read begins at the first row. So an event is found however
/// late its transaction commits.
/// </summary>
internal sealed class EventTable(OutboxOptions options)
{
    public const int MaxBatchBytes = 8 << 20;

    private const int MaxCount = 100_000;
    private const string Columns = "topic, e.key, value, headers, key_hash, sequence, error, blocks_topic";

    private readonly string _table = $"{options.TablePrefix}_outbox";
    private readonly SqlDialect _sql = options.Dialect;

    /// <summary>
    /// Takes the lock of the key, and only then the sequence number. The lock ends after the commit has become visible. So the numbers of a
    /// key are in the order of the commits, and whoever sees an event also sees the unpublished ones before it.
    /// </summary>
    public Task InsertAsync(DbTransaction transaction, StoredEvent added, CancellationToken cancellationToken) =>
        _sql.InsertEventAsync(transaction, options.TablePrefix, added, cancellationToken);

    /// <summary>Reads the first events that have not failed and don't wait for one that has.</summary>
    public Task<List<StoredEvent>> ReadNewAsync(DbConnection connection, int limit, CancellationToken cancellationToken)
    {
        string query = $"""
            select {Columns} from {_table} e {_sql.BySequence}
            where failed_ms is null
                and topic not in (select topic from {_table} where failed_ms is not null and blocks_topic)
                and (select 1 from {_table} f where {_sql.HasFailedWithKey} limit 1) is null
            order by sequence limit {limit}
            """;
        return ReadAsync(connection, query, cancellationToken);
    }

    /// <summary>Reads the events whose failure is longest ago. The earlier events of their keys are all acknowledged.</summary>
    public Task<List<StoredEvent>> ReadFailedAsync(DbConnection connection, int limit, CancellationToken cancellationToken) => ReadAsync(
        connection, $"select {Columns} from {_table} e where failed_ms is not null order by failed_ms limit {limit}", cancellationToken);

    public Task DeleteAsync(DbConnection connection, IEnumerable<StoredEvent> events, CancellationToken cancellationToken) =>
        _sql.DeleteEventsAsync(connection, _table, events.Select(e => e.Sequence), cancellationToken);

    public Task MarkFailedAsync(
        DbConnection connection, IEnumerable<StoredEvent> events, SendFailure failure, CancellationToken cancellationToken) =>
        connection.CreateCommand($"""
            {_sql.Preamble} update {_table} {_sql.BySequence}
            set failed_ms = {_sql.NowMs}, error = @error, blocks_topic = @all where {Among(events)}
            """).With("@error", failure.Error).With("@all", failure.BlocksTopic).RunAsync(cancellationToken);

    public async Task<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken)
    {
        using DbConnection connection = await options.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        using DbCommand command = connection.CreateCommand($"""
            {_sql.Preamble} select
                (select count(*) from (select 1 from {_table} order by sequence limit {MaxCount}) pending),
                coalesce((select {_sql.NowMs} - added_ms from {_table} order by sequence limit 1), 0),
                (select count(*) from (select 1 from {_table} where failed_ms is not null limit {MaxCount}) failed),
                (select error from {_table} where failed_ms is not null limit 1),
                (select owner from {options.TablePrefix}_relay where expires_ms > {_sql.NowMs})
            """);
        using DbDataReader row = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        await row.ReadAsync(cancellationToken).ConfigureAwait(false);
        return new(row.GetInt64(0), TimeSpan.FromMilliseconds(row.GetInt64(1)), row.GetInt64(2), row[3] as string, row[4] as string);
    }

    private static string Among(IEnumerable<StoredEvent> events) => $"sequence in ({string.Join(',', events.Select(e => e.Sequence))})";

    /// <summary>In SQLite, a column that was corrected by hand may hold text. That must not be taken for null.</summary>
    private static byte[]? GetBytes(DbDataReader row, int column) => row.IsDBNull(column) ? null : row.GetFieldValue<byte[]>(column);

    private async Task<List<StoredEvent>> ReadAsync(DbConnection connection, string query, CancellationToken cancellationToken)
    {
        List<StoredEvent> events = [];
        using DbCommand command = connection.CreateCommand(_sql.Preamble + query);
        using DbDataReader row = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        for (long bytes = 0; bytes < MaxBatchBytes && await row.ReadAsync(cancellationToken).ConfigureAwait(false);)
        {
            events.Add(new(row.GetString(0), GetBytes(row, 1), GetBytes(row, 2), GetBytes(row, 3)!, row[4] as long?)
            {
                Sequence = row.GetInt64(5),
                EarlierFailure = row[6] is string error ? new(error, row.GetBoolean(7)) : null,
            });
            bytes += events[^1].Size;
        }
        await row.CloseAsync().ConfigureAwait(false);
        return events;
    }
}
