using System.Data.Common;

namespace Sluice.Outbox;

/// <summary>The tables of an outbox. Those for MySQL are in <see cref="MySqlDialect"/>.</summary>
internal static class Schema
{
    private const long CreationLock = 0x536C75696365; // "Sluice"

    public static string GetScript(SqlDialect dialect, string prefix) => $"""
        create table if not exists {prefix}_outbox (
            sequence {dialect.Sequence},
            topic text not null,
            key {dialect.Bytes},
            value {dialect.Bytes},
            headers {dialect.Bytes} not null,
            key_hash bigint,
            added_ms bigint not null,
            failed_ms bigint,
            error text,
            blocks_topic boolean not null default false);
        create index if not exists {prefix}_outbox_failed on {prefix}_outbox (failed_ms) where failed_ms is not null;
        create index if not exists {prefix}_outbox_blocked on {prefix}_outbox (key_hash) where failed_ms is not null;
        create table if not exists {prefix}_inbox (
            consumer text not null,
            event_id text not null,
            added_ms bigint not null,
            primary key (consumer, event_id));
        create index if not exists {prefix}_inbox_added on {prefix}_inbox (added_ms);
        create table if not exists {prefix}_relay (
            id integer primary key,
            owner text not null,
            renewed_ms bigint not null,
            expires_ms bigint not null);
        """;

    /// <summary>Creates the tables unless they exist. Several instances may do that at once.</summary>
    public static async Task CreateAsync(OutboxOptions options, CancellationToken cancellationToken)
    {
        using DbConnection connection = await options.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        // Even if an index exists, the script would wait for all open transactions that have added an event.
        using DbCommand find = connection.CreateCommand(options.Dialect.FindTable).With("@name", $"{options.TablePrefix}_relay");
        if (await find.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is not null) return;
        using DbTransaction transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await transaction.CreateCommand($"select @hash {options.Dialect.FromLock}; {options.GetSchemaScript()}")
            .With("@hash", CreationLock).RunAsync(cancellationToken).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
    }
}
