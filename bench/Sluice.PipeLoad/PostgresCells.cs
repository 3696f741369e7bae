using Npgsql;
using Sluice.TestKit;

namespace Sluice.PipeLoad;

/// <summary>Measures <c>from-postgres</c> and <c>to-postgres</c> beside what PostgreSQL needs for the same rows.</summary>
internal static class PostgresCells
{
    private const int MostSourceMiB = 128;
    private const int MostSinkMiB = 160;

    /// <summary>The pipe, <c>pg_recvlogical</c> and a subscription each have a slot, and catch up with the same inserts.</summary>
    /// <param name="bench">The node and the databases.</param>
    /// <param name="name">The name of the pipe and the table.</param>
    /// <param name="isBulk">True for one transaction, and false for one for each row.</param>
    public static async Task ReplicateAsync(Bench bench, string name, bool isBulk)
    {
        (PostgresServer source, PostgresServer target) = (bench.Source, bench.Target);
        string[] fromPostgres = ["from-postgres", name, "--database", source.Url, "--table", name];
        source.Query($"CREATE TABLE {name} {Bench.Columns}");
        target.Query($"CREATE TABLE {name} {Bench.Columns}", $"CREATE TABLE {name}_piped {Bench.Columns}");
        bench.MeasurePipe(fromPostgres);
        source.Query($"SELECT pg_create_logical_replication_slot('{name}_read', 'pgoutput')");
        target.Query(
            $"CREATE SUBSCRIPTION {name} CONNECTION '{source.Url}' PUBLICATION sluice_{name} WITH (enabled = off, copy_data = off)");
        string oneByOne = $"DO $$ BEGIN FOR i IN 1..{bench.Rows} LOOP INSERT INTO {name} VALUES ({Bench.Row}); COMMIT; END LOOP; END $$";
        string end = source.Query(isBulk ? bench.Fill(name) : oneByOne, "SELECT pg_current_wal_lsn()");

        double walsender = await Bench.MeasureAsync(source, () => Task.Run(() => bench.Measure(
            Path.Combine(PostgresServer.Programs!, "pg_recvlogical"), "-d", source.Url, "-S", $"{name}_read", "--start", "--no-loop",
            "-E", end, "-o", "proto_version=1", "-o", $"publication_names=sluice_{name}", "-F", "0", "-f", "/dev/null")));
        (Cost pipe, double database) = await MeasurePipeAsync(bench, source, fromPostgres);
        bench.Compare($"from-postgres, {name}", pipe.Seconds, "walsender", walsender, isBulk ? 1.25 : 1);
        bench.Compare("  its database", database, "walsender", walsender, 1.25);
        bench.Judge("  its MiB:", pipe.MemoryMiB, MostSourceMiB);

        double worker = await Bench.MeasureAsync(target, () => SubscribeAsync(target, name, bench.Rows));
        (pipe, database) = await MeasureSinkAsync(bench, $"{name}.public.{name}", $"{name}_piped");
        Console.WriteLine($"to-postgres, {name}: {pipe.Seconds:0.00} CPU-s");
        bench.Compare("  its database", database, "apply worker", worker, isBulk ? 1.8 : 1);
        bench.Judge("  its MiB:", pipe.MemoryMiB, MostSinkMiB);
    }

    public static async Task CopyAsync(Bench bench)
    {
        // The first reader of new rows would pay for their hint bits.
        bench.Source.Query($"CREATE TABLE copied {Bench.Columns}", bench.Fill("copied"), "VACUUM ANALYZE copied");
        double copy = await Bench.MeasureAsync(
            bench.Source, () => Task.Run(() => bench.Source.Query("\\copy (SELECT row_to_json(t) FROM copied t) TO /dev/null")));
        Cost pipe = bench.MeasurePipe("from-postgres", "copy", "--database", bench.Source.Url, "--table", "copied");
        bench.ExpectAllRows(SluiceProgram.Shell($"'{bench.Program}' consume copy.public.copied -f %o -b {bench.Bootstrap} | wc -l"));
        bench.Compare("from-postgres, the first copy", pipe.Seconds, "COPY as JSON", copy, 2);
        bench.Judge("  its MiB:", pipe.MemoryMiB, MostSourceMiB);
    }

    public static async Task UpsertAsync(Bench bench)
    {
        bench.Run("topic", "create", "rows");
        bench.Run("produce", "rows", "--file", bench.JsonLines);
        bench.Target.Query($"CREATE TABLE upserted {Bench.Columns}", $"CREATE TABLE upserted_piped {Bench.Columns}");
        double upserts = await Bench.MeasureAsync(bench.Target, async () =>
        {
            const string Upsert = """
                INSERT INTO upserted SELECT * FROM jsonb_populate_recordset(NULL::upserted, $1::jsonb) ON CONFLICT (id) DO UPDATE
                SET (customer, status, quantity, price, gift, at, note) =
                    (excluded.customer, excluded.status, excluded.quantity, excluded.price, excluded.gift, excluded.at, excluded.note)
                """;
            await using var database = NpgsqlDataSource.Create($"{bench.Target.ConnectionString};Max Auto Prepare=1");
            foreach (string[] rows in File.ReadLines(bench.JsonLines).Chunk(1_000))
            {
                await using NpgsqlCommand command = database.CreateCommand(Upsert);
                command.Parameters.AddWithValue($"[{string.Join(',', rows)}]");
                await command.ExecuteNonQueryAsync();
            }
        });
        (Cost pipe, double database) = await MeasureSinkAsync(bench, "rows", "upserted_piped");
        bench.Compare("to-postgres, upserts", pipe.Seconds, "jsonb_populate_recordset", upserts, 0.6);
        bench.Compare("  its database", database, "jsonb_populate_recordset", upserts, 1.1);
        bench.Judge("  its MiB:", pipe.MemoryMiB, MostSinkMiB);
    }

    private static async Task SubscribeAsync(PostgresServer target, string name, int rows)
    {
        // One session asks, so that the questions cost next to nothing.
        await using var database = NpgsqlDataSource.Create(target.ConnectionString);
        await using NpgsqlCommand last = database.CreateCommand($"SELECT id FROM {name} WHERE id = {rows}");
        target.Query($"ALTER SUBSCRIPTION {name} ENABLE");
        await Until.TrueAsync(async () => await last.ExecuteScalarAsync() is not null, pauseMs: 500);
        target.Query($"DROP SUBSCRIPTION {name}");
    }

    private static async Task<(Cost Pipe, double Database)> MeasureSinkAsync(Bench bench, string topic, string table)
    {
        var costs = await MeasurePipeAsync(
            bench, bench.Target, "to-postgres", table, "--database", bench.Target.Url, "--topic", topic, "--table", table);
        bench.ExpectAllRows(bench.Target.Query($"SELECT count(*) FROM {table}"));
        return costs;
    }

    private static async Task<(Cost Pipe, double Database)> MeasurePipeAsync(Bench bench, PostgresServer server, params string[] arguments)
    {
        Cost? pipe = null;
        double database = await Bench.MeasureAsync(server, () => Task.Run(() => pipe = bench.MeasurePipe(arguments)));
        return (pipe!, database);
    }
}
