using System.Text;
using Sluice.Fuzz.Engine;
using Sluice.Fuzz.Security;
using Sluice.Schemas;

namespace Sluice.Fuzz.Protobuf;

/// <summary>The text of a .proto file. If it is accepted, its prints and its descriptor are accepted too, and mean the same.</summary>
internal sealed class ProtoTextTarget(string name) : TextTarget(
    name,
    "syntax='proto2';¦syntax=\"proto3\";¦edition='2023';option features.message_encoding=DELIMITED;¦",
    "package p;¦package confluent.A;¦/* none */",
    "import 'confluent/meta.proto';¦import public 'google/type/date.proto';¦import weak 'x';",
    "option (confluent.file_meta)={doc:'\\u00e9\\x41' params:[{key:'b'},<key:'a'>]};¦option optimize_for=SPEED;¦option (a).b=-1e+3;",
    "message A{",
    "repeated ¦optional ¦required ¦", "sint32¦bytes¦float¦E¦.p.A¦google.type.Date¦MEntry", " a_b=", "1¦0x1F¦017¦536870911¦2",
    "¦[default=-inf]¦[default='\\377']¦[default=1]¦[packed=true,json_name='m']¦[(confluent.field_meta).tags='x']", ";",
    "message B{}¦message NEntry{option map_entry=true;bool key=1;A value=2;}repeated NEntry n=8;¦repeated group G=7{message H{}}",
    "map<string,A>m=2;¦map<int64,E>m=2;¦",
    "oneof o{string s=4;A t=3;}¦oneof o{group I=3{}}¦reserved 3 to 5,'x';",
    "}¦extensions 100 to max;}extend A{repeated E e=100;}¦extensions 9,10[verification=UNVERIFIED];extend A{repeated group J=9{}}}",
    "enum E{X=0;", "Y=-1;¦option allow_alias=true;Y=0;¦reserved 1 to max;", "}",
    "¦service S{rpc R(stream A)returns(A){option deprecated=true;}}¦// the end")
{
    // The first input that needs a built-in file loads it.
    public override long AllowedBytes(int inputBytes) => (4 << 20) + (1024L * inputBytes);

    public static ParsedSchema Parse(string text, bool isNew = false) => SchemaParser.Parse(SchemaLanguage.Protobuf, text, [], isNew);

    public static void Check(string text, CaseMeter meter)
    {
        ParsedSchema schema;
        string[] forms;
        meter.Begin();
        try
        {
            schema = Parse(text, isNew: text.Length % 2 == 0);
            forms = [schema.Text, schema.NormalizedText, schema.TextIn("serialized")!];
        }
        catch (SchemaException refusal)
        {
            meter.Note(refusal.Message.Count(' '));
            return;
        }
        finally
        {
            meter.End();
        }
        meter.Accept();
        meter.Note(schema.Text.Count('\n'));
        if (Parse(schema.Text).Text != schema.Text) throw new FuzzFinding("the print changes when it is printed again");
        if (Parse(schema.Text).NormalizedText != schema.NormalizedText) throw new FuzzFinding("the print is normalized differently");
        if (forms.Any(form => Parse(form).ReasonsNotToRead(schema).Count > 0)) throw new FuzzFinding("a form of the schema can't read it");
    }

    public override void Run(ReadOnlySpan<byte> input, CaseMeter meter) => Check(Encoding.UTF8.GetString(input), meter);
}
