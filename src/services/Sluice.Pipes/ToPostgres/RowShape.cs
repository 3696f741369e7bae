namespace Sluice.Pipes.ToPostgres;

/// <summary>
/// An action with a set of columns, and the statements that apply many such rows at once. The parameters are one array of texts for each
/// column. An insert takes the rows in the arrays' order, and checks unique indexes after each.
/// </summary>
internal sealed class RowShape
{
    private readonly TargetTable _table;

    /// <param name="table">The table.</param>
    /// <param name="action">What the rows do.</param>
    /// <param name="columns">The indexes of the columns for which the rows have a cell.</param>
    public RowShape(TargetTable table, RowAction action, int[] columns)
    {
        (_table, Action, Columns) = (table, action, columns);
        bool keepsNumber = table.Columns.Index().Any(one => one.Item.IsNumbered && !columns.Contains(one.Index));
        ReplacesRow = action == RowAction.Delete || (action == RowAction.Write && !keepsNumber);
        Statements = action switch
        {
            RowAction.Write => [.. DeleteRenumbered(), Insert() + OnConflict()],
            RowAction.Update => [.. Update()],
            RowAction.Delete => [$"DELETE FROM {table.Name} AS target USING {Source} WHERE {SameKey}"],
            _ => [$"DELETE FROM {table.Name}"], // TRUNCATE needs another right, blocks readers, and fails on any foreign key.
        };
    }

    public RowAction Action { get; }

    public int[] Columns { get; }

    public string[] Statements { get; }

    /// <summary>True if nothing remains of an earlier row with the same key.</summary>
    public bool ReplacesRow { get; }

    /// <summary>
    /// True if a statement must have only one row: without columns no array gives their number, and a join updates in any order.
    /// </summary>
    public bool IsSingle => Columns is [] || (Action == RowAction.Update && !_table.IgnoresOrder);

    private IEnumerable<TargetColumn> Given => Columns.Select(index => _table.Columns[index]);

    private string Source =>
        $"(SELECT {string.Join(", ", Columns.Select(static (column, at) => $"unnest(${at + 1}) AS c{column}"))}) AS source";

    private string SameKey => string.Join(" AND ", _table.Key.Select(index => $"target.{_table.Columns[index].Quoted} = {ValueOf(index)}"));

    private static bool IsSettable(TargetColumn column) => column is { IsKey: false, IsGenerated: false, IsAlwaysIdentity: false };

    private string ValueOf(int column) => _table.Columns[column].Convert($"source.c{column}");

    private string Insert() => Columns is []
        ? $"INSERT INTO {_table.Name} DEFAULT VALUES"
        : $"INSERT INTO {_table.Name} ({string.Join(", ", Given.Select(static column => column.Quoted))}) OVERRIDING SYSTEM VALUE "
            + $"SELECT {string.Join(", ", Columns.Select(ValueOf))} FROM {Source}";

    /// <summary>A record is the whole row, so a missing field gets its default here too. Only a number from a sequence stays.</summary>
    private string OnConflict()
    {
        if (_table.Key is []) return "";
        string key = string.Join(", ", _table.Key.Select(index => _table.Columns[index].Quoted));
        string[] settings =
        [
            .. from column in _table.Columns
               where IsSettable(column) && (!column.IsNumbered || Given.Contains(column))
               select $"{column.Quoted} = excluded.{column.Quoted}",
        ];
        return $" ON CONFLICT ({key}) DO {(settings is [] ? "NOTHING" : $"UPDATE SET {string.Join(", ", settings)}")}";
    }

    private IEnumerable<string> Update()
    {
        string[] settings =
            [.. from index in Columns where IsSettable(_table.Columns[index]) select $"{_table.Columns[index].Quoted} = {ValueOf(index)}"];
        if (settings is not [])
            yield return $"UPDATE {_table.Name} AS target SET {string.Join(", ", settings)} FROM {Source} WHERE {SameKey}";
    }

    /// <summary>No update can set a column that is <c>GENERATED ALWAYS</c>. So a row whose number changes is inserted anew.</summary>
    private IEnumerable<string> DeleteRenumbered()
    {
        string[] changes =
        [
            .. from index in Columns
               where _table.Columns[index] is { IsAlwaysIdentity: true, IsKey: false }
               select $"target.{_table.Columns[index].Quoted} <> {ValueOf(index)}",
        ];
        bool hasKey = _table.Key is not [] && _table.Key.All(Columns.Contains);
        if (hasKey && changes is not [])
            yield return $"DELETE FROM {_table.Name} AS target USING {Source} WHERE {SameKey} AND ({string.Join(" OR ", changes)})";
    }
}
