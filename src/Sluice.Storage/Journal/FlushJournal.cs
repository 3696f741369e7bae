using System.Runtime.InteropServices;
using Sluice.Base;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;

namespace Sluice.Storage.Journal;

/// <summary>
/// Lets the logs of a directory share one flush: their new bytes are copied into one file, and only that is flushed.
/// After a crash, <see cref="Recovery.JournalReplay"/> writes them to their segments again. Owned by one lane.
/// </summary>
/// <param name="directory">The log directory.</param>
/// <param name="disk">Its disk, which must not make room: on a full disk, the logs can do without the journal.</param>
internal sealed class FlushJournal(LogDirectory directory, IDisk disk)
{
    private const int BufferBytes = 1 << 20;

    private byte[]? _buffer;
    private JournalFile? _current;
    private JournalFile? _previous;
    private long _fileCount;

    public IDisk Disk => disk;

    public RecentAppends Recent { get; } = new();

    /// <summary>True if there is a file to <see cref="Seal"/>.</summary>
    public bool HasOpenFile => _current is not null;

    /// <summary>True until the file that was sealed last is retired. Sealing no other one meanwhile limits the space.</summary>
    public bool IsRetiring => _previous is { IsRetired: false };

    /// <summary>True if the open file should be sealed now.</summary>
    public bool IsFull => _current is { } file && (file.AdmittedBytes >= FileBytes || file.IsTorn || directory.IsBelowReserve);

    /// <summary>32 MiB on a real disk. Like the distance of resume points, it limits what a start reads after a crash.</summary>
    private long FileBytes => 4L * (directory.ResumeIntervalBytes ?? ResumePoints.DefaultIntervalBytes);

    /// <summary>
    /// Under the log's lock: takes a tail for the next <see cref="Commit"/>. Returns false if the journal has no room. A full file takes as
    /// much again, so that logs needn't flush alone while the file before it is retired.
    /// </summary>
    public bool TryAdmit(in LogTail tail)
    {
        if (directory.IsBelowReserve) return false;
        JournalFile file = _current ??= new JournalFile(directory, disk, _fileCount++);
        if (file.IsTorn || file.AdmittedBytes >= 2 * FileBytes) return false;
        file.AdmittedBytes += JournalEntry.HeaderSize + tail.Length;
        if (tail.Ticket.LastFile != file) file.Tickets.Add(tail.Ticket);
        tail.Ticket.LastFile = file;
        return true;
    }

    /// <summary>Makes the admitted tails durable. After a <see cref="DiskException"/>, the directory must go offline.</summary>
    public void Commit(ReadOnlySpan<LogTail> tails)
    {
        Check.That(_current is not null);
        JournalFile file = _current;
        try
        {
            Write(file, tails);
            file.Flush();
        }
        catch (DiskException failure) when (failure.IsLackOfSpace)
        {
            file.IsTorn = true;
            foreach (LogTail tail in tails) tail.Ticket.Segment.Log.FlushIfExists();
        }
    }

    /// <summary>Ends the open file. The caller retires the files in the order in which it has got them.</summary>
    public JournalFile Seal()
    {
        (_previous, _current) = (_current!, null);
        _previous.Dispose();
        return _previous;
    }

    private void Write(JournalFile file, ReadOnlySpan<LogTail> tails)
    {
        _buffer ??= GC.AllocateUninitializedArray<byte>(IUncachedFile.BlockBytes + BufferBytes, pinned: true);
        int toBlock = (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(_buffer, 0) & (IUncachedFile.BlockBytes - 1));
        Span<byte> buffer = _buffer.AsSpan(toBlock, BufferBytes);
        int used = 0;
        foreach (ref readonly LogTail tail in tails)
        {
            Check.That(tail.Ticket.LastFile == file && tail.Length > 0);
            var entry = new JournalEntry(tail.Length, tail.Ticket.Id, tail.Ticket.Segment.BaseOffset, tail.Position, file.FlushedBytes);
            if (used + entry.Size + JournalFile.MaxPaddingBytes > buffer.Length)
            {
                file.Append(buffer, used);
                used = 0;
            }

            Span<byte> bytes = buffer.Slice(used + JournalEntry.HeaderSize, tail.Length);
            if (!Recent.TryCopy(tail, bytes) && !TryRead(tail, bytes)) continue;
            entry.Write(buffer[used..]);
            used += entry.Size;
        }

        if (used > 0) file.Append(buffer, used);
    }

    /// <summary>Returns false if the segment was truncated or deleted since. Its writer has then flushed what is left.</summary>
    private static bool TryRead(in LogTail tail, Span<byte> into)
    {
        try
        {
            using FileLease lease = tail.Ticket.Segment.Log.Acquire();
            if (lease.File.ReadAt(tail.Position, into) < into.Length) return false;

            // After a failed flush, the system may drop the pages, and a read returns what the disk had before.
            tail.Ticket.Segment.Log.ThrowIfFlushFailed();
            return true;
        }
        catch (DiskException failure) when (failure.Failure == DiskFailure.NotFound)
        {
            return false;
        }
    }
}
