using System.Text;
using System.Text.Json.Nodes;
using Sluice.Pipes.FromPostgres.Records;
using Xunit;

namespace Sluice.PipeTests.FromPostgres;

public sealed class SourceValueTests
{
    [Theory]
    [InlineData("Boolean", "f", "false")]
    [InlineData("Numeric", "-0.000000000000000000000000000000010", "-0.000000000000000000000000000000010")]
    [InlineData("Numeric", "NaN", "\"NaN\"")]
    [InlineData("Double", "-Infinity", "\"-Infinity\"")]
    [InlineData("Double", "1e+100", "1e+100")]
    [InlineData("Bytes", @"\x", "\"\"")]
    [InlineData("Bytes", @"\x01020304", "\"AQIDBA==\"")]
    [InlineData("Json", "{\r\n\"a\":\"\\n\"}", "{  \"a\":\"\\n\"}")]
    [InlineData("Text", "\u0001\u001f\"\\é", "\"\\u0001\\u001f\\\"\\\\é\"")]
    [InlineData("Timestamp", "2026-01-31 23:59:59", "\"2026-01-31T23:59:59.000000\"")]
    [InlineData("Instant", "0001-01-01 00:00:00.123456+00", "\"0001-01-01T00:00:00.123456Z\"")]
    [InlineData("Instant", "0044-03-15 12:00:00+00 BC", "\"0044-03-15 12:00:00+00 BC\"")]
    [InlineData("Timestamp", "12026-01-31 00:00:00", "\"12026-01-31 00:00:00\"")]
    [InlineData("Instant", "-infinity", "\"-infinity\"")]
    [InlineData("Time", "24:00:00", "\"24:00:00.000000\"")]
    [InlineData("TimeWithZone", "01:02:03.4-08", "\"01:02:03.400000-08:00\"")]
    [InlineData("TimeWithZone", "01:02:03+05:30", "\"01:02:03.000000+05:30\"")]
    [InlineData("Text[]", """{NULL,"NULL","","a,\"b\\}"}""", """[null,"NULL","","a,\"b\\}"]""")]
    [InlineData("Int32[]", "{}", "[]")]
    [InlineData("Json[]", "{{1},{2}}", "\"{{1},{2}}\"")]
    [InlineData("Text", "\t\r\n ", "\"\\t\\r\\n \"")]
    [InlineData("Int32", "-1", "-1")]
    [InlineData("Boolean", "t", "true")]
    [InlineData("Date", "2026-01-31", "\"2026-01-31\"")]
    [InlineData("Int32[]", "[0:1]={1,2}", "\"[0:1]={1,2}\"")]
    [InlineData("Json[]", """{"{\"a\": 1}",null}""", """[{"a": 1},null]""")]
    [InlineData("Bytes[]", """{"\\xff"}""", """["/w=="]""")]
    public void A_value_needs_no_converter_or_else_keeps_its_text(string type, string text, string json)
    {
        var output = new ByteBuffer();

        new JsonValues().Write(Describe(type), Encoding.UTF8.GetBytes(text), output);

        Assert.Equal(json, Encoding.UTF8.GetString(output.Span));
    }

    [Theory]
    [InlineData("Date", "1969-12-31", "01")]
    [InlineData("Timestamp", "1970-01-01 00:00:00.00001", "14")]
    [InlineData("Numeric", "1.28", "040080")]
    [InlineData("Float", "-Infinity", "000080FF")]
    [InlineData("Bytes", @"\x0aff", "040AFF")]
    [InlineData("Int32[]", "{1,NULL}", "020202020000")]
    [InlineData("Boolean", "t", "01")]
    [InlineData("Boolean", "f", "00")]
    [InlineData("Int64", "-64", "7F")]
    [InlineData("Double", "2", "0000000000000040")]
    [InlineData("Time", "01:01:01.123456", "80BEC2A31B")]
    [InlineData("Instant", "1970-01-02 00:00:00+00", "8080BBDD8305")]
    [InlineData("TimeWithZone", "01:02:03+04", "2A30313A30323A30332E3030303030302B30343A3030")]
    [InlineData("Text[]", "{a,\"\"}", "0202026102020000")]
    [InlineData("Time", "24:00:00", null)]
    [InlineData("Date[]", "{infinity}", null)]
    [InlineData("Int32[]", "[0:0]={1}", null)]
    [InlineData("Numeric", "NaN", null)]
    [InlineData("Date", "infinity", null)]
    [InlineData("Int32[]", "{{1}}", null)]
    public void Avro_writes_what_fits_a_type_and_reports_the_rest(string type, string text, string? hex)
    {
        var output = new ByteBuffer();
        var values = new AvroValues();
        values.TryWrite(Describe("TimeWithZone"), "09:09:09+09"u8, new ByteBuffer()); // An earlier value leaves nothing behind.

        bool fits = values.TryWrite(Describe(type) with { Modifier = (8 << 16) + 2 + 4 }, Encoding.UTF8.GetBytes(text), output);

        Assert.Equal(hex, fits ? Convert.ToHexString(output.Span) : null);
    }

    [Fact]
    public void A_line_of_copy_tells_null_from_texts_that_look_like_it()
    {
        var row = new Row();

        row.ReadCopyLine("\\N\t\\\\N\t\ta\\tb\\n\\b\\f\\r\\v"u8);

        Assert.Equal(
            [null, @"\N", "", "a\tb\n\b\f\r\v"],
            Enumerable.Range(0, row.Count).Select(i => row.CellOf(i) == Cell.Null ? null : row.GetString(i)));
    }

    [Theory]
    [InlineData(16, "'boolean'")]
    [InlineData(17, "'bytes'")]
    [InlineData(21, "'int'")]
    [InlineData(23, "'int'")]
    [InlineData(20, "'long'")]
    [InlineData(26, "'long'")]
    [InlineData(25, "'string'", true)]
    [InlineData(114, "{'type':'string','connect.name':'io.debezium.data.Json'}", true)]
    [InlineData(700, "'float'")]
    [InlineData(701, "'double'")]
    [InlineData(1082, "{'type':'int','logicalType':'date'}")]
    [InlineData(1083, "{'type':'long','logicalType':'time-micros'}")]
    [InlineData(1114, "{'type':'long','logicalType':'local-timestamp-micros'}")]
    [InlineData(1184, "{'type':'long','logicalType':'timestamp-micros'}")]
    [InlineData(1266, "'string'", true)]
    [InlineData(2950, "{'type':'string','logicalType':'uuid'}", true)]
    [InlineData(1700, "'string'", true)]
    [InlineData(1700, "'string'", true, 4)]
    [InlineData(1700, "{'type':'bytes','logicalType':'decimal','precision':1,'scale':1}", false, (1 << 16) + 1 + 4)]
    [InlineData(1700, "{'type':'bytes','logicalType':'decimal','precision':9,'scale':0}", false, (9 << 16) + 4)]
    [InlineData(1700, "'string'", true, (1 << 16) + 2 + 4)]
    [InlineData(1700, "'string'", true, (9 << 16) + 0x7FF + 4)]
    public void Each_type_has_the_Avro_type_of_the_reference(int typeOid, string avro, bool takesAnyText = false, int modifier = -1)
    {
        var column = new Column("1 a", Column.KindOf((uint)typeOid)) { Modifier = modifier };

        string key = new AvroSchemas(new TableShape("my-shop", "db", new("s", "t"), [column], [0])).Key;

        Assert.Equal(
            "{'type':'record','name':'Key','namespace':'my_shop.s.t',"
                + $"'fields':[{{'name':'_1_a','type':['null',{avro}],'default':null}}]}}",
            key.Replace('"', '\''));
        Assert.Equal((takesAnyText, false), (AvroSchemas.IsText(column), AvroSchemas.IsText(column with { Delimiter = 44 })));
    }

    [Theory]
    [InlineData("Int32", "OWN", true)]
    [InlineData("Text", "OWN", false)]
    [InlineData("Int32", "'string'", false)]
    [InlineData("Int32", "{'fields':[]}", false)]
    [InlineData("Int32", "{'fields':[{'type':'int'}]}", false)]
    [InlineData("Int32", "{'fields':[{'type':['null','int']}]}", false)]
    [InlineData("Int32", "{'fields':[{'type':['null',{'fields':[{'name':'c','type':[1,2]},{'name':'d','type':[1,2,3]}]}]}]}", false)]
    public void A_column_stays_wide_if_the_earlier_schema_had_it_so_and_it_is_no_text_now(string type, string earlier, bool isWide)
    {
        AvroSchemas before = Create("Int32"), now = Create(type);
        before.Widened[0] = true;

        now.WidenAs(earlier == "OWN" ? before.Value : earlier.Replace('\'', '"'));

        Assert.Equal(isWide ? 3 : 2, JsonNode.Parse(now.Key)!["fields"]![0]!["type"]!.AsArray().Count);

        static AvroSchemas Create(string type) => new(new TableShape("shop", "db", new("s", "t"), [Describe(type)], [0]));
    }

    [Theory]
    [InlineData(0u, "'snapshot':'true','txId':null")]
    [InlineData(7u, "'snapshot':'false','txId':7")]
    public void A_record_has_the_form_of_the_reference(uint transactionId, string origin)
    {
        Column[] columns = [Describe("Text") with { Name = "a" }, Describe("Int32") with { Name = "id" }];
        var (row, key, value) = (new Row(), new ByteBuffer(), new ByteBuffer());
        row.ReadCopyLine("x\t1"u8);
        var change = new RowChange(RowChange.Update, Time: 5) { Before = row, After = row, TransactionId = transactionId, Lsn = 6 };

        new JsonFormat(new TableShape("shop", "db", new("s", "t"), columns, [1])).TryWrite(change, nowMs: 8, key, value);

        Assert.Equal(
            "{'id':1}{'before':{'id':1},'after':{'a':'x','id':1},'source':{'connector':'postgresql','name':'shop','db':'db','schema':'s',"
                + $"'table':'t','ts_ms':5,{origin},'lsn':6}},'op':'u','ts_ms':8}}",
            Encoding.UTF8.GetString([.. key.Span, .. value.Span]).Replace('"', '\''));
    }

    [Fact]
    public void Writing_a_record_allocates_nothing()
    {
        Column[] columns = [Describe("Int32"), Describe("Instant"), Describe("Text[]")];
        var format = new JsonFormat(new TableShape("shop", "db", new("public", "orders"), columns, [0]));
        var (row, key, value) = (new Row(), new ByteBuffer(), new ByteBuffer());
        Write();

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 100; i++) Write();

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());

        void Write()
        {
            (key.Length, value.Length) = (0, 0);
            row.ReadCopyLine("1\t2026-01-31 10:00:00+00\t{\"a b\"}"u8);
            format.TryWrite(new RowChange(RowChange.Create, 1) { After = row, TransactionId = 7 }, 2, key, value);
        }
    }

    /// <summary>In the rows, "-" is null and "?" is a value that the database has not sent.</summary>
    [Theory]
    [InlineData("a b c", "? ? d", "a b d", true, true)]
    [InlineData("a - -", "b ? -", "b ? -", true, false)]
    [InlineData("- b c", "? b -", "? b -", false, true)]
    [InlineData("? b c", "? ? ?", "? b c", false, true)]
    public void An_update_takes_from_the_old_row_only_the_values_that_it_lacks(
        string before, string after, string completed, bool hasKey, bool hasSameKey)
    {
        (Row old, Row row) = (Read(before), Read(after));

        RowRules.TakeUnchanged(old, row);

        Assert.Equal(completed, string.Join(' ', Enumerable.Range(0, 3).Select(Show)));
        Assert.Equal(
            (completed.Contains('?'), hasKey, hasSameKey),
            (RowRules.LacksValues(row), RowRules.HasKey(old, [0]), RowRules.HaveSameKey(old, row, [0])));

        string Show(int column) => row.CellOf(column) switch { Cell.Text => row.GetString(column), Cell.Null => "-", _ => "?" };

        static Row Read(string cells)
        {
            var read = new Row();
            foreach (char cell in cells.Replace(" ", ""))
            {
                if (char.IsLetter(cell)) read.Add(Cell.Text, length: 1).Span[0] = (byte)cell;
                else read.Add(cell == '-' ? Cell.Null : Cell.Unavailable, length: 0);
            }
            return read;
        }
    }

    [Theory, InlineData(1000, 24, 24), InlineData(1000, 25, 1048), InlineData(1000, 5000, 5000), InlineData(1024, 1, 1024)]
    public void A_buffer_grows_only_if_it_lacks_the_room_and_then_at_least_doubles(int used, int wanted, int room)
    {
        Assert.Equal((room, room), (Create().GetRoom(wanted).Length, Create().GetMemory(wanted).Length));
        ByteBuffer buffer = Create();
        buffer.Add('x');
        Assert.Equal((used + 1, (byte)'x'), (buffer.Memory.Length, buffer.Memory.Span[^1]));

        ByteBuffer Create() => new() { Length = used };
    }

    private static Column Describe(string type) =>
        new("c", Enum.Parse<ValueKind>(type.TrimEnd('[', ']'))) { Delimiter = (byte)(type.EndsWith(']') ? ',' : 0) };
}
