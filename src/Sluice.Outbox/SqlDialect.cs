using System.Data.Common;

namespace Sluice.Outbox;

/// <summary>The SQL in which the databases differ. The statements here are those of PostgreSQL and SQLite.</summary>
/// <param name="Sequence">The type of a primary key that grows in the order of the inserts, and never has the same value again.</param>
/// <param name="Bytes">The type for bytes.</param>
/// <param name="NowMs">The database's time, in milliseconds since 1970. The clocks of the instances may differ.</param>
/// <param name="FromLock">Makes a select wait for the lock <c>@hash</c>, unless that is null. The transaction then keeps it.</param>
/// <param name="Preamble">Precedes the statements that read or change events outside the application's transactions.</param>
/// <param name="FindTable">Returns a row if the table <c>@name</c> exists.</param>
internal record SqlDialect(string Sequence, string Bytes, string NowMs, string FromLock, string Preamble, string FindTable)
{
    /// <summary>The size of an outbox changes too fast for the statistics of the query planner, so it is told to use the indexes.</summary>
    public static SqlDialect PostgreSql { get; } = new(
        Sequence: "bigint generated always as identity (cache 1) primary key",
        Bytes: "bytea",
        NowMs: "(extract(epoch from statement_timestamp()) * 1000)::bigint",
        FromLock: "from pg_advisory_xact_lock(@hash)",
        Preamble: "do 'begin set local enable_seqscan = off; set local enable_sort = off; set local jit = off; end';",
        FindTable: "select 1 where to_regclass(@name) is not null");

    /// <summary>SQLite needs no further lock, because only one transaction writes at a time.</summary>
    public static SqlDialect Sqlite { get; } = new(
        Sequence: "integer primary key autoincrement",
        Bytes: "blob",
        NowMs: "cast((julianday('now') - 2440587.5) * 86400000 as integer)",
        FromLock: "",
        Preamble: "",
        FindTable: "select 1 from sqlite_master where name = @name");

    /// <summary>Follows the name of the events' table where rows are wanted by their numbers, or in that order.</summary>
    public virtual string BySequence => "";

    /// <summary>Holds if the row <c>f</c> has failed, and has the key of the row <c>e</c>.</summary>
    public virtual string HasFailedWithKey => "f.failed_ms is not null and f.key_hash = e.key_hash";

    public virtual string CreateTables(string prefix) => Schema.GetScript(this, prefix);

    public virtual Task InsertEventAsync(
        DbTransaction transaction, string prefix, StoredEvent added, CancellationToken cancellationToken) =>
        transaction.CreateCommand($"""
            insert into {prefix}_outbox (topic, key, value, headers, key_hash, added_ms)
            select @topic, @key, @value, @headers, @hash, {NowMs} {FromLock}
            """).With(added).RunAsync(cancellationToken);

    public virtual Task DeleteEventsAsync(
        DbConnection connection, string table, IEnumerable<long> sequences, CancellationToken cancellationToken) => connection
        .CreateCommand($"{Preamble} delete from {table} where sequence in ({string.Join(',', sequences)})").RunAsync(cancellationToken);

    /// <summary>Changes a row if <c>@owner</c> now has the lease for <c>@duration</c>.</summary>
    /// <remarks>A renewal in the future means that the clock was set back. A dead relay's lease must not last that much longer.</remarks>
    public virtual string RenewLease(string table) => $"""
        insert into {table} as held (id, owner, renewed_ms, expires_ms) values (1, @owner, {NowMs}, {NowMs} + @duration)
        on conflict (id) do update set owner = excluded.owner, renewed_ms = excluded.renewed_ms, expires_ms = excluded.expires_ms
        where held.owner = excluded.owner or held.expires_ms <= excluded.renewed_ms or held.renewed_ms > excluded.expires_ms
        """;

    /// <summary>Throws if the inbox could not tell this text from a longer one.</summary>
    public virtual void CheckInboxText(string text, string parameter)
    {
    }

    /// <summary>Adds the ids to the inbox in one round trip, and returns those that were not there.</summary>
    public virtual async Task<List<string>> AddToInboxAsync(
        DbTransaction transaction, string table, string consumer, string[] ids, CancellationToken cancellationToken)
    {
        string rows = string.Join(',', ids.Select((_, i) => $"(@consumer, @id{i}, {NowMs})"));
        using DbCommand insert = transaction.CreateCommand(
            $"insert into {table} (consumer, event_id, added_ms) values {rows} on conflict do nothing returning event_id");
        insert.With("@consumer", consumer);
        for (int i = 0; i < ids.Length; i++) insert.With($"@id{i}", ids[i]);
        List<string> added = [];
        using DbDataReader row = await insert.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
        while (await row.ReadAsync(cancellationToken).ConfigureAwait(false)) added.Add(row.GetString(0));
        return added;
    }

    /// <summary>Deletes rows of the inbox that are older than <c>@retention</c>.</summary>
    public virtual string DeleteOldIds(string table, int limit) => $"""
        delete from {table} where (consumer, event_id) in
            (select consumer, event_id from {table} where added_ms < {NowMs} - @retention limit {limit})
        """;
}
