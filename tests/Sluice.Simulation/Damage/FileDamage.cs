using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol.Records;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Segments;

namespace Sluice.Simulation.Damage;

/// <summary>Flips bits in, shortens and deletes the files of running and stopped brokers, while each record keeps a good copy.</summary>
internal sealed class FileDamage(ClusterWorld world, Prng random, LossGuard guard, ProcessFaults processes)
{
    private const int UncheckedBytes = 21; // the checksum of a batch begins behind them

    /// <summary>The bytes of a batch's offset and epoch whose change leaves a plausible value.</summary>
    private static readonly int[] LowBytes = [5, 6, 7, 15];

    private DamageLedger Ledger => world.Damage;

    /// <summary>Harms some replicas of one partition, and may end their brokers before or afterwards.</summary>
    public void Strike()
    {
        if (!guard.AllowsDamage || world.NewestImage is not { } image) return;
        var topics = image.Topics.ByName.Values.Where(static one => one.Name != UncleanTopicClient.Topic).ToArray();
        if (topics.Length == 0) return;
        var topic = (random.NextInt(4) == 0 ? image.Topics.Find(ClusterPlan.Topic) : null) ?? Any(topics);
        var partition = new TopicPartition(topic.Name, random.NextInt(topic.Partitions.Length));
        int[] replicas = [.. topic.Partitions[partition.Partition].Replicas];
        for (int left = 1 + random.NextInt(3); left > 0; left--)
        {
            Ledger.Observe(world.Brokers, world.NewestImage ?? image);
            SteppedMember broker = world.Cluster.Members[Any(replicas) - 1];
            if (random.NextInt(4) == 0) Stop(broker);
            HarmReplica(broker, partition, [.. replicas.Where(id => id != broker.Id && !guard.HasLost(id))]);
            if (random.NextInt(6) == 0) processes.Restart(broker);
            else if (random.NextInt(2) == 0) processes.Start(broker);
        }
    }

    /// <summary>Returns false, and stops nobody, if this run has no damage.</summary>
    public bool TryStopFollower(TopicPartition partition)
    {
        if (!guard.AllowsDamage || Find(partition) is not { } state) return false;
        processes.Stop(world.Cluster.Members[Any(state.Replicas.Remove(state.Leader)) - 1]);
        return true;
    }

    /// <summary>
    /// Changes the offset or the epoch of a batch that a follower has yet to fetch. The leader trusts what it has just written, so only the
    /// follower can notice that. <see cref="Strike"/> hardly ever hits such a batch.
    /// </summary>
    public void StrikeAheadOfFollower(TopicPartition partition)
    {
        if (Find(partition) is not { HasLeader: true } state) return;
        Ledger.Observe(world.Brokers, world.NewestImage!);
        SteppedMember leader = world.Cluster.Members[state.Leader - 1];
        long copied = state.Replicas.Min(id => Ledger.CommittedOn(id, partition));
        int[] others = [.. state.Replicas.Where(id => id != leader.Id && !guard.HasLost(id))];
        WithFiles(leader, partition, files => HarmSegment(files, Harm.Flip, others, aimedFrom: copied));
    }

    private PartitionImage? Find(TopicPartition name) => world.NewestImage?.Topics.Find(name.Topic)?.Partition(name.Partition);

    private void Stop(SteppedMember broker)
    {
        processes.Stop(broker);
        world.Cluster.RunUntil(() => broker.HasEnded || broker.Process is null, maxMs: 1_000);
        processes.RemoveEnded();
    }

    private static void WithFiles(SteppedMember broker, TopicPartition partition, Action<ReplicaFiles> harm)
    {
        (var faults, Action? interleave) = (broker.Disk.Faults, broker.Disk.Interleave);
        (broker.Disk.Faults, broker.Disk.Interleave) = (null, null);
        if (broker.LogDirs.Where(path => broker.Disk.DirectoryExists($"{path}/{partition}")).ToArray() is [var directory])
            harm(new ReplicaFiles(broker, directory, partition));
        (broker.Disk.Faults, broker.Disk.Interleave) = (faults, interleave);
    }

    private void HarmReplica(SteppedMember broker, TopicPartition partition, int[] others)
    {
        for (int left = 1 + random.NextInt(3); left > 0; left--) WithFiles(broker, partition, files => HarmAnyFile(files, others));
    }

    private void HarmAnyFile(ReplicaFiles files, int[] others)
    {
        var harm = (Harm)Math.Max(0, random.NextInt(4) - 1);
        int kind = random.NextInt(22);
        if (kind < 11) HarmSegment(files, harm, others);
        else if (kind < 17) HarmSmallFile(files, harm, others);
        else if (kind < 19) HarmCheckpoint(files, harm);
        else if (kind < 21) HarmWithInventory(files, harm, others);
        else if (TryAdd(new SpoiltRange(files.Partition, files.Broker.Id, 0, SpoiltRange.Endless), others)) DeleteFolder(files);
    }

    private void HarmSegment(ReplicaFiles files, Harm harm, int[] others, long? aimedFrom = null)
    {
        SteppedMember broker = files.Broker;
        string? name = AnyFile(broker, files.Folder,
            file => SegmentFiles.TryParse(file.Name, SegmentFiles.Log, out long first) && first >= (aimedFrom ?? 0) && file.Length > 0);
        if (name is null || !SegmentFiles.TryParseOffset(name, out long baseOffset)) return;
        string path = $"{files.Folder}/{name}";
        byte[] bytes = AtomicFile.Read(broker.Disk, path)!;
        int position = random.NextInt(bytes.Length);
        PlacedBatch? batch = ReplicaFiles.FindBatch(bytes, baseOffset, position);
        int start = batch?.Position ?? position;
        if (batch is not null && aimedFrom is not null) position = start + Any(LowBytes);
        else if (batch is not null && random.NextInt(2) == 0) position = start + (harm == Harm.Flip ? random.NextInt(UncheckedBytes) : 0);
        if (files.FindRange(baseOffset, harm, batch: null) is not { } whole) return;
        bool isSound = !Ledger.HasSpoilt(broker.Id, files.Partition, whole.First, whole.End);
        if (!TryAdd(isSound ? files.FindRange(baseOffset, harm, batch)!.Value : whole, others)) return;
        Apply(broker, path, harm, position);
        if (harm == Harm.Delete && random.NextInt(2) == 0) DeleteSegment(files, baseOffset);
        if (broker.Process is null || harm == Harm.Delete) return;
        int end = Math.Min(bytes.Length, Math.Max(position + 1, start + RecordBatchHeader.Size));
        Ledger.OnChangedUnder(broker, harm == Harm.Flip ? AtomicFile.Read(broker.Disk, path)![start..end] : []);
    }

    private void HarmSmallFile(ReplicaFiles files, Harm harm, int[] others)
    {
        // Each kind is as likely as the others, however many segments there are.
        string[] kinds = [.. files.Broker.Disk.List(files.Folder).Where(IsLasting).Select(static file => KindOf(file.Name)).Distinct()];
        if (kinds.Length == 0 || Any(kinds) is var kind && kind == SegmentFiles.Log) return;
        string name = AnyFile(files.Broker, files.Folder, file => KindOf(file.Name) == kind)!;
        if (InventoryScope.Of(name) is not null && !Ledger.TryForget(files.Broker.Id)) return;
        var none = new SpoiltRange(files.Partition, files.Broker.Id, 0, 0);
        bool needsInventory = kind is LeaderEpochCheckpointFile.Name or SegmentFiles.TransactionIndex; // nothing else shows it wrong
        if (SegmentFiles.TryParse(name, SegmentFiles.TransactionIndex, out long baseOffset) && !files.IsAccountedFor(baseOffset)) return;
        if (needsInventory && !TryAdd(none, others)) return;
        if (name == PartitionMetadataFile.Name && !TryAdd(none with { End = SpoiltRange.Endless }, others)) return;
        ApplyAnywhere(files.Broker, $"{files.Folder}/{name}", harm);
        if (!SegmentFiles.TryParseOffset(name, out _)) RequireRestart(files.Broker);
    }

    /// <summary>Takes records or aborted transactions from a flushed segment, and harms the inventory, which would show that.</summary>
    private void HarmWithInventory(ReplicaFiles files, Harm harm, int[] others)
    {
        (SteppedMember broker, string inventory) = (files.Broker, $"{files.Folder}/{InventoryFile.Name}");
        string? name = AnyFile(broker, files.Folder, static file => KindOf(file.Name) is SegmentFiles.Log or SegmentFiles.TransactionIndex);
        if (name is null || !SegmentFiles.TryParseOffset(name, out long baseOffset) || !broker.Disk.FileExists(inventory)) return;
        if (files.FindCheckpointed(baseOffset) is not { } range || !Ledger.HaveCopies(range, others)) return;
        if (!Ledger.TryForget(broker.Id)) return;
        Ledger.Add(range);
        ApplyAnywhere(broker, inventory, harm);
        RequireRestart(broker);
        if (random.NextInt(2) == 0)
        {
            DeleteSegment(files, baseOffset);
            return;
        }

        ApplyAnywhere(broker, $"{files.Folder}/{name}", KindOf(name) == SegmentFiles.Log ? Harm.Shorten : (Harm)random.NextInt(3));
        if (broker.Process is not null) Ledger.OnChangedUnder(broker, []);
    }

    private void DeleteSegment(ReplicaFiles files, long baseOffset)
    {
        foreach (DiskEntry file in ((IDisk)files.Broker.Disk).List(files.Folder, SegmentFiles.Name(baseOffset, ".")).Where(IsLasting))
            Apply(files.Broker, $"{files.Folder}/{file.Name}", Harm.Delete, position: 0);
    }

    private void HarmCheckpoint(ReplicaFiles files, Harm harm)
    {
        if (AnyFile(files.Broker, files.Directory, static file => file.Name.Contains("-checkpoint", StringComparison.Ordinal)
            || file.Name == CleanShutdownFile.Name) is not { } name) return;
        bool concernsLogStarts = name == InventoryId.FileName
            || name.StartsWith(OffsetCheckpointFile.LogStartName, StringComparison.Ordinal);
        if (concernsLogStarts && !Ledger.TryHarmLogStarts(files.Broker.Id, isCheckpoint: name == OffsetCheckpointFile.LogStartName)) return;
        bool isHarmless = name is OffsetCheckpointFile.LogStartName or OffsetCheckpointFile.CleanerName;
        if (!isHarmless && !Ledger.TryForget(files.Broker.Id)) return;
        ApplyAnywhere(files.Broker, $"{files.Directory}/{name}", harm);
        RequireRestart(files.Broker);
    }

    private void DeleteFolder(ReplicaFiles files)
    {
        Note($"{files.Folder} is deleted", files.Broker, FaultKind.LostFile);
        files.Broker.Disk.DeleteDirectory(files.Folder);
        files.Broker.Disk.SyncDirectory(files.Directory);
        RequireRestart(files.Broker);
    }

    private bool TryAdd(SpoiltRange range, int[] others)
    {
        if ((range.End == SpoiltRange.Endless && !guard.MayLoseEnd(range.Broker)) || !Ledger.HaveCopies(range, others)) return false;
        Ledger.Add(range);
        return true;
    }

    private void RequireRestart(SteppedMember broker)
    {
        if (broker.Process is not null) Ledger.MustRestart.Add((broker, broker.Life));
    }

    private void ApplyAnywhere(SteppedMember broker, string path, Harm harm)
    {
        int length = (int)broker.Disk.Find(path)!.Value.Length;
        Apply(broker, path, length == 0 ? Harm.Delete : harm, random.NextInt(Math.Max(1, length)));
    }

    private void Apply(SteppedMember broker, string path, Harm harm, int position)
    {
        if (harm == Harm.Flip)
        {
            int bit = random.NextInt(random.NextInt(2) == 0 ? 3 : 8); // the low bits turn a digit into another one
            Note($"bit {bit} of byte {position} changes in {path}", broker, FaultKind.ChangedBit);
            broker.Disk.FlipBit(path, position, bit);
        }
        else if (harm == Harm.Shorten)
        {
            Note($"{path} is shortened to {position} bytes", broker, FaultKind.ShortenedFile);
            using IDiskFile file = broker.Disk.Open(path, DiskOpenMode.ReadWrite);
            file.Truncate(position);
            file.Flush();
        }
        else
        {
            Note($"{path} is deleted", broker, FaultKind.LostFile);
            broker.Disk.DeleteFile(path);
        }
    }

    private void Note(string what, SteppedMember broker, FaultKind kind)
    {
        world.Trace.Add($"damage on {broker.Id} ({(broker.Process is null ? "stopped" : "running")}): {what}");
        world.Tally.Count(kind);
        world.HasBadDisk = true;
        Ledger.OnHarmed();
    }

    /// <summary>False for the files that are being written or deleted.</summary>
    private static bool IsLasting(DiskEntry file) => Path.GetExtension(file.Name)
        is not (SegmentFiles.Cleaned or SegmentFiles.Swap or SegmentFiles.Deleted or AtomicFile.StageSuffix);

    private static string KindOf(string name) => SegmentFiles.TryParseOffset(name, out _) ? Path.GetExtension(name) : name;

    private string? AnyFile(SteppedMember broker, string folder, Func<DiskEntry, bool> isWanted) =>
        broker.Disk.List(folder).Where(file => !file.IsDirectory && isWanted(file)).ToArray() is [_, ..] files ? Any(files).Name : null;

    private T Any<T>(IReadOnlyList<T> items) => items[random.NextInt(items.Count)];
}
