using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Server.Replicas.DeletedTopics;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.DeletedTopics;
using Sluice.Storage.Directories;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;

namespace Sluice.Server.Replicas;

/// <summary>
/// Finds the replicas of this node in one log directory when the node starts. The folders of replicas that are known to be removed
/// are deleted. Others that belong to no replica get a new name that ends in <c>-stray</c>, and are never deleted.
/// <para>Replicas that must have records are reported as missing if these cannot be found. Otherwise an empty log would take their place.
/// </para>
/// </summary>
internal sealed class ReplicaFinder(
    ReplicaServices services, MetadataImage image, LogDirectory directory, StoredTopicIds ids, KeptFolders ofDeletedTopics)
{
    private readonly bool _isClean = directory.CleanShutdown.Exists;
    private readonly bool _isSameBoot = new BootFile(directory.Disk, directory.Path).IsCurrent();
    private readonly CheckpointReader _checkpoints = new(directory, services.Log);
    private readonly HashSet<TopicPartition> _kept = []; // replicas whose offsets the checkpoints keep
    private readonly HashSet<TopicPartition> _replaced = []; // the checkpoints may have the offsets of earlier topics with these names
    private readonly HashSet<TopicPartition> _moved = []; // replicas that were moved to another directory
    private readonly HashSet<TopicPartition> _setAside = []; // replicas whose folders an earlier start has renamed
    private readonly List<PartitionDirectoryEntry> _strays = [];

    /// <summary>True if the directory may have lost what was not flushed. Only a new directory has no checkpoints.</summary>
    public bool IsAfterPowerCut => !_isClean && !_isSameBoot && _checkpoints.HasRecoveryPoints;

    /// <summary>Replicas that had records but whose folders are gone or cannot be used.</summary>
    public List<MissingReplica> Missing { get; } = [];

    /// <summary>The folders of replicas that were being moved to this directory.</summary>
    public List<PartitionDirectoryEntry> Copies { get; } = [];

    /// <summary>The old folders of only replicas that were moved away. They are needed if the new ones are lost.</summary>
    public List<(TopicPartition Partition, string Path)> LeftBehind { get; } = [];

    /// <summary>Adds the logs of the replicas to the queue.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="replayed">The recovery points that the journal has shown.</param>
    public void Find(LogsToOpen queue, IReadOnlyDictionary<TopicPartition, long> replayed)
    {
        _checkpoints.RaiseRecoveryPoints(replayed);
        directory.CleanShutdown.Delete();
        foreach (PartitionDirectoryEntry entry in directory.ListPartitions(services.Log.FolderIgnored, ids.Has))
        {
            if (entry.Name.Partition.Topic == TopicNames.ClusterMetadata) continue;
            try
            {
                if (entry.Name.Kind == PartitionDirectoryKind.Current) Add(entry, queue);
                else if (entry.Name.Kind == PartitionDirectoryKind.Deleted) Delete(entry);
                else if (entry.Name.Kind == PartitionDirectoryKind.Future) AddCopy(entry);
                else if (HasOnlyReplica(entry)) _setAside.Add(PartitionOf(entry));
            }
            catch (DiskException failure) when (failure.Failure == DiskFailure.Denied && !IsKnownHere(entry))
            {
                services.Log.FolderIgnored(entry.Path);
            }
        }
        FindMissing();

        // In this order, because a later start could not tell that the offsets of a renamed folder are not those of the current topic.
        _checkpoints.KeepOnly(_kept);
        ofDeletedTopics.FreeNames();
        foreach (PartitionDirectoryEntry stray in _strays)
        {
            if (!WasRemoved(stray))
            {
                services.Log.StrayRenamed(stray.Path, directory.RenameToStray(stray.Path, stray.Name.Partition));
                continue;
            }
            services.Delete(new PendingDeletion(directory.RenameToDeleted(stray.Path, stray.Name.Partition), IsDirectory: true, 0));
            services.Log.RemovedFolderDeleted(stray.Path);
        }
    }

    /// <summary>A folder with a later epoch is from another time here, which metadata from a backup does not know.</summary>
    private bool WasRemoved(PartitionDirectoryEntry entry)
    {
        if (ReadTopicId(entry) is not { } id || services.Removed().FindLastEpoch(id, entry.Name.Partition.Partition) is not { } last)
            return false;
        try
        {
            var epochs = new LeaderEpochCheckpointFile(directory.Disk, $"{entry.Path}/{LeaderEpochCheckpointFile.Name}");
            return last == int.MaxValue || epochs.Read().TrueForAll(one => one.Epoch <= last);
        }
        catch (CheckpointFormatException)
        {
            return false;
        }
    }

    private void Add(PartitionDirectoryEntry entry, LogsToOpen queue)
    {
        // The log keeps the name, so all logs of a topic get the same string.
        TopicPartition partition = entry.Name.Partition;
        if (image.Topics.Find(partition.Topic) is { } topic) partition = partition with { Topic = topic.Name };
        Uuid? topicId = ids.Find(partition) ?? ReadTopicId(entry);
        if (topicId is { } read && IsMisspelt(partition, read)) topicId = null;
        topicId ??= RepairTopicId(entry);
        if (topicId is { } id && IsCurrent(partition, id) && BelongsHere(partition))
        {
            _kept.Add(partition);
            if (MayBeOutdated(partition))
            {
                // The folder is intact, so its checkpoints stay as they are. A higher watermark would stand for a lost record later.
                LogOpenState known = _checkpoints.GetState(partition, Uuid.Zero, _isClean) with { CleanerOffset = 0 };
                Missing.Add(new MissingReplica(partition, directory, known, NeedsRecovery: !_isClean));
                services.Log.OutdatedFolderIgnored(entry.Path);
            }
            else
            {
                queue.Add(partition, AddKeptState(entry, GetState(partition, id)));
            }
        }
        else if (topicId is { } deleted && ofDeletedTopics.IsWanted(deleted, partition.Partition))
        {
            _replaced.Add(partition);
            LogOpenState known = _checkpoints.GetState(partition, deleted, _isClean) with { IsSameBoot = _isSameBoot };
            ofDeletedTopics.Add(entry, known, _checkpoints.RecoveryPoints.ContainsKey(partition), _checkpoints.HasRecoveryPoints);
        }
        else if (topicId is null && IsEmpty(entry))
        {
            // The mount point of a volume that is not mounted yet is empty too, and the only copy of the records may be there.
            bool isAwaited = BelongsHere(partition) && HadRecords(partition)
                && !LogDirectoryChooser.OthersHaveRecords(image.Topics.Partition(partition.Topic, partition.Partition)!, services.NodeId);
            if (!isAwaited) DeleteEmpty(entry);
        }
        else if (topicId is null && BelongsHere(partition) && WasFlushed(partition))
        {
            _kept.Add(partition);
            AddMissing(partition, needsRecovery: !_isClean);
            services.Log.TopicIdUnreadable(entry.Path, partition.Topic, image.Topics.Find(partition.Topic)!.Id);
        }
        else
        {
            // A folder that is not in the checkpoint was never flushed. So if it has no topic id, the cause is a power loss.
            if (topicId is not null) _replaced.Add(partition);
            _strays.Add(entry);
        }
    }

    /// <summary>Returns true if the folder has been the log of a replica. Any other one may belong to another user.</summary>
    private bool IsKnownHere(PartitionDirectoryEntry entry) =>
        entry.Name is { Kind: PartitionDirectoryKind.Current, Partition: var partition }
        && (_checkpoints.HighWatermarks.ContainsKey(partition) || _checkpoints.RecoveryPoints.ContainsKey(partition));

    /// <summary>One of the two checkpoints may be lost, too.</summary>
    private bool WasFlushed(TopicPartition partition) =>
        _checkpoints.HighWatermarks.ContainsKey(partition) || _checkpoints.RecoveryPoints.GetValueOrDefault(partition) > 0;

    /// <summary>
    /// A recovery point counts only if the high watermarks are lost, because a move notes one in its target before the replica is there.
    /// </summary>
    private bool HadRecords(TopicPartition partition) => _checkpoints.HasHighWatermarks
        ? _checkpoints.HighWatermarks.GetValueOrDefault(partition) > 0
        : WasFlushed(partition) && OtherDirectoryOf(partition) is null && !Copies.Exists(copy => copy.Name.Partition == partition);

    private void DeleteEmpty(PartitionDirectoryEntry entry)
    {
        try
        {
            directory.Disk.DeleteDirectory(entry.Path);
        }
        catch (DiskException failure) when (failure.Failure is DiskFailure.Denied or DiskFailure.Exists)
        {
            _strays.Add(entry); // The files in it are those of somebody else.
        }
    }

    /// <summary>
    /// A folder that neither the metadata nor the checkpoints expect here was put here by somebody, and the marker of a clean stop says
    /// nothing about it. A move notes a recovery point first. A replica among several must not keep gaps, because it can copy the records.
    /// </summary>
    private LogOpenState GetState(TopicPartition partition, Uuid topicId)
    {
        PartitionImage state = image.Topics.Partition(partition.Topic, partition.Partition)!;
        bool isOnly = state.Replicas.Length == 1;
        bool isRestored = isOnly && OtherDirectoryOf(partition) is not null && !_checkpoints.RecoveryPoints.ContainsKey(partition);
        return _checkpoints.GetState(partition, topicId, _isClean && !isRestored) with
        {
            IsTopicIdStored = true,
            IsOnlyReplica = isOnly,
            HasOtherReplicas = !isOnly,
            IsRestored = isRestored,
            IsAssignedElsewhere = OtherDirectoryOf(partition) is { } other && other != ReplicaDirectories.Damaged,
            IsSameBoot = _isSameBoot,
            DistrustsGaps = !isOnly && _checkpoints.HasRecoveryPoints,
        };
    }

    /// <summary>The last run may have ended in a deletion or a restore, while the checkpoints did not know the replica.</summary>
    private LogOpenState AddKeptState(PartitionDirectoryEntry entry, LogOpenState known)
    {
        if (image.Topics.Find(known.TopicId)?.Restoration is null) return known;
        if (KeptLogFile.Read(directory.Disk, entry.Path) is not { } file) return known;
        if (file.IsSealed) (file with { IsSealed = false }).Write(directory.Disk, entry.Path);
        return file.Complete(known, _checkpoints.RecoveryPoints.ContainsKey(entry.Name.Partition));
    }

    /// <summary>Finds a move that the last run had begun. A power loss may have taken the topic id of its copy.</summary>
    private void AddCopy(PartitionDirectoryEntry entry)
    {
        TopicPartition partition = entry.Name.Partition;
        bool isCurrent = ReadTopicId(entry) is not { } id || IsCurrent(partition, id);
        if (isCurrent && BelongsHere(partition)) Copies.Add(entry);
        else _strays.Add(entry);
    }

    /// <summary>Continues a deletion that the last run had begun. A folder of the current topic was left behind by a move.</summary>
    private void Delete(PartitionDirectoryEntry entry)
    {
        if (KeptLog.ParseId(entry.Path) is { } keptId && ofDeletedTopics.IsWanted(keptId, entry.Name.Partition.Partition))
        {
            var known = new LogOpenState { TopicId = keptId, IsSameBoot = _isSameBoot };
            ofDeletedTopics.Add(entry, known, hasCheckpoint: false, areCheckpointsSound: false);
            return;
        }
        TopicPartition partition = PartitionOf(entry);
        if (HasOnlyReplica(entry))
        {
            _moved.Add(partition);
            LeftBehind.Add((partition, entry.Path));
            return;
        }
        if (ReadTopicId(entry) is { } id && !IsCurrent(partition, id)) _replaced.Add(partition);
        services.Delete(new PendingDeletion(entry.Path, IsDirectory: true, DelayMs: 0));
    }

    /// <summary>
    /// Finds replicas whose folders are gone. A replica is missing if it had committed records and the metadata still assigns it to this
    /// node, unless the records may have been those of an earlier topic with the same name, or it can copy them from its leader.
    /// </summary>
    private void FindMissing()
    {
        foreach (TopicPartition partition in _checkpoints.HighWatermarks.Keys.Union(_checkpoints.RecoveryPoints.Keys))
        {
            bool isOfEarlierTopic = _replaced.Contains(partition) && !_moved.Contains(partition);
            if (isOfEarlierTopic || _kept.Contains(partition) || !BelongsHere(partition) || !HadRecords(partition)) continue;
            PartitionImage state = image.Topics.Partition(partition.Topic, partition.Partition)!;
            if (LogDirectoryChooser.OthersHaveRecords(state, services.NodeId))
            {
                services.Log.ReplicaCopiedAgain(partition, directory.Path);
                continue;
            }
            _kept.Add(partition);

            // A link may lead to the folder again at a later start.
            bool isLinked = directory.Disk.Find($"{directory.Path}/{PartitionDirectoryName.For(partition)}") is not null;
            AddMissing(partition, needsRecovery: isLinked && !_isClean);
        }
        foreach (TopicPartition partition in _setAside.Concat(_moved))
        {
            if (_kept.Add(partition)) AddMissing(partition, needsRecovery: false);
        }
    }

    /// <summary>
    /// Returns true if a renamed folder is of the only replica of a current partition, which the checkpoints may not know. Either a move
    /// left the folder behind, or the metadata was older when the folder got its name, for example from a backup.
    /// </summary>
    private bool HasOnlyReplica(PartitionDirectoryEntry entry) =>
        ReadTopicId(entry) is { } id && image.Topics.Partition(id, entry.Name.Partition.Partition) is { Replicas: [var only] }
        && only == services.NodeId;

    /// <summary>The name of a renamed folder may have only the beginning of a long topic name, so the topic id counts.</summary>
    private TopicPartition PartitionOf(PartitionDirectoryEntry entry) =>
        ReadTopicId(entry) is { } id && image.Topics.Find(id) is { } topic
            ? new TopicPartition(topic.Name, entry.Name.Partition.Partition)
            : entry.Name.Partition;

    private void AddMissing(TopicPartition partition, bool needsRecovery)
    {
        LogOpenState state = _checkpoints.GetState(partition, Uuid.Zero, _isClean);

        // A later start takes a replica with a high watermark of 0 for one that never had records. The folder may come back from a backup
        // that was made before the last compaction.
        state = state with { HighWatermark = Math.Max(1, state.HighWatermark), CleanerOffset = 0 };
        Missing.Add(new MissingReplica(partition, directory, state, needsRecovery));
    }

    /// <summary>Returns null if the file with the topic id is missing or damaged.</summary>
    private Uuid? ReadTopicId(PartitionDirectoryEntry entry)
    {
        try
        {
            return new PartitionMetadataFile(directory.Disk, $"{entry.Path}/{PartitionMetadataFile.Name}").Read();
        }
        catch (CheckpointFormatException)
        {
            return null;
        }
    }

    /// <summary>Returns the id of the current topic, if the folder is known to be one of that.</summary>
    private Uuid? RepairTopicId(PartitionDirectoryEntry entry)
    {
        TopicImage? topic = image.Topics.Find(entry.Name.Partition.Topic);
        if (topic is null || !TopicIdRepair.TryRun(directory, entry.Path, topic.Id)) return null;

        // Before the first flush, a power loss can keep the inventory and take the topic id, which says nothing about the disk.
        if (_isClean || WasFlushed(entry.Name.Partition)) services.Log.TopicIdRepaired(entry.Path);
        return topic.Id;
    }

    private bool IsCurrent(TopicPartition partition, Uuid topicId) => image.Topics.Find(partition.Topic)?.Id == topicId;

    private bool IsMisspelt(TopicPartition partition, Uuid topicId) =>
        image.Topics.Find(partition.Topic)?.Id is { } current && TopicIdRepair.IsMisspelt(topicId, current);

    private bool BelongsHere(TopicPartition partition) =>
        image.Topics.Partition(partition.Topic, partition.Partition)?.Replicas.Contains(services.NodeId) == true;

    /// <summary>
    /// Returns true if the metadata assigns the replica to another directory, which may be offline. Then the records there may be newer.
    /// </summary>
    private bool MayBeOutdated(TopicPartition partition) =>
        OtherDirectoryOf(partition) is { } assigned
        && (services.Directories.FirstOrDefault(other => other.Id == assigned)?.IsOffline ?? !services.AreDirectoriesComplete);

    /// <summary>Returns the directory to which the metadata assigns the replica, or null if that is this one or none.</summary>
    private Uuid? OtherDirectoryOf(TopicPartition partition)
    {
        Uuid? assigned = image.Topics.Partition(partition.Topic, partition.Partition)?.DirectoryOf(services.NodeId);
        if (assigned == directory.Id || assigned == ReplicaDirectories.Unassigned || assigned == ReplicaDirectories.Migrating) return null;
        return assigned;
    }

    /// <summary>
    /// Returns true if a crash interrupted the creation of the replica, so that the folder never contained records. If its first offset is
    /// not 0, there were records, and the offset must not be lost.
    /// </summary>
    private bool IsEmpty(PartitionDirectoryEntry entry) =>
        directory.Disk.List(entry.Path).All(static file => !file.IsDirectory
            && ((file.Length == 0 && !(SegmentFiles.TryParseOffset(file.Name, out long offset) && offset > 0))
                || file.Name is PartitionMetadataFile.Name or PartitionMetadataFile.Name + ".tmp"
                    or "leader-epoch-checkpoint.tmp" or "leader-epoch-checkpoint.spare"));
}
