using System.Buffers;
using System.Text;
using System.Text.Json;
using Sluice.Fuzz.Engine;
using Sluice.Schemas;

namespace Sluice.Fuzz.Protobuf;

/// <summary>A message as bytes, or as JSON if it begins with a brace. What was decoded once stays the same from then on.</summary>
internal sealed class ProtoValueTarget(string name) : FuzzTarget(name)
{
    private readonly ParsedSchema _schema = ProtoTextTarget.Parse("""
        edition = "2023";
        package google.protobuf;
        import "google/protobuf/any.proto"; import "google/protobuf/duration.proto"; import "google/protobuf/field_mask.proto";
        import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
        message A {
          repeated sint64 a = 1; map<int32, A> b = 2; oneof o { string c = 3; bytes d = 4; } repeated float e = 5; repeated E f = 6;
          A g = 7 [features.message_encoding = DELIMITED];
          Timestamp h = 8; Duration i = 9; FieldMask j = 10; Value k = 11; Any l = 12; UInt64Value m = 13;
        }
        enum E { X = 0; }
        """);

    private readonly string[] _fields =
    [
        "'a':[1,'-9000000000',1e2]", "'b':{'-1':{'c':'é'}}", "'d':'AP8='", "'e':[0.1,'NaN']", "'f':['X',5]", "'g':{'g':{}}",
        "'h':'2030-01-01T00:00:00.5+01:00'", "'i':'-1.5s'", "'j':'aB,c.d'", "'k':{'x':[null,1.5,'y',true]}",
        "'l':{'@type':'/google.protobuf.A','m':'7'}", "'@unknown':[{'number':20,'fixed32':'1'}]",
    ];

    public override long AllowedBytes(int inputBytes) => (256 * 1024) + (1024L * inputBytes);

    public override void Generate(FuzzRandom random, CaseBytes into)
    {
        byte[] json = Encoding.UTF8.GetBytes($"{{{string.Join(',', _fields.Where(_ => random.OneIn(4)))}}}".Replace('\'', '"'));
        into.Raw(random.OneIn(3) ? json : Encode(json));
    }

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter)
    {
        byte[] json;
        meter.Begin();
        try
        {
            json = Decode(input.StartsWith((byte)'{') ? Encode(input.ToArray()) : input);
        }
        catch (Exception refusal) when (refusal is SchemaException or JsonException)
        {
            meter.NoteSize(refusal.Message.Length);
            return;
        }
        finally
        {
            meter.End();
        }
        meter.Accept();
        meter.Note(Math.Min(40, json.AsSpan().Count((byte)':')));
        if (!Decode(Encode(json)).SequenceEqual(json)) throw new FuzzFinding($"{Encoding.UTF8.GetString(json)} changes on the way back");
    }

    private byte[] Encode(byte[] json)
    {
        var payload = new ArrayBufferWriter<byte>();
        using var document = JsonDocument.Parse(json, new JsonDocumentOptions { MaxDepth = SchemaLimits.MaxDepth });
        _schema.Encode(document.RootElement, [], payload);
        return payload.WrittenSpan.ToArray();
    }

    private byte[] Decode(ReadOnlySpan<byte> payload)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json)) _schema.Decode(payload, [], writer);
        return json.WrittenSpan.ToArray();
    }
}
