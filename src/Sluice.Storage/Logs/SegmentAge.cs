using Sluice.Storage.Disks;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Logs;

/// <summary>Tells those who remove old records how old a segment is. Called by the log's writer.</summary>
internal static class SegmentAge
{
    /// <summary>
    /// Returns the largest timestamp of a segment. If that is <paramref name="limitMs"/> old, the batches must confirm it, so that a
    /// damaged time index costs no records. A negative limit is never reached.
    /// </summary>
    public static long LargestTimestampMs(LogState state, LogSegment segment, long nowMs, long limitMs)
    {
        long largestMs = segment.LargestTimestampMs();
        if (limitMs < 0 || nowMs - largestMs < limitMs) return largestMs;
        try
        {
            if (!segment.ConfirmLargestTimestamp()) state.WrongTimeIndexes.Add(segment.BaseOffset);
        }
        catch (DiskException e) when (e.Failure == DiskFailure.NotFound)
        {
            // Somebody has deleted the file, so there are no records to protect.
        }

        return segment.LargestTimestampMs();
    }
}
