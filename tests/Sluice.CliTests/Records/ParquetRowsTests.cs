using Sluice.Cli.Commands.Transfers;
using Sluice.Operations.Records;
using Sluice.Operations.Reporting;
using Sluice.Operations.Schemas;
using Sluice.Pipes.Lake;
using Sluice.Pipes.Lake.Types;
using Sluice.Schemas;
using Xunit;

namespace Sluice.CliTests.Records;

public sealed class ParquetRowsTests
{
    private static readonly ParsedSchema Order = Parse("string item_name = 1; int32 count = 2;");

    [Fact]
    public void An_export_has_the_rows_of_a_lake_with_the_names_and_zeros_that_the_JSON_of_Protobuf_leaves_out()
    {
        using MemoryStream exported = new(), lake = new();
        using var export = new ParquetExport(exported);
        DecodedRecord shown = Tea(Order, """{"itemName":"tea"}"""u8), whole = Tea(Order, """{"item_name":"tea","count":0}"""u8);
        var rows = new RowType(LakeType.Struct());
        LakeType? type = rows.Admit(whole.Value);
        var expected = new RecordFile(lake, rows.Columns);
        expected.Add(whole, type);
        expected.Finish();

        export.Survey(shown);
        Assert.Equal(0, export.ErrorCount);
        export.Write(shown);
        export.Finish();

        Assert.Equal(0, export.ErrorCount);
        Assert.Equal(lake.ToArray(), exported.ToArray());
    }

    [Theory]
    [InlineData("string item_name = 1; string note = 3;", "^The topic or its schemas have changed during the export")]
    [InlineData("string item_name = 1; repeated string count = 3;", "^The record at offset 7 of orders-2 doesn't fit the file")]
    public void A_record_that_the_surveyed_columns_cannot_hold_ends_the_export(string fields, string message)
    {
        using var export = new ParquetExport(Stream.Null);
        export.Survey(Tea(Order, "{}"u8));

        Assert.Matches(message, Assert.Throws<CommandFailedException>(() => export.Write(Tea(Parse(fields), "{}"u8))).Message);
    }

    private static ParsedSchema Parse(string fields) =>
        SchemaParser.Parse(SchemaLanguage.Protobuf, $$"""syntax = "proto3"; message Order { {{fields}} }""", []);

    private static DecodedRecord Tea(ParsedSchema schema, ReadOnlySpan<byte> json)
    {
        var stored = new StoredRecord { Topic = "orders", Partition = 2, Offset = 7, Key = "key"u8, Value = "\n\u0003tea"u8 };
        var value = new ShownField(stored.Value, isNull: false)
        {
            Kind = ShownAs.SchemaJson, Text = json, BySchema = new DecodedField { Schema = schema },
        };
        return new DecodedRecord(stored, new ShownField(stored.Key, isNull: false), value);
    }
}
