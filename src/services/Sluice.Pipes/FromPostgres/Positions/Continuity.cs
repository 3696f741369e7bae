using Sluice.Pipes.FromPostgres.Database;

namespace Sluice.Pipes.FromPostgres.Positions;

/// <summary>Decides whether the pipe can continue from its position without a gap. Each check throws if the pipe must stop.</summary>
internal static class Continuity
{
    /// <summary>Checks that the position and the slot belong to this database.</summary>
    public static void CheckOwner(PipePosition? stored, SourceServer server, Slot? slot, SourceNames names)
    {
        if (stored?.Version > PipePosition.CurrentVersion)
            throw new CommandFailedException($"A newer release of Sluice has written the position of {names.Pipe}.\nUse that release.");
        if (slot is not null && slot.Database != server.Database) throw SlotOfAnotherDatabase(slot, names);
        if (stored is null) return;
        if (stored.System != server.System || stored.Database != server.Database)
        {
            throw Stop(
                $"The position of {names.Pipe} belongs to another database: \"{stored.Database}\" on the server {stored.System}. "
                + "For a second database, use another name.", names);
        }
    }

    /// <summary>Checks that the slot has all that follows the position. No other process may move either of them meanwhile.</summary>
    public static void CheckGaps(StoredPositions stored, SourceServer server, Slot? slot, SourceNames names)
    {
        // The tables are committed with the first LSN, so an LSN without tables is in a topic that was made anew.
        bool lacksTables = stored is { Pipe.Stream: not null, Tables.Count: 0 };
        if (lacksTables || (stored.Pipe is null && slot is not null)) throw PositionIsGone(names);
        if (stored.Pipe?.Stream is not { } position) return;
        if (slot is null) throw Stop($"The replication slot {names.Slot} is gone, and with it the changes since the last run.", names);
        if (slot.IsLost) throw Stop($"The database has removed WAL that the slot {names.Slot} needs (max_slot_wal_keep_size).", names);

        // PostgreSQL would silently start at the slot's LSN. A slot behind the position is normal, because the slot is told later.
        if (slot.ConfirmedLsn > position.Lsn)
            throw Stop($"The slot {names.Slot} is ahead of the pipe's position. It was made anew, or another program has read it.", names);
        long copiedLsn = stored.Tables.Values.Max(static table => table.SnapshotLsn);
        if (((long[])[position.Lsn, position.SplitCommitLsn + 1, copiedLsn]).Max() > server.SharedUpToLsn) throw ChangesAreLost(names);
        if (server.Publication is null) throw Stop($"The publication {names.Slot} is gone, and with it the changes since then.", names);
    }

    /// <param name="now">The table with the stored name, or null if there is none.</param>
    public static void CheckTable(TablePosition stored, CatalogTable? now, SourceNames names)
    {
        if (!IsSame(stored, now))
        {
            throw Stop(
                $"The table {stored.Name} was dropped, renamed, made anew or removed from the publication {names.Slot}, so its changes "
                + "no longer arrive.\nTo give up its unread changes and continue with the other tables, leave it out of --table. "
                + "If a pattern matches it, name the other tables instead, for one start.", names);
        }
        if (!now!.Key.SequenceEqual(stored.Key)) throw KeyChanged(stored.Name, names);
    }

    /// <summary>
    /// Returns false if the user has let go of an earlier table. That takes two steps, so that a forgotten flag skips no changes: the
    /// table has left the publication, and no <c>--table</c> matches it.
    /// </summary>
    public static bool IsStillFollowed(TablePosition stored, CatalogTable? now, IReadOnlyList<TablePattern> patterns, SourceNames names)
    {
        if (patterns.Any(pattern => pattern.Matches(stored.Name)))
        {
            CheckTable(stored, now, names);
            return true;
        }
        return !IsSame(stored, now) ? false : throw CommandFailedException.Usage(
            $"The pipe {names.Pipe} follows {stored.Name}, but --table doesn't name it.\nName all tables at each start. To stop "
            + $"following this table, first run: ALTER PUBLICATION {names.Slot} DROP TABLE {stored.Name};");
    }

    /// <param name="topicId">The id that the table's topic has now, or null if there is no such topic.</param>
    public static void CheckTopic(TablePosition stored, string? topicId, SourceNames names)
    {
        if (topicId != stored.TopicId)
            throw Stop($"The topic {stored.Name.ToTopic(names.Pipe)} was deleted or made anew, so it lacks the earlier rows.", names);
    }

    public static CommandFailedException PositionIsGone(SourceNames names) => Stop(
        $"The replication slot {names.Slot} exists, but the pipe's position is gone from {names.PositionTopic}. "
        + "If the pipe writes to another cluster, use that cluster, or another name.", names);

    public static CommandFailedException KeyChanged(TableName table, SourceNames names) =>
        Stop($"The primary key or the replica identity of {table} has changed, so new records would not replace the old ones.", names);

    public static CommandFailedException ChangesAreLost(SourceNames names) =>
        Stop("The topics have changes that the database has lost in a failover or a restore.", names);

    public static CommandFailedException SlotOfAnotherDatabase(Slot slot, SourceNames names) => new(
        $"The replication slot {names.Slot} belongs to the database \"{slot.Database}\" of this server.\n"
        + "Name that database in --database, or give this pipe another name.");

    private static bool IsSame(TablePosition stored, CatalogTable? now) => now?.Name == stored.Name && now.Membership == stored.Membership;

    private static CommandFailedException Stop(string problem, SourceNames names) => new($"{problem}\n{names.HowToStartAgain}");
}
