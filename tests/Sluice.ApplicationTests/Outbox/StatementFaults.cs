using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Sluice.Outbox;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>Counts the statements, savepoints, events and commits of a unit of work, and makes one of them fail.</summary>
internal sealed class StatementFaults : DbTransactionInterceptor, IDbCommandInterceptor
{
    private const int RefusedKeyLength = 99;

    private int _left = -1;
    private bool _dropsConnection;

    /// <summary>The step that has failed, or null if the unit had fewer.</summary>
    public string? Failed { get; private set; }

    public bool HasLostAcknowledgement => Failed == "acknowledgement";

    /// <summary>No interceptor sees the statements of the outbox, so the database itself refuses one of their rows.</summary>
    public static Task PrepareAsync(Shop shop) => shop.ExecuteAsync(shop.Options.Dialect is SqliteDialect
        ? $"create trigger refuse before insert on {shop.Prefix}_outbox when length(new.key) = {RefusedKeyLength} "
            + "begin select raise(abort, 'refused'); end"
        : $"alter table {shop.Prefix}_outbox add check (length({shop.Prefix}_outbox.key) <> {RefusedKeyLength})");

    public void Fail(int step, bool dropsConnection) => (_left, _dropsConnection, Failed) = (step, dropsConnection, null);

    public void Stop() => _left = -1;

    public string ChooseKey(string key) => IsDue("event") ? key.PadLeft(RefusedKeyLength) : key;

    public InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result) => Spoil(command, result);

    public ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken) =>
        new(Spoil(command, result));

    public ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken) =>
        new(Spoil(command, result));

    public override InterceptionResult CreatingSavepoint(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result) =>
        IsDue("savepoint") ? throw Break(transaction.Connection) : result;

    public override ValueTask<InterceptionResult> CreatingSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken) =>
        new(CreatingSavepoint(transaction, eventData, result));

    /// <summary>If the commit is made here, the outbox hears only that it has failed.</summary>
    public override InterceptionResult TransactionCommitting(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        DbConnection? connection = transaction.Connection;
        if (IsDue("commit")) throw Break(connection);
        if (!IsDue("acknowledgement")) return result;
        transaction.Commit();
        throw Break(connection);
    }

    public override ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken) =>
        new(TransactionCommitting(transaction, eventData, result));

    private T Spoil<T>(DbCommand command, T result)
    {
        if (!IsDue($"statement of {command.CommandText.Split(' ')[0]}")) return result;
        if (_dropsConnection) throw Break(command.Connection);
        command.CommandText = "select * from no_such_table";
        return result;
    }

    private TimeoutException Break(DbConnection? connection)
    {
        if (_dropsConnection) connection?.Close();
        return new();
    }

    private bool IsDue(string step)
    {
        if (_left < 0 || _left-- > 0) return false;
        Failed = step;
        return true;
    }
}
