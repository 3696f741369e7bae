using System.Data.Common;

namespace Sluice.Outbox;

/// <summary>Creates the tables of an outbox unless they exist. Several instances may do that at once.</summary>
internal static class Schema
{
    public static async Task CreateAsync(OutboxOptions options, CancellationToken cancellationToken)
    {
        OutboxDialect sql = options.Dialect;
        using DbConnection connection = await options.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        // Even if an index exists, the script would wait for all open transactions that have added an event.
        using DbCommand find = connection.CreateCommand(sql.FindTables(options.Prefix)).For(sql);
        if (await find.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is not null) return;
        using DbTransaction transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await transaction.CreateCommand(sql.LockCreation(options.Prefix) + options.GetSchemaScript()).For(sql)
            .RunAsync(cancellationToken).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
    }
}
