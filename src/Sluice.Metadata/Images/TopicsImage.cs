using System.Collections.Immutable;

namespace Sluice.Metadata.Images;

/// <summary>
/// All topics, found by name and by id. Immutable; both maps always hold the same topics. They are ordered trees: a change shares all
/// but a path, and enumeration order is the same in every process.
/// </summary>
public sealed record TopicsImage
{
    public static readonly TopicsImage Empty = new();

    public ImmutableSortedDictionary<string, TopicImage> ByName { get; private init; } = SortedMaps.Strings<TopicImage>();
    public ImmutableSortedDictionary<Uuid, TopicImage> ById { get; private init; } = ImmutableSortedDictionary<Uuid, TopicImage>.Empty;

    /// <summary>How many topics there are.</summary>
    public int Count => ByName.Count;

    /// <summary>How many partitions all topics have.</summary>
    public int PartitionCount { get; private init; }

    /// <summary>How many partitions with several replicas have no leader.</summary>
    internal int LeaderlessCount { get; private init; }

    internal NameCollisions Collisions { get; private init; } = NameCollisions.Empty;

    private ImmutableSortedDictionary<int, int> ReplicasByBroker { get; init; } = ImmutableSortedDictionary<int, int>.Empty;

    internal IEnumerable<int> BrokersWithReplicas => from broker in ReplicasByBroker where broker.Value > 0 select broker.Key;

    /// <summary>Returns how many replicas a broker has.</summary>
    public int CountReplicas(int brokerId) => ReplicasByBroker.GetValueOrDefault(brokerId);

    public TopicImage? Find(string name) => ByName.TryGetValue(name, out TopicImage? topic) ? topic : null;

    public TopicImage? Find(Uuid id) => ById.TryGetValue(id, out TopicImage? topic) ? topic : null;

    public PartitionImage? Partition(string topic, int partition) => Find(topic)?.Partition(partition);

    public PartitionImage? Partition(Uuid topicId, int partition) => Find(topicId)?.Partition(partition);

    /// <summary>The same topics after some were removed and some put.</summary>
    internal TopicsImage With(IEnumerable<TopicImage> removed, IEnumerable<TopicImage> put)
    {
        ImmutableSortedDictionary<string, TopicImage>.Builder names = ByName.ToBuilder();
        ImmutableSortedDictionary<Uuid, TopicImage>.Builder ids = ById.ToBuilder();
        ImmutableSortedDictionary<int, int>.Builder replicas = ReplicasByBroker.ToBuilder();
        int partitions = PartitionCount;
        int leaderless = LeaderlessCount;
        NameCollisions collisions = Collisions;
        foreach (TopicImage topic in removed)
        {
            partitions -= topic.Partitions.Length;
            Recount(topic, null, replicas, ref leaderless);
            collisions = collisions.Remove(topic.Name);
            names.Remove(topic.Name);
            ids.Remove(topic.Id);
        }
        foreach (TopicImage topic in put)
        {
            partitions += topic.Partitions.Length - (ids.GetValueOrDefault(topic.Id)?.Partitions.Length ?? 0);
            Recount(ids.GetValueOrDefault(topic.Id), topic, replicas, ref leaderless);
            if (!names.ContainsKey(topic.Name)) collisions = collisions.Add(topic.Name);
            names[topic.Name] = topic;
            ids[topic.Id] = topic;
        }
        return new TopicsImage
        {
            ByName = names.ToImmutable(),
            ById = ids.ToImmutable(),
            PartitionCount = partitions,
            LeaderlessCount = leaderless,
            Collisions = collisions,
            ReplicasByBroker = replicas.ToImmutable(),
        };
    }

    private static void Recount(
        TopicImage? before, TopicImage? after, ImmutableSortedDictionary<int, int>.Builder counts, ref int leaderless)
    {
        for (int i = 0; i < Math.Max(before?.Partitions.Length ?? 0, after?.Partitions.Length ?? 0); i++)
        {
            (PartitionImage? old, PartitionImage? current) = (before?.Partition(i), after?.Partition(i));
            if (ReferenceEquals(old, current)) continue;
            if (old is { HasLeader: false, Replicas.Length: > 1 }) leaderless--;
            if (current is { HasLeader: false, Replicas.Length: > 1 }) leaderless++;
            if (old?.Replicas == current?.Replicas) continue;
            foreach (int broker in old?.Replicas ?? []) counts[broker]--;
            foreach (int broker in current?.Replicas ?? []) counts[broker] = counts.GetValueOrDefault(broker) + 1;
        }
    }
}
