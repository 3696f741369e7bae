using System.Globalization;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;

namespace Sluice.Storage.Journal;

/// <summary>
/// One file of a <see cref="FlushJournal"/>: <c>.sluice_journal_N</c> in the log directory. It is created by its first write, only grows,
/// and is never used again, so it has no stale entries. One lane writes it, and then hands it to another that retires it.
/// </summary>
internal sealed class JournalFile(LogDirectory directory, IDisk disk, long number) : IDisposable
{
    public const int MaxPaddingBytes = JournalEntry.HeaderSize + IUncachedFile.BlockBytes;

    private const string Prefix = ".sluice_journal_";

    private readonly string _path = string.Create(CultureInfo.InvariantCulture, $"{directory.Path}/{Prefix}{number:D12}");
    private IDiskFile? _file;
    private int _writtenBytes;
    private volatile bool _isRetired;

    /// <summary>The segments that may have entries here.</summary>
    public List<JournalTicket> Tickets { get; private set; } = [];

    /// <summary>The size that it has when all admitted entries are written.</summary>
    public long AdmittedBytes { get; set; }

    public int FlushedBytes { get; private set; }

    /// <summary>True if a write has found no space. The file may end with a part of an entry, and gets no more.</summary>
    public bool IsTorn { get; set; }

    /// <summary>True if its segments are flushed, and no crash can bring the file back. For any lane.</summary>
    public bool IsRetired => _isRetired;

    /// <summary>Returns the paths of the journal files in a log directory, the oldest first.</summary>
    public static string[] List(IDisk disk, string directory) =>
        [.. disk.List(directory, Prefix).Where(static file => !file.IsDirectory).Select(file => $"{directory}/{file.Name}")];

    /// <summary>Writes the first bytes of a buffer, which must have room for <see cref="MaxPaddingBytes"/> more.</summary>
    public void Append(Span<byte> buffer, int length)
    {
        _file ??= disk.Open(_path, DiskOpenMode.CreateNew);
        if (_file is IUncachedFile uncached)
        {
            // An entry with a ticket that nobody has fills the last block.
            int zeros = IUncachedFile.BlockBytes - ((length + JournalEntry.HeaderSize) % IUncachedFile.BlockBytes);
            var padding = new JournalEntry(zeros, Ticket: 0, BaseOffset: 0, Position: 0, FlushedBytes);
            buffer.Slice(length, padding.Size).Clear();
            padding.Write(buffer[length..]);
            length += padding.Size;
            AdmittedBytes += padding.Size;
            uncached.WriteUncached(_writtenBytes, buffer[..length]);
        }
        else
        {
            _file.WriteAt(_writtenBytes, buffer[..length]);
        }

        _writtenBytes += length;
        directory.Space.OnWritten(length);
    }

    public void Flush()
    {
        if (_writtenBytes == FlushedBytes) return;
        _file!.Flush();
        if (FlushedBytes == 0) disk.SyncDirectory(directory.Path);
        FlushedBytes = _writtenBytes;
    }

    /// <summary>Flushes the segments, and deletes the file. If the directory fails, the file stays for the next start.</summary>
    /// <param name="onProgress">Called for each segment. Thousands of flushes take long, and must not look like one that hangs.</param>
    public void Retire(Action? onProgress = null)
    {
        if (directory.IsOffline) return;
        try
        {
            bool isVolumeFlushed = directory.TryFlushAll(Tickets.Count);
            foreach (JournalTicket ticket in Tickets)
            {
                if (isVolumeFlushed && !ticket.MayBeOnOtherVolume) ticket.Segment.Log.ThrowIfFlushFailed();
                else ticket.Segment.Log.FlushIfExists();
                ticket.CheckFile(disk);
                onProgress?.Invoke();
            }

            if (directory.IsOffline) return; // Its logs may have been released without a flush.
            disk.DeleteFile(_path);
            disk.SyncDirectory(directory.Path);
            (Tickets, _isRetired) = ([], true);
        }
        catch (DiskException failure)
        {
            directory.TakeOffline(failure);
        }
    }

    public void Dispose() => _file?.Dispose();
}
