using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Protocol.Records;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Damage;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Logs;
using Sluice.Storage.Remote;

namespace Sluice.Simulation.Clusters;

/// <summary>Compares the replicas of tiered partitions, and lets a partition lose all of them.</summary>
internal sealed class TieredReplicas(ClusterWorld world)
{
    /// <summary>
    /// All replicas of a partition lose their folders, which are recreated as the manual says. The partition must
    /// go on at the end of the store, with the same batches and no open transaction, although the store fails at first.
    /// </summary>
    public void LoseAll(Prng random, Action breakStore, Action healStore)
    {
        var name = new TopicPartition(ClusterPlan.Topic, 0);
        PartitionLog[] before = FindLogs(name);
        if (!before[0].Settings.IsTiered) return;
        long storedEnd = before.Max(static log => log.BeginsRemotely ? log.LocalStartOffset : 0);
        Dictionary<long, (int Epoch, uint Crc)> batches = [];
        Compare(before[0], broker: 0, batches);
        if (!world.Damage.HasBegun && world.Cluster.Log.Lines.FirstOrDefault(DamageLedger.IsAlarm) is { } alarm)
            throw new ViolationException("needless-repair", alarm);
        world.Damage.OnHarmed();
        Uuid topicId = world.NewestImage!.Topics.Find(name.Topic)!.Id;
        bool isStored = HasStoredSegment(name, topicId, logStart: before.Max(static log => log.LogStartOffset));
        foreach (SteppedMember member in world.Cluster.Members) member.Kill();
        foreach (SteppedMember broker in world.Brokers) Recreate(broker, name, topicId);
        breakStore();
        foreach (SteppedMember member in world.Cluster.Members) member.Start();
        world.Cluster.Scheduler.RunFor(random.NextInt(10_000), int.MaxValue);
        healStore();

        // If the store has no segment to go on from, the records are lost as in any other topic, and only the operator may give them up.
        if (!isStored && !world.Cluster.RunUntil(HasGoneOn, maxMs: 60_000)) AcceptLoss(name);
        if (!world.Cluster.RunUntil(HasGoneOn, maxMs: 120_000))
            throw new ViolationException("stuck", $"{name} does not go on from offset {storedEnd} of the store");
        world.CheckNodes();
        foreach (long offset in batches.Keys.Where(offset => offset >= storedEnd)) batches.Remove(offset);
        foreach (PartitionLog log in FindLogs(name)) Compare(log, broker: 0, batches);
        if (storedEnd > 0) world.Tally.Count(Counter.LostTieredPartitions);

        // A follower that asked for the lost records before its leader had reached the store repairs its gap at a later attempt.
        bool HasGoneOn() => world.AreServing && world.AreAllInSync && FindLogs(name) is [var first, ..] logs
            && Array.TrueForAll(logs, log => log.LastStableOffset == first.LogEndOffset && log.LogEndOffset >= storedEnd)
            && Array.TrueForAll(logs, static log => !log.NeedsRepair)
            && world.Brokers.Any(broker => broker.Broker!.View.Topics.Find(name.Topic)?[name.Partition]?.Leader is not null);
    }

    /// <summary>Reads the whole log. Each batch must be the one that other replicas have at its offset.</summary>
    public static void Compare(PartitionLog log, int broker, Dictionary<long, (int Epoch, uint Crc)> batches)
    {
        for (long offset = 0; (offset = Math.Max(offset, log.LogStartOffset)) < log.LogEndOffset;)
        {
            LogRead read = log.Read(offset, maxBytes: 1, wholeFirstBatch: true, long.MaxValue);
            if (read.RemoteOffset is { } remote)
            {
                log.Remote!.Load(remote);
                continue;
            }
            if (read.Region is null)
            {
                string offsets = $"from {log.LogStartOffset}, locally from {log.LocalStartOffset}, to {log.LogEndOffset}";
                throw new ViolationException("unreadable", $"{log.Partition} ({offsets}) has no batch at {offset}: {read.Error}");
            }
            using IFileLease file = read.Region.Value.File;
            byte[] bytes = new byte[read.Region.Value.Length];
            file.ReadAt(read.Region.Value.Position, bytes);
            RecordBatchHeader.TryRead(bytes, out RecordBatchHeader header);
            (int Epoch, uint) found = (header.PartitionLeaderEpoch, header.Crc);
            batches.TryAdd(header.BaseOffset, found);
            bool hasOtherEpoch = offset >= log.LogStartOffset && log.EpochAt(offset) != found.Epoch;
            if (header.BaseOffset > offset || batches[header.BaseOffset] != found || hasOtherEpoch)
            {
                string details = $"others have {batches[header.BaseOffset]}, and its epoch history says {log.EpochAt(offset)}";
                throw new ViolationException("different-replicas", $"{log.Path} on {broker} has {found} at {offset}; {details}");
            }
            offset = header.NextOffset;
        }
    }

    private static void Recreate(SteppedMember broker, TopicPartition name, Uuid topicId)
    {
        foreach (string folder in broker.LogDirs.Select(directory => $"{directory}/{name}").Where(broker.Disk.DirectoryExists))
        {
            broker.Disk.DeleteDirectory(folder);
            broker.Disk.CreateDirectory(folder);
            new PartitionMetadataFile(broker.Disk, $"{folder}/{PartitionMetadataFile.Name}").WriteUnsynced(topicId);
        }
    }

    /// <summary>A segment whose records were all deleted doesn't count, although its objects may still be there.</summary>
    private bool HasStoredSegment(TopicPartition name, Uuid topicId, long logStart)
    {
        string folder = $"/{name.Topic}-{topicId}-{name.Partition}/";
        return world.Cluster.Store.Objects.Keys.Any(key => key.Contains(folder, StringComparison.Ordinal)
            && SegmentName.Parse(Path.GetFileName(key), ObjectNames.Done)?.EndOffset > logStart);
    }

    private void AcceptLoss(TopicPartition name)
    {
        foreach (SteppedMember member in world.Brokers)
        {
            if (member.Broker?.View.Topics.Find(name.Topic)?[name.Partition] is { Log.NeedsRepair: true } replica)
                member.Broker.Repairs.AcceptLoss(replica);
        }
    }

    private PartitionLog[] FindLogs(TopicPartition name) =>
        [.. world.Brokers.Select(broker => broker.Broker?.View.Topics.Find(name.Topic)?[name.Partition]?.Log).OfType<PartitionLog>()];
}
