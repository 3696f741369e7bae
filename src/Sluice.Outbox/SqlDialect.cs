namespace Sluice.Outbox;

/// <summary>The pieces of SQL in which the databases differ.</summary>
/// <param name="Sequence">The type of a primary key that grows in the order of the inserts, and never has the same value again.</param>
/// <param name="Bytes">The type for bytes.</param>
/// <param name="NowMs">The database's time, in milliseconds since 1970. The clocks of the instances may differ.</param>
/// <param name="FromLock">Makes a select wait for the lock <c>@hash</c>, unless that is null. The transaction then keeps it.</param>
/// <param name="UseIndexes">Precedes queries. The size of an outbox changes too fast for the statistics of a query planner.</param>
/// <param name="FindTable">Returns a row if the table <c>@name</c> exists.</param>
internal sealed record SqlDialect(string Sequence, string Bytes, string NowMs, string FromLock, string UseIndexes, string FindTable)
{
    public static SqlDialect PostgreSql { get; } = new(
        Sequence: "bigint generated always as identity (cache 1) primary key",
        Bytes: "bytea",
        NowMs: "(extract(epoch from statement_timestamp()) * 1000)::bigint",
        FromLock: "from pg_advisory_xact_lock(@hash)",
        UseIndexes: "do 'begin set local enable_seqscan = off; set local enable_sort = off; set local jit = off; end';",
        FindTable: "select 1 where to_regclass(@name) is not null");

    /// <summary>SQLite needs no further lock, because only one transaction writes at a time.</summary>
    public static SqlDialect Sqlite { get; } = new(
        Sequence: "integer primary key autoincrement",
        Bytes: "blob",
        NowMs: "cast((julianday('now') - 2440587.5) * 86400000 as integer)",
        FromLock: "",
        UseIndexes: "",
        FindTable: "select 1 from sqlite_master where name = @name");
}
