using Sluice.Base;
using Sluice.Schemas;

namespace Sluice.Operations.Schemas;

/// <summary>
/// Decodes a field whose schema is known. For Protobuf, a frame goes on after the id with the path to the message, which is a count and so
/// many indexes, as signed varints. Each method throws a <see cref="SchemaException"/> if the bytes don't fit.
/// </summary>
internal sealed class PayloadDecoder(JsonView view)
{
    private const int MaxPathLength = 100;

    /// <summary>Some serializers for JavaScript write no path. The first tag of a payload then reads as so many levels or more.</summary>
    private const int LevelsOfTag = 4;

    private readonly JsonBuffer _json = new();
    private readonly int[] _path = new int[MaxPathLength];

    /// <summary>Decodes data that begin with a zero and an id.</summary>
    /// <param name="field">Has the schema.</param>
    /// <param name="data">The whole key or value.</param>
    /// <param name="chosenMessage">The message to take in place of the one that the frame names, or null.</param>
    public DecodedField DecodeAfterId(DecodedField field, ReadOnlySpan<byte> data, int[]? chosenMessage = null)
    {
        if (field.Schema!.Language != SchemaLanguage.Protobuf) return Decode(field, data, SchemaFrame.Size, messagePath: default);
        try
        {
            int position = SchemaFrame.Size;
            ReadOnlyMemory<int> path = ReadPath(data, ref position);
            if (chosenMessage is null) return Decode(field, data, position, path);

            // With a chosen message, nothing else would notice that the path is really the start of the payload.
            DecodedField? withoutPath = path.Length >= LevelsOfTag ? TryDecodeWithoutPath(field, data, chosenMessage) : null;
            return withoutPath ?? Decode(field, data, position, chosenMessage);
        }
        catch (SchemaException)
        {
            if (TryDecodeWithoutPath(field, data, chosenMessage) is { } decoded) return decoded;
            throw;
        }
    }

    /// <summary>Decodes data whose frame is in a header.</summary>
    /// <param name="field">Has the schema.</param>
    /// <param name="data">The whole key or value.</param>
    /// <param name="afterId">What the header has after the id or the GUID.</param>
    public DecodedField DecodeByHeader(DecodedField field, ReadOnlySpan<byte> data, ReadOnlySpan<byte> afterId)
    {
        int position = 0;
        return Decode(field, data, 0, field.Schema!.Language == SchemaLanguage.Protobuf ? ReadPath(afterId, ref position) : default);
    }

    public DecodedField Decode(DecodedField field, ReadOnlySpan<byte> data, int payloadStart, ReadOnlyMemory<int> messagePath)
    {
        if (data.Length > JsonBuffer.MaxBytes && view != JsonView.Whole)
            throw new SchemaException($"It has more than {JsonBuffer.MaxBytes >> 20} MiB.");
        ReadOnlyMemory<byte> json = _json.Decode(field.Schema!, data[payloadStart..], messagePath.Span, view);
        return field with { Json = json, MessagePath = messagePath, PayloadStart = payloadStart };
    }

    private DecodedField? TryDecodeWithoutPath(DecodedField field, ReadOnlySpan<byte> data, int[]? chosenMessage)
    {
        try
        {
            DecodedField decoded = Decode(field, data, SchemaFrame.Size, chosenMessage);
            return decoded.Json.Span.IndexOf("\"@unknown\":"u8) < 0 ? decoded : null;
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    private ReadOnlyMemory<int> ReadPath(ReadOnlySpan<byte> frame, ref int position)
    {
        if (position == frame.Length) return default;
        bool isValid = Varint.TryReadInt32(frame, ref position, out int count) && count is >= 0 and <= MaxPathLength;
        for (int i = 0; isValid && i < count; i++) isValid = Varint.TryReadInt32(frame, ref position, out _path[i]);
        return isValid ? _path.AsMemory(0, count) : throw new SchemaException("It doesn't say which message of the .proto file it is.");
    }
}
