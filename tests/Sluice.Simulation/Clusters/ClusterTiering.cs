using Microsoft.Extensions.Logging;
using Sluice.Base;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Remote;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Lets the topics of a run use a store that fails in every way, and damages uploads. The usual clients check that they get each
/// acknowledged record. In the end, all replicas must show the same records, also after unclean elections, and the store has no orphans.
/// The objects of another cluster must stay. Each run ends with the loss of all replicas of a partition.
/// </summary>
internal sealed class ClusterTiering(ClusterWorld world)
{
    public const string Enable = "remote.storage.enable";

    /// <summary>Its author had the shortest metadata log, and its topic is unknown.</summary>
    private static readonly string OfOtherCluster =
        ObjectNames.FolderOf($"{SteppedNode.ClusterId}", new TopicPartition(ClusterPlan.Topic, 0), new Uuid(1, 1))
        + new StartMark(1, new ObjectAuthor(LeaderEpoch: 0, MetadataOffset: 0));

    private readonly Prng _random = world.Random.Stream("store");
    private readonly MemoryStore _store = world.Cluster.Store;
    private int _faultsOneIn;

    /// <summary>An object that should not be in the store, or null.</summary>
    public string? Orphan => _store.Objects.Keys.FirstOrDefault(IsOrphan);

    public static (string, string)[] DrawSettings(Prng random, bool hasRetention) =>
    [
        .. MemoryStore.Settings,
        ("remote.log.manager.task.interval.ms", $"{50 + random.NextInt(1000)}"),
        ("remote.log.manager.copier.thread.pool.size", "2"),
        ("remote.log.reader.threads", "2"),
        ("sluice.store.hold.ms", "5000"),
        ("follower.fetch.last.tiered.offset.enable", random.NextInt(3) == 0 ? "true" : "false"),
        random.NextInt(3) == 0
            ? ("log.local.retention.bytes", $"{random.NextInt(200)}")
            : ("log.local.retention.ms", $"{random.NextInt(hasRetention ? 100 : 3000)}"),
    ];

    /// <summary>Switches tiering on for all topics that can have it.</summary>
    public void Begin(SteppedClient admin)
    {
        MetadataImage image = world.NewestImage!;
        foreach (string topic in image.Topics.ByName.Keys.Where(static name => !TopicNames.IsInternal(name)))
        {
            if (image.Configs.Value(ConfigResource.Topic(topic), "cleanup.policy") == "compact") continue;
            if (admin.AlterTopic(topic, (Enable, "true")) is var error and not ErrorCode.None)
                throw new ViolationException("unexpected-answer", $"tiering for {topic} gets {error}");
        }
        _store.Objects[OfOtherCluster] = [1];
        _store.Interleave = world.Cluster.Scheduler.Interleave;
        _store.Faults = DrawFault;
        if (world.Trace.IsOn) world.Cluster.Log.Level = LogLevel.Information;
    }

    /// <summary>The store has good times, bad times and outages.</summary>
    public void Turn()
    {
        if (_random.NextInt(10) == 0) _faultsOneIn = _random.NextInt(3) == 0 ? 0 : 1 << _random.NextInt(5);
        if (_random.NextInt(20) == 0) _store.DeliverLate();
    }

    public void Heal()
    {
        _faultsOneIn = 0;
        _store.DeliverLate();
    }

    /// <summary>Reads all replicas from their log starts. They must be in sync.</summary>
    public void Check(IEnumerable<ClusterPartition> partitions)
    {
        if (_store.WasUsedUnderLock) throw new ViolationException("disk-under-lock", "the store was used under a lock");
        if (world.Cluster.Log.Lines.FirstOrDefault(IsUnexpectedFailure) is { } line) throw new ViolationException("error-logged", line);
        if (!_store.Objects.ContainsKey(OfOtherCluster))
            throw new ViolationException("lost-write", "another cluster's object was deleted");
        _store.Interleave = null;
        foreach (ClusterPartition partition in partitions)
        {
            Dictionary<long, (int Epoch, uint Crc)> batches = [];
            foreach (SteppedMember broker in world.Brokers)
            {
                if (broker.Broker!.View.Topics.Find(partition.Topic)?[partition.Index] is not { Log: { } log } replica) continue;
                if (log.BeginsRemotely) replica.Services.Tiering!.Open(replica); // as a fetch does, if the topic was restored just now
                if (!partition.Model.HasRetention && log.LogStartOffset > partition.Model.DeletedUpTo)
                    throw new ViolationException("lost-write", $"{log.Partition} on {broker.Id} begins at {log.LogStartOffset}");
                TieredReplicas.Compare(log, broker.Id, batches);
            }
        }
    }

    /// <summary>The last step of a run. The store fails at first.</summary>
    public void LoseAllReplicas() =>
        new TieredReplicas(world).LoseAll(_random, breakStore: () => _faultsOneIn = 1 + _random.NextInt(2), Heal);

    /// <summary>A node survives any failure of its work with the store, but logs the stack of one that is its own fault.</summary>
    private static bool IsUnexpectedFailure(string line) =>
        line.StartsWith("Tiered storage", StringComparison.Ordinal) && line.Contains("Exception", StringComparison.Ordinal);

    private StoreFault DrawFault(string method, string key)
    {
        StoreFault fault = _faultsOneIn > 0 && _random.NextInt(_faultsOneIn) == 0 ? (StoreFault)(1 + _random.NextInt(5)) : StoreFault.None;
        if (fault != StoreFault.None) world.Tally.Count(Counter.StoreFaults);
        if (method == nameof(MemoryStore.Read)) world.Tally.Count(Counter.StoreReads);
        if (method == nameof(MemoryStore.Write)) world.Tally.Count(Counter.StoreWrites);
        if (method is nameof(MemoryStore.Write) or nameof(MemoryStore.Delete)) world.Trace.Add($"store: {method} {key}: {fault}");
        return fault;
    }

    private bool IsOrphan(string key)
    {
        if (ClusterRelay.Owns(key) || key == OfOtherCluster) return false;
        string[] parts = key.Split('/');
        if (PresenceMark.Parse(parts[2]) is { } mark)
            return world.NewestImage!.Cluster.Broker(mark.BrokerId)?.IncarnationId != mark.IncarnationId;
        if (NeedsMark.Parse(parts[2]) is { } needs) return world.NewestImage!.Cluster.Broker(needs.BrokerId)?.Epoch != needs.BrokerEpoch;
        if (NeedsMark.ParseSince(parts[2]) is not null) return true;
        if (world.NewestImage!.Topics.Find(ObjectNames.ParseTopicId($"{parts[1]}/")!.Value) is not { } topic) return true;
        if ((SegmentName.Parse(parts[2], ObjectNames.Segment) ?? SegmentName.Parse(parts[2], ObjectNames.Done)) is not { } name)
            return false;
        int index = int.Parse(parts[1].Split('-')[^1], System.Globalization.CultureInfo.InvariantCulture);
        SteppedMember? leader = Array.Find(world.Brokers, one => one.Id == topic.Partitions[index].Leader);
        if (leader?.Broker?.View.Topics.Find(topic.Id)?[index]?.Log is not { } log) return true;
        string stem = key[..key.LastIndexOf('.')];
        bool isComplete = _store.Objects.ContainsKey(stem + ObjectNames.Done)
            && _store.Objects.GetValueOrDefault(stem + ObjectNames.Segment)?.Length == name.TotalBytes;

        // What an unclean election has cut off stays until the log has grown so far again.
        return name.EndOffset <= (isComplete ? log.LogStartOffset : log.LogEndOffset);
    }
}
