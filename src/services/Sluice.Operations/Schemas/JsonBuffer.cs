using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Sluice.Schemas;

namespace Sluice.Operations.Schemas;

/// <summary>Holds the JSON of one field after the other. It has a limit, because a few bytes of Avro can stand for very much.</summary>
internal sealed class JsonBuffer : IBufferWriter<byte>
{
    public const int MaxDepth = 1000;
    public const int MaxBytes = 16 << 20;

    /// <summary>An escape such as <c>\u0001</c> is the longest form of a byte.</summary>
    private const int EscapeSize = 6;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private long _limit;

    public static JsonWriterOptions Options => new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = MaxDepth };

    private Utf8JsonWriter Writer => field ??= CreateWriter();

    /// <summary>For <see cref="JsonView.Whole"/>, the limit grows with the payload, up to a gibibyte.</summary>
    public ReadOnlyMemory<byte> Decode(
        ParsedSchema schema, ReadOnlySpan<byte> payload, ReadOnlySpan<int> messagePath, JsonView view = JsonView.Shown)
    {
        _limit = view == JsonView.Whole ? Math.Min(MaxBytes + ((long)EscapeSize * payload.Length), 1 << 30) : MaxBytes;
        _bytes.ResetWrittenCount();
        Writer.Reset();
        schema.DecodeView(payload, messagePath, Writer, view);
        Writer.Flush();
        return _bytes.WrittenMemory[..UnescapePairs(MemoryMarshal.AsMemory(_bytes.WrittenMemory).Span)];
    }

    public void Advance(int count)
    {
        _bytes.Advance(count);
        if (_bytes.WrittenCount > _limit) throw new SchemaException($"As JSON, it has more than {_limit >> 20} MiB.");
    }

    public Memory<byte> GetMemory(int sizeHint = 0) => _bytes.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => _bytes.GetSpan(sizeHint);

    /// <summary>.NET escapes each emoji as two surrogates, which nobody reads or searches for. Returns the new length.</summary>
    private static int UnescapePairs(Span<byte> json)
    {
        if (json.IndexOf(@"\uD"u8) < 0) return json.Length;
        int length = 0;
        for (int at = 0; at < json.Length;)
        {
            char first = ReadEscape(json[at..]);
            if (char.IsHighSurrogate(first) && Rune.TryCreate(first, ReadEscape(json[(at + EscapeSize)..]), out Rune letter))
            {
                length += letter.EncodeToUtf8(json[length..]);
                at += 2 * EscapeSize;
                continue;
            }
            if (json[at] == '\\') json[length++] = json[at++];
            json[length++] = json[at++];
        }
        return length;
    }

    private static char ReadEscape(ReadOnlySpan<byte> json) =>
        json.StartsWith(@"\u"u8) ? (char)ushort.Parse(json[2..6], NumberStyles.HexNumber, CultureInfo.InvariantCulture) : '\0';

    /// <summary>A writer to a buffer holds nothing that must be released.</summary>
    private Utf8JsonWriter CreateWriter() => new(this, Options);
}
