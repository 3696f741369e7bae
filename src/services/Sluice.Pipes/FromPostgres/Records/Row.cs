using System.Text;

namespace Sluice.Pipes.FromPostgres.Records;

/// <summary>The values of one row, as PostgreSQL's text in UTF-8. One instance serves row after row, so that no row allocates.</summary>
internal sealed class Row
{
    private readonly ByteBuffer _text = new();
    private (Cell Cell, int Start, int Length)[] _columns = new (Cell, int, int)[16];

    public int Count { get; private set; }

    public ReadOnlySpan<byte> this[int column] => _text.Span.Slice(_columns[column].Start, _columns[column].Length);

    public Cell CellOf(int column) => _columns[column].Cell;

    public string GetString(int column) => Encoding.UTF8.GetString(this[column]);

    public void Clear() => (Count, _text.Length) = (0, 0);

    /// <summary>Adds a column, and returns the memory that the caller must fill with its text.</summary>
    public Memory<byte> Add(Cell cell, int length)
    {
        Memory<byte> room = _text.GetMemory(length)[..length];
        _text.Length += length;
        EndColumn(cell, _text.Length - length);
        return room;
    }

    /// <summary>Gives a value to a column that was unavailable.</summary>
    public void Fill(int column, ReadOnlySpan<byte> text)
    {
        _columns[column] = (Cell.Text, _text.Length, text.Length);
        _text.Add(text);
    }

    public void Drop(int column) => _columns[column].Cell = Cell.Dropped;

    public int[] FindUnavailable() => [.. Enumerable.Range(0, Count).Where(column => CellOf(column) == Cell.Unavailable)];

    /// <summary>Takes a line that <c>COPY</c> has written in its text format, without the line feed.</summary>
    public void ReadCopyLine(ReadOnlySpan<byte> line)
    {
        Clear();
        foreach (Range range in line.Split((byte)'\t'))
        {
            int start = _text.Length;
            ReadOnlySpan<byte> rest = line[range];
            if (rest.SequenceEqual(@"\N"u8))
            {
                EndColumn(Cell.Null, start);
                continue;
            }
            for (int slash; (slash = rest.IndexOf((byte)'\\')) >= 0; rest = rest[(slash + 2)..])
            {
                _text.Add(rest[..slash]);
                _text.Add(Unescape((char)rest[slash + 1]));
            }
            _text.Add(rest);
            EndColumn(Cell.Text, start);
        }
    }

    /// <summary><c>COPY TO</c> never writes the octal and hexadecimal escapes that <c>COPY FROM</c> reads.</summary>
    private static char Unescape(char letter) => letter switch
    {
        'b' => '\b',
        'f' => '\f',
        'n' => '\n',
        'r' => '\r',
        't' => '\t',
        'v' => '\v',
        _ => letter,
    };

    private void EndColumn(Cell cell, int start)
    {
        if (Count == _columns.Length) Array.Resize(ref _columns, 2 * Count);
        _columns[Count++] = (cell, start, _text.Length - start);
    }
}
