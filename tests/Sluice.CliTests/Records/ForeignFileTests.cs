using Sluice.CliTests.Schemas;
using Sluice.Operations.Reporting;
using Xunit;

namespace Sluice.CliTests.Records;

/// <summary>Imports of what databases and other Kafka tools have saved.</summary>
public sealed class ForeignFileTests(SchemaCluster sluice) : IClassFixture<SchemaCluster>
{
    private const string Instant = """{"type":"long","logicalType":"timestamp-millis"}""";
    private const string Price = """{"type":"bytes","logicalType":"decimal","precision":5,"scale":2}""";
    private const string Tenth = "\"2026-03-01T10:00:00.000Z\"";
    private const string NullPayload = """{"payload":"","encoding":"null","isPayloadNull":true,"schemaId":0,"size":0}""";

    [Theory]
    [InlineData("\"boolean\"", "t", "true")]
    [InlineData("[\"null\",\"boolean\"]", "0", "false")]
    [InlineData("\"string\"", "t", "\"t\"")]
    [InlineData("[\"boolean\",\"string\"]", "t", "\"t\"")]
    [InlineData(Instant, "2026-03-01 10:00:00+00", Tenth)]
    [InlineData(Instant, "2026-03-01 15:30:00.0000000 +05:30", Tenth)]
    [InlineData(Instant, "2026-03-01 10:00:00 UTC", Tenth)]
    [InlineData("""{"type":"int","logicalType":"date"}""", "2026-03-01 00:00:00.000", "\"2026-03-01\"")]
    [InlineData(Price, "-.50", "-0.50")]
    [InlineData("[\"int\",\"null\"]", @"\N", "null")]
    [InlineData("[\"null\",\"double\"]", "NULL", "null")]
    [InlineData("\"bytes\"", @"\x4869", "\"Hi\"")]
    [InlineData("""{"type":"array","items":"int"}""", "\"{1,2}\"", "[1,2]")]
    [InlineData("""{"type":"array","items":["null","string"]}""", "\"{t,\"\"b, c\"\",NULL}\"", "[\"t\",\"b, c\",null]")]
    [Trait("Category", "Slow")]
    public async Task The_type_of_a_field_tells_what_a_database_means_by_a_cell(string type, string cell, string json)
    {
        string topic = await CreateTopicWithFieldAsync(type);

        sluice.Run($"topic import {topic} --format csv --encode", $"id,x\n1,{cell}\n");

        Assert.Equal($"{{\"id\":1,\"x\":{json}}}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Theory]
    [InlineData("syntax='proto3'; import 'google/protobuf/timestamp.proto'; "
        + "message M { bool paid = 1; google.protobuf.Timestamp at = 2; int32 n = 3; }", "\"at\":\"2026-03-01T10:00:00Z\"")]
    [InlineData("""{"type":"object","properties":{"paid":{"type":"boolean"},"n":{"type":["integer","null"]}}}""",
        "\"at\":\"2026-03-01 10:00:00+00\",\"n\":null")]
    public async Task Protobuf_and_json_schemas_take_these_forms_too(string schema, string rest)
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"schema register {topic}-value -", schema);

        sluice.Run($"topic import {topic} --format csv --encode",
            "paid,at,n\n----,--,-\nt,2026-03-01 10:00:00+00,NULL\n\n(1 rows affected)\n");

        Assert.Equal($"{{\"paid\":true,{rest}}}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Fact]
    public async Task A_time_without_a_zone_writes_nothing_until_the_zone_is_named()
    {
        string topic = await CreateTopicWithFieldAsync(Instant);
        string import = $"topic import {topic} --format csv --encode";
        const string Sheet = "id,x\n1,2026-03-01 10:00:00Z\n1,2026-03-01 11:00:00\n";

        Assert.Contains("--time-zone", sluice.Run(import, Sheet, ExitCode.Failed).Error);
        sluice.Run($"{import} --time-zone +01:00", Sheet);

        Assert.Equal($"{{\"id\":1,\"x\":{Tenth}}}\n{{\"id\":1,\"x\":{Tenth}}}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Theory]
    [InlineData(Instant, "csv", "2026-03-01 15:30:00.000999+05:30", "--truncate-times", Tenth)]
    [InlineData(Instant, "json", "2026-03-01T15:30:00.000999+05:30", "--truncate-times", Tenth)]
    [InlineData(Instant, "json", "2026-03-01T10:00:00", "--time-zone UTC", Tenth)]
    [InlineData("""["null",{"type":"int","logicalType":"time-millis"}]""", "csv", "23:59:59.9999", "--truncate-times", "\"23:59:59.999\"")]
    public async Task A_time_that_does_not_fit_its_field_names_the_flag_that_helps(
        string type, string format, string time, string flag, string json)
    {
        string topic = await CreateTopicWithFieldAsync(type);
        string import = $"topic import {topic} --format {format} --encode";
        string file = format == "csv" ? $"id,x\n1,{time}\n" : $$"""{"x":"{{time}}","id":1}""";

        Assert.Contains(flag, sluice.Run(import, file, ExitCode.Failed).Error);
        sluice.Run($"{import} {flag}", file);

        Assert.Equal($"{{\"id\":1,\"x\":{json}}}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Theory]
    [InlineData("json", """{"id":1,"x":"\\x4869"} {"id":1,"x":"0x41"}""")]
    [InlineData("csv", "id,x\n1,Hi\n1,0x41\n")]
    public async Task Bytes_are_read_as_hex_only_where_a_database_has_written_them(string format, string file)
    {
        string topic = await CreateTopicWithFieldAsync("\"bytes\"");

        sluice.Run($"topic import {topic} --format {format} --encode", file);

        Assert.Equal("{\"id\":1,\"x\":\"Hi\"}\n{\"id\":1,\"x\":\"0x41\"}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Fact]
    public async Task An_empty_text_differs_from_null_once_null_is_named()
    {
        string topic = await CreateTopicWithFieldAsync("[\"null\",\"string\"]");
        string[] import = ["topic", "import", topic, "--format", "csv", "--encode"];
        const string Sheet = "id,x\n1,\"\"\n2,\n";

        Assert.Contains("--null ''", sluice.Run([.. import, "--dry-run"], Sheet).Error);
        sluice.Run([.. import, "--null", ""], Sheet);

        Assert.Equal("{\"id\":1,\"x\":\"\"}\n{\"id\":2,\"x\":null}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Theory]
    [InlineData("""["string","null"],"default":"none" """, "null")]
    [InlineData("""["int","null"],"default":5""", "null")]
    [InlineData(""" "int","default":5""", "5")]
    public async Task An_empty_cell_that_is_named_as_null_gets_the_default_only_if_its_field_takes_no_null(string type, string expected)
    {
        string topic = await CreateTopicWithFieldAsync(type);

        sluice.Run(["topic", "import", topic, "--format", "csv", "--encode", "--null", ""], "id,x\n1,\n");

        Assert.Equal($"{{\"id\":1,\"x\":{expected}}}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Fact]
    public async Task An_empty_cell_that_is_named_as_null_is_omitted_only_if_its_JSON_property_takes_no_null()
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"schema register {topic}-value -",
            """{"type":"object","properties":{"x":{"type":["integer","null"]},"y":{"type":"integer"}},"required":["x"]}""");

        sluice.Run(["topic", "import", topic, "--format", "csv", "--encode", "--null", ""], "id,x,y\n1,,\n");

        Assert.Equal("{\"id\":1,\"x\":null}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Fact]
    public async Task The_word_null_stays_a_text_until_it_is_named()
    {
        string topic = await CreateTopicWithFieldAsync("[\"null\",\"string\"]");

        Assert.Contains("--null 'NULL'", sluice.Run($"topic import {topic} --format csv --encode", "id,x\n1,NULL\n").Error);
        sluice.Run($"topic import {topic} --format csv --encode --null NULL", "id,x\n2,NULL\n");

        Assert.Equal("{\"id\":1,\"x\":\"NULL\"}\n{\"id\":2,\"x\":null}\n", sluice.Run($"consume {topic} --decode").Out);
    }

    [Theory]
    [InlineData("json", "customer.id", """{"customer":{"id":7}}""", "7")]
    [InlineData("json", "customer.id", """{"customer":{"id":7},"customer.id":"whole"}""", "whole")]
    [InlineData("json", "$.items[1].sku", """{"items":[{"sku":"a"},{"sku":"\u00e9"}]}""", "é")]
    [InlineData("csv", "customer.id", "n,customer\n1,\"{\"\"id\"\":7}\"\n", "7")]
    public async Task The_key_field_is_a_path(string format, string field, string file, string key)
    {
        string topic = await sluice.Cluster.NewTopicAsync();

        sluice.Run($"topic import {topic} --format {format} --key-field {field}", file);

        Assert.Equal($"{key}\n", sluice.Run($"consume {topic} -f %k").Out);
    }

    [Theory]
    [InlineData("""{"a":{"id":null}}""", "is null")]
    [InlineData("""{"a":[{"id":1},{"id":2}]}""", "has 2 values")]
    [InlineData("""{"a":1}""", "has no field")]
    public async Task A_key_field_without_one_value_is_explained(string row, string message) => Assert.Contains(
        message, sluice.Run($"topic import {await sluice.Cluster.NewTopicAsync()} --key-field a.id", row, ExitCode.Failed).Error);

    [Theory]
    [InlineData("""
        [{"partitionID": 1, "offset": 5, "timestamp": 1772359200000, "compression": "uncompressed", "isTransactional": false,
          "headers": [{"key": "h", "value": {"payload": "\"x\"", "encoding": "text", "isPayloadNull": false, "size": 1}}],
          "key": {"payload": 7, "encoding": "text", "isPayloadNull": false, "schemaId": 0, "size": 1},
          "value": {"payload": { "n": 1 }, "encoding": "json", "isPayloadNull": false, "schemaId": 0, "size": 7}}]
        """)]
    [InlineData("""
        [{"partitionID": 1, "offset": 5, "timestamp": 1772359200000, "headers": [{"key": "h", "value": {"payload": "x"}}],
          "key": {"payload": "?", "rawPayload": "Nw==", "encoding": "binary"}, "value": {"payload": {"n": 1}}}]
        """)]
    [InlineData("""{"Value":"{\"n\":1}","Offset":5,"Key":"7","Partition":1,"Headers":{"h":"x"},"Timestamp":"2026-03-01T10:00:00Z"}""")]
    [InlineData("""
        [{"partition":1,"offset":5,"timestamp":"2026-03-01T10:00:00Z[UTC]","keySchemaId":null,"valueSchemaId":null,
          "headers":[{"key":"h","value":"x"}],"key":"7","value":"{\"n\":1}"}]
        """)]
    [InlineData("""
        {"topic": "t", "key": "7", "value": "{\"n\":1}", "headers": [{"key": "h", "value": "x"}],
         "timestamp": 1772359200000, "partition": 1, "offset": 5}
        """)]
    [InlineData("""
        [{"partition":1,"offset":5,"timestamp":1772359200.000000000,"keySchemaId":null,"valueSchemaId":null,
          "headers":[{"key":"h","value":"x"}],"key":"7","value":"{\"n\":1}"}]
        """)]
    [InlineData("""
        {"key": "7", "value": "{\"n\":1}", "headers": [{"key": "h", "value": "x"}], "valueSize": 7,
         "timestamp": 1772359200000, "timestampType": "CREATE_TIME", "partition": 1, "offset": 5}
        """)]
    public void What_redpanda_console_kafka_ui_akhq_and_rpk_save_is_read_as_records(string file)
    {
        string topic = $"saved-{Guid.NewGuid():N}";
        sluice.Run($"topic create {topic} -p 2 -c retention.ms=-1");

        Assert.DoesNotContain("warning", sluice.Run($"topic import {topic}", file).Error);

        Assert.Equal(
            "1\t7\t{\"n\":1}\tx\t2026-03-01T10:00:00.000Z\n",
            sluice.Run($"consume {topic} --fields record.partition,record.key,record.value,record.headers.h,record.timestamp").Out);
    }

    [Theory]
    [InlineData("""{"payload":"\ufffd","encoding":"binary","size":1}""", "Include raw data")]
    [InlineData("""{"payload":"","encoding":"json","size":5000000}""", "omitted the value")]
    public async Task A_saved_message_that_has_lost_its_bytes_stops_the_import_before_it_writes(string value, string message)
    {
        using var folder = new TemporaryDirectory();
        string topic = await sluice.Cluster.NewTopicAsync();
        string tombstone = $$"""{"partitionID":0,"offset":0,"key":{"payload":"k"},"value":{{NullPayload}}}""";
        File.WriteAllText(folder["lost.json"], $$"""[{{tombstone}},{"partitionID":0,"offset":1,"value":{{value}}}]""");

        Assert.Contains(message, sluice.Run(["topic", "import", topic, folder["lost.json"]], exitCode: ExitCode.Failed).Error);
        sluice.Run($"topic import {topic}", tombstone);

        Assert.Equal("0 k\n", sluice.Run($"consume {topic} --where 'record.value = null' -f '%o %k'").Out);
    }

    [Theory]
    [InlineData("csv", "timestamp,partitionID,offset,key,value,keySize,valueSize\n1,0,0,k,a;b,1,3\n", 1, "replaced the commas")]
    [InlineData("json", """{"topic":"t","key":"k","timestamp":1,"partition":0,"offset":0}""", 1, "\"value\" is missing")]
    [InlineData("json", """{"Partition":0,"Offset":0,"Content":"a"}""", 0, "another tool has saved")]
    public async Task Other_envelopes_never_become_values_silently(string format, string file, int exitCode, string message) =>
        Assert.Contains(
            message, sluice.Run($"topic import {await sluice.Cluster.NewTopicAsync()} --format {format}", file, exitCode).Error);

    [Theory]
    [InlineData("[1,2]\n", "[1,2]\n", true)]
    [InlineData("[1,2]\n[3]\n", "[1,2]\n[3]\n", false)]
    [InlineData("[\n  1,\n  2\n]\n", "1\n2\n", false)]
    public async Task One_array_in_a_jsonl_file_is_split_or_causes_a_warning(string file, string values, bool warns)
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["a.jsonl"], file);
        string topic = await sluice.Cluster.NewTopicAsync();

        string said = sluice.Run(["topic", "import", topic, folder["a.jsonl"]]).Error;

        Assert.Equal((values, warns), (sluice.Run($"consume {topic}").Out, said.Contains("--format json", StringComparison.Ordinal)));
    }

    private async Task<string> CreateTopicWithFieldAsync(string type)
    {
        string topic = await sluice.Cluster.NewTopicAsync();
        sluice.Run($"schema register {topic}-value -",
            $$"""{"type":"record","name":"Row","fields":[{"name":"id","type":"int"},{"name":"x","type":{{type}}}]}""");
        return topic;
    }
}
