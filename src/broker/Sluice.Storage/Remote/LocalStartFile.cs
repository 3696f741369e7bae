using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Remote;

/// <summary>
/// The file <c>local-log-start</c>, which a replica has while some of its records are in the store. Without it, the replica would take the
/// records before its first segment for deleted. It is written before segments go, and a start deletes those that a crash has left. It has
/// one line of numbers:
/// <code>
/// CRC-32C of the rest | version = 0 | log start | base offset of the first segment | epoch and start offset of the epochs before that
/// </code>
/// The log start may be old. The checkpoint, the leader and the store's <see cref="StartMark"/> all move it on.
/// </summary>
internal sealed class LocalStartFile
{
    /// <summary>The name in the folder of the replica.</summary>
    public const string Name = "local-log-start";

    /// <summary>
    /// An empty file beside it. Apache Kafka would let the log begin with its first segment, and the other replicas would then empty the
    /// store. But it does not start if the name of a snapshot is not a number. This file also shows when the other one was lost.
    /// </summary>
    internal const string GuardName = "tiered-by-sluice-and-not-for-apache-kafka.snapshot";

    private readonly long _logStart;
    private readonly EpochEntry[] _epochs;

    internal LocalStartFile(long logStart, long localStart, ReadOnlySpan<EpochEntry> epochs) =>
        (_logStart, LocalStart, _epochs) = (logStart, localStart, Array.FindAll(epochs.ToArray(), one => one.StartOffset < localStart));

    internal long LocalStart { get; }

    /// <summary>Returns true if the folder of a replica has the file, or has lost it.</summary>
    public static bool BelongsTo(IReadOnlyList<DiskEntry> folder) => folder.Any(static entry => entry.Name is Name or GuardName);

    /// <summary>Reads the file of a log that is being opened, and deletes the segments before the local start.</summary>
    internal static LocalStartFile Recover(LogState state, IReadOnlyList<DiskEntry> listing)
    {
        IDisk disk = state.Directory.Disk;
        WriteGuard(disk, state.Path);

        // If the file is damaged or lost, it is still known that the log may begin earlier.
        LocalStartFile file = Parse(NumberLine.ReadFile(disk, $"{state.Path}/{Name}")) ?? new LocalStartFile(0, 0, []);
        DiskEntry[] old = [.. listing.Where(one => SegmentFiles.TryParseOffset(one.Name, out long offset) && offset < file.LocalStart)];
        if (!Array.Exists(old, IsLog)) return file;
        if (!listing.Except(old).Any(IsLog))
            disk.Open(SegmentFiles.Path(state.Path, file.LocalStart, SegmentFiles.Log), DiskOpenMode.CreateNew).Dispose();
        disk.SyncDirectory(state.Path);
        foreach (DiskEntry entry in old.Where(static one => !one.IsDirectory)) disk.DeleteFile($"{state.Path}/{entry.Name}");
        disk.SyncDirectory(state.Path);
        return file;

        static bool IsLog(DiskEntry entry) => SegmentFiles.TryParse(entry.Name, SegmentFiles.Log, out _);
    }

    /// <summary>
    /// For a log that is being opened without the file and its guard: writes both again if they were lost, and otherwise returns null.
    /// A clean shutdown leaves leader epochs that begin exactly at the log start. After a crash, they may be older than the last retention.
    /// </summary>
    internal static LocalStartFile? RecoverIfLost(LogState state, InventoryFile inventory, bool isClean)
    {
        if (!state.Settings.IsTiered || !isClean || inventory.StartOffset == 0) return null;
        EpochEntry[] epochs;
        try
        {
            epochs = [.. state.EpochFile.Read()];
        }
        catch (CheckpointFormatException)
        {
            return null;
        }

        bool areAsClosed = inventory.Closed?.EpochSum == InventoryFile.SumOf(epochs);
        if (!areAsClosed || epochs is not [var first, ..] || first.StartOffset >= inventory.StartOffset) return null;
        var file = new LocalStartFile(first.StartOffset, localStart: 0, []); // as if it were damaged, so that no segment is deleted
        file.Write(state.Directory.Disk, state.Path);
        return file;
    }

    /// <summary>
    /// Writer: writes or deletes the file, as the log needs it. The file must exist before any segment leaves the disk. Otherwise, the loss
    /// of the first one would move the log start, and its copy would be deleted.
    /// </summary>
    internal static void Update(LogState state)
    {
        bool hasCopies;
        using (state.Lock.EnterScope())
            hasCopies = state.Remote?.CopiedEnd is { } end ? end > state.LogStartOffset : state.LocalStartFile is not null;
        if (!state.BeginsRemotely && !(hasCopies && state.Settings.IsTiered))
        {
            Delete(state);
        }
        else if (state.LocalStartFile?.LocalStart != state.Segments[0].BaseOffset || IsMissing(Name) || IsMissing(GuardName))
        {
            LocalStartFile file = Write(state, state.Segments[0].BaseOffset, keepsLogStart: true);
            using (state.Lock.EnterScope()) state.LocalStartFile = file;
        }

        bool IsMissing(string name) => !state.Directory.Disk.FileExists($"{state.Path}/{name}");
    }

    /// <summary>Writer: durably writes the file for a log whose first segment will begin at <paramref name="localStart"/>.</summary>
    internal static LocalStartFile Write(LogState state, long localStart, bool keepsLogStart)
    {
        LocalStartFile file;
        using (state.Lock.EnterScope()) file = new(keepsLogStart ? state.LogStartOffset : localStart, localStart, state.Epochs.Entries);
        state.Directory.Disk.SyncDirectory(state.Path); // the file must not outlast the segment and the snapshot that it names
        file.Write(state.Directory.Disk, state.Path);
        try
        {
            // No batch on the disk will have these epochs, and without them no remote segment belongs to the log. So they need a copy.
            state.SaveEpochs();
        }
        catch (DiskException failure) when (failure.IsLackOfSpace)
        {
            // Retention must go on, because nothing else makes room. The next flush writes the checkpoint.
        }

        return file;
    }

    /// <summary>Writer: deletes the file durably, if the log has one.</summary>
    internal static void Delete(LogState state)
    {
        if (state.LocalStartFile is null) return;
        foreach (string name in (ReadOnlySpan<string>)[GuardName, Name])
        {
            state.Directory.Disk.DeleteFile($"{state.Path}/{name}");
            state.Directory.Disk.SyncDirectory(state.Path);
        }

        using (state.Lock.EnterScope()) state.LocalStartFile = null;
    }

    /// <summary>Lets a log that begins with its first segment begin earlier, but not before <paramref name="knownStart"/>.</summary>
    internal void Extend(LogState state, long knownStart, ReadOnlySpan<EpochEntry> checkpoint)
    {
        state.LocalStartFile = this;
        long start = Math.Max(_logStart, knownStart);
        if (start >= state.LogStartOffset) return;
        EpochEntry[] local = state.Epochs.Entries.ToArray();
        state.Epochs.Clear();
        foreach (EpochEntry entry in _epochs) state.Epochs.Assign(entry.Epoch, entry.StartOffset);

        // Only the checkpoint has the epochs of segments that were lost. The first of them may begin before the log does.
        foreach (EpochEntry entry in checkpoint)
        {
            if ((_epochs.Length == 0 || entry.StartOffset >= LocalStart) && entry.Epoch > state.Epochs.LatestEpoch)
                state.Epochs.Assign(entry.Epoch, entry.StartOffset);
        }

        state.Epochs.TruncateFromEnd(state.LogStartOffset);

        // The checkpoint may be from before the log began again, and then its last epoch is older than these.
        foreach (EpochEntry entry in local.Where(one => one.Epoch > state.Epochs.LatestEpoch))
            state.Epochs.Assign(entry.Epoch, entry.StartOffset);
        state.Epochs.TruncateFromStart(start);
        state.LogStartOffset = start;
    }

    internal void Write(IDisk disk, string folder)
    {
        long[] numbers = [0, _logStart, LocalStart, .. _epochs.SelectMany(static one => new[] { one.Epoch, one.StartOffset })];
        NumberLine.WriteFile(disk, $"{folder}/{Name}", NumberLine.PrependSum(NumberLine.Format(numbers)) + "\n");
        WriteGuard(disk, folder);
    }

    private static void WriteGuard(IDisk disk, string folder)
    {
        if (disk.FileExists($"{folder}/{GuardName}")) return;
        disk.Open($"{folder}/{GuardName}", DiskOpenMode.CreateNew).Dispose();
        disk.SyncDirectory(folder);
    }

    private static LocalStartFile? Parse(string text)
    {
        long[] numbers = NumberLine.ParseAfterSum(text.TrimEnd());
        if (numbers is not [0, >= 0 and var logStart, >= 0 and <= LogState.MaxOffset and var localStart, .. var epochs]) return null;
        return new LocalStartFile(logStart, localStart, [.. epochs.Chunk(2).Select(static pair => new EpochEntry((int)pair[0], pair[^1]))]);
    }
}
