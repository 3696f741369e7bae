using System.Buffers.Binary;
using System.IO.Hashing;
using Sluice.Streams.State;
using SQLitePCL;
using static SQLitePCL.raw;

namespace Sluice.Streams.Sqlite;

/// <summary>The tables of <c>state.db</c>. SQLite doesn't notice a changed byte in a row, so each row has a checksum.</summary>
internal static class StoreSchema
{
    public const string SelectEntries = "SELECT key, time, tag, timestamp, value, checksum FROM entries";

    private const string TimeIndex = "CREATE INDEX entries_by_time ON entries (time, tag, key)";

    private static readonly string[] Tables =
    [
        "CREATE TABLE checkpoint (id INTEGER PRIMARY KEY, bytes BLOB NOT NULL, checksum INT NOT NULL) STRICT",
        "CREATE TABLE entries (key BLOB, time INT, tag INT, timestamp INT NOT NULL, checksum INT NOT NULL, value BLOB NOT NULL, "
            + "PRIMARY KEY (key, time, tag)) STRICT, WITHOUT ROWID",
    ];

    /// <summary>Creates the tables of a new database, or verifies all of an old one.</summary>
    /// <remarks>Verifying rows only when they are read would miss a corrupt key: its entry would just not be found.</remarks>
    public static Checkpoint Open(Database database, StoreDescription store)
    {
        // A power cut may undo the last saves, which the changelog brings back. Large pages keep values of 2 KB in the tree.
        database.Execute("PRAGMA locking_mode = EXCLUSIVE; PRAGMA page_size = 8192; PRAGMA journal_mode = WAL; "
            + "PRAGMA synchronous = NORMAL; PRAGMA temp_store = MEMORY; PRAGMA journal_size_limit = 67108864");
        bool hasIndex = store.IsTimeOrdered || store.RetentionMs is not null;
        string[] expected = hasIndex ? [.. Tables, TimeIndex] : Tables;
        List<string> found = database.ReadTexts("SELECT sql FROM sqlite_schema ORDER BY name");
        if (found.Count == 0) database.Execute($"BEGIN; {string.Join(';', expected)}; COMMIT");
        else if (!found.SequenceEqual(expected)) throw new InvalidDataException("The database has other tables than the store needs.");

        string verdict = database.ReadTexts("PRAGMA quick_check(1)")[0];
        if (verdict != "ok") throw new InvalidDataException($"SQLite reports: {verdict.ReplaceLineEndings(" ")}.");
        ulong ids = VerifyEntries(database);
        if (hasIndex && ids != SumIndex(database)) throw new InvalidDataException("The index by time differs from the entries.");

        Checkpoint? checkpoint = ReadCheckpoint(database, store);
        if (checkpoint is null && ids != 0) throw new InvalidDataException("The entries have no checkpoint.");
        return checkpoint ?? Checkpoint.Empty;
    }

    public static int Checksum(ReadOnlySpan<byte> checkpoint) => (int)XxHash3.HashToUInt64(checkpoint);

    public static int Checksum(ReadOnlySpan<byte> key, in Cell cell, ReadOnlySpan<byte> value) =>
        (int)XxHash3.HashToUInt64(value, (long)HashId(key, cell.Time, cell.Tag) ^ cell.Timestamp);

    /// <summary>Verifies the current row of <see cref="SelectEntries"/>. The value is valid until the next step.</summary>
    public static Cell ReadCell(sqlite3_stmt row, ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var cell = new Cell(sqlite3_column_int64(row, 1), sqlite3_column_int64(row, 2), sqlite3_column_int64(row, 3), null);
        value = sqlite3_column_blob(row, 4);
        if (sqlite3_column_int64(row, 5) != Checksum(key, cell, value)) throw new InvalidDataException("An entry has a wrong checksum.");
        return cell;
    }

    private static Checkpoint? ReadCheckpoint(Database database, StoreDescription store)
    {
        Checkpoint? checkpoint = null;
        sqlite3_stmt row = database.Prepare("SELECT bytes, checksum FROM checkpoint WHERE id = 1");
        while (database.Step(row))
        {
            ReadOnlySpan<byte> bytes = sqlite3_column_blob(row, 0);
            if (sqlite3_column_int64(row, 1) != Checksum(bytes)) throw new InvalidDataException("The checkpoint has a wrong checksum.");
            checkpoint = Checkpoint.Read(bytes, store);
        }
        return checkpoint;
    }

    /// <summary>Returns the sum of the hashes of all ids. Comparing sums spares the look-up of each row in the index.</summary>
    private static ulong VerifyEntries(Database database)
    {
        ulong sum = 0;
        sqlite3_stmt row = database.Prepare(SelectEntries);
        while (database.Step(row))
        {
            ReadOnlySpan<byte> key = sqlite3_column_blob(row, 0);
            Cell cell = ReadCell(row, key, out _);
            sum += HashId(key, cell.Time, cell.Tag);
        }
        return sum;
    }

    private static ulong SumIndex(Database database)
    {
        ulong sum = 0;
        sqlite3_stmt row = database.Prepare("SELECT key, time, tag FROM entries INDEXED BY entries_by_time ORDER BY time");
        while (database.Step(row)) sum += HashId(sqlite3_column_blob(row, 0), sqlite3_column_int64(row, 1), sqlite3_column_int64(row, 2));
        return sum;
    }

    private static ulong HashId(ReadOnlySpan<byte> key, long time, long tag)
    {
        Span<byte> numbers = stackalloc byte[16];
        BinaryPrimitives.WriteInt64LittleEndian(numbers, time);
        BinaryPrimitives.WriteInt64LittleEndian(numbers[8..], tag);
        return XxHash3.HashToUInt64(numbers, (long)XxHash3.HashToUInt64(key));
    }
}
