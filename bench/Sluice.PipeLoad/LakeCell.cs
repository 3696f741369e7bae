using Sluice.TestKit;

namespace Sluice.PipeLoad;

/// <summary>Measures <c>to-lake</c> for each schema language, beside DuckDB, which turns the same rows from JSON into Parquet.</summary>
internal static class LakeCell
{
    private static readonly Dictionary<string, string> Schemas = new()
    {
        ["json"] = """
            {"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "properties": {
              "id": {"type": "integer"}, "customer": {"type": "string"}, "status": {"type": "string"}, "quantity": {"type": "integer"},
              "price": {"type": "number"}, "gift": {"type": "boolean"}, "at": {"type": "string", "format": "date-time"},
              "note": {"type": "string"}}}
            """,
        ["avsc"] = """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"}, {"name": "customer", "type": "string"}, {"name": "status", "type": "string"},
              {"name": "quantity", "type": "int"}, {"name": "price", "type": "double"}, {"name": "gift", "type": "boolean"},
              {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}}, {"name": "note", "type": "string"}]}
            """,
        ["proto"] = """
            syntax = "proto3";
            import "google/protobuf/timestamp.proto";
            message Order {
              int64 id = 1; string customer = 2; string status = 3; int32 quantity = 4; double price = 5; bool gift = 6;
              google.protobuf.Timestamp at = 7; string note = 8;
            }
            """,
    };

    public static async Task RunAsync(Bench bench)
    {
        foreach ((string language, string schema) in Schemas)
        {
            (string file, string table) = (bench.PathOf($"order.{language}"), bench.PathOf(language));
            await File.WriteAllTextAsync(file, schema);
            bench.Run("topic", "create", language);
            bench.Run("schema", "register", $"{language}-value", file);
            bench.Run("produce", language, "--encode", "--file", bench.JsonLines);

            string convert = $"COPY (FROM read_json('{bench.JsonLines}')) TO '{bench.PathOf("duck.parquet")}' (COMPRESSION zstd)";
            Cost duck = bench.Measure("duckdb", "-c", $"SET threads = 1; {convert}");
            Cost pipe = bench.MeasurePipe("to-lake", language, "--topic", language, "--url", table);
            string count = $"SELECT count(*) FROM '{table}/*.parquet' WHERE _error IS NULL";
            bench.ExpectAllRows(SluiceProgram.Succeed("duckdb", "-csv", "-noheader", "-c", count));
            bench.Compare($"to-lake, {language}", pipe.Seconds, "DuckDB", duck.Seconds, 4);
            bench.Judge("  its MiB:", pipe.MemoryMiB, 320);
        }
    }
}
