using System.Text;
using Npgsql;
using Sluice.Operations.Waiting;
using Sluice.Pipes.FromPostgres.Positions;
using Sluice.Pipes.FromPostgres.Records;
using Sluice.Pipes.Postgres;

namespace Sluice.Pipes.FromPostgres.Database;

/// <summary>
/// Reads from the table the large values that an update left unchanged. A value may be newer than the update, but then a later change of
/// the row follows. A value that the table no longer has stays unavailable, and never becomes null.
/// </summary>
internal sealed class LargeValues(SourceContext source)
{
    /// <summary>The present names of the columns that a table had for a transaction, in their order. A dropped column has none.</summary>
    private const string PresentNames = """
        SELECT CASE WHEN NOT attisdropped THEN attname END FROM pg_attribute
        WHERE attrelid = $1::oid AND attnum > 0 AND attgenerated = '' AND (NOT attisdropped OR age(xmin) BETWEEN 0 AND age($2::xid))
        ORDER BY attnum
        """;

    private readonly Polling _polling = new(source.Time, TimeSpan.FromMilliseconds(1)) { MaxInterval = TimeSpan.FromMilliseconds(200) };

    public async Task FillAsync(FollowedTable table, Row row, uint transactionId, CancellationToken cancellation)
    {
        TableShape shape = table.Shape!;
        string[] names = Array.ConvertAll(shape.Columns, static column => column.Name);
        if (await TryFillAsync(row.FindUnavailable())) return;

        // A column has been renamed or dropped since the update. The slot identifies a column only by its name and its place.
        List<string?[]> present = await source.Database.QueryAsync(
            PresentNames, [Queries.ToText(table.Catalog.Oid), Queries.ToText(transactionId)], cancellation);
        foreach (int column in row.FindUnavailable())
        {
            if (await TryFillAsync([column]) || column >= present.Count) continue;
            if (present[column][0] is not { } name) row.Drop(column);
            else if (!names.Contains(name)) names[column] = name;
        }
        await TryFillAsync(row.FindUnavailable());

        async Task<bool> TryFillAsync(int[] columns)
        {
            string query = CreateQuery(table.Catalog, columns.Select(index => shape.Columns[index] with { Name = names[index] }));
            object[] key = Array.ConvertAll<int, object>(shape.Key, row.GetString);
            if (await ReadAsync(query, key, transactionId, cancellation) is not { } values) return false;
            foreach ((int column, string? value) in columns.Zip(values))
            {
                if (value is not null) row.Fill(column, Encoding.UTF8.GetBytes(value));
            }
            return true;
        }
    }

    private static string CreateQuery(CatalogTable table, IEnumerable<Column> columns)
    {
        IEnumerable<string> values = columns.Select(static column =>
            $", CASE WHEN pg_typeof(t.{Sql.Quote(column.Name)})::oid IN ({ListFittingTypes(column)}) THEN t.{Sql.Quote(column.Name)} END");
        IEnumerable<string> conditions = table.Key.Select(
            (name, i) => $"t.{Sql.Quote(name)} OPERATOR({table.KeySchemas[i]}.=) ${i + 1}::{table.KeyTypes[i]}");
        return $"SELECT pg_current_snapshot(){string.Concat(values)} "
            + $"FROM (SELECT) AS one LEFT JOIN {table.From} AS t ON {string.Join(" AND ", conditions)}";
    }

    /// <summary>A column's type may have changed since the update. Only the text of these types fits the record.</summary>
    private static string ListFittingTypes(Column column) => column switch
    {
        { IsArray: false, Kind: ValueKind.Text } => $"{column.TypeOid}, 'text'::regtype, 'varchar'::regtype",
        { IsArray: false, Kind: ValueKind.Json } => $"{column.TypeOid}, 'json'::regtype, 'jsonb'::regtype",
        _ => $"{column.TypeOid}",
    };

    /// <summary>Returns null if the table or a column is gone.</summary>
    private async Task<string?[]?> ReadAsync(string query, object[] key, uint transactionId, CancellationToken cancellation)
    {
        try
        {
            // The slot can deliver a commit before queries see it, for example while the commit waits for a synchronous standby.
            string?[] row = await _polling.UntilAsync(
                async () => (await source.Database.QueryAsync(query, key, cancellation))[0],
                found => new Snapshot(found[0]!).Sees(transactionId), cancellation);
            return row[1..];
        }
        catch (PostgresException gone) when (gone.SqlState is PostgresErrorCodes.UndefinedColumn or PostgresErrorCodes.UndefinedTable)
        {
            return null;
        }
    }
}
