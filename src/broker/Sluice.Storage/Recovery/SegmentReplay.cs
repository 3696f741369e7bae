using Sluice.Base;
using Sluice.Protocol.Records;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Epochs;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;
using Sluice.Storage.Space;
using static Sluice.Storage.Recovery.RecoveryRules;

namespace Sluice.Storage.Recovery;

/// <summary>
/// Replays the entries of one ticket. A roll, a copy of a directory, or a program that knows no journal can leave entries without a
/// revocation. So the segment must also look like the one that they were written for: <b>a replay changes no intact batch, and no segment
/// that has a successor.</b> The methods throw <see cref="DiskException"/>.
/// </summary>
/// <param name="directory">The log directory.</param>
/// <param name="address">The segment.</param>
/// <param name="entries">In the order of their positions.</param>
/// <param name="hasLostEntries">True if corruption in the journal explains a gap before the first entry.</param>
/// <param name="buffer">Has room for two entries. Others use it between the calls.</param>
internal sealed class SegmentReplay(
    LogDirectory directory, JournalAddress address, List<StoredEntry> entries, bool hasLostEntries, byte[] buffer) : IDisposable
{
    private readonly string _folder = $"{directory.Path}/{address.Folder}";
    private readonly string _name = SegmentFiles.Name(address.BaseOffset, SegmentFiles.Log);
    private readonly bool _isFolderNew = entries[0].Header.IsFolderNew && (entries[0].Header.Position == 0 || hasLostEntries);
    private LeasedFile? _log;
    private int _comparedBytes; // a border of batches, before which no entry contradicts the segment
    private bool _lacksTopicId;
    private bool _isOnVolume = true;

    public JournalAddress Address => address;

    /// <summary>The offset after the last entry that was written, or 0.</summary>
    public long EndOffset { get; private set; }

    public long ReplayedBytes { get; private set; }

    /// <summary>The entries whose folder is out of reach.</summary>
    public List<StoredEntry> Postponed { get; } = [];

    /// <summary>The files with entries that were flushed, and are corrupt now.</summary>
    public HashSet<JournalSource> CorruptFiles { get; } = [];

    private Span<byte> BufferOf(in StoredEntry entry) => buffer.AsSpan(0, entry.Header.Length);

    /// <summary>Looks at the folder and the segment, and changes nothing.</summary>
    /// <param name="wasFolderFlushed">True if the checkpoints know the folder. Then no power cut has taken it.</param>
    public Place FindPlace(bool wasFolderFlushed)
    {
        try
        {
            IReadOnlyList<DiskEntry> files = directory.Disk.DirectoryExists(_folder)
                ? directory.Disk.ListBriefly(_folder, name => name == _name)
                : [];
            _isOnVolume = files.Count == 0 || directory.Holds(files);
            Uuid? topicId = files.Count == 0 ? null : ReadTopicId();
            _lacksTopicId = topicId is null;
            if (topicId is { } id && IsOtherTopic(id)) return Place.Changed;
            if (files.Any(file => SegmentFiles.TryParse(file.Name, SegmentFiles.Log, out long offset) && offset > address.BaseOffset))
                return Place.Changed;
            if (files.Any(file => file.Name == _name && !file.IsBrokenLink)) return IsContradicted() ? Place.Changed : Place.Reached;

            bool isLinked = directory.Disk.Find(_folder) is { IsBrokenLink: true } or { IsDirectory: false }
                || files.Any(static file => file.IsBrokenLink);
            if (_isFolderNew && !wasFolderFlushed && !isLinked) return Place.Reached;
            return topicId is null || isLinked ? Place.OutOfReach : Place.Lost;
        }
        catch (DiskException failure) when (failure.Failure == DiskFailure.Denied)
        {
            return Place.OutOfReach;
        }
    }

    /// <summary>
    /// Linux keeps a write error for each file until somebody flushes that file, also after its process has ended. Each would end one
    /// start. They can be dropped before anything is written: all that was acknowledged and not flushed is written again from the journal,
    /// and if the disk still fails, so does the flush after that.
    /// </summary>
    public void CollectOldError()
    {
        try
        {
            using IDiskFile file = directory.Disk.Open($"{_folder}/{_name}", DiskOpenMode.ReadWrite);
            file.Flush();
        }
        catch (DiskException)
        {
            // This is the old error. Whoever needs the file next meets any that lasts.
        }
    }

    /// <summary>Carries out the rules for each entry. <see cref="Flush"/> must follow.</summary>
    /// <param name="place">What <see cref="FindPlace"/> has found, unless the ticket is revoked.</param>
    /// <param name="committedEnd">The checkpointed high watermark. Records below it were flushed.</param>
    public void Run(Place place, long committedEnd)
    {
        bool mustReachFirstEntry = place == Place.Reached && !hasLostEntries && !_isFolderNew;
        if (mustReachFirstEntry && IsBehindEnd(entries[0])) place = Place.Lost;
        foreach (StoredEntry entry in entries)
        {
            bool wasFlushed = entry.WasFlushed || entry.Header.EndOffset <= committedEnd
                || entries[^1].Header.Position > entry.Header.Position;

            // The last entry may have been acknowledged too, so one wrong bit must not let it pass for torn.
            Copy copy = entry.Read(BufferOf(entry)) ? Copy.Intact
                : wasFlushed ? Copy.Corrupt
                : Crc32C.TryCorrectOneBit(BufferOf(entry), entry.Header.Checksum) ? Copy.Intact
                : Copy.Torn;

            RecoveryAction action = Decide(JournalRules, (copy, place));
            if (action == RecoveryAction.Postpone) Postponed.Add(entry);
            if (action == RecoveryAction.Salvage) Salvage(entry);
            if (action is RecoveryAction.Rewrite or RecoveryAction.Salvage) Write(entry);
        }

        if (ReplayedBytes > 0) RestoreEpochs();
    }

    /// <summary>Makes what was written durable, unless a flush of the whole volume has done that.</summary>
    public void Flush(bool isVolumeFlushed)
    {
        if (ReplayedBytes == 0 || (isVolumeFlushed && _isOnVolume)) return;
        _log!.Flush();
        if (_isFolderNew && !address.TopicId.IsZero) TopicIdFile.FlushAgain();
        if (_isFolderNew || entries.Exists(static entry => entry.Header.Epoch != JournalEntry.NoEpoch))
            directory.Disk.SyncDirectory(_folder);
    }

    public void Dispose() => _log?.Dispose();

    private PartitionMetadataFile TopicIdFile => new(directory.Disk, $"{_folder}/{PartitionMetadataFile.Name}");

    private FileLease OpenSegment() => (_log ??= directory.Files.Use($"{_folder}/{_name}", directory)).Acquire();

    private Uuid? ReadTopicId()
    {
        try
        {
            return TopicIdFile.Read();
        }
        catch (CheckpointFormatException)
        {
            return null;
        }
    }

    /// <summary>The first format has no topic ids, and an id with a few wrong bits is corrupt.</summary>
    private bool IsOtherTopic(Uuid found) =>
        !address.TopicId.IsZero && found != address.TopicId && !TopicIdRepair.IsMisspelt(found, address.TopicId);

    private bool IsBehindEnd(in StoredEntry entry)
    {
        using FileLease segment = OpenSegment();
        return entry.Header.Position > segment.File.Length;
    }

    private bool IsContradicted()
    {
        using FileLease segment = OpenSegment();
        foreach (StoredEntry entry in entries)
        {
            Span<byte> copy = BufferOf(entry), found = buffer.AsSpan(JournalEntry.MaxLength, copy.Length);
            found = found[..segment.File.ReadAt(entry.Header.Position, found)];
            if (!found.ContainsAnyExcept((byte)0)) continue;
            bool isIntact = entry.Read(copy);

            // A power cut leaves the same bytes, zeros or garbage. Only for garbage must the segment be read from its first batch.
            if (isIntact && !found[copy.CommonPrefixLength(found)..].ContainsAnyExcept((byte)0)) continue;
            if (HasOtherBatch(segment, entry.Header.Position, copy, isIntact, found)) return true;
        }

        return false;
    }

    /// <summary>True if an intact batch of the segment crosses a border of the entry, or differs from an intact entry.</summary>
    private bool HasOtherBatch(FileLease segment, int position, ReadOnlySpan<byte> copy, bool isIntact, ReadOnlySpan<byte> found)
    {
        long length = Math.Min(segment.File.Length, int.MaxValue);
        var scan = new BatchScan(segment, _comparedBytes, length, stackalloc byte[BatchScan.BufferSize]);
        while (scan.MoveNext() && scan.Current.End <= position) _comparedBytes = scan.Position;

        using var batches = new BatchStream(segment, _comparedBytes, length, checkSums: true);
        while (batches.MoveNext() && batches.Current.Position < position + copy.Length)
        {
            (int from, int to) = (batches.Current.Position - position, batches.Current.End - position);
            if (from < 0 || to > copy.Length) return true;

            // No checksum covers the offset and the epoch of a batch, so a difference there may be corruption in the segment.
            int checkedFrom = from + RecordBatchHeader.LogOverhead + sizeof(int);
            if (isIntact && !copy[checkedFrom..to].SequenceEqual(found[checkedFrom..to])) return true;
        }

        return false;
    }

    /// <summary>Prefers the segment's own bytes to those of a corrupt entry, as far as they are intact batches.</summary>
    private void Salvage(in StoredEntry entry)
    {
        CorruptFiles.Add(entry.File);
        if (_log is null) return;
        using FileLease segment = OpenSegment();
        (int position, int intactEnd) = (entry.Header.Position, entry.Header.Position);
        long end = Math.Min(segment.File.Length, position + entry.Header.Length);
        using (var batches = new BatchStream(segment, position, end, checkSums: true))
        {
            while (batches.MoveNext()) intactEnd = batches.Current.End;
        }

        int read = segment.File.ReadAt(position, BufferOf(entry)[..(intactEnd - position)]);
        Check.That(read == intactEnd - position);
    }

    /// <summary>Writes even bytes that the segment seems to have, because after a failed flush only the page cache may.</summary>
    private void Write(in StoredEntry entry)
    {
        if (ReplayedBytes == 0 && _isFolderNew) WriteFolder();
        using FileLease segment = OpenSegment();
        new RoomMakingFile(segment.File, directory.Space).WriteAt(entry.Header.Position, BufferOf(entry));
        ReplayedBytes += entry.Header.Length;
        EndOffset = Math.Max(EndOffset, entry.Header.EndOffset);
    }

    /// <summary>The entries also stand in for the flush of the topic id, so an id that seems to be there is written again too.</summary>
    private void WriteFolder()
    {
        directory.Disk.CreateDirectory(_folder);
        if (!_lacksTopicId) TopicIdFile.WriteAgain();
        else if (!address.TopicId.IsZero) TopicIdFile.WriteUnsynced(address.TopicId);
        directory.Disk.Open($"{_folder}/{_name}", DiskOpenMode.OpenOrCreate).Dispose();
    }

    /// <summary>
    /// A recovery trusts the checkpoint of leader epochs for all that was flushed. Without a checkpoint, it takes them from the batches.
    /// </summary>
    private void RestoreEpochs()
    {
        JournalEntry[] withEpochs = [.. entries.Select(static entry => entry.Header)
            .Where(header => header.Epoch != JournalEntry.NoEpoch && header.EndOffset <= EndOffset)];
        if (withEpochs.Length == 0) return;
        var file = new LeaderEpochCheckpointFile(directory.Disk, $"{_folder}/{LeaderEpochCheckpointFile.Name}");
        var epochs = new LeaderEpochCache();
        try
        {
            epochs.Load([.. file.Read()]);
        }
        catch (CheckpointFormatException)
        {
            return;
        }

        foreach (JournalEntry header in withEpochs)
        {
            int known = epochs.EpochAt(header.EndOffset - 1);
            if (known < 0 || known == header.Epoch.Epoch) continue;
            epochs.TruncateFromEnd(header.Epoch.StartOffset);
            epochs.Assign(header.Epoch.Epoch, header.Epoch.StartOffset);
        }

        if (epochs.IsDirty) file.Write(epochs.Entries.ToArray());
    }
}
