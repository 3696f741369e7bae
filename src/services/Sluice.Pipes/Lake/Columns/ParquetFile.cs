using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Parquet;
using Parquet.Meta;
using Parquet.Schema;
using Sluice.Pipes.Lake.Types;

namespace Sluice.Pipes.Lake.Columns;

/// <summary>Writes rows to a Parquet file, and holds only one row group in memory. Its calls block while they write.</summary>
internal sealed class ParquetFile
{
    /// <summary>The number of columns for which Delta's own writers keep statistics. More would bloat the log of a wide table.</summary>
    private const int MaxSummarized = 32;

    private readonly ByteMeter _meter = new();
    private readonly LeafColumn[] _leaves;
    private readonly DataField[] _stored;
    private readonly ParquetWriter _writer;
    private int _groupRows;

    /// <param name="output">Gets the file. It stays open.</param>
    /// <param name="columns">A struct with the columns.</param>
    public ParquetFile(Stream output, LakeType columns)
    {
        Root = GroupColumn.CreateWithChildren(new Place(new LakeField("", columns), Level: 0, Depth: 0, _meter))!;
        _leaves = [.. Root.Leaves];
        _stored = new ParquetSchema(Root.DescribeChildren(FieldView.Stored)).GetDataFields();

        // The library's default level takes 16 times as long.
        var options = new ParquetOptions { CompressionMethod = CompressionMethod.Zstd, CompressionLevel = CompressionLevel.Optimal };
        _writer = ParquetWriter.CreateAsync(new ParquetSchema(Root.DescribeChildren(FieldView.Declared)), output, options)
            .GetAwaiter().GetResult();
    }

    /// <summary>Each of its leaves must get the value of a row before <see cref="EndRow"/>.</summary>
    public GroupColumn Root { get; }

    public long Rows { get; private set; }

    /// <summary>The number of column chunks so far. The footer describes each, and stays in memory until the file ends.</summary>
    public long Chunks { get; private set; }

    /// <summary>
    /// Removes the bounds of the column that a row group has got last. The library makes a first value of NaN both bounds, and readers
    /// then skip the other rows.
    /// </summary>
    public static void ClearLastBounds(ParquetRowGroupWriter group)
    {
        ColumnMetaData column = GetMetadata(group).Columns[^1].MetaData!;
        column.Statistics = new Statistics { NullCount = column.Statistics!.NullCount };
    }

    /// <summary>Takes back what the leaves have got of the current row.</summary>
    public void ClearRow()
    {
        foreach (LeafColumn leaf in _leaves) leaf.KeepRows(_groupRows);
    }

    public void EndRow()
    {
        (Rows, _groupRows) = (Rows + 1, _groupRows + 1);
        if (_meter.IsRowGroupFull) FlushAsync().GetAwaiter().GetResult();
    }

    public void Finish()
    {
        if (_groupRows > 0) FlushAsync().GetAwaiter().GetResult();
        _writer.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    /// <summary>Returns the <c>stats</c> of a finished file for Delta's log.</summary>
    public JsonObject Summarize()
    {
        HashSet<LeafColumn> chosen =
        [
            .. _leaves.Where(static leaf => leaf.Place.Depth == 0).Take(MaxSummarized),
            .. Root.Children.OfType<LeafColumn>().Where(static leaf => RowType.IsFixed(leaf.Place.Field)),
        ];
        var statistics = new JsonObject { ["numRecords"] = Rows, ["nullCount"] = Collect(static leaf => leaf.NullCount) };

        // If only some columns have bounds, delta-rs takes the others for empty, and skips the file.
        if (chosen.Any(static leaf => leaf.LacksBounds)) return statistics;
        statistics["minValues"] = Collect(static leaf => leaf.Min);
        statistics["maxValues"] = Collect(static leaf => leaf.Max);
        return statistics;

        JsonNode Collect(Func<LeafColumn, JsonNode?> statistic) =>
            Root.Summarize(leaf => chosen.Contains(leaf) ? statistic(leaf) : null) ?? new JsonObject();
    }

    /// <summary>The library has no public way to change statistics.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_owGroup")]
    private static extern ref RowGroup GetMetadata(ParquetRowGroupWriter group);

    private async Task FlushAsync()
    {
        using ParquetRowGroupWriter group = _writer.CreateRowGroup();
        foreach ((LeafColumn leaf, DataField stored) in _leaves.Zip(_stored)) await leaf.FlushAsync(group, stored);
        (_groupRows, _meter.Bytes, _meter.LargestPageBytes) = (0, 0, 0);
        Chunks += _leaves.Length;
    }
}
