using System.Globalization;
using System.Text;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;

namespace Sluice.Storage.Compaction;

/// <summary>
/// Keeps the <see cref="Leftovers"/> of a log in its folder, so that a start need not read all compacted logs. The file is only a hint: if
/// it is missing, damaged or out of date, the log gets one more round. Apache Kafka ignores it. It has one line of numbers:
/// <code>
/// version = 0 | cleaner offset | horizon of tombstones | horizon of markers | delete.retention.ms | 1 if it awaits producers, or 0
/// </code>
/// </summary>
internal static class LeftoversFile
{
    public const string Name = "compaction-leftovers";

    /// <summary>Writer: returns what is known about the log. Only the first call reads the disk.</summary>
    public static Leftovers Find(LogState state)
    {
        Leftovers? known;
        using (state.Lock.EnterScope()) known = state.Leftovers;
        known ??= Read(state);
        using (state.Lock.EnterScope())
        {
            state.Leftovers ??= known;
            return state.Leftovers.CleanerOffset == state.CleanerOffset ? state.Leftovers : Leftovers.Unknown;
        }
    }

    /// <summary>A round begins, which may set horizons and never end. The folder is flushed before a segment is replaced.</summary>
    public static void Forget(LogState state)
    {
        using (state.Lock.EnterScope()) state.Leftovers = Leftovers.Unknown;
        state.Directory.Disk.DeleteFile(PathOf(state));
    }

    /// <summary>A round has ended.</summary>
    public static void Save(LogState state, Leftovers left)
    {
        using (state.Lock.EnterScope()) (state.CleanerOffset, state.Leftovers) = (left.CleanerOffset, left);
        string text = string.Create(
            CultureInfo.InvariantCulture,
            $"0 {left.CleanerOffset} {left.TombstonesMs} {left.MarkersMs} {left.RetentionMs} {(left.AwaitsProducers ? 1 : 0)}\n");
        try
        {
            AtomicFile.Write(state.Directory.Disk, PathOf(state), Encoding.ASCII.GetBytes(text));
        }
        catch (DiskException e) when (e.Failure == DiskFailure.Full)
        {
            // The log is compacted nevertheless.
        }
    }

    private static string PathOf(LogState state) => $"{state.Path}/{Name}";

    private static Leftovers Read(LogState state)
    {
        try
        {
            return Parse(AtomicFile.Read(state.Directory.Disk, PathOf(state), AtomicFile.MaxSmallBytes) ?? []);
        }
        catch (CheckpointFormatException)
        {
            return Leftovers.Unknown;
        }
    }

    private static Leftovers Parse(byte[] bytes)
    {
        string[] fields = Encoding.ASCII.GetString(bytes).TrimEnd().Split(' ', 7);
        return Array.ConvertAll(fields, static field => TextCheckpoint.TryNumber(field, out long number) ? number : -1)
            is [0, >= 0 and var offset, >= 0 and var tombstonesMs, >= 0 and var markersMs, >= 0 and var retentionMs, 0 or 1] numbers
            ? new Leftovers(offset, tombstonesMs, markersMs, retentionMs, AwaitsProducers: numbers[^1] == 1)
            : Leftovers.Unknown;
    }
}
