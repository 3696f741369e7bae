using Sluice.Operations.Schemas;
using Sluice.Pipes.Lake.Delta;
using Sluice.Pipes.Lake.Types;
using Xunit;
using static Sluice.PipeTests.Lake.LakeRig;

namespace Sluice.PipeTests.Lake;

/// <summary>Which columns a schema gives, and which later schemas fit them.</summary>
public sealed class LakeTypeTests
{
    [Theory]
    [InlineData("{'type':'boolean'}", "boolean")]
    [InlineData("{'type':['number','null']}", "double")]
    [InlineData("{'enum':[0.5]}", "double")]
    [InlineData("{'enum':[1,2]}", "long")]
    [InlineData("{'type':'string','format':'date'}", "date")]
    [InlineData("{'type':'string','format':'uuid'}", "string")]
    [InlineData("{'allOf':[{'type':'string'},{'format':'date-time'}]}", "timestamp")]
    [InlineData("{'$ref':'#/definitions/count'}", "long")]
    [InlineData("{'anyOf':[{'type':'null'},{'$ref':'#/definitions/count'}]}", "long")]
    [InlineData("{'anyOf':[{'const':1},{'const':2}]}", "long")]
    [InlineData("{'oneOf':[{'type':'integer'},{'type':'boolean'}]}", "string")]
    [InlineData("{'allOf':[{'properties':{'a':{'type':'number'}}},{'properties':{'a':{'type':'integer'},'b':{}}}]}", "(a:long b:string)")]
    [InlineData("{'type':'integer','properties':{'a':{}}}", "long")]
    [InlineData("{'type':'object','allOf':[{'properties':{'a':{}}}]}", "(a:string)")]
    [InlineData("{'type':'object','additionalProperties':{'type':'integer'}}", "<string,long>")]
    [InlineData("{'type':'object','additionalProperties':true}", "string")]
    [InlineData("{'type':'object','additionalProperties':{'type':'integer'},'patternProperties':{'a':{}}}", "string")]
    [InlineData("{'type':'array','items':{'type':'integer'}}", "[long]")]
    [InlineData("{'type':'array','items':[{'type':'string'}],'additionalItems':{'type':'integer'}}", "string")]
    [InlineData("{'type':'array'}", "string")]
    [InlineData("{'$ref':'#'}", "string")]
    public void A_JSON_Schema_gives_a_type_only_if_all_its_values_have_it(string property, string column)
    {
        const string Start = "{'$schema':'http://json-schema.org/draft-07/schema#','definitions':{'count':{'type':'integer'}},";

        Assert.Equal($"v:{column}", Describe(Schema("a.json", $"{Start}'properties':{{'v':{property}}}}}")));
    }

    [Theory]
    [InlineData("sint32", "integer"), InlineData("fixed32", "long"), InlineData("fixed64", "decimal(20,0)"), InlineData("float", "float")]
    [InlineData("double", "double"), InlineData("repeated bool", "[boolean]"), InlineData("M", "string"), InlineData("Duration", "string")]
    [InlineData("Struct", "string"), InlineData("ListValue", "string"), InlineData("BoolValue", "boolean")]
    public void A_Protobuf_field_keeps_its_type_or_is_text(string type, string column)
    {
        string imports = string.Concat("duration struct wrappers".Split().Select(static name => $"import 'google/protobuf/{name}.proto';"));
        string text = $"syntax = 'proto3'; package google.protobuf; {imports} message M {{ {type} v = 1; }}";

        Assert.Equal($"v:{column}", Describe(Schema("a.proto", text)));
    }

    [Fact]
    public void Each_message_of_a_file_brings_its_own_columns()
    {
        const string Text = "syntax = 'proto3'; message A { bool a = 1; } message B { bool b = 1; }";
        LocalSchema first = Schema("a.proto#A", Text);
        var rows = new RowType(LakeType.Struct());

        string[] names = [.. ((int[])[0, 1, 0, 0]).Select(index => Admit(rows, first with { MessagePath = [index] })!.Children[0].Name)];

        Assert.Equal(["a", "b", "a", "a"], names);
        Assert.Equal("a:boolean b:boolean", DescribeColumns(DeltaSchema.Format(rows.Columns)));
    }

    [Fact]
    public void A_type_that_is_used_twice_is_no_recursion() => Assert.Equal(
        "a:(n:integer) b:(n:integer)",
        Describe(Avro("{'name':'a','type':{'type':'record','name':'S','fields':[{'name':'n','type':'int'}]}},{'name':'b','type':'S'}")));

    [Theory, InlineData(23, "long"), InlineData(24, "string")]
    public void What_lies_deeper_than_24_levels_is_text(int arrays, string innermost)
    {
        string type = Enumerable.Range(0, arrays).Aggregate("'long'", static (items, _) => $"{{'type':'array','items':{items}}}");

        Assert.Equal($"v:{new string('[', 23)}{innermost}{new string(']', 23)}", Describe(Avro($"{{'name':'v','type':{type}}}")));
    }

    [Fact]
    public void The_schema_of_the_deepest_structs_can_be_read_again()
    {
        string type = Enumerable.Range(0, 30).Aggregate("{}", static (inner, _) => $"{{'type':'object','properties':{{'v':{inner}}}}}");

        Assert.Equal(23, Describe(Schema("a.json", type)).Count('('));
    }

    [Theory, InlineData(20_000, true), InlineData(20_001, false)]
    public void A_schema_may_unfold_to_20000_fields(int fields, bool fits)
    {
        var nesting = new Nesting();
        nesting.Enter("first", static () => LakeType.Array(LakeType.Text));

        Exception? failure = Record.Exception(() => nesting.Enter("second", () => LakeType.Struct(new LakeField[fields - 1])));

        Assert.Equal(fits ? null : typeof(ColumnConflictException), failure?.GetType());
    }

    [Theory, InlineData("a,b;c{d}e(f)\n\t=", "a_b_c_d_e_f____"), InlineData("", "_"), InlineData("한글.x", "한글.x")]
    public void What_Spark_rejects_in_a_name_is_replaced(string field, string column) =>
        Assert.Equal(column, LakeField.Of(field, LakeType.Text).Name);

    [Theory]
    [InlineData("long", "integer", true), InlineData("double", "integer", true), InlineData("double", "float", true)]
    [InlineData("integer", "long", false), InlineData("double", "long", false), InlineData("string", "long", false)]
    [InlineData("decimal(5,2)", "decimal(4,2)", true), InlineData("decimal(5,2)", "decimal(4,1)", true)]
    [InlineData("decimal(5,2)", "decimal(5,1)", false), InlineData("decimal(5,2)", "decimal(4,3)", false)]
    [InlineData("short", "integer", false)]
    public void A_column_holds_narrower_values_but_no_file_of_another_type(string column, string value, bool holds)
    {
        (LakeType table, LakeType added) = (ParseColumn($"'{column}'"), ParseColumn($"'{value}'"));

        Exception? conflict = Record.Exception(() => Assert.Same(table, TypeMerge.ForValues(table, added)));

        Assert.Equal(holds ? null : $"The column \"v\" has the type {column}, but the schema has {value} for it.", conflict?.Message);
        Assert.Throws<ColumnConflictException>(() => TypeMerge.ForFile(table, added));
    }

    [Theory]
    [InlineData("'short'", "{'comment':'mine'}")]
    [InlineData("'decimal(38,2)'", "{}")]
    [InlineData("{'type':'array','elementType':'string','containsNull':true}", "{}")]
    [InlineData("{'type':'map','keyType':'long','valueType':'string','valueContainsNull':true}", "{'sluice.json':true}")]
    public void A_tables_schema_is_written_as_it_was_read(string type, string metadata) =>
        Assert.Equal(FormatColumn(type, metadata), DeltaSchema.Format(ParseColumn(type, metadata)));

    [Theory]
    [InlineData("'string'", "{}", false), InlineData("'string'", "{'sluice.json':true}", true)]
    [InlineData("'long'", "{'sluice.json':true}", false)]
    public void Only_a_column_of_JSON_text_holds_any_type(string type, string metadata, bool holds) => Assert.Equal(
        holds, Record.Exception(() => TypeMerge.ForValues(ParseColumn(type, metadata), ParseColumn("'boolean'"))) is null);

    [Fact]
    public void A_column_of_JSON_text_gets_no_fields_from_a_struct()
    {
        LakeType table = ParseColumn("'string'", "{'sluice.json':true}");

        Assert.Same(table, TypeMerge.ForValues(table, LakeType.Struct(new LakeField("v", ParseColumn("'long'")))));
    }

    [Theory]
    [InlineData("{'type':'array','elementType':'long','containsNull':false}", "{}", "doesn't allow null")]
    [InlineData("{'type':'map','keyType':'long','valueType':'long','valueContainsNull':false}", "{}", "doesn't allow null")]
    [InlineData("{'type':'udt'}", "{}", "the type udt")]
    [InlineData("'long'", "{'delta.invariants':'v > 0'}", "\"v\" is NOT NULL or has an invariant")]
    public void A_column_with_a_rule_that_the_pipe_would_break_is_refused(string type, string metadata, string reason) =>
        Assert.Contains(reason, Assert.Throws<NotSupportedException>(() => ParseColumn(type, metadata)).Message, StringComparison.Ordinal);

    private static string FormatColumn(string type, string metadata) =>
        Json($"{{'type':'struct','fields':[{{'name':'v','type':{type},'nullable':true,'metadata':{metadata}}}]}}");

    private static LakeType ParseColumn(string type, string metadata = "{}") => DeltaSchema.Parse(FormatColumn(type, metadata));

    private static string Describe(LocalSchema schema)
    {
        var rows = new RowType(LakeType.Struct());
        Admit(rows, schema);
        return DescribeColumns(DeltaSchema.Format(DeltaSchema.Parse(DeltaSchema.Format(rows.Columns))));
    }

    private static LakeType? Admit(RowType rows, LocalSchema schema) => rows.Admit(new(stored: [], isNull: false)
    {
        Kind = Operations.Records.ShownAs.SchemaJson,
        BySchema = new DecodedField(default) { Schema = schema.Parsed, MessagePath = schema.MessagePath },
    });
}
