using Sluice.Base.Buffers;
using Sluice.Storage.Disks;
using Sluice.Storage.Indexes;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Logs;

/// <summary>
/// A part of a segment that could not be read without waiting for the disk: it is not in the page cache, its file is not open, or its index
/// is not loaded. Or it is damaged, and nobody knows yet where whole batches go on. A lane that may wait reads it; then the first read is
/// tried again. Immutable, and keeps nothing open.
/// </summary>
public sealed class ColdBytes
{
    /// <summary>The least that is read at once, because the bytes behind are usually wanted next.</summary>
    private const int MinBytes = 256 << 10;

    private readonly LeasedFile _log;
    private readonly IndexEntries? _index;
    private readonly LogSegment? _damaged;
    private readonly (int Before, int Behind) _around;
    private readonly long _position;
    private readonly long _end;

    internal ColdBytes(LogDirectory directory, LogSegment segment, long position, int length, bool needsIndex)
    {
        Directory = directory;
        Length = length;
        _log = segment.Log;
        _index = needsIndex ? segment.Offsets.Entries : null;
        _position = position;
        _end = needsIndex ? position : Math.Min(segment.SizeBytes, position + Math.Max(length, MinBytes));
    }

    /// <summary>The damaged bytes at a position. Call it under the partition's lock.</summary>
    internal ColdBytes(LogDirectory directory, LogSegment segment, int damagedAt)
    {
        Directory = directory;
        _log = segment.Log;
        _damaged = segment;
        _position = damagedAt;
        _around = segment.Around(damagedAt);
    }

    /// <summary>The directory whose disk must be read.</summary>
    public LogDirectory Directory { get; }

    /// <summary>The number of bytes that were asked for, as far as it is known.</summary>
    public int Length { get; }

    /// <summary>
    /// Reads the bytes so that they are in the page cache. Waits for the disk: do not call it on a processor loop or under a lock. Does
    /// nothing if too many files are in use; the fetch then waits, or leaves the partition out, and its client tries again.
    /// </summary>
    public void Read(Span<byte> scratch)
    {
        try
        {
            _index?.Preload();
            using FileLease? file = _log.TryAcquireForResponse();
            if (file is null) return;
            if (_damaged is null) ReadThrough(file, _position, _end, scratch);
            else _damaged.Damage.Find(file, (int)_position, _around);
        }
        catch (OutOfMemoryException)
        {
            // The index was not loaded. The next read finds the same bytes missing, and tries it again.
        }
        catch (DiskException e)
        {
            Failed(Directory, e);
        }
    }

    /// <summary>Reads a region that is being sent, so that it is in the page cache.</summary>
    public static void Read(FileRegion region, Span<byte> scratch)
    {
        try
        {
            ReadThrough(region.File, region.Position, region.Position + region.Length, scratch);
        }
        catch (DiskException e)
        {
            Failed((region.File as FileLease)?.Directory, e);
        }
    }

    private static void ReadThrough(IFileSource file, long from, long to, Span<byte> scratch)
    {
        while (from < to)
        {
            int read = file.ReadAt(from, scratch[..(int)Math.Min(scratch.Length, to - from)]);
            if (read <= 0) return;
            from += read;
        }
    }

    /// <summary>A file that does not exist was deleted in the meantime; the next read notices that.</summary>
    private static void Failed(LogDirectory? directory, DiskException failure)
    {
        if (failure.Failure != DiskFailure.NotFound) directory?.TakeOffline(failure);
    }
}
