using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Writes new keys to a compacted topic, and deletes them later for good. Tombstones go so soon that a replica which is away misses them.
/// <see cref="LiveKeys"/> judges the result.
/// </summary>
internal sealed class KeyDeleter(ClusterWorld world, Prng random) : ClusterClient(world, "key-deleter")
{
    private const int MostLiveKeys = 30;

    private readonly List<int> _live = [];
    private int _written;
    private long _nextMs;

    public static TopicPartition Partition => new("keys", 0);

    public void CreateTopic(SteppedClient admin, short replicas) => admin.CreateTopic(
        Partition.Topic, partitions: 1, replicas, ("cleanup.policy", "compact"), ("min.cleanable.dirty.ratio", "0.01"),
        ("segment.ms", $"{100 + random.NextInt(500)}"), ("delete.retention.ms", $"{random.NextInt(500)}"));

    protected override void Act()
    {
        if (World.Cluster.NowMs < _nextMs) return;
        _nextMs = World.Cluster.NowMs + random.NextInt(200);
        if (AnyBroker().Broker?.View.Image.Topics.Find(Partition.Topic)?.Partition(0) is not { HasLeader: true } state) return;
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        for (int left = 1 + random.NextInt(3); left > 0; left--)
        {
            int index = random.NextInt(MostLiveKeys);
            bool deletes = index < _live.Count;
            byte[] key = BitConverter.GetBytes(deletes ? _live[index] : ++_written);
            if (deletes) _live.RemoveAt(index);
            else _live.Add(_written);
            builder.Append(World.Cluster.NowMs, key, deletes ? null : key);
        }
        ProduceRequest request = SteppedRequests.ProduceOf(Partition.Topic, Partition.Partition, builder.Build(), acks: 1);
        SteppedMember leader = World.Cluster.Members[state.Leader - 1];
        Ask<ProduceResponse>(leader, ApiKey.Produce, SteppedRequests.ProduceVersion, request, static _ => { });
    }
}
