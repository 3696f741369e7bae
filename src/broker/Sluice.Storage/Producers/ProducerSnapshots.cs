using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Producers;

/// <summary>
/// Writes and reads the snapshot files of a log. They are written when a segment ends, for a resume point, at a clean stop and after
/// recovery. They are not replaced atomically, because their checksum shows whether they are complete, and they are flushed together with
/// their segment. Used under the partition lock.
/// </summary>
internal static class ProducerSnapshots
{
    /// <summary>The largest snapshot that is read. It has about 11 million producers.</summary>
    private const int MaxBytes = 512 << 20;

    public static void Write(LogState state, long offset, ProducerStates producers)
    {
        using var file = state.Directory.Disk.Open(PathOf(state, offset), DiskOpenMode.OpenOrCreate);
        long length = ProducerSnapshot.Write(producers.Entries, (position, piece) => file.WriteAt(position, piece));
        if (file.Length != length) file.Truncate(length);
        state.DirectoryIsDirty = true;
    }

    /// <summary>Lets the next flush write a snapshot, even if the flush of an earlier process has failed.</summary>
    public static void WriteAgain(LogState state, long offset)
    {
        using IDiskFile file = state.Directory.Disk.Open(PathOf(state, offset), DiskOpenMode.ReadWrite);
        file.WriteAgain(0);
    }

    public static void WriteDurably(LogState state, long offset, byte[] bytes) =>
        AtomicFile.Write(state.Directory.Disk, PathOf(state, offset), bytes);

    /// <summary>Returns the bytes of a snapshot, or null if it is missing or damaged. Needs no lock.</summary>
    public static byte[]? ReadIfValid(LogState state, long offset) => IsValid(state, offset) ? Read(state, offset) : null;

    /// <summary>Returns false if a snapshot is missing or damaged. Needs no lock.</summary>
    public static bool IsValid(LogState state, long offset) => TryRead(state, offset, [], isUnwanted: static _ => true);

    /// <summary>Returns the offsets of all snapshots, ascending.</summary>
    public static List<long> List(LogState state)
    {
        var offsets = new List<long>();
        foreach (var entry in state.Directory.Disk.List(state.Path))
        {
            if (!entry.IsDirectory && SegmentFiles.TryParse(entry.Name, SegmentFiles.ProducerSnapshot,
                out long offset)) offsets.Add(offset);
        }

        return offsets;
    }

    public static void Delete(LogState state, long offset) =>
        state.Directory.Disk.DeleteFile(PathOf(state, offset));

    /// <summary>Returns true if a snapshot is small and has exactly these producers.</summary>
    public static bool Has(LogState state, long offset, ProducerStates producers)
    {
        if (producers.Entries.Count > ProducerSnapshot.EntriesPerPiece) return false;
        byte[] bytes = ProducerSnapshot.Write(producers.Entries);
        return bytes.AsSpan().SequenceEqual(Read(state, offset, bytes.Length));
    }

    public static void Rename(LogState state, long from, long to)
    {
        state.Directory.Disk.Rename(PathOf(state, from), PathOf(state, to));
        state.DirectoryIsDirty = true;
    }

    /// <summary>
    /// Loads the newest intact snapshot of <paramref name="offsets"/> up to <paramref name="endOffset"/>, and returns its offset. One below
    /// the segment with <paramref name="logStartOffset"/> is of no use, because the records that followed it are gone. Damaged ones are
    /// deleted. If there is none, there are no producers, and the result is <paramref name="logStartOffset"/>. The caller replays the
    /// batches from the returned offset on.
    /// </summary>
    public static long Load(LogState state, ProducerStates into, List<long> offsets, long logStartOffset, long endOffset)
    {
        int first = state.Segments.FloorIndex(logStartOffset);
        long lowest = first < 0 ? logStartOffset : state.Segments[first].BaseOffset;
        for (int i = offsets.Count - 1; i >= 0; i--)
        {
            if (offsets[i] > endOffset) continue;
            if (offsets[i] < lowest) break;
            if (TryLoad(state, into, offsets[i])) return offsets[i];
            Delete(state, offsets[i]);
            offsets.RemoveAt(i);
        }

        into.Clear();
        return logStartOffset;
    }

    /// <summary>Loads one snapshot. Returns false, and changes nothing, if it is missing or damaged.</summary>
    public static bool TryLoad(LogState state, ProducerStates into, long offset)
    {
        var entries = new List<ProducerEntry>();
        if (!TryRead(state, offset, entries)) return false;
        into.Load(entries);
        if (entries.Exists(static entry => entry.Data.CoordinatorEpoch >= 0)) into.Transactions.UnknownMarkersEnd = offset;
        return true;
    }

    /// <summary>Reads the header of a snapshot, which has the checksum of its content. Returns false if there is none.</summary>
    public static bool TryReadHeader(LogState state, long offset, Span<byte> header)
    {
        using IDiskFile? file = state.Directory.Disk.OpenIfExists(PathOf(state, offset));
        return file?.ReadAt(0, header) == header.Length;
    }

    /// <summary>Returns the producers that are in a transaction according to a snapshot, if there is one. Needs no lock.</summary>
    public static IEnumerable<long> ReadOpenTransactions(LogState state, long offset) =>
        ReadInTransaction(state, offset)?.Select(static entry => entry.ProducerId) ?? [];

    /// <summary>The same with their entries, or null if the snapshot is missing or damaged.</summary>
    public static List<ProducerEntry>? ReadInTransaction(LogState state, long offset)
    {
        var entries = new List<ProducerEntry>();
        try
        {
            return TryRead(state, offset, entries, isUnwanted: static entry => !entry.Data.InTransaction) ? entries : null;
        }
        catch (DiskException e) when (e.Failure == DiskFailure.NotFound)
        {
            return null; // Its segment has just been deleted.
        }
    }

    /// <summary>Returns the offset of the newest snapshot that can be read, or 0.</summary>
    public static long FindNewest(LogState state, List<long> offsets) =>
        offsets.FindLast(offset => offset <= LogState.MaxOffset && IsValid(state, offset));

    private static string PathOf(LogState state, long offset) =>
        SegmentFiles.Path(state.Path, offset, SegmentFiles.ProducerSnapshot);

    private static bool TryRead(LogState state, long offset, List<ProducerEntry> into, Predicate<ProducerEntry>? isUnwanted = null)
    {
        using IDiskFile? file = state.Directory.Disk.OpenIfExists(PathOf(state, offset));
        return file is { Length: <= MaxBytes } && ProducerSnapshot.TryRead(file, into, isUnwanted);
    }

    private static byte[]? Read(LogState state, long offset, int maxBytes = MaxBytes)
    {
        try
        {
            return AtomicFile.Read(state.Directory.Disk, PathOf(state, offset), maxBytes);
        }
        catch (CheckpointFormatException)
        {
            return null;
        }
    }
}
