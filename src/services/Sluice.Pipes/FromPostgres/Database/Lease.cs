using Npgsql;
using Sluice.Operations.Waiting;
using Sluice.Pipes.Postgres;

namespace Sluice.Pipes.FromPostgres.Database;

/// <summary>
/// The advisory lock that makes one process of a pipe the active one. The lock only keeps a standby from fencing that process. If two
/// processes ever believe that they are active, Kafka's fencing still lets only one commit.
/// </summary>
internal sealed class Lease(SourceDatabase database, SourceNames names) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private NpgsqlConnection? _session;
    private bool _hasLock;

    /// <summary>Returns false if another process has the lock, or still reads the slot.</summary>
    public async Task<bool> TryTakeAsync(CancellationToken cancellation)
    {
        if (_session is null)
        {
            // The server ends the session of a process that hangs or is cut off, and so frees the lock for the standby.
            _session = await database.OpenAsync(cancellation);
            await _session.QueryAsync("SET idle_session_timeout = '60s'", [], cancellation);
        }
        string query = _hasLock ? "SELECT $1 IS NOT NULL" : "SELECT pg_try_advisory_lock($1::bigint)";
        _hasLock = await _session.QueryAsync(query, [Queries.ToText(names.LockKey)], cancellation) is [["t"]];
        return _hasLock && await database.FindSlotAsync(names, cancellation) is not { IsActive: true };
    }

    public Task WaitAsync(PipeContext pipe, CancellationToken cancellation) =>
        new Polling(pipe.Time, Interval / 20) { MaxInterval = Interval }.UntilClearAsync(
            async () => await TryTakeAsync(cancellation)
                ? null
                : $"Another process runs the pipe {names.Pipe}. This one waits as a standby.",
            notice =>
            {
                pipe.Report.OnRecovered();
                pipe.Report.Say(notice);
            },
            cancellation);

    /// <summary>Keeps the session alive, and throws when the session is lost.</summary>
    public async Task KeepAsync(CancellationToken cancellation)
    {
        while (true)
        {
            await Task.Delay(Interval, database.Time, cancellation);
            await _session!.QueryAsync("SELECT 1", [], cancellation);
        }
    }

    /// <summary>The lock ends with the session, which the <see cref="SourceDatabase"/> closes when it is disposed.</summary>
    public ValueTask DisposeAsync() => _session?.DisposeAsync() ?? default;
}
