using Sluice.Schemas;

namespace Sluice.Operations.Schemas;

/// <summary>
/// Turns keys or values into JSON by a <see cref="LocalSchema"/>, for one reader. They may be bare payloads, or have the frame of some
/// registry before them, whose id is then passed over.
/// </summary>
internal sealed class LocalDecoder(LocalSchema schema, JsonView view)
{
    /// <summary>The frame of Avro's single-object encoding: two marker bytes, and the fingerprint of the schema.</summary>
    private const int SingleObjectFrameSize = 10;

    private const int MaxListed = 20;

    private readonly PayloadDecoder _bare = new(view);
    private readonly PayloadDecoder _framed = new(view);

    /// <summary>The messages that a bare payload may be, unless the user has chosen one. The wrong one would often fit too.</summary>
    private readonly string[] _candidates = schema is { Parsed.Language: SchemaLanguage.Protobuf, MessagePath: null }
        ? [.. schema.Parsed.RecordNames.Where(name => schema.Parsed.MessagePathOf(name) is [_])]
        : [];

    private bool _hasBare;
    private bool _hasFramed;

    /// <summary>The result is valid until the next call.</summary>
    public DecodedField Decode(ReadOnlySpan<byte> data)
    {
        bool mayBeFramed = FieldDecoder.HasId(data) || IsSingleObject(data);
        if (schema.IsFramed is { } isFramed)
        {
            return isFramed && !mayBeFramed
                ? Describe() with { Problem = "It doesn't begin with the id of a schema, although #framed says so." }
                : TryDecode(data, isFramed);
        }
        DecodedField bare = TryDecode(data, isFramed: false);
        DecodedField framed = mayBeFramed ? TryDecode(data, isFramed: true) : bare;
        if (!mayBeFramed || bare.Problem is not null || framed.Problem is not null)
        {
            _hasBare |= bare.Problem is null;
            _hasFramed |= mayBeFramed && framed.Problem is null;
            return bare.Problem is null ? bare : framed;
        }

        // A bare Avro payload can begin like a frame, and fit both ways. Only the other records can tell which way is right.
        if (_hasBare != _hasFramed) return _hasBare ? bare : framed;
        return Describe() with
        {
            Problem = $"It fits {schema.Name} both as it is and without its first bytes, which may be the id of a registry. "
                + "Write #bare or #framed after the name of the file.",
        };
    }

    private DecodedField Describe() => new(default) { Schema = schema.Parsed, LocalName = schema.Name };

    private bool IsSingleObject(ReadOnlySpan<byte> data) =>
        schema.Parsed.Language == SchemaLanguage.Avro && data is [0xC3, 0x01, ..] && data.Length >= SingleObjectFrameSize;

    private DecodedField TryDecode(ReadOnlySpan<byte> data, bool isFramed)
    {
        DecodedField field = Describe();
        try
        {
            if (!isFramed && _candidates is [var first, _, ..])
            {
                throw new SchemaException(
                    $"Name its message, as in {schema.Name}#{first}. The file has {string.Join(", ", _candidates.Take(MaxListed))}.");
            }
            if (!isFramed) return _bare.Decode(field, data, payloadStart: 0, schema.MessagePath);
            return IsSingleObject(data)
                ? _framed.Decode(field, data, SingleObjectFrameSize, messagePath: default)
                : _framed.DecodeAfterId(field, data, schema.MessagePath);
        }
        catch (SchemaException misfit)
        {
            return field with { Problem = $"It can't be read with the schema {schema.Name}. {misfit.Message}" };
        }
    }
}
