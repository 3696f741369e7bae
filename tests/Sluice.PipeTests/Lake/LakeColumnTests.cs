using System.Text;
using System.Text.Json.Nodes;
using Parquet;
using Parquet.Schema;
using Sluice.Operations.Schemas;
using Sluice.Pipes.Lake.Columns;
using Sluice.Pipes.Sinks;
using Xunit;
using static Sluice.PipeTests.Lake.LakeRig;

namespace Sluice.PipeTests.Lake;

public sealed class LakeColumnTests : IDisposable
{
    private readonly LakeRig _lake = new();

    public void Dispose() => _lake.Dispose();

    [Theory]
    [InlineData("'int'", "-5", "integer", "-5")]
    [InlineData("'long'", "9223372036854775807", "long", "9223372036854775807")]
    [InlineData("'boolean'", "true", "boolean", "True")]
    [InlineData("'float'", "'NaN'", "float", "+NaN")]
    [InlineData("'double'", "1e300", "double", "1E+300")]
    [InlineData("'bytes'", @"'\u0000\u00ff'", "binary", "x00FF")]
    [InlineData("['null','string']", @"'a\\😀'", "string", @"a\😀")]
    [InlineData("['null','string','long']", "'1'", "string", "\"1\"")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':5,'scale':2}", "-123.45", "decimal(5,2)", "-123.45")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':18,'scale':4}", "0.0001", "decimal(18,4)", "0.0001")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':38,'scale':1}", "-1e36", "decimal(38,1)", "-1{0}.0")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':39}", "1e36", "string", "1{0}")]
    [InlineData("{'type':'int','logicalType':'date'}", "'1969-12-31'", "date", "1969-12-31T00:00:00")]
    [InlineData(
        "{'type':'long','logicalType':'timestamp-nanos'}", "'1960-01-01T00:00:00.1234567Z'", "timestamp", "1960-01-01T00:00:00.123456")]
    [InlineData("{'type':'int','logicalType':'time-millis'}", "'12:30:00.5'", "string", "12:30:00.500")]
    [InlineData("{'type':'array','items':'int'}", "[1,2]", "[integer]", "[1 2]")]
    [InlineData("['null',{'type':'map','values':'long'}]", "{'map':{'map':1,'b':2}}", "<string,long>", "(map=1 b=2)")]
    [InlineData("['null','R']", "{'v':null}", "string", "{\"v\":null}")]
    public async Task An_Avro_field_keeps_its_type_or_is_text(string type, string value, string column, string stored)
    {
        await StoreAsync(Avro($"{{'name':'v','type':{type}}}"), $"{{'v':{value}}}");

        Assert.Equal($"v:{column}", _lake.DescribeColumns());
        Assert.Equal([stored.Replace("{0}", new string('0', 36), StringComparison.Ordinal) + "|null"], await _lake.ReadAsync("v", "_raw"));
    }

    [Fact]
    public async Task Protobuf_keeps_its_zeros_and_its_declared_names()
    {
        LocalSchema schema = Schema("a.proto", """
            syntax = 'proto3'; import 'google/protobuf/timestamp.proto'; import 'google/protobuf/wrappers.proto';
            message M { int32 item_count = 1; string s = 2; uint64 big = 3; bytes b = 4; optional bool maybe = 5; map<int32, string> m = 6;
                        google.protobuf.Timestamp at = 7; google.protobuf.Int64Value w = 8; }
            """);

        await StoreAsync(schema, "{'big':'18446744073709551615','b':'AP8=','m':{'4':'x'},'at':'2030-01-02T00:00:00Z','w':'0'}");

        Assert.Equal(
            "item_count:integer s:string big:decimal(20,0) b:binary maybe:boolean m:<integer,string> at:timestamp w:long",
            _lake.DescribeColumns());
        Assert.Equal(
            ["0||18446744073709551615|x00FF|null|(4=x)|2030-01-02T00:00:00|0"],
            await _lake.ReadAsync("item_count", "s", "big", "b", "maybe", "m", "at", "w"));
    }

    [Fact]
    public async Task What_the_columns_cannot_hold_of_a_value_stays_in_raw_and_shifts_no_other_row()
    {
        LocalSchema schema = Schema("a.json", """
            {'$schema':'http://json-schema.org/draft-07/schema#','type':'object','properties':{
              'a b':{'type':'array','items':{'type':'string'}}, 'n':{'oneOf':[{'type':'null'},{'type':'integer'}]},
              'at':{'type':'string','format':'date-time'}}}
            """);

        await StoreAsync(
            schema, "{'n':1.0,'a b':['x'],'at':'2030-01-02T01:00:00+01:00'}", "{'a b':['y','z'],'n':1.5}", "{'at':'2030-01-02T00:00:00'}",
            "{'a b':['w'],'n':2,'other':1}", null, "{");

        Assert.Equal("a_b:[string] n:long at:timestamp", _lake.DescribeColumns());
        Assert.Equal(
            ["1|2030-01-02T00:00:00", "null|null", "null|null", "2|null", "null|null", "null|null"], await _lake.ReadAsync("n", "at"));
        Assert.Equal(["[x]", "[w]"], (await _lake.ReadAsync("a_b")).Where(static list => list is not ("null" or "[]")));
        Assert.Equal([false, true, true, true, false, true], (await _lake.ReadAsync("_raw")).Select(static raw => raw != "null"));
        string[] errors = await _lake.ReadAsync("_error");
        Assert.Equal([false, true, true, false, false, true], errors.Select(static error => error != "null"));
        Assert.Equal("The long column \"n\" can't hold 1.5.", errors[1]);
    }

    [Fact]
    public async Task Null_and_empty_stay_apart_at_each_level()
    {
        LocalSchema schema = Avro("{'name':'v','type':['null',{'type':'array','items':['null',{'type':'array','items':['null','int']}]}]}");

        await StoreAsync(schema, "{'v':null}", "{'v':[]}", "{'v':[null,[],[null,7]]}");

        await using ParquetReader reader = await ParquetReader.CreateAsync(_lake.DataFiles.Single());
        DataField leaf = reader.Schema.DataFields[0];
        (int[] values, int[] definitions, int[] repetitions) = (new int[6], new int[6], new int[6]);
        await reader.RowGroups[0].ReadRawAsync<int>(leaf, values, definitions, repetitions, TestContext.Current.CancellationToken);
        Assert.Equal([0, 1, 2, 3, 4, 5], definitions);
        Assert.Equal([0, 0, 0, 1, 1, 2], repetitions);
        Assert.Equal(7, values[0]);
    }

    [Fact]
    public async Task Values_without_a_schema_are_one_text_column()
    {
        await StoreAsync(schema: null, "{'a':1}", new byte[] { 0xFF });

        Assert.Equal("value:string", _lake.DescribeColumns());
        Assert.Equal(["{\"a\":1}|null", "null|xFF"], await _lake.ReadAsync("value", "_raw"));
    }

    [Fact]
    public async Task A_value_that_is_taken_back_leaves_nothing_behind_after_rows_that_had_no_fields()
    {
        LocalSchema schema = Schema("a.json", "{'type':'object','properties':{'a':{'type':'integer'},'b':{'type':'integer'}}}");
        string?[] values = ["first", "{'a':1}", "text", null, "{'a':2,'b':'x'}", "{'a':3}"];
        await using ISink sink = await _lake.OpenAsync();

        foreach ((int offset, string? value) in values.Index()) Add(sink, offset, value, value is ['{', ..] ? schema : null);
        await CommitAsync(sink, null, values.Length);

        Assert.Equal(["first|null", "null|1", "text|null", "null|null", "null|null", "null|3"], await _lake.ReadAsync("value", "a"));
    }

    [Fact]
    public async Task A_stray_without_a_schema_does_not_get_into_a_field_that_is_called_value()
    {
        await using ISink sink = await _lake.OpenAsync();
        Add(sink, 0, "{'value':'real'}", Avro("{'name':'value','type':'string'}"));
        Add(sink, 1, "?");
        await CommitAsync(sink, null, 2);

        Assert.Equal(["real|null|null", "null|x3F|It names no schema."], await _lake.ReadAsync("value", "_raw", "_error"));
    }

    [Fact]
    public async Task A_compatible_schema_adds_columns_and_older_records_still_fit()
    {
        LocalSchema first = Avro("{'name':'id','type':'long'},{'name':'gone','type':'string'}");
        LocalSchema second = Avro("{'name':'note','type':'string'},{'name':'id','type':'int'}");
        await using ISink sink = await _lake.OpenAsync();

        Add(sink, 0, "{'id':1,'gone':'a'}", first);
        Add(sink, 1, "{'id':2,'note':'b'}", second);
        Add(sink, 2, "{'id':3,'gone':'c'}", first);
        await CommitAsync(sink, null, 3);

        Assert.Equal("id:long gone:string note:string", _lake.DescribeColumns());
        Assert.Equal(["1|a|null", "2|null|b", "3|c|null"], await _lake.ReadAsync("id", "gone", "note"));
    }

    [Theory]
    [InlineData("'id':{'type':'string'}", "\"id\" has the type long, but the schema has string")]
    [InlineData("'ID':{'type':'integer'}", "\"id\" and \"ID\" would differ only in case")]
    [InlineData("'s':{'properties':{'a':{},'A':{}}}", "\"s.a\" and \"s.A\" would differ only in case")]
    [InlineData("'a b':{},'a=b':{}", "would be the column \"a_b\"")]
    [InlineData("'_offset':{'type':'integer'}", "\"_offset\" has the name of a column")]
    public async Task A_schema_that_does_not_fit_is_refused_with_the_name_of_the_column(string properties, string reason)
    {
        await using ISink sink = await _lake.OpenAsync();
        Add(sink, 0, "{'id':1}", Avro("{'name':'id','type':'long'}"));
        LocalSchema schema = Schema("a.json", $"{{'type':'object','properties':{{'new':{{}},{properties}}}}}");

        Refusal? refusal = Add(sink, 1, "{}", schema);
        Refusal? ofChange = Add(sink, 1, "{'op':'c','after':{}}", schema);
        await CommitAsync(sink, null, 1);

        Assert.Contains(reason, refusal!.Reason, StringComparison.Ordinal);
        Assert.Equal((RefusalKind.BadRecord, RefusalKind.Blocks), (refusal.Kind, ofChange!.Kind));
        Assert.Equal("id:long", _lake.DescribeColumns());
    }

    [Fact]
    public async Task The_bounds_of_a_file_include_all_its_values()
    {
        LocalSchema schema = Avro("{'name':'s','type':'string'},{'name':'at','type':{'type':'long','logicalType':'timestamp-micros'}}");

        await StoreAsync(schema, $"{{'s':'{new string('b', 40)}','at':'1969-12-31T23:59:59.999999Z'}}", "{'s':'a','at':1}", null);

        JsonNode statistics = JsonNode.Parse((string)_lake.Find("add")[0]["stats"]!)!;
        Assert.Equal("a 1969-12-31T23:59:59.999Z 0", Show(statistics["minValues"]!));
        Assert.Equal($"{new string('b', 31)}c 1970-01-01T00:00:00.001Z 2", Show(statistics["maxValues"]!));
        Assert.Equal(("1 1 0", 3), (Show(statistics["nullCount"]!), (int)statistics["numRecords"]!));

        static string Show(JsonNode values) => $"{values["s"]} {values["at"]} {values["_offset"]}";
    }

    [Theory, InlineData("float"), InlineData("double")]
    public async Task NaN_has_no_sign_and_leaves_neither_the_log_nor_the_footer_with_bounds(string type)
    {
        await StoreAsync(Avro($"{{'name':'n','type':'int'}},{{'name':'v','type':'{type}'}}"), "{'n':1,'v':'NaN'}", "{'n':1,'v':1}");

        await using ParquetReader reader = await ParquetReader.CreateAsync(_lake.DataFiles.Single());
        var bounds = reader.Metadata!.RowGroups[0].Columns[..2].Select(static column => column.MetaData!.Statistics!);
        Assert.Equal([true, false], bounds.Select(static one => (one.Min ?? one.Max ?? one.MinValue ?? one.MaxValue) is not null));
        Assert.DoesNotContain("Values", (string)_lake.Find("add")[0]["stats"]!, StringComparison.Ordinal);
        Assert.Equal(["+NaN", "1"], await _lake.ReadAsync("v"));
    }

    [Fact]
    public async Task A_map_with_a_repeated_key_stays_in_raw_because_DuckDB_would_fail_on_the_whole_table()
    {
        LocalSchema schema = Avro("{'name':'m','type':{'type':'map','values':'int'}}");

        await StoreAsync(schema, "{'m':{'a':1,'b':2}}", Convert.FromHexString("0602610202620202610400"), "{'m':{'a':1}}");

        Assert.Equal(["null", "\"m\" has a key twice.", "null"], await _lake.ReadAsync("_error"));
    }

    [Theory]
    [InlineData("a.proto#M", "", "int32 n = 1;", "string", "{}", "{\"n\":1}")]
    [InlineData("a.proto#M", "int32 n = 1;", "", "(n:integer)", "(n=1)", "()")]
    [InlineData("a.avsc", "", "{'name':'n','type':'int'}", "string", "{}", "{\"n\":1}")]
    [InlineData("a.json", "", "'n':{'type':'integer'}", "string", "{}", "{\"n\":1}")]
    [InlineData("a.json", "'n':{'type':'integer'}", "", "(n:long)", "(n=1)", "()")]
    public async Task A_type_without_fields_may_gain_some(string file, string before, string after, string type, string first, string next)
    {
        foreach ((long offset, string fields) in new[] { (0, before), (1, after) })
        {
            string text = file switch
            {
                "a.json" => "{'properties':{'v':{'type':'array','items':{'type':'object','properties':{FIELDS}}}}}",
                "a.avsc" => "{'type':'record','name':'M','fields':[{'name':'v','type':{'type':'array','items':"
                    + "{'type':'record','name':'E','fields':[FIELDS]}}}]}",
                _ => "syntax = 'proto3'; message M { repeated E v = 1; } message E { FIELDS }",
            };
            LocalSchema schema = Schema(file, text.Replace("FIELDS", fields, StringComparison.Ordinal));
            await using ISink sink = await _lake.OpenAsync();
            Assert.Null(Add(sink, offset, fields is "" ? "{'v':[{}]}" : "{'v':[{'n':1}]}", schema));
            await CommitAsync(sink, offset == 0 ? null : offset, offset + 1);
        }

        Assert.Equal($"v:[{type}]", _lake.DescribeColumns());
        Assert.Equal([$"[{first}]|null", $"[{next}]|null"], await _lake.ReadAsync("v", "_raw"));
    }

    [Theory, InlineData("é", "é"), InlineData("\uD7FF", null), InlineData("\U0010FFFF", null), InlineData("😀", "😀")]
    public void A_shortened_maximum_is_above_its_string_or_absent(string letter, string? kept)
    {
        var bounds = new TextBounds();
        byte[] text = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(letter, 50)));

        bounds.Include(text);

        Assert.Equal(kept, bounds.Max?[..letter.Length]);
        Assert.True(bounds.Max is null || Encoding.UTF8.GetBytes(bounds.Max).AsSpan().SequenceCompareTo(text) > 0);
    }

    private async Task StoreAsync(LocalSchema? schema, params object?[] values)
    {
        await using ISink sink = await _lake.OpenAsync();
        foreach ((int offset, object? value) in values.Index()) Assert.Null(Add(sink, offset, value, schema));
        await CommitAsync(sink, null, values.Length);
    }
}
