using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Parquet;
using Sluice.Operations.Records;
using Sluice.Operations.Schemas;
using Sluice.Pipes.Lake;
using Sluice.Pipes.Lake.Columns;
using Sluice.Pipes.Lake.Types;
using Xunit;
using static Sluice.PipeTests.Lake.LakeRig;

namespace Sluice.PipeTests.Lake;

/// <summary>What a Parquet file makes of values, and what its statistics say about them.</summary>
public sealed class LakeValueTests : IDisposable
{
    private const string Instant = "{'type':'long','logicalType':'timestamp-micros'}";

    private static readonly LakeType Texts = LakeType.Array(LakeType.Text);

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("long", "1e3", "1000"), InlineData("long", "-7", "-7"), InlineData("long", "9223372036854775808", null)]
    [InlineData("double", "-Infinity", "-Infinity"), InlineData("double", "1e400", null), InlineData("double", "x", null)]
    [InlineData("decimal", "-1.5", "-150"), InlineData("decimal", "12", "1200"), InlineData("decimal", "0.25", "25")]
    [InlineData("decimal", "1.234", null), InlineData("decimal", "1e2", null), InlineData("decimal", ".5", "50")]
    [InlineData("date", "1970-01-02", "1"), InlineData("date", "1970-02-30", null), InlineData("date", "1970-01-02T00:00Z", null)]
    [InlineData("instant", "1970-01-01t00:00:01z", "1000000"), InlineData("instant", "1970-01-01T00:00:00-00:01", "60000000")]
    [InlineData("instant", "1970-01-01", null), InlineData("instant", "19", null), InlineData("instant", "1970-01-01T00:00:00\"Z", null)]
    [InlineData("instant", "1970-01-01T00:00:00.0000019999999999+00:00", "1")]
    [InlineData("instant", "1970-01-01T00:00:00.0000000000000000000000000000000000000000Z", null)]
    [InlineData("instant", @"1970-01-01T00:00:00\Z", null)]
    [InlineData("instant", "1970-01-01T00:00:00.000000000000000000000000000000000000000000000000000000000000000000Z", null)]
    public void A_text_becomes_the_number_that_Parquet_stores_or_none(string type, string text, string? number)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        IFormattable? parsed = type switch
        {
            "long" => ScalarText.ParseNumber<long>(bytes),
            "double" => ScalarText.ParseNumber<double>(bytes),
            "decimal" => ScalarText.ParseDigits(bytes, scale: 2),
            "date" => ScalarText.ParseDays(bytes),
            _ => ScalarText.ParseMicroseconds(bytes),
        };

        Assert.Equal(number, parsed?.ToString(null, CultureInfo.InvariantCulture));
    }

    [Theory]
    [InlineData("'int'", "3,-4,2", "-4", "3")]
    [InlineData("'float'", "0.5,0.1", "0.10000000149011612", "0.5")]
    [InlineData("'double'", "0.1,'Infinity'", null, null)]
    [InlineData("'string'", "'b','c','a'", "a", "c")]
    [InlineData("{'type':'int','logicalType':'date'}", "'2030-01-02','1969-12-31'", "1969-12-31", "2030-01-02")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}", "9999999.99,-0.01", "-0.01", "9999999.99")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':10,'scale':0}", "9999999999", "9999999999", "9999999999")]
    [InlineData("{'type':'bytes','logicalType':'decimal','precision':19}", "9999999999999999999,1", "1", "9999999999999999999")]
    [InlineData(Instant, "253402300799999000,0", "1970-01-01T00:00:00.000Z", "9999-12-31T23:59:59.999Z")]
    [InlineData(Instant, "253402300799999001", null, null)]
    public void The_statistics_have_the_bounds_of_a_column_or_none_at_all(string type, string values, string? min, string? max)
    {
        JsonNode statistics = Write(Avro($"{{'name':'v','type':{type}}}"), [.. values.Split(',').Select(static one => $"{{'v':{one}}}")]);

        Assert.Equal((min, max), (statistics["minValues"]?["v"]?.ToString(), statistics["maxValues"]?["v"]?.ToString()));
        Assert.Equal(min is null, statistics["maxValues"] is null);
    }

    [Fact]
    public void The_statistics_cover_32_fields_outside_of_arrays_and_the_columns_of_all_rows()
    {
        string numbers = string.Concat(Enumerable.Range(0, 31).Select(static index => $",'n{index}':{{'type':'integer'}}"));
        LocalSchema schema = Schema("a.json", "{'type':'object','properties':{'list':{'type':'array','items':{'type':'string'}},"
            + $"'s':{{'properties':{{'a':{{'type':'integer'}},'b':{{'type':'boolean'}}}}}}{numbers}}}}}");

        JsonNode statistics = Write(schema, "{'list':['x'],'s':{'a':5,'b':true},'n29':1,'n30':1}", "{'s':{'a':6}}");

        const string Fixed = "'_partition':0,'_offset':1,'_timestamp':'1970-01-01T00:00:00.000Z'";
        Assert.Equal(Json($"{{'s':{{'a':6}},'n29':1,{Fixed}}}"), statistics["maxValues"]!.ToJsonString());
        Assert.StartsWith(Json("{'s':{'a':0,'b':1},'n0':2,"), statistics["nullCount"]!.ToJsonString(), StringComparison.Ordinal);
        Assert.EndsWith(
            Json("'n29':1,'_partition':0,'_offset':0,'_timestamp':0,'_key':2,'_raw':2,'_error':2}"),
            statistics["nullCount"]!.ToJsonString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a", 32, "", "a"), InlineData("😀", 32, "", "😀"), InlineData("😀", 32, "a", "😁"), InlineData("a", 32, "a", "b")]
    public void Only_a_string_of_more_than_32_letters_is_shortened(string letter, int count, string rest, string lastOfMax)
    {
        var bounds = new TextBounds();
        string start = string.Concat(Enumerable.Repeat(letter, count - 1));

        bounds.Include(Encoding.UTF8.GetBytes(start + letter + rest));

        Assert.Equal((start + letter, start + lastOfMax), (bounds.Min, bounds.Max));
    }

    [Fact]
    public void A_maximum_is_rounded_up_at_the_last_letter_that_has_a_successor()
    {
        string highest = string.Concat(Enumerable.Repeat("\U0010FFFF", 40));
        var bounds = new TextBounds();
        bounds.Include(Encoding.UTF8.GetBytes($"a{highest}"));

        Assert.Equal("b", bounds.Max);
        Assert.Null(Write(schema: null, highest)["minValues"]);
    }

    [Theory]
    [InlineData("{'b':1}", "The boolean column \"b\" can't hold 1.")]
    [InlineData("{'b':false,'list':[1,2,'x']}", "The long column \"element\" can't hold x.")]
    [InlineData("{'s':'lost','list':{}}", "\"list\" is no array.")]
    [InlineData("[]", "The value is no struct.")]
    public async Task A_value_that_does_not_fit_says_why_and_leaves_nothing_in_the_next_row(string value, string error)
    {
        LocalSchema schema = Schema("a.json", """
            {'type':'object','properties':{'b':{'type':'boolean'},'s':{'type':'string'},'list':{'type':'array','items':{'type':'integer'}}}}
            """);

        Write(schema, "{'list':[7,8],'s':'a','b':true}", value, "{'b':true,'s':'b','list':[9]}");

        Assert.Equal(["True|a|null", $"null|null|{error}", "True|b|null"], await ReadAsync("b", "s", "_error"));
        Assert.Equal(["[7 8]", "[9]"], (await ReadAsync("list")).Where(static list => list is not ("null" or "[]")));
    }

    [Theory]
    [InlineData("{'type':'array','items':{'type':'object','properties':{'a':{}}}}", "[{'x':1},{'a':1}]")]
    [InlineData("{'type':'object','properties':{'a':{}}}", "{'x':{'a':2},'a':1}")]
    public async Task A_nested_member_that_the_schema_lacks_keeps_the_value_in_raw(string type, string value)
    {
        Write(Schema("a.json", $"{{'type':'object','properties':{{'v':{type},'n':{{'type':'integer'}}}}}}"), $"{{'v':{value},'n':3}}");

        Assert.StartsWith("3|null|x7B", (await ReadAsync("n", "_error", "_raw")).Single(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{'type':'map','values':'int'}", "{'a':1}", "(a=1)")]
    [InlineData("{'type':'map','values':'int'}", "{'map':{'null':1}}", "(null=1)")]
    [InlineData("{'type':'record','name':'S','fields':[{'name':'S','type':'int'}]}", "{'S':{'S':1}}", "(S=1)")]
    [InlineData(
        "{'type':'record','name':'S','fields':[{'name':'S','type':'int'},{'name':'b','type':'int'}]}", "{'S':1,'b':2}", "(S=1 b=2)")]
    public async Task The_name_of_an_Avro_branch_is_no_part_of_its_value(string type, string value, string stored)
    {
        LocalSchema schema = Avro($"{{'name':'v','type':['null',{type}]}},{{'name':'map','type':'int'}}");

        Write(schema, $"{{'v':{value},'map':2}}", "{'v':null,'map':3}");

        Assert.Equal($"{stored}|null", (await ReadAsync("v", "_raw"))[0]);
        Assert.Equal(["2", "3"], await ReadAsync("map"));
    }

    [Theory]
    [InlineData(-1, "null"), InlineData(0, "1970-01-01T00:00:00"), InlineData(253_402_300_799_999, "9999-12-31T23:59:59.999")]
    [InlineData(253_402_300_800_000, "null")]
    public async Task A_row_has_the_place_the_time_the_key_and_the_headers_of_its_record(long timestampMs, string time)
    {
        using (FileStream output = File.Create(_folder["file"]))
        {
            // Another engine has added a field to the headers.
            var headers = new LakeField("_headers", LakeType.Array(LakeType.Struct(new LakeField("note", LakeType.Text))));
            var file = new RecordFile(output, TypeMerge.ForFile(RowType.Fixed, LakeType.Struct(headers)));
            var record = new StoredRecord
            {
                Partition = 3, Offset = 4, TimestampMs = timestampMs, Key = "k"u8, ValueIsNull = true,
                Headers = new(new Headers { { "h", "1"u8.ToArray() }, { "h", (byte[]?)null } }),
            };
            file.Add(DecodedRecord.AsStored(record), type: null);
            file.Add(DecodedRecord.AsStored(record with { Key = [], Headers = new(new Headers()) }), type: null);
            file.Finish();
        }

        string[] rows = await ReadAsync("_partition", "_offset", "_timestamp", "_key", "_headers", "_raw", "_error");
        Assert.Equal([$"3|4|{time}|x6B|[(key=h value=x31) (key=h)]|null|null", $"3|4|{time}|x|[]|null|null"], rows);
    }

    [Fact]
    public async Task A_file_declares_its_instants_as_UTC_and_has_no_bounds_for_bytes()
    {
        JsonNode statistics = Write(Avro($"{{'name':'at','type':{Instant}}},{{'name':'b','type':'bytes'}}"), "{'at':1,'b':'x'}");

        await using ParquetReader reader = await ParquetReader.CreateAsync(_folder["file"]);
        Assert.True(reader.Metadata!.Schema[1].LogicalType!.TIMESTAMP is { IsAdjustedToUTC: true, Unit.MICROS: not null });
        Assert.Null(statistics["minValues"]!["b"]);
    }

    [Theory, InlineData(0, 0, false), InlineData(32 << 20, 0, true), InlineData((32 << 20) - 1, (8 << 20) - 1, false)]
    [InlineData(0, 8 << 20, true)]
    public void A_row_group_ends_at_32_MiB_or_with_a_page_of_8_MiB(long bytes, int pageBytes, bool isFull) =>
        Assert.Equal(isFull, new ByteMeter { Bytes = bytes, LargestPageBytes = pageBytes }.IsRowGroupFull);

    [Fact]
    public void A_null_counts_only_with_its_levels_and_a_full_row_group_is_written_at_once()
    {
        var file = new ParquetFile(new MemoryStream(), LakeType.Struct(new("text", LakeType.Text), new("list", Texts)));
        ByteMeter meter = file.Root.Place.Meter;
        var shredder = new JsonShredder(file.Root.Type, file.Root);

        Assert.Equal((4 + 16, 0, 0), Add("{'list':[null,null]}"));
        Assert.Equal((20 + 27 + 29, 3, 0), Add("{'text':'abc','list':['d']}"));
        meter.Bytes = 32 << 20;
        Assert.Equal((0, 0, 2), Add("{'text':'z'}"));
        file.Finish();
        Assert.Equal((2, 3, "z"), (file.Chunks, file.Rows, (string?)file.Summarize()["maxValues"]!["text"]));

        (long Bytes, int PageBytes, long Chunks) Add(string row)
        {
            shredder.Add(Encoding.UTF8.GetBytes(Json(row)));
            file.EndRow();
            return (meter.Bytes, meter.LargestPageBytes, file.Chunks);
        }
    }

    [Fact]
    public async Task Each_row_group_has_only_its_own_rows_and_the_statistics_cover_all()
    {
        var columns = LakeType.Struct(
            new("b", new(LakeKind.Boolean)), new("n", new(LakeKind.Long)), new("s", LakeType.Text), new("l", Texts));
        using (FileStream output = File.Create(_folder["file"]))
        {
            var file = new ParquetFile(output, columns);
            var shredder = new JsonShredder(columns, file.Root);
            string[] rows = ["{'b':true,'n':1,'s':'a','l':['x','y']}", "{'l':['w']}", "{'b':false,'n':2,'s':'bc','l':['z']}"];
            foreach (string row in rows)
            {
                shredder.Add("""{"b":true,"n":9,"s":"taken back","l":["1","2"]}"""u8);
                file.ClearRow();
                shredder.Add(Encoding.UTF8.GetBytes(Json(row)));
                file.Root.Place.Meter.Bytes = 32 << 20;
                file.EndRow();
            }
            file.Finish();
            Assert.Equal(
                Json("{'numRecords':3,'nullCount':{'b':1,'n':1,'s':1},'minValues':{'n':1,'s':'a'},'maxValues':{'n':2,'s':'bc'}}"),
                file.Summarize().ToJsonString());
        }

        Assert.Equal(["True|1|a|[x y]", "null|null|null|[w]", "False|2|bc|[z]"], await ReadAsync("b", "n", "s", "l"));
    }

    [Fact]
    public void An_array_that_would_take_too_much_memory_is_refused()
    {
        var file = new ParquetFile(new MemoryStream(), LakeType.Struct(new LakeField("v", Texts)));
        var shredder = new JsonShredder(file.Root.Type, file.Root);
        file.Root.Place.Meter.Bytes = 128 << 20;

        Assert.True(shredder.Add("""{"v":[null]}"""u8));
        var refusal = Assert.Throws<FormatException>(() => shredder.Add("""{"v":[1]}"""u8));
        Assert.Equal("\"v\" has too many elements for one row.", refusal.Message);
    }

    [Fact]
    public async Task A_column_of_JSON_takes_a_deep_value()
    {
        string deep = new string('[', 70) + new string(']', 70);

        Write(Schema("a.json", "{'type':'object','properties':{'v':{}}}"), $"{{'v':{deep}}}");

        Assert.Equal([$"{deep}|null"], await ReadAsync("v", "_error"));
    }

    [Fact]
    public void The_bounds_copy_only_the_beginning_of_a_string_and_only_if_it_widens_them()
    {
        var bounds = new TextBounds();
        byte[] text = new byte[10_000];

        Assert.InRange(Allocations.Of(() => bounds.Include(text)), 1, 1000);
        Assert.Equal(0, Allocations.Of(() => bounds.Include(text)));
    }

    [Fact]
    public void The_values_of_a_column_are_copied_only_when_their_list_is_full_and_it_then_doubles()
    {
        var list = new ValueList<int>();
        list.Add(new int[999]);
        list.Add(1);
        int[] rest = new int[998];

        Assert.Equal(0, Allocations.Of(() => list.Add(rest)));
    }

    private Task<string[]> ReadAsync(params string[] columns) => ReadFileAsync(_folder["file"], columns);

    /// <summary>Returns the statistics.</summary>
    private JsonNode Write(LocalSchema? schema, params string[] values)
    {
        var rows = new RowType(LakeType.Struct());
        LakeType? type = rows.Admit(Decode(0, values[0], schema).Value);
        using FileStream output = File.Create(_folder["file"]);
        var file = new RecordFile(output, rows.Columns);
        foreach ((int offset, string value) in values.Index()) file.Add(Decode(offset, value, schema), type);
        return JsonNode.Parse(file.Finish())!;
    }
}
