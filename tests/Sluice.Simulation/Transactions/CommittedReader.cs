using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>Reads the committed values of a partition from its beginning, in pieces that begin and end anywhere in transactions.</summary>
internal sealed class CommittedReader(ClusterWorld world, TransactionModel model, MarkedLog log, List<string> values)
    : PartitionClient(world, $"committed-{log.Name}", new ClusterPartition(log.Name.Topic, log.Name.Partition, Model: null!))
{
    private long _position;
    private bool _isBehind;

    public MarkedLog Log => log;

    public List<string> Values => values;

    public bool HasReadAll => _position >= log.End;

    protected override void Act(SteppedMember leader)
    {
        if (!_isBehind && World.Random.NextInt(20) > 0) return;
        _isBehind = false;
        if (log.Name == TransactionPlan.Trail) _position = Math.Max(_position, log.On(leader)?.Log?.LogStartOffset ?? 0);
        FetchRequest request = CommittedReads.Fetch(Partition.Topic, Partition.Index, _position);
        request.MaxBytes = 128 << World.Random.NextInt(7);
        Ask<FetchResponse>(leader, ApiKey.Fetch, SteppedRequests.FetchVersion, request, response =>
        {
            if (response.Responses is not [{ Partitions: [{ ErrorCode: 0 } fetched] }])
            {
                Leader = null;
                return;
            }
            values.AddRange(model.Read(fetched, ref _position));
            _isBehind = _position < fetched.LastStableOffset;
        });
    }
}
