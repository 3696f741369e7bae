using System.Buffers;
using System.Text;
using System.Text.Json;
using Sluice.Fuzz.Engine;
using Sluice.Fuzz.Security;
using Sluice.Schemas;

namespace Sluice.Fuzz.Schemas;

/// <summary>
/// A schema of Avro or JSON Schema in the first line, a value in the second, and a payload in the rest. The print must parse to itself, and
/// a decoded value must be the same after it is encoded and decoded again.
/// </summary>
internal sealed class SchemaTarget(string name, SchemaLanguage language)
    : TextTarget(name, [.. (language == SchemaLanguage.Avro ? AvroPieces : JsonPieces).Select(piece => piece.Replace('\'', '"'))])
{
    private static readonly string[] AvroPieces =
    [
        "{'type':'record','name':", "'R'¦'a.R'¦'R','namespace':'b','aliases':['c.S']¦'R','p':[1e9,-0.0]", ",'fields':[{'name':'f','type':[",
        "'long'¦'float'¦'boolean'¦{'type':'int','logicalType':'date'}¦{'type':'long','logicalType':'timestamp-nanos'}¦'E'",
        ",'string'¦,'bytes'¦,{'type':'bytes','logicalType':'decimal','precision':3,'scale':1}¦,{'type':'fixed','name':'F','size':2}",
        ",'R'¦,'double'¦,{'type':'map','values':'R'}¦,{'type':'array','items':['null','int']}", "]", "¦,'default':1¦,'default':{'f':''}",
        "}¦},{'name':'g','type':{'type':'enum','name':'E','symbols':['A','NaN']},'default':'A'}", "]}\n{'f':",
        "1¦'1.5'¦1e400¦{'long':2}¦{'f':{'R':{}}}¦[null]¦'2024-01-31T12:00:00.5+01:00'", "}\n",
        "\0\u0002¦\u0002\u0006NaN¦\u0004\0\0¦\u0004\u0002\u0002f\0\0\0¦\u0004\u0001\u0002\0\0¦\u0002ab", "¦\0¦abc",
    ];

    private static readonly string[] JsonPieces =
    [
        "{", "'$schema':'//json-schema.org/draft/2020-12',¦¦'$schema':'//json-schema.org/draft-04',¦'$id':'urn:a',¦'$id':'s://h/a',",
        "'properties':{'f':{¦'patternProperties':{'^f':{¦'dependencies':{'f':{",
        @"'pattern':'^(?=a)([a-c\\d]{1,3}|\\p{L})*(?<!\\u0062)$'¦'multipleOf':1.5e-3¦'enum':[1,{}]¦'items':[true],'uniqueItems':true",
        "¦,'type':['string','array']¦,'minimum':-1¦,'$id':'../b#c'¦,'$dynamicAnchor':'n','contains':{'$dynamicRef':'#n'}", "}},",
        "'anyOf'¦'oneOf'¦'allOf'¦'prefixItems'", ":[{'required':['f']},{",
        "'items':{'$ref':'#'}¦'$ref':'#/properties/f'¦'not':{'$ref':'b'}¦'if':{'maxProperties':1},'else':false¦'oneOf':[{},{'const':1}]",
        "}]", "¦,'unevaluatedProperties':false¦,'propertyNames':{'maxLength':1}", "}\n", "{'f':'abc'}¦{'f':3e999}¦{'f':[1,[1]],'g':1}¦[[]]",
        "\n{'f':'a'}¦\n[1.0,'\\ud800']¦\n{'f':1,'f':2}",
    ];

    // A short input may take all the steps that the limit allows.
    public override long AllowedBytes(int inputBytes) => 256L * SchemaLimits.MaxSteps;

    public override TimeSpan AllowedTime(int inputBytes) => TimeSpan.FromSeconds(2);

    public static IEnumerable<(string, Func<string, FuzzTarget>)> All =>
    [
        ("avro", name => new SchemaTarget(name, SchemaLanguage.Avro)), ("json-schema", name => new SchemaTarget(name, SchemaLanguage.Json)),
    ];

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        string text = Encoding.UTF8.GetString(TakeLine(ref input));
        byte[] value = TakeLine(ref input).ToArray(), payload = input.ToArray();
        bool isNew = payload.Length % 2 == 0;
        if (Measure(meter, () => SchemaParser.Parse(language, text, [], isNew)) is not { } schema) return;
        meter.Accept();
        ParsedSchema again = SchemaParser.Parse(language, schema.Text, [], isNew);
        if (again.Text != schema.Text || again.NormalizedText != schema.NormalizedText) throw new FuzzFinding("the print has changed");
        if (Measure(meter, () => again.ReasonsNotToRead(schema)) is [var reason, ..]) throw new FuzzFinding(reason.Description);
        if (Measure(meter, () => Encode(schema, value)) is { } encoded) CheckRoundTrip(schema, Decode(schema, encoded));
        if (Measure(meter, () => Decode(schema, payload)) is { } json && language == SchemaLanguage.Avro) CheckRoundTrip(schema, json);
    }

    private static T? Measure<T>(CaseMeter meter, Func<T?> action)
        where T : class
    {
        meter.Begin();
        try
        {
            return action();
        }
        catch (SchemaException e)
        {
            meter.NoteText(e.Message.Replace('\'', '"'));
            return null;
        }
        finally
        {
            meter.End();
            meter.Note(0);
        }
    }

    private static void CheckRoundTrip(ParsedSchema schema, byte[] json)
    {
        // A map may have a key twice, of which the encoder keeps the last value.
        if (Encode(schema, json, allowsRepeatedKeys: false) is not { } payload) return;
        if (!Decode(schema, payload).SequenceEqual(json)) throw new FuzzFinding("the value has changed");
    }

    private static byte[]? Encode(ParsedSchema schema, byte[] json, bool allowsRepeatedKeys = true)
    {
        JsonElement value;
        try
        {
            value = JsonElement.Parse(json, new JsonDocumentOptions { AllowDuplicateProperties = allowsRepeatedKeys });
        }
        catch (JsonException)
        {
            return null;
        }

        var payload = new ArrayBufferWriter<byte>();
        schema.Encode(value, [], payload);
        return payload.WrittenSpan.ToArray();
    }

    private static byte[] Decode(ParsedSchema schema, byte[] payload)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text)) schema.Decode(payload, [], json);
        return text.WrittenSpan.ToArray();
    }
}
