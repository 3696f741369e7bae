using System.Text.Json;
using System.Text.RegularExpressions;

namespace Sluice.Scenarios.Pipes;

/// <summary>
/// Compares a topic with the changes that PostgreSQL's own plug-in <c>test_decoding</c> finds in the WAL. A change is named by its
/// transaction, its operation and its key, because no transaction of the load changes a row twice.
/// </summary>
internal sealed class ChangeJudge
{
    private readonly PostgresServer _source;
    private string _copiedLsn = "";
    private ILookup<string, (string Change, bool IsRequired)>? _changes;

    public ChangeJudge(PostgresServer source) =>
        (_source = source).Query("SELECT pg_create_logical_replication_slot('judge', 'test_decoding')");

    /// <summary>A change before this moment may be missing, because the first copy may already show its result.</summary>
    public void OnCopied() => _copiedLsn = _source.Query("SELECT pg_current_wal_insert_lsn()");

    /// <summary>Call this after the load has ended.</summary>
    public IEnumerable<string> FindProblems(string table, PipedRecord[] records)
    {
        (string Change, bool IsRequired)[] expected = [.. (_changes ??= ReadChanges())[table]];
        Dictionary<string, int> places = expected.Index().ToDictionary(static one => one.Item.Change, static one => one.Index);
        HashSet<string> seen = [];
        foreach (IGrouping<int, PipedRecord> partition in records.GroupBy(static record => record.Partition))
        {
            int lastPlace = -1;
            string? deletedKey = null;
            foreach (PipedRecord record in partition)
            {
                string where = $"{table}, partition {record.Partition}, offset {record.Offset}";
                if (deletedKey != (record.IsTombstone ? record.Key : null)) yield return $"{where}: a delete and a tombstone are no pair";
                deletedKey = null;
                if (record.IsTombstone) continue;

                (string operation, string change) = Identify(record);
                if (operation == "d") deletedKey = record.Key;
                if (!seen.Add(change)) yield return $"{where}: {change} is repeated";
                else if (operation == "r") continue;
                else if (!places.TryGetValue(change, out int place)) yield return $"{where}: {change} is not in the WAL";
                else if (place < lastPlace) yield return $"{where}: {change} is out of order";
                else lastPlace = place;
            }
            if (deletedKey is not null) yield return $"{table}: the last delete has no tombstone";
        }
        string[] required = [.. expected.Where(static one => one.IsRequired).Select(static one => one.Change)];
        foreach (string change in required.Except(seen)) yield return $"{table}: {change} is missing";
        if (required is []) yield return $"{table} has not changed since its copy, so the run has tested too little";
    }

    private static (string Operation, string Change) Identify(PipedRecord record)
    {
        var value = JsonElement.Parse(record.Value);
        string operation = value.GetProperty("op").GetString()!;
        string key = JsonElement.Parse(record.Key).EnumerateObject().Single().Value.GetRawText();
        return (operation, operation == "r" ? $"r {key}" : $"{operation} {key} in {value.GetProperty("source").GetProperty("txId")}");
    }

    private ILookup<string, (string Change, bool IsRequired)> ReadChanges()
    {
        string lines = _source.Query($"SELECT lsn > '{_copiedLsn}', xid, data FROM pg_logical_slot_peek_changes('judge', NULL, NULL)");
        const string Line = @"(?<isRequired>[tf])\|(?<transaction>\d+)\|table public\.(?<table>\w+): (?<operation>\w+): (?<row>.*)";
        return (from line in Regex.Matches(lines, Line)
                let table = line.Groups["table"].Value
                from change in Describe(table, line.Groups["operation"].Value, line.Groups["row"].Value)
                select (table, Change: $"{change} in {line.Groups["transaction"]}", IsRequired: line.Groups["isRequired"].Value == "t"))
            .ToLookup(static one => one.table, static one => (one.Change, one.IsRequired));

        static string[] Describe(string table, string operation, string row)
        {
            // The key of pgbench_accounts is aid, and so on. An update that changes the key shows the old key first.
            string column = table == "pgbench_history" ? "id" : $"{table["pgbench_".Length]}id";
            string[] keys = [.. Regex.Matches(row, $@"\b{column}\[integer\]:(\S+)").Select(static key => key.Groups[1].Value)];
            return (operation, keys) switch
            {
                ("INSERT", [var key]) => [$"c {key}"],
                ("UPDATE", [var key]) => [$"u {key}"],
                ("UPDATE", [var old, var key]) => [$"d {old}", $"c {key}"],
                ("DELETE", [var key]) => [$"d {key}"],
                _ => throw new InvalidDataException($"The load makes no such change: {operation} {row}"),
            };
        }
    }
}
