using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Sluice.Schemas;

namespace Sluice.SchemaTests.Protobuf;

/// <summary>Short ways to parse, encode and decode.</summary>
internal static class Protos
{
    public const string Proto3 = "syntax = 'proto3'; ";
    public const string Edition = "edition = '2023'; ";

    public static ParsedSchema Parse(string text, params NamedText[] references) =>
        SchemaParser.Parse(SchemaLanguage.Protobuf, text, references, isNew: true);

    public static string ToJson(this ParsedSchema schema, byte[] payload, params int[] path)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
            schema.Decode(payload, path, json);
        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    public static byte[] FromJson(this ParsedSchema schema, string json, params int[] path)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = 1000 });
        schema.Encode(document.RootElement, path, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    public static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));
}
