using Npgsql;
using Sluice.Pipes.Postgres;

namespace Sluice.Pipes.ToPostgres;

/// <summary>The table that a pipe writes to, as the catalog has described it at one moment.</summary>
/// <param name="Name">Its name with its schema, quoted where SQL needs that.</param>
/// <param name="Schema">Its schema, quoted in the same way.</param>
/// <param name="Version">Changes whenever the table's definition does.</param>
/// <param name="Columns">The columns.</param>
internal sealed record TargetTable(string Name, string Schema, string Version, TargetColumn[] Columns)
{
    /// <summary>Each change of a table or a column rewrites its row in the catalog. <c>$1</c> is the table's name.</summary>
    public const string VersionSql = """
        SELECT concat_ws('/', c.oid, c.xmin,
            (SELECT array_agg(xmin::text ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0),
            (SELECT array_agg(indexrelid ORDER BY indexrelid) FROM pg_index WHERE indrelid = c.oid),
            (SELECT count(*) FROM pg_trigger WHERE tgrelid = c.oid))
        FROM pg_class c WHERE c.oid = to_regclass($1)
        """;

    private const string TableSql = """
        WITH parts AS (SELECT to_regclass($1) AS relid UNION SELECT relid FROM pg_partition_tree(to_regclass($1)))
        SELECT format('%I.%I', n.nspname, c.relname) AS name, quote_ident(n.nspname) AS schema, c.relkind IN ('r', 'p') AS is_table,
            EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND NOT indimmediate) AS has_deferrable_key,
            EXISTS (SELECT FROM pg_index JOIN parts ON indrelid = relid WHERE (indisunique OR indisexclusion) AND NOT indisprimary)
                OR EXISTS (SELECT FROM pg_trigger JOIN parts ON tgrelid = relid) AS sees_order,
            ARRAY(SELECT quote_ident(conname) FROM pg_constraint
                WHERE contype = 'f' AND conparentid = 0 AND c.oid IN (conrelid, confrelid) ORDER BY 1) AS foreign_keys,
            ARRAY(SELECT one FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) one WHERE NOT has_table_privilege(c.oid, one))
                AS lacking_rights,
            ARRAY(SELECT format('%s.%I', p.relnamespace::regnamespace, p.relname) FROM pg_class p JOIN parts ON p.oid = relid
                WHERE p.relkind = 'r' AND p.relpersistence = 'u' ORDER BY 1) AS unlogged
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = to_regclass($1)
        """;

    // The chain leads from a column's type through domains and arrays to the type of a single value.
    private const string ColumnsSql = """
        SELECT a.attname AS name, format_type(base.oid, -1) AS type,
            CASE WHEN leaf.typtype = 'c' THEN 3 WHEN leaf.oid = 'bytea'::regtype THEN 2
                WHEN leaf.oid IN ('json'::regtype, 'jsonb'::regtype) THEN 1 ELSE 0 END AS kind,
            CASE WHEN base.typcategory = 'A' THEN leaf.typdelim::text END AS delimiter,
            EXISTS (SELECT FROM pg_constraint WHERE conrelid = a.attrelid AND contype = 'p' AND a.attnum = ANY (conkey)) AS is_key,
            a.attnotnull OR chain.is_not_null AS is_not_null,
            a.atthasdef OR a.attidentity <> '' OR own.typdefault IS NOT NULL AS has_default,
            a.attidentity <> '' OR coalesce(pg_get_expr(d.adbin, d.adrelid) LIKE 'nextval(%', false) AS is_numbered,
            a.attidentity <> '' AS is_identity, a.attidentity = 'a' AS is_always_identity, a.attgenerated <> '' AS is_generated,
            base.oid = ANY ('{int2,int4,int8,uuid,text,varchar,date,timestamp,timestamptz,bool,bytea}'::regtype[])
                AND coalesce((SELECT collisdeterministic FROM pg_collation WHERE oid = a.attcollation), true) AS has_one_spelling
        FROM pg_attribute a
        JOIN pg_type own ON own.oid = a.atttypid
        LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
        CROSS JOIN LATERAL (
            WITH RECURSIVE link AS (
                SELECT own.oid, own.typtype, own.typcategory, own.typbasetype, own.typelem, own.typnotnull, 0 AS depth
                UNION ALL
                SELECT t.oid, t.typtype, t.typcategory, t.typbasetype, t.typelem, t.typnotnull, depth + 1 FROM link JOIN pg_type t
                ON t.oid = CASE WHEN link.typtype = 'd' THEN link.typbasetype WHEN link.typcategory = 'A' THEN link.typelem END)
            SELECT array_agg(oid ORDER BY depth) FILTER (WHERE typtype <> 'd') AS types, bool_or(typnotnull) AS is_not_null FROM link) chain
        JOIN pg_type base ON base.oid = chain.types[1]
        JOIN pg_type leaf ON leaf.oid = chain.types[cardinality(chain.types)]
        WHERE a.attrelid = to_regclass($1) AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum
        """;

    /// <summary>The indexes of the primary key's columns. Empty if there is no primary key.</summary>
    public int[] Key { get; } = [.. Columns.Index().Where(static one => one.Item.IsKey).Select(static one => one.Index)];

    /// <summary>True if nothing can tell in which order different keys are written, or see a row's earlier states.</summary>
    public required bool IgnoresOrder { get; init; }

    public required string[] ForeignKeys { get; init; }

    /// <summary>Reads the table's definition, and checks that the pipe can write to the table.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="database">The database, for messages.</param>
    /// <param name="name">The table's name, as SQL takes it.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="CommandFailedException">The table is missing or unsuitable, or the user lacks a right.</exception>
    public static async Task<TargetTable> ReadAsync(
        NpgsqlConnection connection, PostgresAddress database, string name, CancellationToken cancellation)
    {
        // The version is read first, so that a change between these queries makes it stale.
        string? version = await ReadVersionAsync(connection, database, name, cancellation);
        Facts[] found = await connection.QueryAsync(TableSql, [name], CatalogJson.Default.Facts, cancellation);
        if (version is null || found is not [var facts])
        {
            throw CommandFailedException.NotFound($"There is no table {name} in {database}.\n"
                + "Create it first, because a pipe never creates or alters a table. --table takes SQL's quoting, and a schema.");
        }
        TargetColumn[] columns = await connection.QueryAsync(ColumnsSql, [name], CatalogJson.Default.TargetColumn, cancellation);
        TargetColumn[] key = Array.FindAll(columns, static column => column.IsKey);
        if (!facts.IsTable) throw new CommandFailedException($"{facts.Name} is not a table.\nName a table or a partitioned table.");
        if (facts.HasDeferrableKey || key.Any(static column => column.IsGenerated))
        {
            throw new CommandFailedException($"The primary key of {facts.Name} is deferrable, or has a generated column.\n"
                + "The pipe can't upsert or delete by such a key. Give the table an ordinary primary key.");
        }
        if (facts.Unlogged is [string unlogged, ..])
        {
            throw new CommandFailedException($"{unlogged} is unlogged, so a crash would empty it while the pipe's positions stay.\n"
                + $"Run: {string.Join(' ', facts.Unlogged.Select(static part => $"ALTER TABLE {part} SET LOGGED;"))}");
        }
        string[] lacking = key is [] ? [.. facts.LackingRights.Intersect(["INSERT"])] : facts.LackingRights;
        if (lacking is not []) throw LacksRight(database, $"{string.Join(", ", lacking)} ON {facts.Name}");
        return new TargetTable(facts.Name, facts.Schema, version, columns)
        {
            IgnoresOrder = !facts.SeesOrder && key.All(static column => column.HasOneSpelling), ForeignKeys = facts.ForeignKeys,
        };
    }

    public static CommandFailedException LacksRight(PostgresAddress database, string right) => new(
        $"The user {Sql.Quote(database.User)} lacks a right in {database}.\n"
        + $"An administrator can allow it with: GRANT {right} TO {Sql.Quote(database.User)};")
    {
        Code = ExitCode.NotAuthorized,
    };

    private static async Task<string?> ReadVersionAsync(
        NpgsqlConnection connection, PostgresAddress database, string name, CancellationToken cancellation)
    {
        try
        {
            return (await connection.QueryAsync(VersionSql, [name], cancellation)).FirstOrDefault()?[0];
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            List<string?[]> schemas = await connection.QueryAsync("SELECT quote_ident((parse_ident($1))[1])", [name], cancellation);
            throw LacksRight(database, $"USAGE ON SCHEMA {schemas[0][0]}");
        }
        catch (PostgresException e) when (e.SqlState is PostgresErrorCodes.InvalidName or PostgresErrorCodes.SyntaxError)
        {
            throw CommandFailedException.Usage("--table takes a name as in SQL, such as sales.orders or '\"Order Lines\"'.");
        }
    }

    /// <summary>What the catalog says of the table itself.</summary>
    internal sealed record Facts(
        string Name, string Schema, bool IsTable, bool HasDeferrableKey, bool SeesOrder, string[] ForeignKeys, string[] LackingRights)
    {
        /// <summary>The table or those of its partitions that are unlogged.</summary>
        public required string[] Unlogged { get; init; }
    }
}
