using System.Text;
using System.Text.Json;
using Sluice.Operations.Records;
using Sluice.Operations.Schemas;
using Sluice.Pipes.Sinks;
using Sluice.Pipes.ToPostgres;
using Xunit;
using static Sluice.PipeTests.ToPostgres.SinkRig;

namespace Sluice.PipeTests.ToPostgres;

/// <summary>Which statements the records of a batch become. This needs no database.</summary>
public sealed class RowPlanTests
{
    private static readonly string[] Changes =
    [
        Change('c', "{'id':1,'v':'a'}"), Change('c', "{'id':2,'v':'b'}"), Change('u', "{'id':1,'v':'c'}"), Change('d', null, "{'id':2}"),
        Change('c', "{'id':3,'v':'d'}"),
    ];

    [Fact]
    public void Changes_keep_their_order_if_the_table_can_see_it() =>
        Assert.Equal("Write 1,2 a,b; Write 1 c; Delete 2; Write 3 d", Plan(ignoresOrder: false, Changes));

    [Fact]
    public void Otherwise_only_the_last_change_of_each_key_is_written() =>
        Assert.Equal("Write 1,3 c,d; Delete 2", Plan(ignoresOrder: true, Changes));

    [Fact]
    public void Plain_records_are_never_dropped_for_later_ones() =>
        Assert.Equal("Write 1 a; Write 1,2 b,", Plan(ignoresOrder: true, "{'id':1,'v':'a'}", "{'id':1,'v':'b'}", "{'id':2}"));

    [Fact]
    public void No_change_passes_a_truncation_or_a_placeholder() => Assert.Equal(
        "Write 1 a; Update 1; Write 2 b; DeleteAll; Write 1 c",
        Plan(
            ignoresOrder: true, Changes[0], Change('u', "{'id':1,'v':'__debezium_unavailable_value'}"), Changes[1], Change('t', null),
            Changes[2]));

    [Fact]
    public void An_update_that_changes_the_key_deletes_the_old_row()
    {
        string[] updates = [Change('u', "{'id':2,'v':'a'}", "{'id':1,'v':'a'}"), Change('u', "{'id':4,'v':'b'}", "{'id':3}")];

        Assert.Equal("Delete 1; Write 2 a; Delete 3; Write 4 b", Plan(ignoresOrder: false, updates));
        Assert.Equal("Delete 1,3; Write 2,4 a,b", Plan(ignoresOrder: true, updates));
    }

    [Theory]
    [InlineData("", "BadRecord")]
    [InlineData("[1]", "BadRecord")]
    [InlineData("{'id':1} x", "BadRecord")]
    [InlineData("{'id':1,'v':'\\ud800'}", "BadRecord")]
    [InlineData("{'id':1,'v':1,'V':2}", "BadRecord")]
    [InlineData("{'id':1,'op':'u'}", "BadRecord")]
    [InlineData("{'op':'c','after':{'id':1,'other':1}}", "Blocks")]
    [InlineData("{'op':'d','before':{'v':1}}", "Blocks")]
    public void A_refused_record_leaves_the_batch_as_it_was(string value, string kind)
    {
        var reader = new RowReader(CreateTable(ignoresOrder: true), ignoresUnknownFields: false);

        Assert.Equal(kind, $"{Add(reader, value)?.Kind}");
        Assert.Equal(0, reader.Batch.Count);
    }

    [Theory]
    [InlineData("'PLACEHOLDER'", 'u', null, "Update 1")]
    [InlineData("['PLACEHOLDER']", 'c', null, "Update 1")]
    [InlineData("'X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=='", 'u', null, "Update 1")]
    [InlineData("'PLACEHOLDER'", 'u', "['v']", "Update 1")]
    [InlineData("'PLACEHOLDER'", 'u', "['other']", "Write 1 PLACEHOLDER")]
    [InlineData("'PLACEHOLDER'", 'u', "[]", "Write 1 PLACEHOLDER")]
    [InlineData("'PLACEHOLDER'", 'r', null, "Write 1 PLACEHOLDER")]
    [InlineData("['PLACEHOLDER',1]", 'u', null, "Write 1 ['PLACEHOLDER',1]")]
    [InlineData("['a']", 'u', null, "Write 1 ['a']")]
    public void A_placeholder_counts_in_a_change_unless_the_header_leaves_its_field_out(
        string value, char operation, string? header, string plan)
    {
        const string Placeholder = "__debezium_unavailable_value";
        var reader = new RowReader(CreateTable(ignoresOrder: true), ignoresUnknownFields: false);

        Assert.Null(Add(reader, Change(operation, $"{{'v':{value.Replace("PLACEHOLDER", Placeholder)},'id':1}}"), header: header));

        Assert.Equal(plan, Show(reader).Replace(Placeholder, "PLACEHOLDER"));
    }

    [Theory]
    [InlineData("Text", "'a\\u00e9'", "aé")]
    [InlineData("Text", "{'string':'a'}", "{'string':'a'}")]
    [InlineData("Text avro", "{'string':'a'}", "a")]
    [InlineData("Text avro", "{'string':'a','b':1}", "{'string':'a','b':1}")]
    [InlineData("Text avro", "{'string':1}", "{'string':1}")]
    [InlineData("Text avro", "{'other':'a'}", "{'other':'a'}")]
    [InlineData("Text avro", "['string']", "['string']")]
    [InlineData("Text[] avro", "[{'string':'a'},'b']", "{'a';'b'}")]
    [InlineData("Text[]", "[[1,null],['\\\\']]", "{{'1';NULL};{'\\\\'}}")]
    [InlineData("Text[]", "'{a}'", "{a}")]
    [InlineData("Json", "'1'", "'1'")]
    [InlineData("Json", "null", "null")]
    [InlineData("Json[]", "null", "")]
    [InlineData("Json[]", "[[1],'a']", "{'[1]';'\\'a\\''}")]
    [InlineData("Json avro", "'1'", "1")]
    [InlineData("Json[] avro", "[['1']]", "{{'1'}}")]
    [InlineData("Composite[]", "[{'a':1}]", "[{'a':1}]")]
    [InlineData("Bytes", "'/wA='", "\\xFF00")]
    [InlineData("Bytes avro", "'ÿ\\u0000'", "\\xFF00")]
    [InlineData("Bytes avro", "'Ā'", null)]
    [InlineData("Bytes", "'?'", null)]
    [InlineData("Bytes", "1", null)]
    public void A_value_becomes_the_text_from_which_its_column_is_read(string type, string value, string? text)
    {
        TargetTable table = CreateTable(ignoresOrder: true);
        table.Columns[1] = table.Columns[1] with
        {
            Kind = Enum.Parse<ColumnKind>(type.Split('[', ' ')[0]),
            Delimiter = type.Contains('[') ? ';' : null,
        };
        var reader = new RowReader(table, ignoresUnknownFields: false);

        Refusal? refusal = Add(reader, Change('c', $"{{'v':{value},'id':1}}"), isAvro: type.EndsWith("avro"));

        Assert.Equal(text is null ? "The column \"v\" takes a string in base64." : $"Write 1 {text}", refusal?.Reason ?? Show(reader));
    }

    [Theory]
    [InlineData("{'V':'a'}", " {'other':[1],'ID':7} ", "Write 7 a")]
    [InlineData("{'id':1}", "7", "Write 1 ")]
    [InlineData("{'v':'a'}", "'7'", "Write 7 a")]
    [InlineData(null, "7", "Delete 7")]
    [InlineData(null, "{'v':7}", "BadRecord It deletes a row, but its key lacks the primary key of t: \"id\".")]
    [InlineData(null, null, "BadRecord It deletes a row")]
    [InlineData(null, "'7' '8'", "BadRecord It is not valid JSON.")]
    [InlineData("{'op':'d','before':{'id':1,'v':2}}", "7", "Delete 1")]
    [InlineData("{'op':'d','before':null,'source':{'table':'t'}}", "7", "Delete 7")]
    [InlineData("{'op':'u','before':{'id':7},'after':{'v':'a'}}", "7", "Write 7 a")]
    [InlineData("{'op':'c','before':{'id':6},'after':{'v':'a'}}", "7", "Write 7 a")]
    [InlineData("{'op':'u','before':{'id':7},'after':null}", "7", "Blocks Its value is not a JSON object.")]
    [InlineData("{'op':'u','after':{'v':'__debezium_unavailable_value'}}", null, "Blocks It lacks a column of the primary key")]
    [InlineData("{'op':'d','source':{'table':'t'}}", "7", "BadRecord t has no column for the field \"op\".")]
    [InlineData("{'op':'c','before':null,'source':{'table':'t'}}", "7", "BadRecord t has no column")]
    [InlineData("{'op':'t','source':'table'}", "7", "BadRecord t has no column")]
    [InlineData("{'op':'x','after':{'id':1}}", "7", "BadRecord t has no column")]
    public void A_row_is_found_by_the_value_or_else_by_the_key_of_its_record(string? value, string? key, string result)
    {
        var reader = new RowReader(CreateTable(ignoresOrder: true), ignoresUnknownFields: false);

        Refusal? refusal = Add(reader, value, key);

        if (refusal is null) Assert.Equal(result, Show(reader));
        else Assert.StartsWith(result, $"{refusal.Kind} {refusal.Reason}");
    }

    [Theory]
    [InlineData(null, "A tombstone needs")]
    [InlineData("{'op':'d','before':{'id':1}}", "A delete needs")]
    [InlineData("{'op':'u','after':{'id':1}}", "An update needs")]
    [InlineData("{'op':'c','after':{'v':'__debezium_unavailable_value'}}", "An update needs")]
    public void A_table_without_a_primary_key_only_takes_new_rows(string? value, string reason)
    {
        TargetColumn[] columns = [.. CreateTable(ignoresOrder: true).Columns.Select(static column => column with { IsKey = false })];
        var reader = new RowReader(new("t", "public", "", columns) { IgnoresOrder = true, ForeignKeys = [] }, ignoresUnknownFields: false);

        Assert.StartsWith(reason, Add(reader, value, "1")?.Reason);
    }

    [Theory]
    [InlineData("integer", "\"-7\"", true)]
    [InlineData("bigint", "ann", false)]
    [InlineData("smallint", "\0\u0007", true)]
    [InlineData("uuid", "\"00000000-0000-0000-0000-000000000001\"", true)]
    [InlineData("uuid", "7", false)]
    [InlineData("text", "7", true)]
    public void A_bare_key_may_be_the_value_of_a_column_only_if_it_has_the_columns_type(string type, string key, bool mayHold) =>
        Assert.Equal(mayHold, (CreateTable(ignoresOrder: true).Columns[0] with { Type = type }).MayHold(Encoding.UTF8.GetBytes(key)));

    [Theory]
    [InlineData(true, "Update 1,2; Delete 1,2")]
    [InlineData(false, "Update 1; Update 2; Delete 1,2")]
    public void A_tombstone_does_not_repeat_its_delete_and_updates_share_a_statement_only_in_any_order(bool ignoresOrder, string plan)
    {
        var reader = new RowReader(CreateTable(ignoresOrder), ignoresUnknownFields: false);
        foreach (int id in (int[])[1, 2]) Add(reader, Change('u', $"{{'id':{id},'v':'__debezium_unavailable_value'}}"));
        foreach (int id in (int[])[1, 2])
        {
            Add(reader, Change('d', null, $"{{'id':{id}}}"));
            Add(reader, value: null, $"{id}");
        }

        Assert.Equal(plan, Show(reader));
    }

    [Fact]
    public void A_batch_counts_its_bytes_and_knows_of_its_changes_until_it_is_cleared()
    {
        var reader = new RowReader(CreateTable(ignoresOrder: true), ignoresUnknownFields: false);
        Add(reader, "{'id':1}", "key");
        Assert.Equal((11, false), (reader.Bytes, reader.HasChanges));
        Add(reader, Changes[0]);
        Add(reader, "{'id':2}");
        Assert.True(reader.HasChanges);

        reader.Clear();

        Assert.Equal((0, 0, false, true), (reader.Batch.Count, reader.Bytes, reader.HasChanges, reader.HasSeenChanges));
    }

    [Fact]
    public void A_field_goes_to_the_column_with_its_name_or_in_snake_case_or_in_lower_case_wherever_it_stands()
    {
        TargetColumn id = CreateTable(ignoresOrder: true).Columns[0] with { IsKey = false };
        TargetColumn[] columns = [.. ((string[])["aB", "a_b", "ab", "cd"]).Select(name => id with { Name = name })];
        var reader = new RowReader(new("t", "public", "", columns) { IgnoresOrder = true, ForeignKeys = [] }, ignoresUnknownFields: true);
        string unknown = string.Concat(Enumerable.Range(0, 30).Select(static field => $"'x{field}':0,"));

        foreach (string value in (string[])["{'aB':1,'cD':2}", "{'cD':3,'A b':4}", $"{{{unknown}'AB':5,'aB':6}}"]) Add(reader, value);

        Assert.Equal("Write 1,,6 ,4, ,,5 2,3,", Show(reader));
    }

    [Fact]
    public void The_name_of_an_unknown_field_is_cut_short() => Assert.Contains(
        $"\"{new string('x', 100)}…\"",
        Add(new RowReader(CreateTable(ignoresOrder: true), ignoresUnknownFields: false), $"{{'{new string('x', 101)}':1}}")?.Reason);

    [Theory, InlineData(100, "not valid JSON"), InlineData(101, "too many dimensions"), InlineData(500_000, "too many dimensions")]
    public void An_array_with_endless_dimensions_is_refused(int dimensions, string reason)
    {
        TargetTable table = CreateTable(ignoresOrder: true);
        table.Columns[1] = table.Columns[1] with { Delimiter = ',' };
        var reader = new RowReader(table, ignoresUnknownFields: false);

        Assert.Contains(reason, Add(reader, "{'id':1,'v':" + new string('[', dimensions))?.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_that_cannot_be_decoded_blocks_after_a_change()
    {
        var reader = new RowReader(CreateTable(ignoresOrder: true), ignoresUnknownFields: false);
        var unreadable = new DecodedRecord(default, new ShownField([], true), new ShownField([], false) { Problem = "No such schema." });

        Assert.Equal(RefusalKind.BadRecord, reader.Add(unreadable, 1)?.Kind);
        Assert.Null(Add(reader, Changes[0]));
        Assert.Equal(RefusalKind.Blocks, reader.Add(unreadable, 1)?.Kind);
    }

    [Theory]
    [InlineData("op after source ts_ms", false, true, false), InlineData("op after", true, true, false)]
    [InlineData("op after", false, true, true), InlineData("op after source", false, true, true)]
    [InlineData("op after ts_ms", false, true, true), InlineData("op source ts_ms", true, true, true)]
    [InlineData("op after", false, false, false), InlineData("op", false, false, true)]
    public void A_change_is_applied_unless_the_table_can_store_it_whole_or_it_may_be_a_row_of_that_table(
        string names, bool ignoresUnknownFields, bool hasSource, bool isApplied)
    {
        TargetColumn plain = CreateTable(ignoresOrder: true).Columns[1];
        TargetColumn[] columns = [.. names.Split(' ').Select(name => plain with { Name = name })];
        var reader = new RowReader(new("t", "public", "", columns) { IgnoresOrder = true, ForeignKeys = [] }, ignoresUnknownFields);
        string change = Change('c', "{'op':'x'}").Replace("'before':null,", "");

        Assert.Null(Add(reader, hasSource ? change : "{'op':'c','after':{'op':'x'}}"));
        Assert.StartsWith(isApplied ? "Write x" : "Write c", Show(reader));
    }

    [Theory, InlineData(true, false, "Blocks"), InlineData(false, false, "BadRecord"), InlineData(false, true, "BadRecord")]
    public void A_key_that_cannot_be_decoded_matters_only_if_it_is_needed_and_blocks_only_for_a_fault_of_the_registry(
        bool isRegistryFault, bool hasDefault, string kind)
    {
        RowReader reader = CreateReader(id => id with { HasDefault = hasDefault });
        var key = new ShownField("7"u8, false) { Problem = "Why.", BySchema = new() { IsRegistryFault = isRegistryFault } };

        Assert.Null(reader.Add(new(default, key, new("""{"id":1}"""u8, false)), 1));
        Refusal? refusal = reader.Add(new(default, key, new("{}"u8, false)), 1);

        Assert.Equal($"{kind} Its key can't be decoded. Why.", $"{refusal?.Kind} {refusal?.Reason}");
        Assert.Equal(RefusalKind.BadRecord, Add(reader, "[]")?.Kind);
    }

    [Fact]
    public void A_record_without_a_key_gets_the_default_and_a_bare_key_gives_a_column_of_bytes_its_bytes()
    {
        RowReader numbered = CreateReader(static id => id with { Type = "text", HasDefault = true });
        RowReader binary = CreateReader(static id => id with { Kind = ColumnKind.Bytes });

        Add(numbered, "{'v':'a'}");
        Add(binary, "{'v':'a'}", "AB");

        Assert.Equal(("Write a", "Write \\x4142 a"), (Show(numbered), Show(binary)));
    }

    [Fact]
    public void The_old_row_and_the_key_of_a_record_may_be_as_deep_as_its_value()
    {
        string deep = new string('[', 100) + new string(']', 100);
        RowReader reader = CreateReader(static id => id);
        var key = new ShownField(Encoding.UTF8.GetBytes(deep), false) { Kind = ShownAs.SchemaJson };

        Assert.Null(Add(reader, Change('d', null, $"{{'v':{deep},'id':1}}")));
        Assert.Null(reader.Add(new(default, key, new([], true)), 1));

        Assert.Equal($"Delete 1; Delete {deep}", Show(reader));
    }

    [Theory, InlineData(true, false, 2), InlineData(false, false, 1), InlineData(true, true, 1)]
    public void A_row_is_deleted_for_a_new_number_only_if_it_has_a_key_that_is_not_the_number(bool hasKey, bool isKey, int statements)
    {
        TargetColumn id = CreateTable(ignoresOrder: true).Columns[0] with { IsKey = hasKey };
        TargetColumn[] columns = [id, id with { Name = "n", IsKey = isKey, IsNumbered = true, IsAlwaysIdentity = true }];

        var shape = new RowShape(new("t", "public", "", columns) { IgnoresOrder = true, ForeignKeys = [] }, RowAction.Write, [0, 1]);

        Assert.Equal((statements, true), (shape.Statements.Length, shape.ReplacesRow));
    }

    [Fact]
    public void Batches_like_the_first_allocate_nothing_but_the_memory_of_a_huge_one_is_given_back()
    {
        RowReader reader = CreateReader(static id => id);
        byte[] small = """{"id":1,"v":"a"}"""u8.ToArray();
        Fill(small, batches: 1);

        Assert.Equal(0, Allocations.Of(() => Fill(small, batches: 300)));
        Fill(Encoding.UTF8.GetBytes($$"""{"v":"{{new string('x', 9 << 20)}}"}"""), batches: 1);
        Assert.NotEqual(0, Allocations.Of(() => Fill(small, batches: 1)));

        void Fill(byte[] value, int batches)
        {
            for (int batch = 0; batch < batches; batch++)
            {
                reader.Add(new(default, new([], true), new(value, false)), 1);
                reader.Clear();
            }
        }
    }

    [Theory, InlineData(1, 256, true), InlineData(1, 257, false), InlineData(4095, 9, true), InlineData(4096, 9, false)]
    public void The_columns_of_4096_short_names_are_remembered(int others, int length, bool isRemembered)
    {
        var fields = new FieldMap(CreateTable(ignoresOrder: true));
        byte[] name = Encoding.UTF8.GetBytes($"\"{new string('x', length)}\"");
        for (int other = 0; other < others; other++) Find(Encoding.UTF8.GetBytes($"\"{other}\""));
        Find(name);
        Find("\"0\""u8.ToArray());

        // A name that is remembered costs only its string.
        Assert.Equal(isRemembered, Allocations.Of(() => Find(name)) <= (2 * length) + 32);

        void Find(byte[] json)
        {
            var reader = new Utf8JsonReader(json);
            reader.Read();
            fields.Find(ref reader, position: 0);
        }
    }

    private static RowReader CreateReader(Func<TargetColumn, TargetColumn> changeKey)
    {
        TargetTable table = CreateTable(ignoresOrder: true);
        table.Columns[0] = changeKey(table.Columns[0]);
        return new RowReader(table, ignoresUnknownFields: false);
    }

    private static string Plan(bool ignoresOrder, params string[] values)
    {
        var reader = new RowReader(CreateTable(ignoresOrder), ignoresUnknownFields: false);
        foreach (string value in values) Assert.Null(Add(reader, value));
        return Show(reader);
    }

    private static string Show(RowReader reader)
    {
        return string.Join("; ", reader.Batch.Plan().Select(static statement =>
            string.Join(' ', statement.Columns.Select(Format).Prepend($"{statement.Shape.Action}")))).Replace('"', '\'');

        static string Format(ReadOnlyMemory<byte>?[] cells) =>
            string.Join(',', cells.Select(static cell => Encoding.UTF8.GetString(cell.GetValueOrDefault().Span)));
    }

    private static Refusal? Add(RowReader reader, string? value, string? key = null, string? header = null, bool isAvro = false)
    {
        Headers headers = header is null ? [] : new Headers().Add("sluice-unavailable-columns", Encode(header));
        var stored = new StoredRecord { Key = Encode(key), Headers = new(headers) };
        DecodedField? avro = isAvro ? new() { Schema = LocalSchema.Parse("a.avsc", "\"int\"", _ => null, () => []).Parsed } : null;
        return reader.Add(new(stored, new(stored.Key, key is null), new(Encode(value), value is null) { BySchema = avro }), 1);

        static byte[] Encode(string? json) => Encoding.UTF8.GetBytes(json?.Replace('\'', '"') ?? "");
    }

    private static TargetTable CreateTable(bool ignoresOrder)
    {
        var id = new TargetColumn("id", "integer", ColumnKind.Text)
        {
            Delimiter = null, IsKey = true, IsNotNull = true, HasDefault = false, IsNumbered = false, IsAlwaysIdentity = false,
            IsIdentity = false, IsGenerated = false, HasOneSpelling = true,
        };
        return new("t", "public", "", [id, id with { Name = "v", IsKey = false }]) { IgnoresOrder = ignoresOrder, ForeignKeys = [] };
    }
}
