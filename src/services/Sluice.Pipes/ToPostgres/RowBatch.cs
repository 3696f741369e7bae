using Cell = System.ReadOnlyMemory<byte>?;

namespace Sluice.Pipes.ToPostgres;

/// <summary>
/// Collects rows, and groups them into few statements that have the result of the rows in order. Consecutive rows of one shape share a
/// statement until a key repeats. If the table ignores the order, only the last of a run of changes to a key is written, and the changes
/// are sorted by their shape. That is never done to plain records, because it would hide one that the table refuses.
/// </summary>
internal sealed class RowBatch(TargetTable table)
{
    private readonly List<Row> _rows = [];
    private readonly List<Cell> _cells = [];
    private readonly Dictionary<ReadOnlyMemory<byte>, int> _rowsByKey = new(new BytesComparer());

    public int Count => _rows.Count;

    /// <param name="shape">What the row does.</param>
    /// <param name="cells">A text or null for each column of the table. The texts must stay valid until the batch is cleared.</param>
    /// <param name="key">The texts of the primary key, or null if they are not known.</param>
    /// <param name="isChange">True if the row comes from a change record.</param>
    public void Add(RowShape shape, ReadOnlySpan<Cell> cells, Cell key, bool isChange)
    {
        // A tombstone follows each delete of a source.
        bool repeatsDelete = shape.Action == RowAction.Delete && _rows is [.., { Shape.Action: RowAction.Delete, Key: { } last }]
            && last.Span.SequenceEqual(key!.Value.Span);
        if (repeatsDelete) return;

        bool replacesRow = key is not null && shape.ReplacesRow;
        _rows.Add(new Row(shape, _cells.Count, key, IsFree: isChange && replacesRow && table.IgnoresOrder));
        foreach (int column in shape.Columns) _cells.Add(cells[column]);
    }

    public void Clear()
    {
        _rows.Clear();
        _cells.Clear();
        _rowsByKey.Clear();
    }

    /// <summary>Returns the statements in order, each with an array of cells for each of its columns.</summary>
    public IEnumerable<(RowShape Shape, Cell[][] Columns)> Plan()
    {
        for (int start = 0, end; start < _rows.Count; start = end)
        {
            _rowsByKey.Clear();
            if (!_rows[start].IsFree)
            {
                end = FindEndOfStatement(start);
                yield return Gather([.. Enumerable.Range(start, end - start)]);
                continue;
            }
            for (end = start; end < _rows.Count && _rows[end].IsFree; end++) _rowsByKey[_rows[end].Key!.Value] = end;
            foreach (var ofShape in _rowsByKey.Values.GroupBy(row => _rows[row].Shape)) yield return Gather([.. ofShape]);
        }
    }

    private int FindEndOfStatement(int start)
    {
        RowShape shape = _rows[start].Shape;
        if (shape.IsSingle) return start + 1;
        int end = start;
        for (; end < _rows.Count && _rows[end].Shape == shape; end++)
        {
            bool repeatsKey = _rows[end].Key is { } key && !_rowsByKey.TryAdd(key, end);
            if (repeatsKey) break;
        }
        return end;
    }

    private (RowShape, Cell[][]) Gather(int[] rows)
    {
        RowShape shape = _rows[rows[0]].Shape;
        var columns = new Cell[shape.Columns.Length][];
        for (int column = 0; column < columns.Length; column++)
        {
            Cell[] cells = columns[column] = new Cell[rows.Length];
            for (int at = 0; at < rows.Length; at++) cells[at] = _cells[_rows[rows[at]].FirstCell + column];
        }
        return (shape, columns);
    }

    /// <summary>A free row may be dropped for a later one with its key, and may change places with other free rows.</summary>
    private readonly record struct Row(RowShape Shape, int FirstCell, Cell Key, bool IsFree);

    private sealed class BytesComparer : IEqualityComparer<ReadOnlyMemory<byte>>
    {
        public bool Equals(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other) => one.Span.SequenceEqual(other.Span);

        public int GetHashCode(ReadOnlyMemory<byte> bytes)
        {
            HashCode hash = default;
            hash.AddBytes(bytes.Span);
            return hash.ToHashCode();
        }
    }
}
