using System.Buffers;
using System.Text.Json.Nodes;
using Parquet;
using Parquet.Schema;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake.Columns;

/// <summary>A column of bytes, or of strings, which must be valid UTF-8.</summary>
internal sealed class BytesColumn(Place place) : LeafColumn(place)
{
    private readonly ValueList<byte> _bytes = new();
    private readonly ValueList<int> _lengths = new();
    private readonly TextBounds _bounds = new();

    public override JsonNode? Min => _bounds.Min;

    public override JsonNode? Max => _bounds.Max;

    public override bool LacksBounds => Min is not null && Max is null;

    public override void AddText(ReadOnlySpan<byte> text, int repetition)
    {
        _bytes.Add(text);
        _lengths.Add(text.Length);
        Place.Meter.Bytes += text.Length;
        Place.Meter.LargestPageBytes = Math.Max(Place.Meter.LargestPageBytes, _bytes.Count);
        AddPresent(repetition);
    }

    public void Add(ReadOnlySpan<byte> bytes, bool isNull, int repetition)
    {
        if (isNull) AddNull(repetition);
        else AddText(bytes, repetition);
    }

    public override Field Describe(FieldView view, bool isNullable) => (view, Type.Kind) is (FieldView.Declared, LakeKind.String)
        ? new DataField<ReadOnlyMemory<char>>(Name, isNullable)
        : new DataField<ReadOnlyMemory<byte>>(Name, isNullable);

    protected override void RemoveLastValue()
    {
        _bytes.Count -= _lengths.Last;
        _lengths.Count--;
    }

    protected override async Task FlushValuesAsync(ParquetRowGroupWriter group, DataField stored)
    {
        ReadOnlyMemory<byte>[] values = ArrayPool<ReadOnlyMemory<byte>>.Shared.Rent(_lengths.Count);
        Cut(values);
        await WriteAsync<ReadOnlyMemory<byte>>(group, stored, values.AsMemory(0, _lengths.Count));
        ArrayPool<ReadOnlyMemory<byte>>.Shared.Return(values, clearArray: true);
        (_bytes.Count, _lengths.Count) = (0, 0);
    }

    private void Cut(Span<ReadOnlyMemory<byte>> values)
    {
        bool hasBounds = Type.Kind == LakeKind.String && Place.Depth == 0;
        ReadOnlyMemory<byte> rest = _bytes.Memory;
        ReadOnlySpan<int> lengths = _lengths.Memory.Span;
        for (int index = 0; index < lengths.Length; index++)
        {
            values[index] = rest[..lengths[index]];
            rest = rest[lengths[index]..];
            if (hasBounds) _bounds.Include(values[index].Span);
        }
    }
}
