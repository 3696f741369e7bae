using System.Text;
using System.Text.Json.Nodes;
using Parquet;
using Parquet.Schema;

namespace Sluice.Pipes.Lake.Columns;

/// <summary>A column without parts. Its statistics cover all row groups that it has written.</summary>
internal abstract class LeafColumn(Place place) : Column(place)
{
    /// <summary>A number, or the length and the place of a value's bytes.</summary>
    private const int ValueBytes = 20;

    private const int MaxQuotedBytes = 100;

    private readonly ValueList<int> _definitions = new();
    private readonly ValueList<int> _repetitions = new();
    private int _rows;

    public override IEnumerable<LeafColumn> Leaves => [this];

    public long NullCount { get; private set; }

    /// <summary>A value that no value of the column is below, or null if there is none.</summary>
    public virtual JsonNode? Min => null;

    /// <summary>A value that no value of the column is above, or null if there is none.</summary>
    public virtual JsonNode? Max => null;

    /// <summary>True if the column has values of a type with bounds, but no bounds can be written for them.</summary>
    public virtual bool LacksBounds => false;

    /// <summary>Adds the value that a number, a word or the content of a string stands for in a record's JSON.</summary>
    /// <exception cref="FormatException">The column can't hold the value.</exception>
    public abstract void AddText(ReadOnlySpan<byte> text, int repetition);

    public sealed override void AddAbsent(int repetition, int definition)
    {
        _definitions.Add(definition);
        if (Place.Depth > 0) _repetitions.Add(repetition);
        if (repetition == 0) _rows++;
        Place.Meter.Bytes += Place.Depth > 0 ? 2 * sizeof(int) : sizeof(int);
    }

    public sealed override JsonNode? Summarize(Func<LeafColumn, JsonNode?> statistic) => statistic(this);

    /// <summary>Drops what was added after so many rows.</summary>
    public void KeepRows(int rows)
    {
        while (_rows > rows)
        {
            if (_definitions.Last == Place.Level) RemoveLastValue();
            if (Place.Depth == 0 || _repetitions.Last == 0) _rows--;
            if (Place.Depth > 0) _repetitions.Count--;
            _definitions.Count--;
        }
    }

    /// <summary>Writes the column's part of a row group, and empties the column.</summary>
    /// <param name="group">The row group, whose next column this one must be.</param>
    /// <param name="stored">The column in the view <see cref="FieldView.Stored"/>.</param>
    public async Task FlushAsync(ParquetRowGroupWriter group, DataField stored)
    {
        NullCount += _definitions.Count - _definitions.Memory.Span.Count(Place.Level);
        await FlushValuesAsync(group, stored);
        (_definitions.Count, _repetitions.Count, _rows) = (0, 0, 0);
    }

    protected void AddPresent(int repetition)
    {
        AddAbsent(repetition, Place.Level);
        Place.Meter.Bytes += ValueBytes;
    }

    protected Task WriteAsync<T>(ParquetRowGroupWriter group, DataField stored, ReadOnlyMemory<T> values)
        where T : struct
    {
        ReadOnlyMemory<int>? repetitions = Place.Depth > 0 ? _repetitions.Memory : (ReadOnlyMemory<int>?)null;
        return group.WriteAllPartsAsync(stored, values, _definitions.Memory, repetitions, CancellationToken.None);
    }

    protected FormatException Misfit(ReadOnlySpan<byte> text) =>
        new($"The {Type} column \"{Name}\" can't hold {Encoding.UTF8.GetString(text[..Math.Min(text.Length, MaxQuotedBytes)])}.");

    protected abstract void RemoveLastValue();

    protected abstract Task FlushValuesAsync(ParquetRowGroupWriter group, DataField stored);
}
