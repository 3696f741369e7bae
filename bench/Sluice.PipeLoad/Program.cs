using Sluice.PipeLoad;
using Sluice.TestKit;

const string Usage = """
    Measures the CPU time and the memory of the pipes, beside PostgreSQL's and DuckDB's own code.

    usage: Sluice.PipeLoad PROGRAM ROWS [CELL ...]

    PROGRAM is a native sluice. The cells are bulk, small, copy, upserts, lake and latency (default: all).
    It needs Linux, GNU time and PostgreSQL, and duckdb for the lake. The exit code is 1 if a goal is missed.
    """;

Dictionary<string, Func<Bench, Task>> cells = new()
{
    ["bulk"] = bench => PostgresCells.ReplicateAsync(bench, "bulk", isBulk: true),
    ["small"] = bench => PostgresCells.ReplicateAsync(bench, "small", isBulk: false),
    ["copy"] = PostgresCells.CopyAsync,
    ["upserts"] = PostgresCells.UpsertAsync,
    ["lake"] = LakeCell.RunAsync,
    ["latency"] = LatencyCell.RunAsync,
};
if (args is not [var program, var count, .. var chosen] || !int.TryParse(count, out int rows) || !chosen.All(cells.ContainsKey))
{
    await Console.Error.WriteLineAsync(Usage);
    return 2;
}

if (chosen is []) chosen = [.. cells.Keys];
string? missing = chosen.Contains("lake") && !Installed.Has("duckdb") ? "duckdb is not installed." : PostgresServer.Missing;
if (missing is not null)
{
    await Console.Error.WriteLineAsync(missing);
    return 2;
}

string[] settings = ["wal_level=logical", "autovacuum=off", "max_wal_size=8GB"];
await using PostgresServer source = await PostgresServer.CreateAsync(settings: settings);
await using PostgresServer target = await PostgresServer.CreateAsync(settings: settings[1..]);
using var bench = new Bench(Path.GetFullPath(program), rows, source, target);
Console.WriteLine($"{rows:N0} rows, PostgreSQL {source.Query("SHOW server_version")}");
foreach (string cell in chosen) await cells[cell](bench);
return bench.HasMissedGoal ? 1 : 0;
