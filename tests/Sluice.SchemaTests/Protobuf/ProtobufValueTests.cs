using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Sluice.Schemas;
using Xunit;

namespace Sluice.SchemaTests.Protobuf;

public sealed class ProtobufValueTests
{
    private static readonly string Imports = string.Concat(
        "any duration field_mask struct timestamp wrappers".Split().Select(name => $"import 'google/protobuf/{name}.proto';"));

    [Theory]
    [InlineData("int32", "-1", "08FFFFFFFFFFFFFFFFFF01")]
    [InlineData("sint32", "-2147483648", "08FFFFFFFF0F")]
    [InlineData("sint64", "'-2'", "0803")]
    [InlineData("uint64", "'18446744073709551615'", "08FFFFFFFFFFFFFFFFFF01")]
    [InlineData("sfixed32", "-2", "0DFEFFFFFF")]
    [InlineData("float", "0.1", "0DCDCCCC3D")]
    [InlineData("double", "'-Infinity'", "09000000000000F0FF")]
    [InlineData("double", "'NaN'", "09000000000000F87F")]
    [InlineData("float", "'NaN'", "0D0000C07F")]
    [InlineData("optional bool", "false", "0800")]
    [InlineData("string", "'é'", "0A02C3A9")]
    [InlineData("bytes", "'/w=='", "0A01FF")]
    [InlineData("repeated E", "['X','Y',7]", "0A03000107")]
    [InlineData("map<bool, A>", "{'false':{}}", "0A0408001200")]
    [InlineData("A", "{'@unknown':[{'number':1,'varint':'5'},{'number':9,'bytes':'aGk='}]}", "0A0608054A026869")]
    [InlineData("Timestamp", "'1970-01-01T00:00:01.000000002Z'", "0A0408011002")]
    [InlineData("Timestamp", "{'nanos':2000000000}", "0A061080A8D6B907")]
    [InlineData("Duration", "'1.000001s'", "0A05080110E807")]
    [InlineData("FieldMask", "'aB,c'", "0A080A03615F620A0163")]
    [InlineData("Int64Value", "'0'", "0A00")]
    [InlineData("Value", "null", "0A020800")]
    [InlineData("Struct", "{'k':[true]}", "0A0D0A0B0A016B120632040A022001")]
    [InlineData("Any", "{'@type':'/B','@value':'CAE='}", "0A080A022F4212020801")]
    public void A_value_goes_from_JSON_to_bytes_and_back(string type, string value, string hex)
    {
        string json = $"{{'theField':{value}}}".Replace('\'', '"');
        ParsedSchema schema = With($"{type} the_field = 1;");

        Assert.Equal(hex, Convert.ToHexString(schema.FromJson(json)));
        Assert.Equal(json, schema.ToJson(Convert.FromHexString(hex)));
    }

    [Theory]
    [InlineData("int64", "1e3", "'1000'")]
    [InlineData("int32", "'7'", "7")]
    [InlineData("E", "1", "'Y'")]
    [InlineData("bytes", "'_w'", "'/w=='")]
    [InlineData("A", "{'a_b':null}", "{}")]
    [InlineData("Timestamp", "'2030-01-01T01:00:00.5+01:00'", "'2030-01-01T00:00:00.500Z'")]
    [InlineData("Duration", "'-0.5s'", "'-0.500s'")]
    [InlineData("Any", "{'aB':{},'@type':'x/google.protobuf.A'}", "{'@type':'x/google.protobuf.A','aB':{}}")]
    [InlineData("Any", "{'value':'1s','@type':'/google.protobuf.Duration'}", "{'@type':'/google.protobuf.Duration','value':'1s'}")]
    public void Other_spellings_are_accepted(string type, string given, string usual)
    {
        ParsedSchema schema = With($"{type} a_b = 1;");
        Assert.Equal($"{{'aB':{usual}}}", schema.ToJson(schema.FromJson($"{{'a_b':{given}}}".Replace('\'', '"'))).Replace('"', '\''));
    }

    [Theory]
    [InlineData("int32 a = 1;", "08010800", "{}")]
    [InlineData("repeated int32 a = 1;", "08000A0202030A000804", "{'a':[0,2,3,4]}")]
    [InlineData("oneof o { int32 a = 1; int32 b = 2; }", "10010800", "{'a':0}")]
    [InlineData("oneof o { A a = 1; int32 b = 2; } int32 c = 3;", "0A021801180510010A0210020A00", "{'a':{'b':2},'c':5}")]
    [InlineData("repeated int32 a = 1; repeated int32 b = 2;", "10010802100308041005", "{'a':[2,4],'b':[1,3,5]}")]
    [InlineData("A a = 1; int32 b = 2; int32 c = 3;", "0A0218010A021002", "{'a':{'b':2,'c':1}}")]
    [InlineData("map<string, int32> a = 1;", "0A0210010A00", "{'a':{'':0}}")]
    public void Fields_that_come_twice_are_merged(string fields, string hex, string json) =>
        Assert.Equal(json, With(fields).ToJson(Convert.FromHexString(hex)).Replace('"', '\''));

    [Theory]
    [InlineData("message A { optional group G = 1 { repeated int32 n = 2; } }", "{'g':{'n':[1,2]}}", "0B100110020C")]
    [InlineData("message A { extensions 1; } extend A { optional int32 x = 1; }", "{'[x]':0}", "0800")]
    [InlineData(Protos.Edition + "message A { A a = 1 [features.message_encoding=DELIMITED]; int32 b = 2; }", "{'a':{'b':0}}", "0B10000C")]
    public void Groups_extensions_and_features_are_followed(string text, string json, string hex)
    {
        Assert.Equal(hex, Convert.ToHexString(Protos.Parse(text).FromJson(json.Replace('\'', '"'))));
        Assert.Equal(json, Protos.Parse(text).ToJson(Convert.FromHexString(hex)).Replace('"', '\''));
    }

    [Fact]
    public void A_large_message_has_the_JSON_and_the_bytes_of_Googles_library()
    {
        ParsedSchema schema = Protos.Parse(DescriptorReflection.Descriptor.SerializedData.ToBase64());
        int[] path = schema.MessagePathOf("FileDescriptorProto");
        FileDescriptorProto value = TypeReflection.Descriptor.ToProto();

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(value.ToString()), JsonNode.Parse(schema.ToJson(value.ToByteArray(), path))));
        Assert.Equal(value.ToByteArray(), schema.FromJson(value.ToString(), path));
    }

    [Theory]
    [InlineData("{'items':[{},{'size':2147483648}]}", "The field 'items[1].size' must be a value of the type int32, but is 2147483648.")]
    [InlineData("{'size':1.5}", "'size' must be")]
    [InlineData("{'items':{}}", "'items' must be an array")]
    [InlineData("{'sise':1}", "'sise', which is no field")]
    [InlineData("{'size':1,'name':''}", "both 'size' and 'name'")]
    [InlineData("{'at':'today'}", "'at' must be a Timestamp such as")]
    [InlineData("{'name':'\\ud800'}", "a string that can't be read")]
    [InlineData("7", "The value must be an object")]
    public void A_value_that_does_not_fit_is_refused_with_its_field(string json, string message)
    {
        ParsedSchema schema = With("repeated A items = 1; oneof o { int32 size = 2; string name = 3; } Timestamp at = 4;");
        Assert.Contains(message, Assert.Throws<SchemaException>(() => schema.FromJson(json.Replace('\'', '"'))).Message);
    }

    [Theory]
    [InlineData(0, "0801", "b")]
    [InlineData(1, "0801", "b")]
    [InlineData(1, "1001", "c")]
    [InlineData(2, "1001", "c")]
    public void A_nested_message_is_found_whether_or_not_its_writer_has_counted_maps(int index, string hex, string field)
    {
        ParsedSchema schema = With("map<bool, bool> m = 1; message B { int32 b = 1; } message C { int32 c = 2; }");
        Assert.Equal($"{{\"{field}\":1}}", schema.ToJson(Convert.FromHexString(hex), 0, index));
    }

    [Fact]
    public void A_required_field_must_be_given() => Assert.Contains(
        "required field 'id'",
        Assert.Throws<SchemaException>(() => Protos.Parse("message A { required int32 id = 1; }").FromJson("{}")).Message);

    [Theory]
    [InlineData("0AFFFFFFFF0F", 1, "end within field 1")]
    [InlineData("0A01FF", 1, "not UTF-8")]
    [InlineData("00", 1, "the number 0")]
    [InlineData("0B", 50_000, "100 levels")]
    public void Wrong_bytes_are_refused(string hex, int count, string message)
    {
        byte[] payload = Convert.FromHexString(Protos.Repeat(hex, count));
        Assert.Contains(message, Assert.Throws<SchemaException>(() => With("string a = 1;").ToJson(payload)).Message);
    }

    [Fact]
    public void Messages_nest_100_levels_deep_and_no_more()
    {
        ParsedSchema schema = With("A a = 1;");
        string json = $"{Protos.Repeat("{\"a\":", 100)}{{}}{Protos.Repeat("}", 100)}";
        byte[] deepest = schema.FromJson(json);

        Assert.Equal(json, schema.ToJson(deepest));
        Assert.Throws<SchemaException>(() => schema.FromJson($"{{\"a\":{json}}}"));
        Assert.Throws<SchemaException>(() => schema.ToJson(new BytesValue { Value = ByteString.CopyFrom(deepest) }.ToByteArray()));
    }

    [Theory]
    [InlineData(JsonView.Shown, "{'nB':1,'o':0}")]
    [InlineData(JsonView.WithDefaults, "{'nA':0,'nB':1,'o':0,'list':[],'s':''}")]
    [InlineData(JsonView.WithDeclaredNames, "{'n_a':0,'n_b':1,'o':0,'list':[],'s':''}")]
    [InlineData(JsonView.Whole, "{'n_a':0,'n_b':1,'o':0,'list':[],'s':''}")]
    internal void A_view_can_spell_out_the_defaults_and_keep_the_declared_names(JsonView view, string json)
    {
        ParsedSchema schema =
            With("string s = 6; int32 n_a = 1; int32 n_b = 2; optional int32 o = 3; A unset = 4; repeated int32 list = 5;");
        var text = new ArrayBufferWriter<byte>();

        using (var writer = new Utf8JsonWriter(text)) schema.DecodeView(Convert.FromHexString("10011800"), [], writer, view);

        Assert.Equal(Sample.Quoted(json), Encoding.UTF8.GetString(text.WrittenSpan));
    }

    [Fact]
    public void A_number_in_a_Value_does_not_turn_into_a_string() =>
        Assert.Contains("the number NaN", Sample.Refusal(() => Sample.Decode(With("Value a = 1;"), "0A0911000000000000F87F")));

    private static ParsedSchema With(string fields) =>
        Protos.Parse($"{Protos.Proto3} package google.protobuf; {Imports} message A {{ {fields} }} enum E {{ X = 0; Y = 1; }}");
}
