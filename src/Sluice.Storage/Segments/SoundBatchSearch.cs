using System.Buffers;
using System.Buffers.Binary;
using Sluice.Base.Buffers;
using Sluice.Protocol.Records;
using Sluice.Storage.Epochs;

namespace Sluice.Storage.Segments;

/// <summary>
/// Finds the place in a segment where whole batches go on behind damaged bytes. The bytes of a damaged batch may contain something that
/// looks like a batch, because a record's value can be anything: so a place only counts if whole batches lead from there to the end of the
/// segment, or at least to an offset that the caller names, or if the first of them has the leader epoch that belongs to its offset.
/// </summary>
internal sealed class SoundBatchSearch(IFileSource file, long end)
{
    private const int WindowBytes = 256 << 10;
    private const int MaxBatchesRead = 1_000_000;

    /// <summary>This many batches in order take 12 MB, which is more than the value of any usual record.</summary>
    private const int EnoughBatches = 200_000;

    private const int BytesPerBatchRead = 1024;
    private const int MaxDamagedInRow = 16;
    private int _batchesRead;
    private long _chainBrokenAt;

    /// <summary>Batches must begin at this offset or behind it.</summary>
    public required long NextOffset { get; init; }

    /// <summary>Batches must end below this offset.</summary>
    public long OffsetLimit { get; init; } = long.MaxValue;

    /// <summary>Whole batches up to this offset are enough; what is behind may be damaged, too.</summary>
    public long EnoughOffset { get; init; } = long.MaxValue;

    /// <summary>The leader epochs of the log. Without them, damage behind the next whole batches hides these, too.</summary>
    public LeaderEpochCache? Epochs { get; init; }

    /// <summary>The position of the first whole batch behind <paramref name="damagedAt"/>, or −1 if there is none.</summary>
    public int Find(int damagedAt)
    {
        Span<byte> header = stackalloc byte[RecordBatchHeader.Size];
        int read = file.ReadAt(damagedAt, header);

        // Usually only the content of a batch is damaged, and its header still says where the next one is.
        bool hasHeader = read == header.Length;
        if (hasHeader && BatchScan.TryDecode(header, damagedAt, out BatchEntry damaged)
            && damaged.Size < end - damagedAt && IsContinued(in damaged) && IsSoundFrom(damaged.End)) return damaged.End;
        byte[] window = ArrayPool<byte>.Shared.Rent(WindowBytes);
        try
        {
            // If it is known where the damaged batch ends, nothing within it can be taken for a batch.
            int? batchEnd = hasHeader ? DamagedLength.FindEnd(file, header, damagedAt, end, window) : null;
            return FindIn(window, batchEnd ?? damagedAt + 1, hasHeader && batchEnd is null ? ClaimedEnd(header, damagedAt) : 0);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(window);
        }
    }

    /// <summary>True if there are only zeros from a position on: space that was allocated ahead and never written.</summary>
    public bool IsZeroFrom(long position)
    {
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        for (int read; position < end && (read = file.ReadAt(position, buffer)) > 0; position += read)
        {
            if (buffer[..read].ContainsAnyExcept((byte)0)) return false;
        }

        return true;
    }

    /// <summary>
    /// True if the offset of a batch is damaged, which its checksum does not show: the next batch continues at a lower one. If there is
    /// none, <paramref name="isLastBeyondLog"/> is the result.
    /// </summary>
    public bool IsMisplaced(in BatchEntry batch, bool isLastBeyondLog = false)
    {
        Span<byte> buffer = stackalloc byte[RecordBatchHeader.Size];
        var scan = new BatchScan(file, batch.End, end, buffer);
        return scan.MoveNext() ? scan.Current.BaseOffset >= NextOffset && scan.Current.BaseOffset <= batch.LastOffset : isLastBeyondLog;
    }

    /// <summary>The offset behind the last whole batch that follows <paramref name="position"/> without a break.</summary>
    public long EndOffsetFrom(int position)
    {
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(file, position, end, buffer);
        long next = NextOffset;
        while (scan.MoveNext() && scan.Current.BaseOffset >= next) next = scan.Current.LastOffset + 1;
        return next;
    }

    /// <summary>
    /// Follows the lengths of damaged batches, and returns where they end. Returns 0 unless they lead to a batch with a right checksum or
    /// to the end of the segment: a wrong length may well lead to bytes that look like a header.
    /// </summary>
    private int ClaimedEnd(ReadOnlySpan<byte> header, int position)
    {
        long claimed = (long)position + RecordBatchHeader.LogOverhead + BinaryPrimitives.ReadUInt32BigEndian(header[sizeof(long)..]);
        if (claimed >= end) return claimed == end ? (int)end : 0;
        Span<byte> buffer = stackalloc byte[RecordBatchHeader.Size];
        var scan = new BatchScan(file, (int)claimed, end, buffer);
        for (int i = 0; i < MaxDamagedInRow && scan.MoveNext(); i++)
        {
            if (HasItsChecksum(scan.Current.Position)) return scan.Current.Position;
        }

        return scan.Position == end ? (int)end : 0;
    }

    /// <summary>Tells batches that a damaged length has jumped over from a value: more bytes of its record follow a value.</summary>
    private bool LeadsTo(int position, int claimedEnd)
    {
        if (position < _chainBrokenAt) return false;
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(file, position, claimedEnd, buffer);
        int count = 0;
        while (scan.MoveNext()) count++;
        if (scan.Position == claimedEnd) return true;

        // A long chain must not be followed again from each of its batches. A short one may be a value that reaches over real batches.
        if (count > MaxDamagedInRow) _chainBrokenAt = scan.Position;
        return false;
    }

    private int FindIn(Span<byte> window, int position, int claimedEnd)
    {
        while (end - position >= BatchScan.LegacyHeaderSize)
        {
            int read = file.ReadAt(position, window[..(int)Math.Min(window.Length, end - position)]);
            int places = read - (position + read == end ? BatchScan.LegacyHeaderSize - 1 : RecordBatchHeader.Size);
            if (places <= 0) return -1;
            for (int i = 0; i < places; i++)
            {
                // A preallocated file is full of zeros.
                int zeros = window[i..read].IndexOfAnyExcept((byte)0);
                if (zeros < 0) break;
                i = Math.Max(i, i + zeros - RecordBatchHeader.Size);
                if (i >= places) break;
                if (window[i + 16] > RecordBatchHeader.CurrentMagic) continue;
                Span<byte> header = window[i..Math.Min(i + RecordBatchHeader.Size, read)];
                if (BatchScan.TryDecode(header, position + i, out BatchEntry entry)
                    && MayFollow(in entry) && (entry.Position >= claimedEnd || LeadsTo(entry.Position, claimedEnd))
                    && IsWorthReading(in entry) && IsSoundFrom(entry.Position)) return entry.Position;
                if (_batchesRead > MaxBatchesRead) return -1;
            }

            position += places;
        }

        return -1;
    }

    /// <summary>
    /// Returns false if the next offset is not where the header of a damaged batch says. Its length may be damaged, too, and there may be
    /// whole batches in between.
    /// </summary>
    private bool IsContinued(in BatchEntry damaged)
    {
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(file, damaged.End, end, buffer);
        return scan.MoveNext() && scan.Current.BaseOffset == damaged.LastOffset + 1;
    }

    /// <summary>
    /// Binary values often look like the header of a long batch. They must not use up the budget, because the search would then miss the
    /// intact batches. So after a quarter of it, a batch is read only if the segment ends with it, or another header follows.
    /// </summary>
    private bool IsWorthReading(in BatchEntry batch)
    {
        if (_batchesRead < MaxBatchesRead / 4 || batch.End == end) return true;
        _batchesRead++;
        Span<byte> buffer = stackalloc byte[RecordBatchHeader.Size];
        var scan = new BatchScan(file, batch.End, end, buffer);
        return scan.MoveNext() && scan.Current.BaseOffset > batch.LastOffset && MayFollow(scan.Current);
    }

    private bool MayFollow(in BatchEntry batch) =>
        batch.BaseOffset >= NextOffset && batch.BaseOffset - NextOffset <= int.MaxValue && batch.LastOffset < OffsetLimit
        && batch.End <= end;

    private bool IsSoundFrom(int position)
    {
        if (!HasItsChecksum(position)) return false;
        Span<byte> buffer = stackalloc byte[BatchScan.BufferSize];
        var scan = new BatchScan(file, position, end, buffer);
        long next = NextOffset;
        bool isInOrder = true;
        int count = 0;
        for (; count < EnoughBatches && next < EnoughOffset && isInOrder && scan.MoveNext(); count++)
        {
            isInOrder = scan.Current.BaseOffset >= next && scan.Current.LastOffset < OffsetLimit;
            next = scan.Current.LastOffset + 1;
            if (++_batchesRead > MaxBatchesRead) return false;
        }

        bool isEnough = isInOrder && (count == EnoughBatches || next >= EnoughOffset || scan.Position == end);
        return scan.Position > position && (isEnough || HasItsEpoch(position));
    }

    private bool HasItsEpoch(int position)
    {
        Span<byte> buffer = stackalloc byte[RecordBatchHeader.Size];
        var scan = new BatchScan(file, position, end, buffer);
        return Epochs is not null && scan.MoveNext() && scan.Current.BaseOffset >= NextOffset && scan.Current.LastOffset < OffsetLimit
            && scan.Current.LeaderEpoch == Epochs.EpochAt(scan.Current.BaseOffset) && !IsMisplaced(scan.Current);
    }

    private bool HasItsChecksum(int position)
    {
        Span<byte> buffer = stackalloc byte[RecordBatchHeader.Size];
        var scan = new BatchScan(file, position, end, buffer);
        if (!scan.MoveNext()) return false;
        _batchesRead += 1 + Math.Min(scan.Current.Size / BytesPerBatchRead, MaxBatchesRead / 4);
        using var first = new BatchStream(file, position, scan.Current.End, checkSums: true);
        return first.MoveNext();
    }
}
