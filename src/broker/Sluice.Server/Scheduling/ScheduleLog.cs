using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Coordination.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;
using Sluice.Replication.Isr;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Disks;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;

namespace Sluice.Server.Scheduling;

/// <summary>
/// Reads the log of a schedule topic's partition during one leadership. It waits for the disk, so no processor loop may use it.
/// Like a fetch, it never passes over corrupt batches, because a cancellation or the end of a delivery could be among them.
/// </summary>
internal sealed class ScheduleLog(Partition partition, PartitionLeader leadership, Lane lane)
{
    /// <summary>How much is replayed in one step, before other partitions get their turn.</summary>
    private const int ReplayBytes = 512 << 10;

    private const int ColdScratchBytes = 64 << 10;

    /// <summary>Gets the records of a batch, which are valid only during the call.</summary>
    public delegate void RecordsUse(in RecordBatchHeader batch, RecordReader records);

    public Partition Partition => partition;

    public PartitionLeader Leadership => leadership;

    /// <summary>Returns the log's offsets at one moment, or null if the leadership has ended.</summary>
    public ScheduleLogEnds? ReadEnds()
    {
        (PartitionLeader Leadership, ScheduleLogEnds? Ends) result = (leadership, null);
        partition.UseLogAsLeader(-1, ref result, static (log, leader, ref found) =>
        {
            if (!ReferenceEquals(leader, found.Leadership)) return;
            found.Ends = new ScheduleLogEnds
            {
                Start = log.LogStartOffset,
                Stable = log.LastStableOffset,
                Committed = log.HighWatermark,
                End = log.LogEndOffset,
                Flushed = log.RecoveryPoint,
            };
        });
        return result.Ends;
    }

    /// <summary>Applies the next batches to the state: the stable ones first, and then the notes up to the high watermark.</summary>
    public ErrorCode Replay(ScheduleState state, ScheduleTrimming trimming, in ScheduleLogEnds goal)
    {
        bool isStable = state.RecordsEnd < goal.Stable;
        (long from, long upper) = isStable ? (state.RecordsEnd, goal.Stable) : (state.NotesEnd, goal.Committed);
        List<AbortedTxn>? abortedList = isStable ? [] : null;
        using var bytes = new BoundedBuffer(int.MaxValue);
        using BoundedBuffer plain = CreatePlainBuffer();
        if (Read(from, upper, ReplayBytes, bytes, abortedList) is var error and not ErrorCode.None) return error;

        var aborted = new AbortedTransactions(abortedList?.ConvertAll(static one => (one.ProducerId, one.FirstOffset)) ?? []);
        ReadOnlySpan<byte> rest = bytes.Written;
        if (rest.IsEmpty) Skip(upper, 0);
        else if (!RecordBatchView.TryRead(rest, out _)) return ErrorCode.CorruptMessage;
        for (; RecordBatchView.TryRead(rest, out RecordBatchView batch); rest = rest[batch.Bytes.Length..])
        {
            if (!batch.ChecksumIsValid) return ErrorCode.CorruptMessage;
            bool isSkipped = isStable ? aborted.Skips(in batch) : batch.Header.IsTransactional || batch.Header.IsControl;
            if (isSkipped) Skip(batch.Header.NextOffset, batch.Bytes.Length);
            else if (batch.OpenRecords(plain, out RecordReader records) != CodecStatus.Ok) return ErrorCode.CorruptMessage;
            else if (isStable) state.ApplyStable(batch.Header, records);
            else state.ApplyUnstable(batch.Header, records);
            trimming.OnApplied();
        }

        return ErrorCode.None;

        void Skip(long endOffset, int size)
        {
            if (isStable) state.SkipStable(endOffset, size);
            else state.SkipUnstable(endOffset);
        }
    }

    /// <summary>Moves to the next record of a batch. Like the replay, it passes over records whose offsets belong to others.</summary>
    public static bool ReadNext(in RecordBatchHeader batch, ref RecordReader records, ref long nextOffset)
    {
        while (records.Read())
        {
            if (records.Offset < nextOffset || records.Offset > batch.LastOffset) continue;
            nextOffset = records.Offset + 1;
            return true;
        }

        return false;
    }

    /// <summary>Returns a reader of the same log for another lane.</summary>
    public ScheduleLog On(Lane other) => new(partition, leadership, other);

    /// <summary>Reads the next batches below an offset, also those of aborted transactions, and advances behind them.</summary>
    public ErrorCode Scan(ref long offset, long upper, RecordsUse use)
    {
        using var bytes = new BoundedBuffer(int.MaxValue);
        using BoundedBuffer plain = CreatePlainBuffer();
        if (Read(offset, upper, ReplayBytes, bytes, aborted: null) is var error and not ErrorCode.None) return error;

        ReadOnlySpan<byte> rest = bytes.Written;
        if (rest.IsEmpty) offset = upper;
        else if (!RecordBatchView.TryRead(rest, out _)) return ErrorCode.CorruptMessage;
        for (; RecordBatchView.TryRead(rest, out RecordBatchView batch); rest = rest[batch.Bytes.Length..])
        {
            if (!batch.ChecksumIsValid || batch.OpenRecords(plain, out RecordReader records) != CodecStatus.Ok)
                return ErrorCode.CorruptMessage;
            if (!batch.Header.IsControl) use(batch.Header, records);
            offset = batch.Header.NextOffset;
        }

        return ErrorCode.None;
    }

    /// <summary>Reads the batch that contains a committed offset.</summary>
    public ErrorCode ReadBatch(long offset, RecordsUse use)
    {
        using var bytes = new BoundedBuffer(int.MaxValue);
        using BoundedBuffer plain = CreatePlainBuffer();
        if (Read(offset, long.MaxValue, maxBytes: 1, bytes, aborted: null) is var error and not ErrorCode.None) return error;
        if (!RecordBatchView.TryRead(bytes.Written, out RecordBatchView batch) || !batch.ChecksumIsValid) return ErrorCode.CorruptMessage;
        if (batch.OpenRecords(plain, out RecordReader records) != CodecStatus.Ok) return ErrorCode.CorruptMessage;
        use(batch.Header, records);
        return ErrorCode.None;
    }

    /// <summary>Moves the log start. Followers adopt it, and retention deletes the segments below it.</summary>
    public void Trim(long startOffset)
    {
        (PartitionLeader Leadership, long Start) wanted = (leadership, startOffset);
        partition.UseLogAsLeader(-1, ref wanted, static (log, leader, ref trim) =>
        {
            if (ReferenceEquals(leader, trim.Leadership)) log.AdvanceLogStart(trim.Start);
        });
    }

    private BoundedBuffer CreatePlainBuffer() => new(partition.Directory?.MaxBatchBytes ?? 0);

    /// <summary>Returns the size of the first batches, up to one that doesn't begin where the batch before it ends.</summary>
    private static int MeasureAdjoining(ReadOnlySpan<byte> batches, long nextOffset)
    {
        int size = 0;
        while (RecordBatchView.TryRead(batches[size..], out RecordBatchView batch) && batch.Header.BaseOffset == nextOffset)
            (size, nextOffset) = (size + batch.Bytes.Length, batch.Header.NextOffset);
        return size;
    }

    /// <summary>
    /// Reads at least one whole batch, or nothing if there is none below <paramref name="upper"/>.
    /// <para>No checksum covers a batch's offset, and the log doesn't check what this process has just written. But a batch that has moved
    /// leaves a gap, and the log checks a segment when a read begins in a gap. So each read ends before a gap. The first batch may have
    /// moved onto the wanted offset, so the offsets on both sides of that batch are looked up.</para>
    /// </summary>
    private ErrorCode Read(long offset, long upper, int maxBytes, BoundedBuffer into, List<AbortedTxn>? aborted)
    {
        if (Fetch(offset, upper, maxBytes, into, aborted, copies: true) is var error and not ErrorCode.None) return error;
        if (!RecordBatchView.TryRead(into.Written, out RecordBatchView batch)) return ErrorCode.None;

        RecordBatchHeader first = batch.Header;
        into.Truncate(MeasureAdjoining(into.Written, first.BaseOffset));
        return LookUpNeighbours(first);
    }

    private ErrorCode LookUpNeighbours(in RecordBatchHeader batch)
    {
        if (ReadEnds() is not { } ends) return ErrorCode.NotLeaderOrFollower;
        using var scratch = new BoundedBuffer(int.MaxValue);
        foreach (long offset in (ReadOnlySpan<long>)[batch.BaseOffset - 1, batch.NextOffset])
        {
            if (offset < ends.Start || offset >= ends.Committed) continue;
            ErrorCode error = Fetch(offset, long.MaxValue, maxBytes: 1, scratch, aborted: null, copies: false);
            if (error != ErrorCode.None) return error;
        }

        return ErrorCode.None;
    }

    private ErrorCode Fetch(long offset, long upper, int maxBytes, BoundedBuffer into, List<AbortedTxn>? aborted, bool copies)
    {
        ColdBytes? loaded = null;
        try
        {
            while (true)
            {
                ErrorCode error = Locate(offset, upper, maxBytes, loaded, aborted, out LogRead read);
                if (read.Region is { } region)
                {
                    using IFileLease file = region.File;
                    return error == ErrorCode.None && copies ? Copy(region, into) : error;
                }

                if (error != ErrorCode.None || read.Cold is not { } cold) return error;
                loaded = cold;
                Check.That(into.TryReserve(ColdScratchBytes));
                cold.Read(into.Free, keeps: true);
                if (cold.WasRefused || cold.Attempt >= ColdBytes.MaxLoads) return ErrorCode.KafkaStorageError;
            }
        }
        catch (DiskException failure)
        {
            partition.Directory?.TakeOffline(failure);
            return ErrorCode.KafkaStorageError;
        }
        finally
        {
            loaded?.Release();
        }
    }

    private ErrorCode Locate(long offset, long upper, int maxBytes, ColdBytes? loaded, List<AbortedTxn>? aborted, out LogRead read)
    {
        (LogRead Read, ErrorCode Error) result = (default, ErrorCode.NotLeaderOrFollower);
        partition.UseLogAsLeader(-1, ref result, (log, leader, ref found) =>
        {
            if (!ReferenceEquals(leader, leadership)) return;
            found.Read = log.ReadCached(
                offset, maxBytes, wholeFirstBatch: true, Math.Min(upper, log.HighWatermark), lane.NowMs, loaded, isForRepair: false);
            bool lacksAborted = aborted is not null && found.Read.Region is not null && !log.TryCollectAborted(offset, found.Read, aborted);
            found.Error = lacksAborted || found.Read.RemoteOffset is not null ? ErrorCode.KafkaStorageError : found.Read.Error;

            // A read that ends at corruption can be empty. That must not be mistaken for offsets without records.
            if (found is { Error: ErrorCode.None, Read: { Region: null, Cold: null } } && log.Damage.Count > 0)
                found.Error = ErrorCode.CorruptMessage;
        });
        read = result.Read;
        return result.Error;
    }

    private static ErrorCode Copy(in FileRegion region, BoundedBuffer into)
    {
        Check.That(into.TryReserve(region.Length));
        while (into.Length < region.Length)
        {
            int count = region.File.ReadAt(region.Position + into.Length, into.Free[..(region.Length - into.Length)]);
            if (count <= 0) return ErrorCode.KafkaStorageError;
            into.Advance(count);
        }

        return ErrorCode.None;
    }
}
