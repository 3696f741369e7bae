using Sluice.Storage.Checkpoints;
using Sluice.Storage.Compaction;
using Sluice.Storage.Directories;
using Sluice.Storage.Disks;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Moves;

/// <summary>
/// The copy of a log that is being moved to another log directory (KIP-113). It grows in a folder with the ending <c>-future</c> while the
/// log is in use, and the log is not compacted meanwhile. This runs on a lane of its own, in short steps.
/// <para>The last step belongs to the log's writer. It copies the rest, gives the folder its final name, lets the log go on there, and
/// renames the old folder to <c>-delete</c>. If a crash comes between the two names, both folders have the same records, and the next start
/// may take either. The other lane must wait meanwhile.</para>
/// </summary>
internal sealed class FutureLog
{
    /// <summary>The most that the last step copies, because nobody can write to the log meanwhile.</summary>
    private const int MaxLastBytes = 8 << 20;

    private readonly LogState _state;
    private readonly long _firstBytes;
    private readonly List<SegmentCopy> _copies = []; // of the first segments of the log; all but the last one are complete
    private long _version;
    private long _leftBytes;

    /// <summary>Creates the folder. A power loss soon after may take it.</summary>
    internal FutureLog(LogState state, LogDirectory target)
    {
        _state = state;
        using (state.Lock.EnterScope()) _firstBytes = state.Segments.SizeBytes;
        Target = target;
        Uuid unique = LogDirectoryIdentity.NewDirectoryId(target.Random);
        Path = $"{target.Path}/{PartitionDirectoryName.For(state.Partition, PartitionDirectoryKind.Future, unique)}";
        target.Disk.CreateDirectory(Path);
        new PartitionMetadataFile(target.Disk, TopicIdPath).WriteUnsynced(state.TopicId);
    }

    /// <summary>The directory to which the log is being moved.</summary>
    public LogDirectory Target { get; }

    /// <summary>The folder of the copy.</summary>
    public string Path { get; }

    /// <summary>The size of the copy. Read it under the lock of the log.</summary>
    public long SizeBytes => _copies.Sum(static copy => (long)copy.CopiedBytes);

    /// <summary>Everything below this offset was copied. Read it under the lock of the log.</summary>
    public long EndOffset { get; private set; }

    /// <summary>The bytes that were copied so far, including those that the log has dropped since.</summary>
    public long CopiedBytes { get; private set; }

    /// <summary>True if the log seems to grow faster than it is copied, so that others should be moved first.</summary>
    public bool IsLate => CopiedBytes > MaxLastBytes + (2 * _firstBytes);

    /// <summary>The folder of the original, after <see cref="MoveStep.Done"/>.</summary>
    public PendingDeletion Original { get; private set; }

    /// <summary>Why the log could not be moved, after <see cref="MoveStep.Failed"/>.</summary>
    public string Problem { get; private set; } = "";

    private string TopicIdPath => $"{Path}/{PartitionMetadataFile.Name}";

    /// <summary>Copies the next piece, which has at most the size of the buffer. Waits for the disks.</summary>
    public MoveStep Advance(byte[] buffer)
    {
        if ((_state.Directory.OfflineReason ?? Target.OfflineReason) is { } reason) return Fail(reason);
        try
        {
            return CopyPiece(buffer, isLastStep: false) ? MoveStep.Continue : MoveStep.Replace;
        }
        catch (DiskException failure)
        {
            return OnFailure(failure);
        }
    }

    /// <summary>
    /// Writer: copies the rest and lets the log go on in its new place. Does nothing if so much was appended since the last step that
    /// others would have to wait for long.
    /// </summary>
    public MoveStep TryReplace(byte[] buffer)
    {
        if (_state.Directory.IsOffline || Target.IsOffline) return MoveStep.Continue;
        if (_state.Segments.SizeBytes - SizeBytes > MaxLastBytes) return MoveStep.Continue;
        try
        {
            bool isDamaged;
            using (_state.Lock.EnterScope()) isDamaged = _state.Damage.IsPending;
            if (isDamaged) return Fail("it is damaged; move it again when it is repaired");
            CopyRest(buffer);
            Replace();
            _state.Inventory.Rewrite();
            _state.Inventory.ListDurably();
            return MoveStep.Done;
        }
        catch (DiskException failure)
        {
            return OnFailure(failure);
        }
    }

    /// <summary>
    /// Ends the move, because the log is to stay where it is. Returns the folder of the copy, which can be deleted. Returns null if the
    /// copy is gone, or if a disk has failed: then the next start tries again.
    /// </summary>
    public PendingDeletion? Discard()
    {
        using (_state.Lock.EnterScope()) _state.Future = null;
        if (Target.IsOffline || _state.Directory.IsOffline) return null;
        try
        {
            // The next start takes a deleted folder with the id of its topic for one that has had the records.
            Target.Disk.DeleteFile(TopicIdPath);
            Target.Disk.SyncDirectory(Path);
            return new PendingDeletion(Target.RenameToDeleted(Path, _state.Partition), IsDirectory: true, DelayMs: 0);
        }
        catch (DiskException failure)
        {
            OnTargetFailed(failure);
            return null;
        }
    }

    /// <summary>
    /// Returns false if nothing is left to copy. Before the last step, some bytes of the last segment may be left, because it grows.
    /// </summary>
    private bool CopyPiece(byte[] buffer, bool isLastStep)
    {
        if (Next(out int size, out bool isSealed) is not { } copy) return true;
        bool isFinal = isSealed || isLastStep;
        if (size - copy.CopiedBytes > (isFinal ? 0 : buffer.Length))
        {
            if (Target.Disk.Space(Target.Path).UsableBytes < _leftBytes + DiskSpace.ReserveBeside(_leftBytes))
                throw new DiskException("copy to", Path, $"there is no room for another {_leftBytes} bytes", DiskFailure.Full);
            CopiedBytes += copy.CopyRecords(size, buffer);
            return true;
        }

        if (isFinal) copy.Finish(buffer);
        else copy.Flush(); // so that the last step need not wait for it
        return isSealed;
    }

    /// <summary>
    /// Returns the segment to copy next, and deletes the copies that are outdated. Returns null while a truncated log has no segment.
    /// </summary>
    private SegmentCopy? Next(out int size, out bool isSealed)
    {
        List<SegmentCopy> outdated;
        SegmentCopy? next = null;
        size = 0;
        isSealed = false;
        using (_state.Lock.EnterScope())
        {
            SegmentList segments = _state.Segments;
            outdated = TakeOutdated(segments);
            if (segments.Count > 0)
            {
                if (_copies is [] or [.., { IsComplete: true }])
                    _copies.Add(new SegmentCopy(segments[_copies.Count], _state.Path, Path, Target));
                next = _copies[^1];
                size = next.Source.SizeBytes;
                isSealed = _copies.Count < segments.Count;
                EndOffset = next.Source.BaseOffset;
            }

            _leftBytes = segments.SizeBytes - SizeBytes;
        }

        foreach (SegmentCopy copy in outdated) copy.Delete();
        return next;
    }

    /// <summary>
    /// Takes out the copies of segments that retention has deleted. These are all copies if the log was truncated, or if a round of
    /// compaction that had begun before the move has replaced a segment.
    /// </summary>
    private List<SegmentCopy> TakeOutdated(SegmentList segments)
    {
        int count = segments.Count == 0 ? -1 : _copies.FindIndex(copy => ReferenceEquals(copy.Source, segments[0]));
        bool isSame = count >= 0 && _version == _state.Version;
        for (int i = count; isSame && i < _copies.Count; i++) isSame = ReferenceEquals(_copies[i].Source, segments[i - count]);
        if (!isSame) count = _copies.Count;
        _version = _state.Version;
        List<SegmentCopy> outdated = _copies.GetRange(0, count);
        _copies.RemoveRange(0, count);
        return outdated;
    }

    /// <summary>Writer: copies everything that is left, and makes the copy durable.</summary>
    private void CopyRest(byte[] buffer)
    {
        JournalTicket.Revoke(_state, isDeleted: false);
        LogSegment active = _state.Segments.Active;
        active.MaxTimestamp(); // read from the disk now if need be, not under the lock
        using (_state.Lock.EnterScope()) active.End();
        active.SaveIndexes();
        bool isMore = true;
        while (isMore) isMore = CopyPiece(buffer, isLastStep: true);
        foreach (SegmentCopy copy in _copies) copy.CheckAborted();

        EpochEntry[] epochs;
        using (_state.Lock.EnterScope()) epochs = _state.Epochs.Entries.ToArray();
        using (IDiskFile topicId = Target.Disk.Open(TopicIdPath, DiskOpenMode.ReadWrite)) topicId.Flush();
        new LeaderEpochCheckpointFile(Target.Disk, $"{Path}/{LeaderEpochCheckpointFile.Name}").Write(epochs);
        _state.LocalStartFile?.Write(Target.Disk, Path);
        LeftoversFile.CopyTo(_state, Target.Disk, Path);
        Target.Disk.SyncDirectory(Path);
        FlushOldFolder();
    }

    /// <summary>
    /// Makes the topic id in the old folder durable. Until the controller knows the new directory, the old folder may be the only sign that
    /// the replica has records. Without it, an empty log would take their place if the new disk failed. An empty log needs this too,
    /// because it may get its first records right after the move. The names of its newest segments must be durable in any case.
    /// </summary>
    private void FlushOldFolder() => LogClose.FlushFolder(_state);

    /// <summary>
    /// Writer: gives the copy its final name, and lets the log go on there. If the old folder cannot be renamed, the log goes back: the
    /// next start may take either folder, so none of them may have more records.
    /// </summary>
    private void Replace()
    {
        (LogDirectory source, string original) = (_state.Directory, _state.Path);
        string folder = $"{Target.Path}/{_state.Partition}";
        Target.Disk.Rename(Path, folder);
        Target.Disk.SyncDirectory(Target.Path);
        LogSegment[] copies = [.. _copies.Select(copy => copy.Open(folder))];
        copies[^1].Activate();
        copies[^1].MaxTimestamp(); // read from the disk now if need be, because readers ask for it under the lock
        LogSegment[] unused = _state.SwitchTo(Target, folder, copies);
        try
        {
            string deleted = source.RenameToDeleted(original, _state.Partition);
            Original = new PendingDeletion(deleted, IsDirectory: true, _state.Settings.FileDeleteDelayMs);
            using (_state.Lock.EnterScope()) _state.Future = null;
        }
        catch (DiskException)
        {
            unused = _state.SwitchTo(source, original, unused);
            _version = _state.Version; // the log is what it was
            throw;
        }
        finally
        {
            foreach (LogSegment segment in unused) segment.Release();
        }
    }

    private MoveStep OnFailure(DiskException failure)
    {
        bool isOfTarget = $"{failure.Path}/".StartsWith($"{Target.Path}/", StringComparison.Ordinal);
        if (!isOfTarget && HasDropped(_copies[^1].Source)) return MoveStep.Continue;
        if (!isOfTarget) _state.OnFileFailed(failure);
        else if (failure.Failure != DiskFailure.Full) OnTargetFailed(failure);
        return Fail(failure.Message);
    }

    /// <summary>If somebody has deleted the unfinished copy, only the move fails: the disk is sound, and the original is intact.</summary>
    private void OnTargetFailed(DiskException failure)
    {
        bool isOfCopy = $"{failure.Path}/".StartsWith($"{Path}/", StringComparison.Ordinal);
        if (failure.Failure != DiskFailure.NotFound || !isOfCopy) Target.TakeOffline(failure);
    }

    /// <summary>True if the log has deleted, replaced or cut a segment while it was being copied.</summary>
    private bool HasDropped(LogSegment segment)
    {
        using var held = _state.Lock.EnterScope();
        int at = _state.Segments.FloorIndex(segment.BaseOffset);
        return at < 0 || !ReferenceEquals(_state.Segments[at], segment) || _version != _state.Version;
    }

    private MoveStep Fail(string problem)
    {
        Problem = problem;
        return MoveStep.Failed;
    }
}
