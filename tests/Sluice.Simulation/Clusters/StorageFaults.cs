using Sluice.Base;
using Sluice.Protocol.Records;
using Sluice.Simulation.Faults;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks.Memory;

namespace Sluice.Simulation.Clusters;

/// <summary>Lets disks fail and run full, damages and removes the files of replicas, and replaces whole disks.</summary>
internal sealed class StorageFaults(ClusterWorld world, Prng random, LossGuard guard)
{
    private const int UncheckedBytes = 21; // the checksum of a batch begins behind them

    private static readonly DiskOperationKind[] Operations = Enum.GetValues<DiskOperationKind>();

    public IEnumerable<Action<SteppedMember>> Kinds => [BreakDisk, FillDisk, EvictPages, LoseFiles];

    /// <summary>No further operation fails.</summary>
    public void StopFailing()
    {
        foreach (DiskFaultPlan disk in world.Disks) disk.StopFailing();
    }

    /// <summary>Ends the nodes with a directory that is offline, and replaces a disk with damaged files.</summary>
    public void RepairAll()
    {
        foreach (SteppedMember member in world.Cluster.Members.Where(one => world.Disks[one.Id - 1].HasFailed)) member.Kill();
        if (world.Damaged is { } damaged) ReplaceDisk(damaged);
    }

    /// <summary>Some operations fail in one of the node's directories, or all of them until the node starts again.</summary>
    private void BreakDisk(SteppedMember one)
    {
        if (one.Process is null || !guard.MayEnd(one)) return;
        DiskFaultPlan disk = world.Disks[one.Id - 1];
        string path = Any(one.LogDirs);
        if (random.NextInt(2) == 0)
        {
            world.Trace.Add($"the disk of {path} on {one.Id} fails");
            world.Tally.Count(FaultKind.FailedDirectory);
            disk.FailAll(path);
            return;
        }
        DiskOperationKind kind = Any(Operations);
        world.Trace.Add($"{kind} will fail below {path} on {one.Id}");
        disk.Break(path, kind, 1 + random.NextInt(3));
    }

    private void FillDisk(SteppedMember one)
    {
        if (one.Process is null || !guard.MayEnd(one) || random.NextInt(2) == 0) return;
        string path = Any(one.LogDirs);
        world.Trace.Add($"the disk of {path} on {one.Id} is full");
        world.Tally.Count(FaultKind.FullDisk);
        world.Disks[one.Id - 1].Fill(path);
    }

    private void EvictPages(SteppedMember one) => world.Disks[one.Id - 1].Evict(one.Disk, isRunning: one.Process is not null);

    /// <summary>Ends a broker, and takes something from its disk. A controller can't get a new disk: it would forget its votes.</summary>
    public void LoseFiles(SteppedMember _)
    {
        SteppedMember one = world.Damaged ?? Any(world.Brokers.Length > 0 ? world.Brokers : world.Cluster.Members);
        if (one == world.Damaged)
        {
            if (random.NextInt(4) == 0) ReplaceDisk(one);
            return;
        }
        if (!guard.TryLoseFiles(one) || (random.NextInt(2) == 0 && !TryStop(one))) return;
        one.Kill();
        one.Disk.Faults = null;
        world.HasBadDisk = true;
        string[] folders = [.. one.LogDirs.SelectMany(directory => FindPaths(one, directory, static name => IsFolderOfTopic(name)))];
        int kind = random.NextInt(one.IsController ? 2 : 5);
        if (kind == 4) ReplaceDisk(one);
        else if (folders.Length > 0 && kind == 0) RemoveRecords(one, Any(folders));
        else if (folders.Length > 0 && kind == 1) DamageIndex(one, Any(folders));
        else if (folders.Length > 0) DamageBatch(one, Any(folders));
        one.Disk.Faults = world.Disks[one.Id - 1];
    }

    /// <summary>
    /// Stops a broker in order, so that the controller still trusts its replicas. Returns false if it may have the last copy of a record.
    /// </summary>
    private bool TryStop(SteppedMember one)
    {
        if (one.IsStopping) return false;
        world.Trace.Add($"{one.Id} stops");
        one.BeginStop();
        world.Cluster.RunUntil(() => one.HasEnded, maxMs: 1_000);
        world.CheckNodes();
        return one.HasStopped && world.NewestImage!.Topics.ByName.Values.SelectMany(static topic => topic.Partitions)
            .All(partition => partition.HasLeader && !partition.Isr.Contains(one.Id));
    }

    private void ReplaceDisk(SteppedMember one)
    {
        world.Trace.Add($"{one.Id} gets an empty disk");
        world.Tally.Count(FaultKind.EmptyDisk);
        one.Kill();
        one.ReplaceDisk();
        world.WithNewDisk.Add(one.Id);
        one.Disk.Faults = world.Disks[one.Id - 1];
        world.Damaged = null;
    }

    /// <summary>Removes a folder, or the last segment in it.</summary>
    private void RemoveRecords(SteppedMember one, string folder)
    {
        string? last = random.NextInt(2) == 0
            ? FindPaths(one, folder, static name => Path.GetExtension(name) == ".log").Max(StringComparer.Ordinal)
            : null;
        world.Trace.Add($"{one.Id} loses {last ?? folder}");
        world.Tally.Count(FaultKind.LostFile);
        if (last is null) one.Disk.DeleteDirectory(folder);
        else one.Disk.DeleteFile(last);
        one.Disk.SyncAll();
    }

    private void DamageIndex(SteppedMember one, string folder)
    {
        string[] files = FindPaths(one, folder, static name => Path.GetExtension(name) is ".index" or ".timeindex" or ".snapshot");
        if (files.Length == 0) return;
        string path = Any(files);
        long length = one.Disk.Find(path)!.Value.Length;
        if (length > 0 && random.NextInt(4) > 0)
        {
            FlipBit(one, path, random.NextInt((int)length));
            return;
        }
        world.Trace.Add($"{one.Id} loses {path}");
        world.Tally.Count(FaultKind.LostFile);
        one.Disk.DeleteFile(path);
    }

    /// <summary>Changes a bit that the checksum of a batch covers. Nobody can notice changes of the others, in Kafka neither.</summary>
    private void DamageBatch(SteppedMember one, string folder)
    {
        string[] files = FindPaths(one, folder, static name => Path.GetExtension(name) == ".log");
        if (files.Length == 0) return;
        string path = Any(files);
        byte[] bytes = AtomicFile.Read(one.Disk, path)!;
        List<(int Start, int Length)> batches = [];
        for (int at = 0; RecordBatchView.TryRead(bytes.AsSpan(at), out RecordBatchView batch); at += batch.Bytes.Length)
        {
            batches.Add((at + UncheckedBytes, batch.Bytes.Length - UncheckedBytes));
        }
        if (batches.Count == 0) return;
        (int start, int length) = Any(batches);
        FlipBit(one, path, start + random.NextInt(length));
        world.Damaged = one;
        world.EverDamaged.Add(one);
    }

    private void FlipBit(SteppedMember one, string path, long position)
    {
        int bit = random.NextInt(8);
        world.Trace.Add($"bit {bit} of byte {position} changes in {path} on {one.Id}");
        world.Tally.Count(FaultKind.ChangedBit);
        one.Disk.FlipBit(path, position, bit);
    }

    private static bool IsFolderOfTopic(string name) => name.StartsWith(ClusterPlan.Topic + "-", StringComparison.Ordinal)
        && !name.Contains('.', StringComparison.Ordinal);

    private static string[] FindPaths(SteppedMember one, string folder, Func<string, bool> isWanted) =>
        [.. one.Disk.List(folder).Where(entry => isWanted(entry.Name)).Select(entry => $"{folder}/{entry.Name}")];

    private T Any<T>(IReadOnlyList<T> items) => items[random.NextInt(items.Count)];
}
