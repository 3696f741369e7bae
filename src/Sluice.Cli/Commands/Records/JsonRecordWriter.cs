using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Sluice.Cli.Support.Terminals;
using Sluice.Inspection.Schemas;

namespace Sluice.Cli.Commands.Records;

/// <summary>
/// Writes each record as a line of JSON, from which <see cref="JsonRecordReader"/> gets the same record. A key or value is a string or
/// null. If it is not UTF-8, its property is called <c>keyBase64</c> or <c>valueBase64</c> instead. One that is decoded is any JSON, and
/// <c>keySchema</c> or <c>valueSchema</c> names its schema. If decoding has failed, <c>keyError</c> or <c>valueError</c> says why.
/// </summary>
/// <example><code>
/// {"topic":"a","partition":0,"offset":7,"timestamp":"2026-01-01T10:00:00.000Z","key":null,"value":"x","headers":[{"key":"h","value":"1"}]}
/// </code></example>
internal sealed class JsonRecordWriter(OutputBuffer output, RecordDecoding? decoding = null) : IDisposable
{
    /// <summary>Letters of all languages stay readable. Control characters are still escaped.</summary>
    public static JavaScriptEncoder Escaping => JavaScriptEncoder.UnsafeRelaxedJsonEscaping;

    private readonly Utf8JsonWriter _json = new(output, new JsonWriterOptions { Encoder = Escaping });

    public void Write(ConsumeResult<byte[]?, byte[]?> record)
    {
        _json.WriteStartObject();
        _json.WriteString("topic"u8, record.Topic);
        _json.WriteNumber("partition"u8, record.Partition);
        _json.WriteNumber("offset"u8, record.Offset.Value);
        WriteTime(record.Timestamp.UnixMilliseconds);
        if (!TryWriteDecoded("key"u8, "keySchema"u8, "keyError"u8, decoding?.DecodeKey(record)))
            WriteBytes("key"u8, "keyBase64"u8, record.Key, record.Key is null);
        if (!TryWriteDecoded("value"u8, "valueSchema"u8, "valueError"u8, decoding?.DecodeValue(record)))
            WriteBytes("value"u8, "valueBase64"u8, record.Value, record.Value is null);
        _json.WriteStartArray("headers"u8);
        foreach (Header header in record.Headers)
        {
            _json.WriteStartObject();
            _json.WriteString("key"u8, header.Key);
            WriteBytes("value"u8, "valueBase64"u8, header.Value.Span, header.ValueIsNull);
            _json.WriteEndObject();
        }
        _json.WriteEndArray();
        _json.WriteEndObject();
        _json.Flush();
        _json.Reset();
        output.Write("\n"u8);
    }

    public void Dispose()
    {
        _json.Reset(); // A record that was cut off by a closed pipe must not be written now.
        _json.Dispose();
    }

    private bool TryWriteDecoded(ReadOnlySpan<byte> name, ReadOnlySpan<byte> schemaName, ReadOnlySpan<byte> errorName, DecodedField? field)
    {
        if (field?.Problem is { } problem) _json.WriteString(errorName, problem);
        if (field is not { Problem: null } decoded) return false;
        _json.WriteString(schemaName, decoded.FormatChoice());
        _json.WritePropertyName(name);
        _json.WriteRawValue(decoded.Json.Span, skipInputValidation: true);
        return true;
    }

    private void WriteTime(long unixMs)
    {
        Span<byte> text = stackalloc byte[RecordTime.Length];
        if (RecordTime.TryFormat(unixMs, text)) _json.WriteString("timestamp"u8, text);
        else if (unixMs < 0) _json.WriteNull("timestamp"u8);
        else _json.WriteNumber("timestamp"u8, unixMs);
    }

    private void WriteBytes(ReadOnlySpan<byte> name, ReadOnlySpan<byte> binaryName, ReadOnlySpan<byte> bytes, bool isNull)
    {
        if (isNull) _json.WriteNull(name);
        else if (Utf8.IsValid(bytes)) _json.WriteString(name, bytes);
        else _json.WriteBase64String(binaryName, bytes);
    }
}
