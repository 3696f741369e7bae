using System.Data.Common;
using Samples;

namespace EventSourcing;

/// <summary>The tables of the shop, and its transactions.</summary>
internal sealed class Database(DbDataSource source, bool isPostgreSql) : IDisposable
{
    // SQLite has one writer at a time, and its driver blocks a thread for each one that waits. So they wait here.
    private readonly SemaphoreSlim _writers = new(isPostgreSql ? 16 : 1);

    public Task CreateTablesAsync() => WriteAsync(async (connection, _) =>
    {
        if (isPostgreSql) await connection.ExecuteAsync("select pg_advisory_xact_lock(1)"); // Two instances may start at once.
        return await connection.ExecuteAsync("""
            create table if not exists order_events (
                order_id text not null, version integer not null, type text not null, amount integer not null, at_ms bigint not null,
                primary key (order_id, version));
            create index if not exists order_events_time on order_events (at_ms);
            create table if not exists order_summaries (
                order_id text primary key, events integer not null, status text not null, total bigint not null);
            """);
    });

    /// <summary>Runs the work in a transaction, and commits it unless the work throws.</summary>
    public async Task<T> WriteAsync<T>(Func<DbConnection, DbTransaction, Task<T>> work)
    {
        await _writers.WaitAsync();
        try
        {
            await using DbConnection connection = await source.OpenConnectionAsync();
            await using DbTransaction transaction = await connection.BeginTransactionAsync();
            T result = await work(connection, transaction);
            await transaction.CommitAsync();
            return result;
        }
        finally
        {
            _writers.Release();
        }
    }

    public async Task<List<T>> QueryAsync<T>(string sql, Func<DbDataReader, T> readRow, params object[] values)
    {
        await using DbConnection connection = await source.OpenConnectionAsync();
        return await connection.QueryAsync(sql, readRow, values);
    }

    public void Dispose() => _writers.Dispose();
}
