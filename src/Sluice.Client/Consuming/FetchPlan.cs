using Sluice.Metadata;

namespace Sluice.Consuming;

/// <summary>What a consumer has to ask for now. It is made under the lock of the <see cref="Assignment"/>.</summary>
internal sealed class FetchPlan(ClusterView view, TimeSpan now)
{
    private readonly HashSet<int> _stopped = []; // brokers

    /// <summary>Partitions whose committed offset is needed.</summary>
    public List<AssignedPartition> Committed { get; } = [];

    /// <summary>Partitions whose position the leader has to find, by leader.</summary>
    public Dictionary<int, List<AssignedPartition>> Positions { get; } = [];

    /// <summary>Fetches by broker.</summary>
    public Dictionary<int, List<PlannedFetch>> Fetches { get; } = [];

    /// <summary>What the application must know about topics that it can't read.</summary>
    public List<KafkaException> Failures { get; } = [];

    /// <summary>A leader is unknown.</summary>
    public bool NeedsMetadata { get; private set; }

    /// <summary>When to make another plan, if nothing happens before.</summary>
    public TimeSpan Next { get; private set; } = TimeSpan.MaxValue;

    public void WaitUntil(TimeSpan time) => Next = time < Next ? time : Next;

    /// <summary>Fetches nothing.</summary>
    public void StopFetches() => _stopped.UnionWith(view.Brokers.Keys);

    /// <summary>
    /// Fetches nothing from the broker of a partition that has enough records. A fetch for its other partitions could wait there while the
    /// application reads everything that is here.
    /// </summary>
    public void StopFetches(AssignedPartition partition)
    {
        if (FindLeader(partition) is { } leader) _stopped.Add(FindSource(partition, leader));
    }

    /// <summary>Adds what a partition needs next.</summary>
    public void Add(AssignedPartition partition)
    {
        if (partition.IsSeeking || partition.IsHeld || partition.HasFailed) return;
        if (partition.NotBefore > now)
        {
            WaitUntil(partition.NotBefore);
            return;
        }
        if (partition.NeedsCommitted)
        {
            Committed.Add(partition);
            return;
        }
        if (FindLeader(partition) is not { } leader)
        {
            NeedsMetadata = true;
            if (view.Topics.TryGetValue(partition.Id.Topic, out TopicView? topic) && IsUnusable(topic.Error))
                Failures.Add(ClientErrors.UnusableTopic(topic.Name, topic.Error));
            return;
        }
        if (IsOfDeletedTopic(partition))
        {
            if (!partition.IsTopicConfirmed) CorrectTopicId(partition);
            else if (partition.IsDone) StartAgain(partition);
            return;
        }
        if (partition.SoughtTimestamp is not null) Add(Positions, leader.LeaderId, partition);
        else if (!partition.IsPaused && (partition.IsDone || !partition.HasProblemAhead)) AddFetch(partition, leader);
    }

    private void AddFetch(AssignedPartition partition, PartitionView leader)
    {
        int broker = FindSource(partition, leader);
        if (_stopped.Contains(broker)) return;
        bool checksEpoch = partition.LastEpoch >= 0 && partition.CheckedBy != leader.LeaderEpoch;
        Add(Fetches, broker, new PlannedFetch(
            partition, partition.FetchOffset, leader.LeaderEpoch, checksEpoch ? partition.LastEpoch : -1));
    }

    /// <summary>Returns true if a topic was deleted and created again. The offsets of the old one mean nothing in the new one.</summary>
    private bool IsOfDeletedTopic(AssignedPartition partition)
    {
        Uuid current = view.Topics[partition.Id.Topic].Id;
        if (partition.TopicId.IsZero) partition.TopicId = current;
        return !current.IsZero && partition.TopicId != current;
    }

    /// <summary>The consumer has read nothing of the old topic. So the start that was asked for counts in the new one.</summary>
    private void CorrectTopicId(AssignedPartition partition)
    {
        partition.TopicId = view.Topics[partition.Id.Topic].Id;
        partition.Committed = -1;
        partition.Restart();
        Add(partition);
    }

    private void StartAgain(AssignedPartition partition)
    {
        partition.TopicId = Uuid.Zero;
        partition.Committed = -1;
        partition.Start(Offset.Stored);
        partition.IsOfNewTopic = true;
        Committed.Add(partition);
    }

    private static bool IsUnusable(ErrorCode error) => error != ErrorCode.None && !error.IsRetriable();

    /// <summary>The number of the partition can be anything, because it may come from a coordinator.</summary>
    private PartitionView? FindLeader(AssignedPartition partition) =>
        view.Topics.TryGetValue(partition.Id.Topic, out TopicView? topic)
        && partition.Id.Partition >= 0 && partition.Id.Partition < topic.Partitions.Count
        && view.Brokers.ContainsKey(topic.Partitions[partition.Id.Partition].LeaderId)
            ? topic.Partitions[partition.Id.Partition]
            : null;

    private int FindSource(AssignedPartition partition, PartitionView leader) =>
        partition.PreferredUntil > now && view.Brokers.ContainsKey(partition.PreferredReplica)
            ? partition.PreferredReplica
            : leader.LeaderId;

    private static void Add<T>(Dictionary<int, List<T>> lists, int broker, T item)
    {
        if (!lists.TryGetValue(broker, out List<T>? list)) lists[broker] = list = [];
        list.Add(item);
    }
}
