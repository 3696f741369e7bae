using System.Globalization;
using System.Text;
using Npgsql;
using Npgsql.Replication;
using NpgsqlTypes;
using Sluice.Pipes.Postgres;

namespace Sluice.Pipes.FromPostgres.Database;

/// <summary>What a start must know of the server, the database and the user.</summary>
/// <param name="System">The system identifier.</param>
internal sealed record SourceServer(string System, string Database, string User)
{
    private const string Query = """
        SELECT current_database() AS database, current_user AS "user", current_setting('server_version_num')::int / 10000 AS version,
          pg_is_in_recovery() AS is_standby, current_setting('wal_level') AS wal_level, current_setting('max_wal_senders') AS max_senders,
          current_setting('max_slot_wal_keep_size') = '-1' AS keeps_all_wal, current_setting('max_replication_slots') AS max_slots,
          (SELECT count(*) FROM pg_replication_slots) AS used_slots, p.oid AS publication,
          coalesce(pg_has_role(p.pubowner, 'USAGE'), has_database_privilege(current_database(), 'CREATE')) AS may_publish,
          (pubinsert AND pubupdate AND pubdelete AND pubtruncate AND pubviaroot AND NOT puballtables
            AND coalesce(to_jsonb(p) ->> 'pubgencols', 'n') = 'n') IS FALSE AS has_unsuitable_publication
        FROM (SELECT) AS server LEFT JOIN pg_publication p ON pubname = $1
        """;

    public int Version { get; init; }

    public uint Timeline { get; init; }

    /// <summary>Up to here, the server's WAL is that of the timeline which the pipe has read.</summary>
    public long SharedUpToLsn { get; init; }

    /// <summary>The OID of the pipe's publication, or null if there is none.</summary>
    public string? Publication { get; init; }

    public bool HasUnsuitablePublication { get; init; }

    /// <summary>True if the user may create the publication, or owns the existing one.</summary>
    public bool MayPublish { get; init; }

    public bool IsStandby { get; init; }

    public string? WalLevel { get; init; }

    public bool KeepsAllWal { get; init; }

    public int MaxSenders { get; init; }

    public int MaxSlots { get; init; }

    public int UsedSlots { get; init; }

    /// <param name="readTimeline">The timeline of the stored position, if there is one.</param>
    /// <exception cref="CommandFailedException">A setting or a right is missing.</exception>
    public static async Task<SourceServer> ReadAsync(SourceContext source, uint? readTimeline, CancellationToken cancellation)
    {
        SourceServer server;
        await using (NpgsqlConnection connection = await source.Database.OpenAsync(cancellation))
            server = (await connection.QueryAsync(Query, [source.Names.Slot], CatalogJson.Default.SourceServer, cancellation))[0];
        server.CheckSettings(source.Options.Database, source.Names, source.Report);
        await SynchronousStandbys.CheckAsync(source.Database, cancellation);
        await using LogicalReplicationConnection replication = await source.Database.OpenReplicationAsync(cancellation);
        ReplicationSystemIdentification identity = await replication.IdentifySystem(cancellation);
        long shared = (long)(ulong)identity.XLogPos;
        if (readTimeline is { } read && read != identity.Timeline)
        {
            byte[] history = identity.Timeline > 1 ? (await replication.TimelineHistory(identity.Timeline, cancellation)).Content : [];
            shared = FindEndOfTimeline(Encoding.UTF8.GetString(history), read);
        }
        return server with { System = identity.SystemId, Timeline = identity.Timeline, SharedUpToLsn = shared };
    }

    /// <summary>Returns where the server has left a timeline, or 0 if the timeline is not among its ancestors.</summary>
    /// <param name="history">A history file, with lines such as <c>1 TAB 0/3000158 TAB reason</c>.</param>
    public static long FindEndOfTimeline(string history, uint timeline) => history.Split('\n')
        .Select(static line => line.Split('\t'))
        .Where(fields => fields[0] == timeline.ToString(CultureInfo.InvariantCulture))
        .Select(static fields => (long)(ulong)NpgsqlLogSequenceNumber.Parse(fields[1]))
        .FirstOrDefault();

    public void CheckRoomForSlot()
    {
        if (UsedSlots >= MaxSlots)
            throw NeedsRestart("The server has no free replication slot.", $"max_replication_slots = {MaxSlots + 10}");
    }

    public void CheckSettings(PostgresAddress address, SourceNames names, PipeReport report)
    {
        if (IsStandby) throw new CommandFailedException($"The server of {address} is a standby.\nName the primary in --database.");
        if (WalLevel != "logical") throw NeedsRestart($"The server of {address} has wal_level={WalLevel}.", "wal_level = logical");
        if (MaxSenders == 0) throw NeedsRestart($"The server of {address} allows no replication.", "max_wal_senders = 10");
        if (HasUnsuitablePublication)
        {
            throw new CommandFailedException(
                $"The publication {names.Slot} must list its tables, and publish all their changes but no generated columns.\n"
                + $"Its owner can run: ALTER PUBLICATION {names.Slot} SET "
                + "(publish = 'insert, update, delete, truncate', publish_via_partition_root = true);");
        }
        if (KeepsAllWal)
        {
            report.Warn(
                "max_slot_wal_keep_size is unlimited, so the database's disk can fill up while the pipe is stopped.\n"
                + "To set a limit, run: ALTER SYSTEM SET max_slot_wal_keep_size = '50GB'; SELECT pg_reload_conf();");
        }
    }

    private static CommandFailedException NeedsRestart(string problem, string setting) =>
        new($"{problem}\nAn administrator must run this, and then restart PostgreSQL: ALTER SYSTEM SET {setting};");
}
