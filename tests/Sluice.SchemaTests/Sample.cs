using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests;

/// <summary>Schemas and values for tests, in which ' stands for a double quote.</summary>
internal static class Sample
{
    public static string Quoted(string text) => text.Replace('\'', '"');

    public static ParsedSchema Avro(string text, params NamedText[] references) => Parse(SchemaLanguage.Avro, text, references);

    public static ParsedSchema Json(string text, params NamedText[] references) => Parse(SchemaLanguage.Json, text, references);

    public static string Record(string fields, string name = "R") => $"{{'type':'record','name':'{name}','fields':[{fields}]}}";

    public static string Refusal(Func<object> action) => Assert.Throws<SchemaException>(action).Message;

    public static string KindsOf(IEnumerable<Incompatibility> reasons) => string.Join(' ', reasons.Select(reason => reason.Kind));

    /// <summary>Returns the payload in hex.</summary>
    public static string Encode(ParsedSchema schema, string value) =>
        Encode(schema, JsonElement.Parse(Quoted(value), new JsonDocumentOptions { MaxDepth = int.MaxValue }));

    public static string Encode(ParsedSchema schema, JsonElement value)
    {
        var payload = new ArrayBufferWriter<byte>();
        schema.Encode(value, [], payload);
        return Convert.ToHexString(payload.WrittenSpan);
    }

    public static string Decode(ParsedSchema schema, string hex, bool isIndented = false)
    {
        var text = new ArrayBufferWriter<byte>();
        var options =
            new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, Indented = isIndented, NewLine = "\n" };
        using (var json = new Utf8JsonWriter(text, options)) schema.Decode(Convert.FromHexString(hex), [], json);
        return Encoding.UTF8.GetString(text.WrittenSpan);
    }

    private static ParsedSchema Parse(SchemaLanguage language, string text, NamedText[] references) =>
        SchemaParser.Parse(language, Quoted(text), [.. references.Select(one => one with { Text = Quoted(one.Text) })], isNew: true);
}
