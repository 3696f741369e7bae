namespace Sluice.Pipes.Lake.Columns;

/// <summary>Counts about how much memory the columns of one file need for the rows that are not written yet.</summary>
internal sealed class ByteMeter
{
    private const int RowGroupBytes = 32 << 20;

    /// <summary>Parquet.Net writes a column's part of a row group as one page, and holds several copies of that meanwhile.</summary>
    private const int PageBytes = 8 << 20;

    public long Bytes { get; set; }

    public int LargestPageBytes { get; set; }

    public bool IsRowGroupFull => Bytes >= RowGroupBytes || LargestPageBytes >= PageBytes;
}
