using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Sluice.Schemas;

namespace Sluice.Inspection.Schemas;

/// <summary>Holds the JSON of one field after the other. It has a limit, because a few bytes of Avro can stand for very much.</summary>
internal sealed class JsonBuffer : IBufferWriter<byte>
{
    public const int MaxDepth = 1000;
    public const int MaxBytes = 16 << 20;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    public static JsonWriterOptions Options => new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = MaxDepth };

    private Utf8JsonWriter Writer => field ??= CreateWriter();

    public ReadOnlyMemory<byte> Decode(ParsedSchema schema, ReadOnlySpan<byte> payload, ReadOnlySpan<int> messagePath)
    {
        _bytes.ResetWrittenCount();
        Writer.Reset();
        schema.Decode(payload, messagePath, Writer);
        Writer.Flush();
        return _bytes.WrittenMemory;
    }

    public void Advance(int count)
    {
        _bytes.Advance(count);
        if (_bytes.WrittenCount > MaxBytes) throw new SchemaException($"As JSON, it has more than {MaxBytes >> 20} MiB.");
    }

    public Memory<byte> GetMemory(int sizeHint = 0) => _bytes.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => _bytes.GetSpan(sizeHint);

    /// <summary>A writer to a buffer holds nothing that must be released.</summary>
    private Utf8JsonWriter CreateWriter() => new(this, Options);
}
