using Npgsql;
using Sluice.Pipes.Postgres;
using Sluice.Pipes.Sinks;

namespace Sluice.Pipes.ToPostgres;

/// <summary>
/// The table <c>sluice_pipe_offsets</c>, which has a row for each pipe and partition. Its columns are a stored format: later releases may
/// only add columns that have defaults. <c>topic_id</c> is Kafka's text for the id, or null to accept any topic. <c>target</c> is the
/// table that the records have gone to. As a <c>regclass</c>, it tells that table from a later one with the same name, and still
/// survives a dump, which writes the name. <c>has_changes</c> says that the pipe has met a change record in the topic.
/// </summary>
/// <param name="Name">Its name with its schema, quoted where SQL needs that.</param>
/// <param name="Exists">False if it has yet to be created.</param>
internal sealed record OffsetTable(string Name, bool Exists)
{
    private const string Definition = """
        (
            pipe text NOT NULL, topic text NOT NULL, partition integer NOT NULL, next_offset bigint NOT NULL CHECK (next_offset >= 0),
            topic_id text, leader_epoch integer, target regclass NOT NULL, has_changes boolean NOT NULL DEFAULT false,
            PRIMARY KEY (pipe, topic, partition)
        )
        """;

    private const string ListSql = """
        SELECT format('%I.%I', n.nspname, c.relname), pg_table_is_visible(c.oid),
            has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT'),
            has_table_privilege(c.oid, 'INSERT') AND has_table_privilege(c.oid, 'UPDATE')
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relname = 'sluice_pipe_offsets' AND c.relkind = 'r' AND c.relpersistence <> 't' ORDER BY 2 DESC, 1
        """;

    private const string SchemaSql = """
        SELECT quote_ident(nspname) FROM pg_namespace WHERE (nspname = current_schema() OR quote_ident(nspname) = $1)
            AND has_schema_privilege(oid, 'CREATE') ORDER BY nspname = current_schema() DESC
        """;

    /// <summary>
    /// The parameters are the pipe, the topic, the target, four arrays of the moves' parts, the topic's id, and whether the topic has
    /// changes. A stale move changes no row.
    /// </summary>
    public string MoveSql => field ??= $"""
        WITH moves AS (SELECT * FROM unnest($4, $5, $6, $7) AS m (partition, old_offset, next_offset, leader_epoch)),
        moved AS (
            UPDATE {Name} o SET next_offset = m.next_offset, topic_id = nullif($8, ''), leader_epoch = nullif(m.leader_epoch, -1),
                has_changes = o.has_changes OR $9
            FROM moves m WHERE (o.pipe, o.topic, o.partition, o.next_offset) = ($1, $2, m.partition, m.old_offset) RETURNING 1),
        added AS (
            INSERT INTO {Name} (pipe, topic, partition, next_offset, topic_id, leader_epoch, target, has_changes)
            SELECT $1, $2, partition, next_offset, nullif($8, ''), nullif(leader_epoch, -1), $3::regclass, $9
            FROM moves WHERE old_offset < 0 ON CONFLICT DO NOTHING RETURNING 1)
        SELECT (SELECT count(*) FROM moved) + (SELECT count(*) FROM added)
        """;

    /// <summary>Returns each table of this name, in any schema, that has positions of the pipe.</summary>
    public static async Task<List<OffsetTable>> FindUsedAsync(NpgsqlConnection connection, string pipe, CancellationToken cancellation)
    {
        List<OffsetTable> used = [];
        foreach (Candidate table in (await ListAsync(connection, cancellation)).Where(static table => table.IsReadable))
        {
            string sql = $"SELECT FROM {table.Name} WHERE pipe = $1 LIMIT 1";
            if (await connection.QueryAsync(sql, [pipe], cancellation) is [_]) used.Add(new(table.Name, Exists: true));
        }
        return used;
    }

    /// <summary>
    /// Chooses the table for a pipe. One that has its positions wins wherever it is, because another user or search path must not make
    /// the pipe start again. A new one goes to the user's current schema, or else to that of the target.
    /// </summary>
    /// <exception cref="CommandFailedException">The user lacks a right.</exception>
    public static async Task<OffsetTable> ChooseAsync(
        NpgsqlConnection connection, PostgresAddress database, string pipe, TargetTable target, CancellationToken cancellation)
    {
        string besideTarget = $"{target.Schema}.sluice_pipe_offsets";
        string? used = (await FindUsedAsync(connection, pipe, cancellation)).FirstOrDefault()?.Name;
        Candidate? found = (await ListAsync(connection, cancellation))
            .Find(table => used is null ? table.IsVisible || table.Name == besideTarget : table.Name == used);
        if (found is { IsReadable: true, IsWritable: true }) return new OffsetTable(found.Name, Exists: true);
        if (found is not null) throw TargetTable.LacksRight(database, $"SELECT, INSERT, UPDATE, DELETE ON {found.Name}");
        return await connection.QueryAsync(SchemaSql, [target.Schema], cancellation) is [[string schema], ..]
            ? new OffsetTable($"{schema}.sluice_pipe_offsets", Exists: false)
            : throw TargetTable.LacksRight(database, $"CREATE ON SCHEMA {target.Schema}");
    }

    /// <summary>Two processes that create a table at once would fail despite <c>IF NOT EXISTS</c>, so they take turns.</summary>
    public async Task<OffsetTable> CreateAsync(NpgsqlConnection connection, CancellationToken cancellation)
    {
        string sql = $"SELECT pg_advisory_xact_lock(hashtext('sluice_pipe_offsets')); CREATE TABLE IF NOT EXISTS {Name} {Definition}";
        await connection.QueryAsync(sql, [], cancellation);
        return this with { Exists = true };
    }

    /// <summary>Returns the positions, and whether any process has met a change record in the topic.</summary>
    /// <exception cref="CommandFailedException">The positions are those of another target.</exception>
    public async Task<(Dictionary<int, SinkPosition> Positions, bool HasChanges)> ReadAsync(
        NpgsqlConnection connection, string pipe, string topic, string target, CancellationToken cancellation)
    {
        string sql = $"""
            SELECT partition, next_offset, topic_id, coalesce(leader_epoch, -1),
                coalesce((SELECT format('%s.%I', relnamespace::regnamespace, relname) FROM pg_class c WHERE c.oid = o.target::oid),
                    'a table that was dropped'),
                has_changes
            FROM {Name} o WHERE pipe = $1 AND topic = $2
            """;
        if (!Exists) return ([], false);
        List<string?[]> rows = await connection.QueryAsync(sql, [pipe, topic], cancellation);
        if (rows.Find(row => row[4] != target)?[4] is { } other)
        {
            throw new CommandFailedException(
                $"The pipe \"{pipe}\" writes \"{topic}\" to {other}, so {target} would lack the earlier records.\n"
                + $"To fill {target} from the topic's beginning, choose another name for the pipe, or first run "
                + $"'sluice pipe delete {pipe} --database URL'.\nIf {target} has the earlier records, as after a migration, run: "
                + $"UPDATE {Name} SET target = {Sql.Literal(target)} WHERE pipe = '{pipe}' AND topic = '{topic}';");
        }
        return (rows.ToDictionary(static row => (int)Queries.ToLong(row[0]), ReadPosition), rows.Exists(static row => row[5] == "t"));

        static SinkPosition ReadPosition(string?[] row) =>
            new(Queries.ToLong(row[1]), Uuid.TryParse(row[2] ?? "", out Uuid id) ? id : Uuid.Zero, (int)Queries.ToLong(row[3]));
    }

    public Task DeleteAsync(NpgsqlConnection connection, string pipe, CancellationToken cancellation) =>
        connection.QueryAsync($"DELETE FROM {Name} WHERE pipe = $1", [pipe], cancellation);

    private static async Task<List<Candidate>> ListAsync(NpgsqlConnection connection, CancellationToken cancellation) =>
        (await connection.QueryAsync(ListSql, [], cancellation))
            .ConvertAll(static row => new Candidate(row[0]!, row[1] == "t", row[2] == "t", row[3] == "t"));

    private sealed record Candidate(string Name, bool IsVisible, bool IsReadable, bool IsWritable);
}
