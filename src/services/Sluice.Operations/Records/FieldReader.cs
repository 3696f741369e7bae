using System.Buffers;
using Sluice.Operations.Schemas;
using Sluice.Schemas;

namespace Sluice.Operations.Records;

/// <summary>Shows the keys or the values of a topic in one format. What it returns is valid until it is used again.</summary>
/// <param name="format">The format.</param>
/// <param name="view">How much the JSON of a field with a schema spells out.</param>
/// <param name="openRegistry">Is called when the first field names a schema, so that other topics need no registry.</param>
internal sealed class FieldReader(FieldFormat format, JsonView view, Func<FieldDecoder> openRegistry)
{
    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly LocalDecoder? _local = format.Schema is null ? null : new LocalDecoder(format.Schema, view);
    private FieldDecoder? _registry;

    public bool IsAuto => format == FieldFormat.Auto;

    public bool IsOfSchema => format.Wanted == ShownAs.SchemaJson;

    public bool MustLoad => _registry is { MustLoad: true };

    public Task LoadAsync(CancellationToken cancellation) => _registry?.LoadAsync(cancellation) ?? Task.CompletedTask;

    /// <param name="stored">The field, of which nothing is decoded yet.</param>
    /// <param name="frameInHeader">The value of the header that can name the schema, or nothing.</param>
    public ShownField Read(ShownField stored, scoped ReadOnlySpan<byte> frameInHeader)
    {
        if (stored.IsNull) return stored;
        return format.Wanted switch
        {
            ShownAs.SchemaJson => ReadBySchema(stored, frameInHeader),
            ShownAs.Integer or ShownAs.Float => ReadNumber(stored),
            ShownAs.Hex => ReadHex(stored),
            _ => stored,
        };
    }

    private ShownField ReadBySchema(ShownField stored, scoped ReadOnlySpan<byte> frameInHeader)
    {
        if (_local is null && frameInHeader.IsEmpty && !FieldDecoder.HasId(stored.Stored)) return stored;
        DecodedField? decoded = _local?.Decode(stored.Stored) ?? (_registry ??= openRegistry()).Decode(stored.Stored, frameInHeader);
        return decoded is { Problem: null } field
            ? stored with { Kind = ShownAs.SchemaJson, Text = field.Json.Span, BySchema = field }
            : stored with { BySchema = decoded, Problem = decoded?.Problem };
    }

    private ShownField ReadNumber(ShownField stored)
    {
        _text.ResetWrittenCount();
        Span<byte> text = _text.GetSpan(PlainBytes.MaxNumberLength);
        if (format.Wanted == ShownAs.Integer)
        {
            return PlainBytes.TryFormatInteger(stored.Stored, text, out int digits)
                ? stored with { Kind = ShownAs.Integer, Text = text[..digits] }
                : stored with { Problem = "It is no integer, which has 1, 2, 4 or 8 bytes." };
        }
        return PlainBytes.TryFormatFloat(stored.Stored, text, out int length)
            ? stored with { Kind = ShownAs.Float, Text = text[..length] }
            : stored with { Problem = "It is no floating-point number, which has 4 or 8 bytes." };
    }

    private ShownField ReadHex(ShownField stored)
    {
        _text.ResetWrittenCount();
        PlainBytes.WriteHex(stored.Stored, _text);
        return stored with { Kind = ShownAs.Hex, Text = _text.WrittenSpan };
    }
}
