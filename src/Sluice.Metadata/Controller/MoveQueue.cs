using Sluice.Metadata.Balancing;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Messages;

namespace Sluice.Metadata.Controller;

/// <summary>Begins the controller's own moves as ordinary reassignments, a few for each broker at a time.</summary>
internal sealed class MoveQueue
{
    /// <summary>A broker sends or receives two large replicas at once, or twenty small ones.</summary>
    private const int Budget = 20;

    private const int LargeCost = 10;
    private const long LargeBytes = 4 << 20;

    /// <summary>Limits the time and the records of one turn on the metadata lane.</summary>
    private const int MaxLooks = 500;

    private readonly Dictionary<TopicPartition, int> _costs = [];
    private Queue<ReplicaMove> _waiting = [];

    /// <summary>The reassignments under way that no operator is known to have asked for.</summary>
    public IReadOnlyCollection<TopicPartition> Running => _costs.Keys;

    /// <summary>True if a move of the plan was left out, because its partition had changed.</summary>
    public bool HasSkipped { get; private set; }

    /// <summary>Returns the replicas that a partition has when its reassignment has ended.</summary>
    public static int[] TargetOf(PartitionImage partition) => [.. partition.Replicas.RemoveRange(partition.RemovingReplicas)];

    /// <summary>Takes over the reassignments of the last controller. The metadata doesn't say who has asked for them.</summary>
    public void Inherit(TopicsImage topics)
    {
        foreach (TopicImage topic in topics.ByName.Values)
        {
            for (int i = 0; i < topic.Partitions.Length; i++)
                if (topic.Partitions[i].IsReassigning) _costs[new(topic.Name, i)] = LargeCost;
        }
    }

    public void Disown(TopicPartition partition) => _costs.Remove(partition);

    /// <summary>Replaces the moves that have not begun.</summary>
    public void Reset(ReplicaMove[] moves) => (_waiting, HasSkipped) = (new(moves), false);

    /// <summary>Returns the records that begin more moves, or null if none waits and none is being copied.</summary>
    public IReadOnlyList<MetadataRecord>? Advance(ControllerView view)
    {
        Dictionary<int, int> spent = CountSpent(view.Image);
        if (_waiting.Count == 0) return spent.Count == 0 ? null : [];
        var request = new AlterPartitionReassignmentsRequest { AllowReplicationFactorChange = true, Topics = [] };
        for (int left = Math.Min(_waiting.Count, MaxLooks); left > 0; left--)
        {
            ReplicaMove move = _waiting.Dequeue();
            (string topic, int index) = move.Partition;
            if (view.Image.Topics.Partition(topic, index) is not { } partition) continue;
            if (!partition.HasLeader || !TargetOf(partition).SequenceEqual(move.From.Replicas)) HasSkipped = true;
            else if (!TrySpend(move, partition.Leader, spent)) _waiting.Enqueue(move);
            else request.Topics.Add(new() { Name = topic, Partitions = [new() { PartitionIndex = index, Replicas = [.. move.To] }] });
        }
        return Reassignments.Alter(view, request).Records;
    }

    private static void Spend(IEnumerable<int> brokers, int cost, Dictionary<int, int> spent)
    {
        foreach (int broker in brokers) spent[broker] = spent.GetValueOrDefault(broker) + cost;
    }

    private bool TrySpend(ReplicaMove move, int leader, Dictionary<int, int> spent)
    {
        if (move.Added.Length == 0) return true;
        int cost = move.From.Bytes < LargeBytes ? 1 : LargeCost;
        int[] busy = [leader, .. move.Added];
        if (busy.Any(broker => spent.GetValueOrDefault(broker) + cost > Budget)) return false;
        Spend(busy, cost, spent);
        _costs[move.Partition] = cost;
        return true;
    }

    /// <summary>Forgets the moves that have ended. Those that wait for a broker or a disk copy nothing, and so cost nothing.</summary>
    private Dictionary<int, int> CountSpent(MetadataImage image)
    {
        Dictionary<int, int> spent = [];
        foreach ((TopicPartition name, int cost) in _costs)
        {
            if (image.Topics.Partition(name.Topic, name.Partition) is not { IsReassigning: true } partition) _costs.Remove(name);
            else if (IsCopying(partition, image.Cluster)) Spend([partition.Leader, .. partition.AddingReplicas], cost, spent);
        }
        return spent;
    }

    /// <summary>False if the partition is not being reassigned, or waits for a broker or a disk that may never come back.</summary>
    public static bool IsCopying(PartitionImage partition, ClusterImage cluster) => partition.HasLeader && partition.AddingReplicas.Any(
        id => !partition.Isr.Contains(id) && cluster.Broker(id) is { IsActive: true } to && ControllerView.HasDirectory(partition, to));
}
