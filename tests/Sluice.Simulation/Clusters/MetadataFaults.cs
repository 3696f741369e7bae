using Sluice.Base;
using Sluice.Protocol.Records;
using Sluice.Replication.Raft;
using Sluice.Server.Quorum;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Changes, shortens and deletes the files of the metadata, on nodes that run or not, as long as most voters stay sound. Call
/// <see cref="Observe"/> after each step, and change the voters only while <see cref="AreAllSound"/> is true.
/// </summary>
internal sealed class MetadataFaults(ClusterWorld world, Prng random)
{
    private readonly Dictionary<int, (bool IsSound, int Voters)> _seen = []; // when each node ran last

    /// <summary>A planted bug: the node does not notice that its log is gone, and votes.</summary>
    public bool HidesDamage { get; init; }

    /// <summary>True if no controller is damaged, or has yet to get the metadata.</summary>
    public bool AreAllSound => world.Cluster.ControllerIds.All(IsSound);

    /// <summary>Notes which nodes have repaired their metadata.</summary>
    public void Observe()
    {
        foreach (SteppedMember one in world.Cluster.Members)
        {
            if (one.Failure is not null || one.Metadata?.Node is not { } node) continue;
            bool isSound = !node.Recovery.IsUnderWay && node.Log.FlushedOffset > 0
                && !world.LivesWithDamagedMetadata.Contains((one.Id, one.Life));
            _seen[one.Id] = (isSound, Math.Min(node.Membership.Voters.Count, node.CommittedMembership.Voters.Count));
        }
    }

    /// <summary>Damages the node's metadata, unless too few sound voters would be left. No change of the voters may be under way.</summary>
    /// <param name="one">The node.</param>
    /// <param name="mayLoseDisk">True if the node may lose all of its files, also those of partitions.</param>
    public void Damage(SteppedMember one, bool mayLoseDisk)
    {
        if (one.HasEnded || !MayDamage(one)) return;
        int kind = random.NextInt(8);
        bool staysRunning = kind > 1 && !HidesDamage && one.Process is not null && random.NextInt(4) == 0;
        if (staysRunning) world.LivesWithDamagedMetadata.Add((one.Id, one.Life));
        else one.Kill();
        _seen.Remove(one.Id);
        world.HasBadDisk = true;
        one.Disk.Faults = null;
        (Action? interleave, one.Disk.Interleave) = (one.Disk.Interleave, null);
        MemoryDisk disk = one.Disk;
        string folder = $"{one.MetadataLogDir}/{MetadataLog.Partition}";
        string[] files = disk.DirectoryExists(folder) ? [.. disk.List(folder).Select(file => $"{folder}/{file.Name}")] : [];
        if (HidesDamage) RemoveWithoutTrace(one, files);
        else if (kind == 0 && mayLoseDisk) ReplaceDisk(one);
        else if (kind <= 1 && LeavesTrace(one)) Delete(one, folder);
        else if (files.Length > 0) DamageFile(one, ChooseFile(files));
        disk.SyncAll();
        disk.Interleave = interleave;
        one.Disk.Faults = world.Disks[one.Id - 1];
    }

    /// <summary>
    /// False for a controller of a dynamic quorum that has never run on its disk. Without its folder, it would look like one that joins.
    /// </summary>
    private bool LeavesTrace(SteppedMember one) =>
        !world.Cluster.IsDynamic || !one.IsController || one.Disk.FileExists($"{one.MetadataLogDir}/{VoterPromisesFile.Name}");

    private bool IsSound(int id) =>
        _seen.GetValueOrDefault(id).IsSound && !world.LivesWithDamagedMetadata.Contains((id, world.Cluster.Members[id - 1].Life));

    private bool MayDamage(SteppedMember one)
    {
        if (!one.IsController) return true;
        int[] others = [.. world.Cluster.ControllerIds.Where(id => id != one.Id)];
        if (!others.Any(IsSound)) return false;
        int voters = world.Cluster.ControllerIds.Where(IsSound).Min(id => _seen[id].Voters);
        return 1 + others.Count(id => !IsSound(id)) <= (voters - 1) / 2;
    }

    /// <summary>Half of the faults hit a segment, because the other files are many and matter less.</summary>
    private string ChooseFile(string[] files)
    {
        string[] segments = Array.FindAll(files, static path => Path.GetExtension(path) == ".log");
        string[] chosen = segments.Length > 0 && random.NextInt(2) == 0 ? segments : files;
        return chosen[random.NextInt(chosen.Length)];
    }

    private void DamageFile(SteppedMember one, string path)
    {
        byte[] bytes = AtomicFile.Read(one.Disk, path)!;
        List<int> starts = [0];
        while (RecordBatchView.TryRead(bytes.AsSpan(starts[^1]), out RecordBatchView batch)) starts.Add(starts[^1] + batch.Bytes.Length);
        int start = starts[random.NextInt(Math.Max(1, starts.Count - 1))];
        switch (bytes.Length == 0 ? 0 : random.NextInt(5))
        {
            case 0: Delete(one, path); break;
            case 1: Shorten(one, path, start); break;
            case 2: Shorten(one, path, random.NextInt(bytes.Length)); break;
            case 3: FlipBit(one, path, Math.Min(bytes.Length - 1, start + random.NextInt(17))); break; // no checksum covers these
            default: FlipBit(one, path, random.NextInt(bytes.Length)); break;
        }
    }

    private void Delete(SteppedMember one, string path)
    {
        world.Trace.Add($"{one.Id} loses {path}");
        world.Tally.Count(FaultKind.LostFile);
        if (one.Disk.FileExists(path)) one.Disk.DeleteFile(path);
        else one.Disk.DeleteDirectory(path);
    }

    private void Shorten(SteppedMember one, string path, int length)
    {
        world.Trace.Add($"{path} on {one.Id} is cut to {length} bytes");
        world.Tally.Count(FaultKind.LostFile);
        using IDiskFile file = one.Disk.Open(path, DiskOpenMode.ReadWrite);
        file.Truncate(length);
    }

    private void FlipBit(SteppedMember one, string path, int position)
    {
        int bit = random.NextInt(8);
        world.Trace.Add($"bit {bit} of byte {position} changes in {path} on {one.Id}");
        world.Tally.Count(FaultKind.ChangedBit);
        one.Disk.FlipBit(path, position, bit);
    }

    private void ReplaceDisk(SteppedMember one)
    {
        world.Trace.Add($"{one.Id} gets an empty disk");
        world.Tally.Count(FaultKind.EmptyDisk);
        one.ReplaceDisk();
        world.WithNewDisk.Add(one.Id);
    }

    private void RemoveWithoutTrace(SteppedMember one, string[] files)
    {
        Delete(one, $"{one.MetadataLogDir}/{VoterPromisesFile.Name}");
        foreach (string path in files.Where(static path => Path.GetFileName(path) != QuorumStateFile.FileName)) Delete(one, path);
    }
}
