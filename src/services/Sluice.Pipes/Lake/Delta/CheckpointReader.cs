using System.Text.Json.Nodes;
using Parquet;
using Parquet.Schema;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake.Delta;

/// <summary>Turns the rows of a checkpoint by any engine back into actions. It reads the fields that the pipe's own have.</summary>
internal static class CheckpointReader
{
    /// <param name="log">The table's log.</param>
    /// <param name="checkpoint">The checkpoint.</param>
    /// <param name="kinds">The actions to read, such as <c>txn</c>. They come kind by kind, for one row group after the other.</param>
    public static IEnumerable<JsonObject> Read(DeltaLog log, Checkpoint checkpoint, string[] kinds)
    {
        foreach (string name in checkpoint.FileNames)
        {
            using FileStream file = ScratchFile.Create();
            log.Download(name, file);
            ParquetReader reader = Guard(name, () => ParquetReader.CreateAsync(file).GetAwaiter().GetResult());
            Field[] columns = [.. Guard(name, () => reader.Schema).Fields.Where(column => kinds.Contains(column.Name))];
            foreach (ParquetRowGroupReader group in reader.RowGroups)
            {
                foreach (Field column in columns)
                {
                    LakeType wanted = CheckpointWriter.Columns.Children.Single(one => one.Name == column.Name).Type;
                    FieldCursor cursor = Guard(name, () => new FieldCursor(group, column, wanted));
                    for (long row = 0; row < group.RowCount; row++)
                    {
                        if (Guard(name, cursor.Read) is { } content) yield return new JsonObject { [column.Name] = content };
                    }
                }
            }
        }
    }

    /// <summary>The library throws all sorts of exceptions for a damaged file, also those that would look like an outage.</summary>
    private static T Guard<T>(string name, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e)
        {
            throw new InvalidDataException($"The checkpoint {name} can't be read: {e.Message}", e);
        }
    }
}
