using Sluice.Base.Buffers;

namespace Sluice.Storage.Segments;

/// <summary>An entry of a time index, and the position to which the offset index leads for it. Nothing up to there is newer.</summary>
internal readonly record struct IndexedPlace(long TimestampMs, long Offset, int Position)
{
    /// <summary>Returns the last one that is older than a timestamp.</summary>
    public static IndexedPlace Before(LogSegment segment, long timestampMs)
    {
        (long olderMs, long offset) = segment.Times.Lookup(timestampMs - 1);
        return new IndexedPlace(olderMs, offset, segment.Offsets.PositionFor(offset));
    }

    /// <summary>Returns true if the batch there has that timestamp. Indexes have no checksums, and may lead past a record.</summary>
    public bool IsRight(IFileSource file, int sizeBytes)
    {
        if (Position <= 0 || Position >= sizeBytes) return Position == 0;
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(file, Position, sizeBytes, buffer);
        while (scan.MoveNext())
        {
            if (scan.Current.LastOffset >= Offset) return scan.Current.MaxTimestampMs == TimestampMs;
        }

        return false;
    }
}
