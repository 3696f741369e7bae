using Sluice.Base.Lanes;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Stepped.Pretended;

/// <summary>
/// Lets pretended leaders take their followers back into the ISR, as if these caught up at once. One walk over the partitions serves all
/// leaders. Owned by the log lane.
/// </summary>
internal sealed class IsrRequests(PretendedBrokers fleet) : LaneTimer
{
    private const int PeriodMs = 500;

    private readonly Dictionary<int, ControllerLine> _lines = [];
    private readonly List<(Uuid TopicId, int Partition, int Epoch)> _awaited = []; // one accepted change of each response
    private MetadataImage? _settled; // in which there was nothing to ask for
    private int _unanswered;

    /// <summary>The changes that the controller has accepted.</summary>
    public long Accepted { get; private set; }

    public override void Fire(Lane lane)
    {
        lane.Arm(this, lane.Now.PlusMs(PeriodMs));
        foreach (ControllerLine line in _lines.Values) line.LeaveFormerLeader();
        MetadataImage image = fleet.Image;
        _awaited.RemoveAll(one => (image.Topics.Partition(one.TopicId, one.Partition)?.PartitionEpoch ?? int.MaxValue) >= one.Epoch);
        bool isUnchanged = ReferenceEquals(_settled?.Topics, image.Topics) && ReferenceEquals(_settled.Cluster, image.Cluster);
        if (_unanswered > 0 || _awaited.Count > 0 || isUnchanged) return;

        Dictionary<int, AlterPartitionRequest> requests = CreateRequests(image);
        _settled = requests.Count == 0 ? image : null;
        foreach ((int leader, AlterPartitionRequest request) in requests)
        {
            if (!_lines.TryGetValue(leader, out ControllerLine? line)) _lines[leader] = line = new ControllerLine(fleet, lane);
            _unanswered++;
            line.Ask<AlterPartitionResponse>(ApiKey.AlterPartition, request, OnResponse);
        }
    }

    private Dictionary<int, AlterPartitionRequest> CreateRequests(MetadataImage image)
    {
        HashSet<int> active = [.. fleet.All.Where(static broker => broker.IsActive).Select(static broker => broker.Id)];
        Dictionary<int, AlterPartitionRequest> requests = [];
        foreach (TopicImage topic in image.Topics.ByName.Values)
        {
            for (int index = 0; index < topic.Partitions.Length; index++)
            {
                PartitionImage partition = topic.Partitions[index];
                if (FindReturning(partition, active) is not { } follower) continue;
                int leader = partition.Leader;
                if (!requests.TryGetValue(leader, out AlterPartitionRequest? request))
                    requests[leader] = request = new() { BrokerId = leader, BrokerEpoch = image.Cluster.Brokers[leader].Epoch };
                if (request.Topics.Count == 0 || request.Topics[^1].TopicId != topic.Id) request.Topics.Add(new() { TopicId = topic.Id });
                var change = new AlterPartitionRequestPartition
                {
                    PartitionIndex = index, LeaderEpoch = partition.LeaderEpoch, PartitionEpoch = partition.PartitionEpoch,
                };
                foreach (int id in partition.Isr.Add(follower))
                    change.NewIsrWithEpochs.Add(new() { BrokerId = id, BrokerEpoch = image.Cluster.Broker(id)?.Epoch ?? -1 });
                request.Topics[^1].Partitions.Add(change);
            }
        }

        return requests;
    }

    private static int? FindReturning(PartitionImage partition, HashSet<int> active)
    {
        if (partition.Isr.Length == partition.Replicas.Length || !active.Contains(partition.Leader)) return null;
        foreach (int id in partition.Replicas)
        {
            if (!partition.Isr.Contains(id) && active.Contains(id)) return id;
        }

        return null;
    }

    private void OnResponse(AlterPartitionResponse? response)
    {
        _unanswered--;
        (Uuid, int, int)[] accepted =
        [
            .. from topic in response?.Topics ?? []
               from partition in topic.Partitions
               where partition.ErrorCode == 0
               select (topic.TopicId, partition.PartitionIndex, partition.PartitionEpoch),
        ];
        Accepted += accepted.Length;
        _awaited.AddRange(accepted.TakeLast(1));
    }
}
