using System.Text.Json.Nodes;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake.Delta;

/// <summary>Creates the actions of one commit.</summary>
/// <param name="nowMs">The time of the commit, in milliseconds since 1970.</param>
internal sealed class DeltaActions(long nowMs)
{
    /// <summary>The id makes the bytes of each commit unique, so that its writer can recognize it.</summary>
    /// <remarks>A blind append doesn't fail a concurrent DELETE or MERGE at the isolation level WriteSerializable.</remarks>
    public JsonObject CommitInfo(string pipe) => Wrap("commitInfo", new()
    {
        ["timestamp"] = nowMs,
        ["operation"] = "STREAMING UPDATE",
        ["operationParameters"] = new JsonObject { ["outputMode"] = "Append", ["queryId"] = PipeNames.GroupOf(pipe) },
        ["isBlindAppend"] = true,
        ["engineInfo"] = "Sluice",
        ["txnId"] = Guid.NewGuid().ToString(),
    });

    public static JsonObject Protocol() =>
        Wrap("protocol", new() { ["minReaderVersion"] = DeltaTable.ReaderVersion, ["minWriterVersion"] = DeltaTable.WriterVersion });

    /// <param name="current">The table's metadata, of which only the schema changes, or null for a new table.</param>
    /// <param name="columns">The new schema.</param>
    public JsonObject Metadata(JsonObject? current, LakeType columns)
    {
        JsonObject metadata = current?.DeepClone().AsObject() ?? new JsonObject
        {
            ["id"] = Guid.NewGuid().ToString(),
            ["format"] = new JsonObject { ["provider"] = "parquet", ["options"] = new JsonObject() },
            ["partitionColumns"] = new JsonArray(),
            ["configuration"] = new JsonObject { ["delta.appendOnly"] = "true" },
            ["createdTime"] = nowMs,
        };
        metadata["schemaString"] = DeltaSchema.Format(columns);
        return Wrap("metaData", metadata);
    }

    public JsonObject Add(DataFile file) => Wrap("add", new()
    {
        ["path"] = file.Name,
        ["partitionValues"] = new JsonObject(),
        ["size"] = file.Bytes,
        ["modificationTime"] = nowMs,
        ["dataChange"] = true,
        ["stats"] = file.Statistics,
    });

    public JsonObject Transaction(string appId, long version) =>
        Wrap("txn", new() { ["appId"] = appId, ["version"] = version, ["lastUpdated"] = nowMs });

    private static JsonObject Wrap(string kind, JsonObject content) => new() { [kind] = content };
}
