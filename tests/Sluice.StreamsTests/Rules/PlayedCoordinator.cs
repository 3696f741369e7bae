using System.Collections.Concurrent;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Client.Consuming.Groups;

namespace Sluice.StreamsTests.Rules;

/// <summary>Coordinates the group and the transactions of one instance that reads the topic <c>in</c>.</summary>
internal sealed class PlayedCoordinator
{
    private readonly ConcurrentQueue<TxnOffsetCommitRequestPartition> _pending = [];
    private readonly ConcurrentQueue<TxnOffsetCommitRequestPartition> _committed = [];
    private byte[]? _emptySubscription;
    private int _generation;
    private volatile bool _hasSecondMember;
    private volatile bool _isRebalancing;

    public PlayedCoordinator(FakeBroker broker)
    {
        // Later versions have the ids of topics instead of their names.
        broker.Limit(ApiKey.OffsetFetch, 7);
        broker.Limit(ApiKey.TxnOffsetCommit, 3);
        broker.On<JoinGroupRequest>(ApiKey.JoinGroup, Join);
        broker.On<SyncGroupRequest>(ApiKey.SyncGroup, request =>
            new SyncGroupResponse { Assignment = request.Assignments.Single(one => one.MemberId == request.MemberId).Assignment });
        broker.On<HeartbeatRequest>(ApiKey.Heartbeat, _ =>
            new HeartbeatResponse { ErrorCode = (short)(_isRebalancing ? ErrorCode.RebalanceInProgress : ErrorCode.None) });
        broker.On<LeaveGroupRequest>(ApiKey.LeaveGroup, _ => new LeaveGroupResponse());
        broker.On<OffsetFetchRequest>(ApiKey.OffsetFetch, request => new OffsetFetchResponse
        {
            Topics = [new() { Name = "in", Partitions = request.Topics![0].PartitionIndexes.ConvertAll(FindOffset) }],
        });
        broker.On<InitProducerIdRequest>(ApiKey.InitProducerId, _ => new InitProducerIdResponse { ProducerId = 7 });
        broker.On<AddOffsetsToTxnRequest>(ApiKey.AddOffsetsToTxn, _ => new AddOffsetsToTxnResponse());
        broker.On<TxnOffsetCommitRequest>(ApiKey.TxnOffsetCommit, AddOffsets);
        broker.On<EndTxnRequest>(ApiKey.EndTxn, EndTransaction);
    }

    /// <summary>The errors of the next commits, which take effect nevertheless.</summary>
    public ConcurrentQueue<ErrorCode> Errors { get; } = [];

    /// <summary>Each commit of an offset above 0, such as <c>in-0@1</c>, sorted.</summary>
    public IEnumerable<string> Commits => _committed.Where(one => one.CommittedOffset > 0)
        .Select(one => $"in-{one.PartitionIndex}@{one.CommittedOffset}").Order(StringComparer.Ordinal);

    public void AddMember() => (_hasSecondMember, _isRebalancing) = (true, true);

    private JoinGroupResponse Join(JoinGroupRequest request)
    {
        _isRebalancing = false;
        _emptySubscription ??= request.Protocols[0].Metadata;
        var response = new JoinGroupResponse
        {
            GenerationId = ++_generation,
            ProtocolType = request.ProtocolType,
            ProtocolName = request.Protocols[0].Name,
            Leader = "first",
            MemberId = "first",
            Members = [new() { MemberId = "first", Metadata = request.Protocols[0].Metadata }],
        };
        if (_hasSecondMember) response.Members.Add(new() { MemberId = "second", Metadata = _emptySubscription });
        return response;
    }

    private OffsetFetchResponsePartition FindOffset(int partition) => new()
    {
        PartitionIndex = partition,
        CommittedOffset = _committed.LastOrDefault(one => one.PartitionIndex == partition)?.CommittedOffset ?? -1,
    };

    private TxnOffsetCommitResponse AddOffsets(TxnOffsetCommitRequest request)
    {
        List<TxnOffsetCommitRequestPartition> offsets = request.Topics[0].Partitions;
        offsets.ForEach(_pending.Enqueue);
        var accepted = offsets.ConvertAll(one => new TxnOffsetCommitResponsePartition { PartitionIndex = one.PartitionIndex });
        return new() { Topics = [new() { Name = "in", Partitions = accepted }] };
    }

    private EndTxnResponse EndTransaction(EndTxnRequest request)
    {
        while (_pending.TryDequeue(out TxnOffsetCommitRequestPartition? offset))
        {
            if (request.Committed) _committed.Enqueue(offset);
        }
        return new() { ErrorCode = (short)(Errors.TryDequeue(out ErrorCode error) ? error : ErrorCode.None) };
    }
}
