using Npgsql;
using Sluice.Pipes.FromPostgres.Records;
using Sluice.Pipes.Postgres;

namespace Sluice.Pipes.FromPostgres.Database;

/// <summary>Reads tables, columns and types from the database's catalog. It locks no table.</summary>
internal sealed class Catalog(SourceDatabase database)
{
    private const uint FirstUserOid = 16384;

    private const string Tables = """
        SELECT c.oid, n.nspname AS schema, c.relname AS "table", c.relkind AS kind, k.*, c.relispartition AS is_partition,
          pg_has_role(c.relowner, 'USAGE') AS is_owned, row_security_active(c.oid) AS hides_rows, m.oid AS membership,
          has_table_privilege(c.oid, 'SELECT') AND has_schema_privilege(n.oid, 'USAGE') AS is_readable,
          coalesce(to_jsonb(m) ->> 'prqual', to_jsonb(m) ->> 'prattrs') IS NOT NULL AS is_filtered,
          (WITH RECURSIVE tree(oid) AS (
             SELECT c.oid UNION ALL SELECT inhrelid FROM tree JOIN pg_inherits ON inhparent = tree.oid WHERE c.relkind = 'p')
           SELECT json_agg(part) FROM (
             SELECT p.oid, p.oid::regclass::text AS name, p.relreplident AS identity, p.relkind <> 'p' AS has_rows,
               p.relpersistence = 'p' AND p.relkind <> 'f' AS is_logged,
               EXISTS (SELECT FROM pg_attribute WHERE attrelid = p.oid AND attgenerated <> '' AND NOT attisdropped)
                 AS has_generated_columns
             FROM tree JOIN pg_class p USING (oid)) part) AS parts
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        LEFT JOIN pg_publication_rel m ON m.prrelid = c.oid AND m.prpubid = (SELECT oid FROM pg_publication WHERE pubname = $1)
        CROSS JOIN LATERAL (
          SELECT coalesce(json_agg(a.attname ORDER BY place), '[]') AS key,
            coalesce(json_agg(format_type(a.atttypid, a.atttypmod) ORDER BY place), '[]') AS key_types,
            coalesce(json_agg(o.opcnamespace::regnamespace ORDER BY place), '[]') AS key_schemas,
            coalesce(bool_or(NOT i.indimmediate), false) AS is_key_deferrable,
            coalesce(bool_or(a.attgenerated <> ''), false) AS is_key_generated
          FROM pg_index i CROSS JOIN generate_series(0, i.indnkeyatts - 1) AS place
          JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum = i.indkey[place] JOIN pg_opclass o ON o.oid = i.indclass[place]
          WHERE i.indrelid = c.oid AND i.indisprimary) k
        WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND c.oid >= 16384 AND c.relpersistence <> 't' AND (
          c.oid = ANY ($4::oid[]) OR (m.oid IS NOT NULL AND cardinality($4) = 0)
          OR EXISTS (SELECT FROM unnest($2, $3) AS pattern(s, t) WHERE n.nspname ~ s AND c.relname ~ t))
        ORDER BY n.nspname, c.relname
        """;

    private const string Columns = """
        SELECT attname, atttypid, atttypmod FROM pg_attribute
        WHERE attrelid = $1::oid AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum
        """;

    private const string Type = """
        SELECT t.typbasetype, t.typtypmod, e.oid, e.typdelim
        FROM pg_type t LEFT JOIN pg_type e ON e.oid = t.typelem AND t.typoutput = 'array_out'::regproc WHERE t.oid = $1::oid
        """;

    private readonly Dictionary<uint, Column> _types = [];

    /// <summary>Returns the tables and views that match a pattern or an OID. Without OIDs, it adds the published tables.</summary>
    public async Task<CatalogTable[]> ReadTablesAsync(
        IReadOnlyList<TablePattern> patterns, uint[] oids, SourceNames names, CancellationToken cancellation)
    {
        string[] schemas = [.. patterns.Select(static one => one.SchemaRegex)], tables = [.. patterns.Select(static one => one.TableRegex)];
        object[] values = [names.Slot, schemas, tables, Array.ConvertAll(oids, static oid => Queries.ToText(oid))];
        await using NpgsqlConnection connection = await database.OpenAsync(cancellation);
        return await connection.QueryAsync(Tables, values, CatalogJson.Default.CatalogTable, cancellation);
    }

    /// <summary>Returns the columns that <c>pgoutput</c> sends, in its order.</summary>
    public async Task<Column[]> ReadColumnsAsync(uint table, CancellationToken cancellation)
    {
        List<Column> columns = [];
        foreach (string?[] row in await database.QueryAsync(Columns, [Queries.ToText(table)], cancellation))
            columns.Add(await DescribeAsync(row[0]!, (uint)Queries.ToLong(row[1]), (int)Queries.ToLong(row[2]), cancellation));
        return [.. columns];
    }

    /// <summary>Only one thread at a time may describe columns.</summary>
    public async Task<Column> DescribeAsync(string name, uint typeOid, int modifier, CancellationToken cancellation)
    {
        if (!_types.TryGetValue(typeOid, out Column? type)) _types[typeOid] = type = await ReadTypeAsync(typeOid, cancellation);
        return type with { Name = name, TypeOid = typeOid, Modifier = modifier == -1 ? type.Modifier : modifier };
    }

    private async Task<Column> ReadTypeAsync(uint oid, CancellationToken cancellation)
    {
        var plain = new Column("", Column.KindOf(oid));
        if (oid < FirstUserOid && plain.Kind != ValueKind.Text) return plain;

        // A type that was dropped after the change is text.
        if (await database.QueryAsync(Type, [Queries.ToText(oid)], cancellation) is not [var type]) return plain;
        if (type[0] != "0") return await DescribeAsync("", (uint)Queries.ToLong(type[0]), (int)Queries.ToLong(type[1]), cancellation);
        if (type[2] is null) return plain;

        // The elements can be arrays only through a domain. Their texts are then quoted like any other text.
        Column element = await DescribeAsync("", (uint)Queries.ToLong(type[2]), -1, cancellation);
        return (element.IsArray ? plain : element) with { Delimiter = (byte)type[3]![0] };
    }
}
