using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Simulation.Workloads;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Reads a partition from its beginning, from whichever broker leads it. No record may be skipped, repeated or changed, except for those
/// that were deleted or compacted.
/// </summary>
internal sealed class ClusterConsumer(ClusterWorld world, string name, ClusterPartition partition)
    : PartitionClient(world, name, partition)
{
    private const long Earliest = -2;
    private const int AnyReplica = -2; // as tools for debugging say

    private readonly Dictionary<int, long> _newest = []; // the offset of the newest record of each key
    private readonly int _replicaId = -1;
    private long _next;
    private long _start;
    private bool _isBeforeStart;

    /// <summary>Reads from this broker as long as it has the partition, whether it leads it or not (KIP-392).</summary>
    public ClusterConsumer(ClusterWorld world, ClusterPartition partition, SteppedMember broker)
        : this(world, $"reader-{partition.Index}-{broker.Id}", partition)
    {
        _replicaId = AnyReplica;
        Leader = broker;
    }

    /// <summary>The offset of the next record to read.</summary>
    public long Position => _next;

    /// <summary>True if it has read everything that clients know of.</summary>
    public bool HasReadAll => _next == Partition.Model.End;

    /// <summary>Checks that compaction has left the newest record of each key. Call it only at the end.</summary>
    public void CheckNewest() => Partition.Model.CheckNewest(_newest, _start);

    public override string ToString() => $"{Name} is at {_next} of {Partition.Model.Name}, and asks {Leader?.Id}";

    protected override void Act(SteppedMember leader)
    {
        if (_isBeforeStart)
        {
            FindStart(leader);
            return;
        }
        FetchRequest request = SteppedRequests.FetchOf(Partition.Topic, (Partition.Index, _next));

        // A broker that leads again in a later epoch refuses this. Otherwise the consumer could go from there to a leader in between.
        request.Topics[0].Partitions[0].CurrentLeaderEpoch = LeaderEpoch;
        request.MaxWaitMs = World.Random.NextInt(500);
        if (World.Random.NextInt(2) == 0) request.MaxBytes = Sizes.DrawLimit(World.Random);
        else request.Topics[0].Partitions[0].PartitionMaxBytes = Sizes.DrawLimit(World.Random);
        Ask<FetchResponse>(leader, ApiKey.Fetch, SteppedRequests.FetchVersion, request, response =>
        {
            if (response.ThrottleTimeMs > 0) World.Tally.Count(Counter.ThrottledResponses);
            if (response.Responses is [{ Partitions: [var told] }]) OnResponse(told);
        });
    }

    private void OnResponse(FetchResponsePartition told)
    {
        var error = (ErrorCode)told.ErrorCode;
        bool isDamaged = World.Damage.HasBegun && error == ErrorCode.CorruptMessage; // the good copy may be away
        if (isDamaged || error is ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicOrPartition or ErrorCode.KafkaStorageError
            or ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch)
        {
            Leader = null;
            return;
        }
        if (error == ErrorCode.OffsetOutOfRange && _next < Partition.Model.DeletedUpTo)
        {
            _isBeforeStart = true;
            return;
        }
        if (error != ErrorCode.None)
        {
            throw new ViolationException(
                "lost-write", $"{Name}: {Partition.Model.Name} on {Leader!.Id} answers {error} at {_next}, which was committed before");
        }

        // Tiered storage may be slow.
        if (!FetchProgressCheck.HasNews(told) && !World.IsTiered) FetchProgressCheck.CheckEmpty(Partition.Model, _next, told.HighWatermark);
        long deletedTo = World.Damage.HasBegun ? Partition.Model.DeletedUpTo : 0;
        World.Records.Read(Partition.Model.Name, _next, told.Records, Partition.Model.IsCompact, deletedTo);
        foreach (FoundRecord record in World.Records.Found)
        {
            if (record.Offset < _next) continue;
            if (record.Offset >= told.HighWatermark)
                throw new ViolationException("visible-too-early", $"{Partition.Model.Name} at {record.Offset}");
            Partition.Model.Read(record.Offset, record.Id, timestampMs: -1);
            _newest[Values.Key(record.Id)] = record.Offset;
        }
        _next = World.Records.NextOffset;
    }

    /// <summary>The next records were deleted.</summary>
    private void FindStart(SteppedMember leader)
    {
        var asked = new ListOffsetsRequestTopic { Name = Partition.Topic };
        asked.Partitions.Add(new ListOffsetsRequestPartition { PartitionIndex = Partition.Index, Timestamp = Earliest });
        var request = new ListOffsetsRequest { ReplicaId = _replicaId, Topics = [asked] };
        Ask<ListOffsetsResponse>(leader, ApiKey.ListOffsets, 5, request, response =>
        {
            ListOffsetsResponsePartition told = response.Topics[0].Partitions[0];
            if (told.ErrorCode != 0)
            {
                Leader = null;
                return;
            }
            _isBeforeStart = false;
            Partition.Model.ShowStart(told.Offset, Name);
            _next = _start = Math.Max(_next, told.Offset);
        });
    }
}
