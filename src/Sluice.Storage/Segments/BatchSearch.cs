using Sluice.Base.Buffers;

namespace Sluice.Storage.Segments;

/// <summary>Finds a batch of a segment by an offset. It begins at an index entry, and passes over damaged places that are known.</summary>
/// <param name="segment">The segment.</param>
/// <param name="file">Its log file.</param>
/// <param name="buffer">Memory for at least one header.</param>
internal readonly ref struct BatchSearch(LogSegment segment, IFileSource file, Span<byte> buffer)
{
    /// <summary>A search gives up after this many damaged places.</summary>
    private const int MaxDamagePassed = 1_000;

    private readonly Span<byte> _buffer = buffer;

    /// <inheritdoc cref="LogSegment.TryFind(IFileSource, long, out BatchEntry, out int)"/>
    public bool TryFind(long offset, out BatchEntry found, out int damagedAt)
    {
        int start = Math.Clamp(segment.Offsets.PositionFor(offset), 0, segment.SizeBytes);
        if (TryFindFrom(start, offset, out found, out damagedAt)) return true;
        if (start == 0 || damagedAt < 0) return false;

        // Old brokers indexed the first offset of a compressed batch, which its header does not have. From the entry before, it is found.
        // Otherwise the index points to a wrong place, or the segment is damaged, and only all batches can tell.
        start = Math.Max(0, segment.Offsets.PositionBefore(start));
        return TryFindFrom(start, offset, out found, out damagedAt)
            || (start > 0 && damagedAt >= 0 && TryFindFrom(0, offset, out found, out damagedAt));
    }

    private bool TryFindFrom(int start, long offset, out BatchEntry found, out int damagedAt)
    {
        found = default;
        damagedAt = -1;
        int position = start;
        for (int passed = 0; passed < MaxDamagePassed; passed++)
        {
            var scan = new BatchScan(file, position, segment.SizeBytes, _buffer);
            while (scan.MoveNext())
            {
                var batch = scan.Current;
                if (start > 0 && batch.Position == start && (batch.BaseOffset > offset || batch.BaseOffset < segment.BaseOffset))
                {
                    damagedAt = start;
                    return false;
                }

                if (damagedAt >= 0 && batch.BaseOffset > offset) return false; // the offset was in the damaged bytes
                damagedAt = -1;
                if (batch.LastOffset < offset) continue;
                found = batch;
                return true;
            }

            // No index entry points to the end of the segment, and from every whole batch the next ones lead there.
            if (scan.Position == segment.SizeBytes && (start == 0 || start < segment.SizeBytes)) return false;
            damagedAt = LeadsPastEntry(position, scan.Position) ?? scan.Position;
            if (!segment.Damage.TryPass(damagedAt, out position)) return false;
        }

        return false;
    }

    /// <summary>
    /// Returns the position of the first batch that reaches beyond an index entry behind it. Its length is damaged, although it led to
    /// another position at first.
    /// </summary>
    private int? LeadsPastEntry(int start, int end)
    {
        int entry = segment.Offsets.PositionBehind(start);
        var scan = new BatchScan(file, start, segment.SizeBytes, _buffer);
        while (entry >= 0 && scan.Position < end && scan.MoveNext())
        {
            if (scan.Position > entry) return scan.Current.Position;
            if (scan.Position == entry) entry = segment.Offsets.PositionBehind(entry);
        }

        return null;
    }
}
