using System.Globalization;
using System.Numerics;
using System.Text.Json.Nodes;
using Parquet;
using Parquet.Data;
using Parquet.Schema;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake.Columns;

/// <summary>A column that Parquet stores as numbers: days for dates, microseconds for instants, and all digits for decimals.</summary>
internal sealed class NumberColumn<T>(Place place) : LeafColumn(place)
    where T : struct, INumber<T>
{
    private readonly ValueList<T> _values = new();
    private (T Min, T Max)? _bounds;

    /// <summary>Engines disagree on where NaN sorts, and JSON has no infinity. A column with either has no bounds.</summary>
    private bool _isUnbounded;

    public override JsonNode? Min => _bounds is var (min, _) && !_isUnbounded ? Show(min, MidpointRounding.ToNegativeInfinity) : null;

    public override JsonNode? Max => _bounds is var (_, max) && !_isUnbounded ? Show(max, MidpointRounding.ToPositiveInfinity) : null;

    public override bool LacksBounds => _bounds is not null && Max is null;

    public void Add(T value, int repetition)
    {
        _values.Add(value);
        AddPresent(repetition);
    }

    public override void AddText(ReadOnlySpan<byte> text, int repetition) => Add(Parse(text) ?? throw Misfit(text), repetition);

    public override Field Describe(FieldView view, bool isNullable) => (view, Type.Kind) switch
    {
        _ when typeof(T) == typeof(Int128) =>
            new DecimalDataField(Name, Type.Precision, Type.Scale, isNullable: isNullable, clrType: typeof(BigDecimal)),
        (FieldView.Declared, LakeKind.Decimal) => new DecimalDataField(Name, Type.Precision, Type.Scale, isNullable: isNullable),
        (FieldView.Declared, LakeKind.Date) => new DataField<DateOnly>(Name, isNullable),
        (FieldView.Declared, LakeKind.Timestamp) =>
            new DateTimeDataField(Name, DateTimeFormat.Timestamp, isAdjustedToUTC: true, DateTimeTimeUnit.Micros, isNullable),
        _ => new DataField<T>(Name, isNullable),
    };

    protected override void RemoveLastValue() => _values.Count--;

    protected override async Task FlushValuesAsync(ParquetRowGroupWriter group, DataField stored)
    {
        WidenBounds(_values.Memory.Span);
        if (typeof(T) == typeof(Int128)) await WriteAsync<BigDecimal>(group, stored, _values.Memory.ToArray().Select(Widen).ToArray());
        else await WriteAsync(group, stored, _values.Memory);
        if (_isUnbounded) ParquetFile.ClearLastBounds(group);
        _values.Count = 0;
    }

    private BigDecimal Widen(T digits) => new(BigInteger.CreateTruncating(digits), Type.Precision, Type.Scale);

    private T? Parse(ReadOnlySpan<byte> text) => Type.Kind switch
    {
        LakeKind.Date => ScalarText.ParseDays(text) is { } days ? T.CreateTruncating(days) : null,
        LakeKind.Timestamp => ScalarText.ParseMicroseconds(text) is { } instant ? T.CreateTruncating(instant) : null,
        LakeKind.Decimal => ScalarText.ParseDigits(text, Type.Scale) is { } digits ? T.CreateTruncating(digits) : null,
        _ => ScalarText.ParseNumber<T>(text),
    };

    private void WidenBounds(ReadOnlySpan<T> values)
    {
        if (values.IsEmpty) return;
        (T min, T max) = _bounds ?? (values[0], values[0]);
        foreach (T value in values)
        {
            _isUnbounded |= !T.IsFinite(value);
            (min, max) = (T.Min(min, value), T.Max(max, value));
        }
        _bounds = (min, max);
    }

    private JsonNode? Show(T bound, MidpointRounding rounding) => Type.Kind switch
    {
        LakeKind.Date => ScalarText.FormatDays(int.CreateTruncating(bound)),
        LakeKind.Timestamp => ScalarText.FormatMilliseconds(long.CreateTruncating(bound), rounding),
        LakeKind.Decimal => JsonNode.Parse(Widen(bound).ToString()),
        LakeKind.Float => double.CreateTruncating(bound),
        _ => JsonNode.Parse(bound.ToString(format: null, CultureInfo.InvariantCulture)),
    };
}
