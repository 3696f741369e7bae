using Sluice.Operations.Records;
using Sluice.Pipes.Lake.Delta;
using Sluice.Pipes.Lake.Types;
using Sluice.Storage.Remote;

namespace Sluice.Pipes.Lake;

/// <summary>The records of one commit, in temporary files. A file can't gain a column, so a new column begins a new file.</summary>
/// <param name="table">The table's columns when the batch begins.</param>
internal sealed class LakeBatch(LakeType table) : IDisposable
{
    private const int MaxFiles = 16;

    /// <summary>With thousands of columns that are mostly null, the footer would outgrow the memory long before the file is full.</summary>
    private const int MaxChunks = 50_000;

    private readonly RowType _rows = new(table);
    private readonly List<(FileStream Content, string Statistics)> _finished = [];
    private (FileStream Content, RecordFile Writer)? _open;

    /// <summary>The table's columns when the batch began.</summary>
    public LakeType Table => table;

    /// <summary>The columns that the batch's files need.</summary>
    public LakeType Columns => _rows.Columns;

    /// <summary>The number of rows with an <c>_error</c> in the finished files.</summary>
    public long ErrorCount { get; private set; }

    /// <param name="maxBytes">Only the row groups that are compressed already count toward it.</param>
    public bool IsFull(long maxBytes)
    {
        long bytes = _finished.Sum(static file => file.Content.Position) + (_open?.Content.Position ?? 0);
        bool isLarge = bytes >= maxBytes || _open?.Writer.Chunks >= MaxChunks;
        return isLarge || _finished.Count >= MaxFiles;
    }

    /// <exception cref="ColumnConflictException">The record's schema doesn't fit the columns. The batch is unchanged.</exception>
    public void Add(in DecodedRecord record)
    {
        LakeType? type = _rows.Admit(record.Value);
        if (!ReferenceEquals(_open?.Writer.Columns, Columns))
        {
            FinishFile();
            FileStream content = ScratchFile.Create();
            _open = (content, new RecordFile(content, Columns));
        }
        _open!.Value.Writer.Add(record, type);
    }

    /// <summary>Stores the files under new names, which no reader knows before the commit.</summary>
    public List<DataFile> Upload(IRemoteStore store)
    {
        FinishFile();
        List<DataFile> files = [];
        foreach ((FileStream content, string statistics) in _finished)
        {
            files.Add(new DataFile($"part-{Guid.NewGuid()}.zstd.parquet", content.Length, statistics));
            content.Position = 0;
            store.Write(files[^1].Name, content);
        }
        return files;
    }

    public void Dispose()
    {
        _open?.Content.Dispose();
        foreach ((FileStream content, _) in _finished) content.Dispose();
    }

    private void FinishFile()
    {
        if (_open is not var (content, writer)) return;
        _finished.Add((content, writer.Finish()));
        ErrorCount += writer.ErrorCount;
        _open = null;
    }
}
