using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>Reads the committed records of one partition of <see cref="ClusterTransactions"/>.</summary>
internal sealed class CommittedReader(ClusterWorld world, int index, ClusterTransactions all)
    : PartitionClient(world, $"committed-{index}", new ClusterPartition(ClusterTransactions.Topic, index, Model: null!))
{
    private long _position;

    public List<string> Values { get; } = [];

    public bool HasReadAll { get; private set; }

    protected override void Act(SteppedMember leader)
    {
        if (World.Random.NextInt(10) > 0) return;
        bool isLast = all.AreWritten;
        FetchRequest request = CommittedReads.Fetch(Partition.Topic, Partition.Index, _position);
        Ask<FetchResponse>(leader, ApiKey.Fetch, SteppedRequests.FetchVersion, request, response =>
        {
            if (response.Responses is not [{ Partitions: [{ ErrorCode: 0 } fetched] }])
            {
                Leader = null;
                return;
            }
            foreach (string value in CommittedReads.Read(fetched, ref _position))
            {
                if (!all.MayBeCommitted.Contains(value)) throw new ViolationException("aborted-read", $"{Name} reads {value}");
                Values.Add(value);
            }

            // The high watermark of a new leader may be behind.
            HasReadAll = isLast && _position == leader.Broker?.View.Topics.Find(Partition.Topic)?[Partition.Index]?.Log?.LogEndOffset;
        });
    }
}
