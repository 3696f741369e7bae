using Sluice.Storage.Disks;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;
using Sluice.Storage.Space;
using static Sluice.Storage.Recovery.RecoveryRules;

namespace Sluice.Storage.Recovery;

/// <summary>
/// Carries out the rules for the journal that a crash has left in a log directory, whatever the settings are now. It runs before anything
/// looks at the logs, and leaves them as if each had flushed its own file. May be repeated after a crash at any point.
/// <para>Bytes are written even if the segment seems to have them, because after a failed flush only the page cache may.</para>
/// </summary>
internal sealed class JournalReplay(LogDirectory directory)
{
    private const int MaxEntrySize = JournalEntry.HeaderSize + JournalEntry.MaxLength;

    private readonly Dictionary<ulong, List<Target>> _byTicket = []; // a folder that somebody has copied has the same ticket

    /// <summary>The bytes that were written to segments.</summary>
    public long ReplayedBytes { get; private set; }

    /// <summary>The files with entries that were flushed, and can't be read any more.</summary>
    public List<string> CorruptFiles { get; } = [];

    private IEnumerable<Target> Targets => _byTicket.Values.SelectMany(static targets => targets);

    /// <summary>Throws <see cref="DiskException"/>, and then leaves the journal for the next start.</summary>
    public void Run()
    {
        string[] paths = JournalFile.List(directory.Disk, directory.Path);
        if (paths.Length == 0) return;
        foreach (string folder in directory.ListPartitions().Select(static entry => entry.Path)) AddTickets(folder);
        CollectOldErrors();
        try
        {
            foreach (string path in paths) Replay(path);
            FlushSegments();
        }
        finally
        {
            foreach (Target target in Targets) target.Log?.Dispose();
        }

        foreach (string path in paths) directory.Disk.DeleteFile(path);
        directory.Disk.SyncDirectory(directory.Path);
    }

    private void AddTickets(string folder)
    {
        try
        {
            foreach (ulong ticket in JournalTicket.List(directory.Disk, folder))
            {
                _byTicket.TryAdd(ticket, []);
                _byTicket[ticket].Add(new Target(folder));
            }
        }
        catch (DiskException failure) when (failure.Failure == DiskFailure.Denied && !IsCheckpointed(folder))
        {
            // It belongs to another user. For a replica, the journal must wait until its permissions are repaired.
        }
    }

    private bool IsCheckpointed(string folder) =>
        directory.HighWatermarks.ReadOrEmpty(out _).Keys.Any(partition => folder == $"{directory.Path}/{partition}");

    /// <summary>
    /// Linux keeps a write error for each file until somebody flushes that file, also after its process has ended. Each would end one
    /// start. They can be dropped before anything is written: all that was acknowledged and not flushed is written again from the journal,
    /// and if the disk still fails, so does the flush after that.
    /// </summary>
    private void CollectOldErrors()
    {
        string[] folders = [.. Targets.Select(static target => target.Folder).Distinct()];
        directory.TryFlushAll(folders.Length); // It collects no errors, but leaves nothing to write for the single flushes.
        foreach (string folder in folders)
        {
            string? active = directory.Disk.ListBriefly(folder, static _ => false).Select(static file => file.Name)
                .Where(static name => SegmentFiles.TryParse(name, SegmentFiles.Log, out _)).Max(StringComparer.Ordinal);
            if (active is null) continue;
            try
            {
                using IDiskFile file = directory.Disk.Open($"{folder}/{active}", DiskOpenMode.ReadWrite);
                file.Flush();
            }
            catch (DiskException)
            {
                // This is the old error. Whoever needs the file next meets any that lasts.
            }
        }
    }

    private void Replay(string path)
    {
        using IDiskFile file = directory.Disk.Open(path, DiskOpenMode.Read);
        byte[] buffer = new byte[Math.Min(file.Length, 4 * MaxEntrySize)];
        Span<byte> rest = [];
        long? badFrom = null;
        for (long position = 0, length = file.Length; ;)
        {
            if (rest.Length < MaxEntrySize && position + rest.Length < length)
            {
                rest.CopyTo(buffer);
                rest = buffer.AsSpan(0, rest.Length + file.ReadAt(position + rest.Length, buffer.AsSpan(rest.Length)));
            }
            if (rest.Length < JournalEntry.HeaderSize) return;

            // After bad bytes, an entry may begin anywhere. A record can look like one, but its producer can't know a ticket.
            var entry = JournalEntry.Read(rest);
            bool isEntry = (badFrom is null || _byTicket.ContainsKey(entry.Ticket)) && entry.IsIntact(rest);
            if (isEntry) Apply(entry, rest[JournalEntry.HeaderSize..entry.Size]);
            else badFrom ??= position;
            if (isEntry && badFrom is not null) OnBadBytes(path, wereFlushed: entry.FlushedBytes > badFrom);

            int step = isEntry ? entry.Size : 1;
            position += step;
            rest = rest[step..];
        }
    }

    private void OnBadBytes(string path, bool wereFlushed)
    {
        RecoveryAction action = Decide(JournalRules, (wereFlushed ? Copy.Corrupt : Copy.Torn, Place.NoTicket));
        if (action == RecoveryAction.Warn && !CorruptFiles.Contains(path)) CorruptFiles.Add(path);
    }

    private void Apply(in JournalEntry entry, ReadOnlySpan<byte> bytes)
    {
        if (!_byTicket.TryGetValue(entry.Ticket, out List<Target>? targets)) Apply(entry, bytes, target: null);
        else foreach (Target target in targets) Apply(entry, bytes, target);
    }

    private void Apply(in JournalEntry entry, ReadOnlySpan<byte> bytes, Target? target)
    {
        if (Decide(JournalRules, (Copy.Intact, DescribePlace(entry, target))) != RecoveryAction.Rewrite) return;
        using FileLease lease = target!.Log!.Acquire();
        new RoomMakingFile(lease.File, directory.Space).WriteAt(entry.Position, bytes);
        target.Length = Math.Max(target.Length, (long)entry.Position + bytes.Length);
        ReplayedBytes += bytes.Length;
    }

    private Place DescribePlace(in JournalEntry entry, Target? target)
    {
        if (target is null) return Place.NoTicket;
        if (target.Log is null)
        {
            string name = SegmentFiles.Name(entry.BaseOffset, SegmentFiles.Log);
            if (!directory.Disk.FileExists($"{target.Folder}/{name}")) return Place.NoSegment;
            target.Log = directory.Files.Use($"{target.Folder}/{name}", directory);
            target.IsOnVolume = directory.Holds(directory.Disk.ListBriefly(target.Folder, other => other == name));
            using FileLease lease = target.Log.Acquire();
            target.Length = lease.File.Length;
        }

        return entry.Position <= target.Length ? Place.Reached : Place.AfterGap;
    }

    private void FlushSegments()
    {
        Target[] written = [.. Targets.Where(static target => target.Log is not null)];
        bool isVolumeFlushed = directory.TryFlushAll(written.Length);
        foreach (Target target in written)
        {
            if (!isVolumeFlushed || !target.IsOnVolume) target.Log!.Flush();
        }
    }

    /// <summary>A folder with a ticket, and from its first entry on, the log file of that ticket.</summary>
    private sealed class Target(string folder)
    {
        public string Folder => folder;

        public LeasedFile? Log { get; set; }

        public long Length { get; set; }

        public bool IsOnVolume { get; set; }
    }
}
