using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Coordinators;
using Sluice.Server.Transactions;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// A producer of <see cref="ClusterTransactions"/>, with either generation of the protocol. It commits, aborts, or leaves a transaction
/// open and starts again. Sometimes it writes where it must not.
/// </summary>
internal sealed class TransactionalCopier(ClusterWorld world, string name, string id, ClusterTransactions all) : ClusterClient(world, name)
{
    private const string Topic = ClusterTransactions.Topic;

    private readonly Queue<Action> _steps = new(); // the first one is repeated until it succeeds
    private TransactionRequests? _requests;
    private bool _raisesEpochs;
    private int _sequence;
    private int _attempts;
    private long _offset;
    private long _pauseEndMs;
    private bool _isEnding;
    private bool _hasCommittedLast;

    public string Id => id;

    /// <summary>The offset of the group in the end.</summary>
    public long? LastOffset { get; private set; }

    private string Value => $"{id}/{_offset}/{Name}-{_attempts}";

    private TransactionRequests Requests => _requests!;

    /// <summary>Commits one more transaction. Perhaps it then leaves one open, which only its timeout can end.</summary>
    public void BeginLast() => _isEnding = true;

    protected override void Act()
    {
        if (LastOffset is not null || World.Cluster.NowMs < _pauseEndMs) return;
        if (_steps.Count == 0) Plan();
        _steps.Peek()();
    }

    /// <summary>In the old protocol, a late EndTxn would end the next transaction (KAFKA-17754). A new epoch prevents that.</summary>
    protected override void OnNoResponse()
    {
        Pause();
        if (!_raisesEpochs) Restart();
    }

    private void Pause() => _pauseEndMs = World.Cluster.NowMs + World.Random.NextInt(World.Random.NextInt(2) == 0 ? 10 : 500);

    private void Restart()
    {
        _steps.Clear();
        _requests = null;
    }

    private void Plan()
    {
        _attempts++;
        if (_requests is null)
        {
            _raisesEpochs = World.Random.NextInt(2) == 0;
            _steps.Enqueue(Init);
        }
        if (!_raisesEpochs && World.Random.NextInt(_hasCommittedLast ? 3 : 10) == 0) _steps.Enqueue(ProduceOutside);
        if (!_hasCommittedLast || World.Random.NextInt(2) == 0) PlanWrites();
        if (_hasCommittedLast)
        {
            _steps.Enqueue(FetchOffset);
            _steps.Enqueue(() => LastOffset = _offset);
            return;
        }
        int choice = World.Random.NextInt(10);
        bool isLast = _isEnding;
        _steps.Enqueue(choice == 0 ? Restart : () => End(isCommit: choice > 2, isLast));
    }

    private void PlanWrites()
    {
        _steps.Enqueue(FetchOffset);
        if (!_raisesEpochs) _steps.Enqueue(AddPartitions);
        foreach (int partition in Enumerable.Range(0, ClusterTransactions.Partitions)) _steps.Enqueue(() => Produce(partition));
        if (!_raisesEpochs) _steps.Enqueue(AddOffsets);
        _steps.Enqueue(CommitOffset);
    }

    private void Init() => Call<InitProducerIdResponse>(
        Find(TransactionCoordinator.Topic), ApiKey.InitProducerId, 4,
        new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 300 + World.Random.NextInt(8000) }, response =>
        {
            (_requests, _sequence) = (new(id, new(response.ProducerId, response.ProducerEpoch)), 0);
            return response.ErrorCode;
        });

    /// <summary>A coordinator that is cut off tells old offsets, as in Kafka. So only the newest one counts.</summary>
    private void FetchOffset()
    {
        int? epoch = StateOf(all.Image, GroupCoordinator.Topic)?.LeaderEpoch;
        SteppedMember? to = Find(GroupCoordinator.Topic);
        if (to is not null && StateOf(to.Broker?.View.Image, GroupCoordinator.Topic)?.LeaderEpoch != epoch) return;
        Call<OffsetFetchResponse>(to, ApiKey.OffsetFetch, 9, CommittedReads.FetchOffset(id, Topic), response =>
        {
            if (response.Groups[0] is not { ErrorCode: 0, Topics: [{ Partitions: [var found] }] }) return response.Groups[0].ErrorCode;
            _offset = Math.Max(0, found.CommittedOffset);
            return found.ErrorCode;
        });
    }

    private void AddPartitions() => Call<AddPartitionsToTxnResponse>(
        Find(TransactionCoordinator.Topic), ApiKey.AddPartitionsToTxn, 3,
        Requests.Add(Topic, [.. Enumerable.Range(0, ClusterTransactions.Partitions)]),
        static response => response.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode);

    private void AddOffsets() => Call<AddOffsetsToTxnResponse>(
        Find(TransactionCoordinator.Topic), ApiKey.AddOffsetsToTxn, 3, Requests.AddOffsets(id), static response => response.ErrorCode);

    private void Produce(int partition) => Call<ProduceResponse>(
        Find(Topic, partition), ApiKey.Produce, _raisesEpochs ? 12 : 11,
        Requests.Produce(Topic, partition, _sequence, Value, World.Cluster.NowMs),
        static response => response.Responses[0].PartitionResponses[0].ErrorCode);

    /// <summary>Writes with an epoch that the coordinator has not given out. Such a transaction would never end.</summary>
    private void ProduceOutside()
    {
        var stranger = new TransactionRequests(id, new(Requests.Producer.Id, short.MaxValue));
        Call<ProduceResponse>(Find(Topic, 0), ApiKey.Produce, 11, stranger.Produce(Topic, 0, 0, "outside"), static _ => 0);
    }

    private void CommitOffset() => Call<TxnOffsetCommitResponse>(
        Find(GroupCoordinator.Topic), ApiKey.TxnOffsetCommit, _raisesEpochs ? 5 : 4, Requests.CommitOffset(id, Topic, _offset + 1),
        static response => response.Topics[0].Partitions[0].ErrorCode);

    private void End(bool isCommit, bool isLast)
    {
        if (isCommit) all.MayBeCommitted.Add(Value);
        Call<EndTxnResponse>(Find(TransactionCoordinator.Topic), ApiKey.EndTxn, _raisesEpochs ? 5 : 4, Requests.End(isCommit), response =>
        {
            if (response.ErrorCode != 0) return response.ErrorCode;
            if (isCommit) all.Committed.Add(Value);
            World.Tally.Count(isCommit ? Counter.CommittedTransactions : Counter.AbortedTransactions);
            _hasCommittedLast = isCommit && isLast;
            if (_raisesEpochs) _requests = new(id, new(response.ProducerId, response.ProducerEpoch));
            else _sequence++;
            return 0;
        });
    }

    private PartitionImage? StateOf(MetadataImage? image, string topic, int? index = null) => image?.Topics.Find(topic) is { } found
        ? found.Partitions[index ?? CoordinatorKeys.PartitionOf(id, found.Partitions.Length)]
        : null;

    /// <summary>Returns the leader that some broker knows of. It may be a former one.</summary>
    private SteppedMember? Find(string topic, int? index = null) =>
        StateOf(AnyBroker().Broker?.View.Image, topic, index) is { HasLeader: true } state ? World.Cluster.Members[state.Leader - 1] : null;

    private void Call<TResponse>(SteppedMember? to, ApiKey key, int version, IMessage request, Func<TResponse, short> read)
        where TResponse : class, IMessage, new()
    {
        if (to is null)
        {
            var creating = new FindCoordinatorRequest { KeyType = 1, CoordinatorKeys = [id] };
            Ask<FindCoordinatorResponse>(AnyBroker(), ApiKey.FindCoordinator, 4, creating, static _ => { });
            return;
        }
        Ask<TResponse>(to, key, (short)version, request, response =>
        {
            var error = (ErrorCode)read(response);
            World.Trace.Add($"{Name}: {key} {version} of {Value} on {to.Id}: {error}, {_requests?.Producer}");
            if (error == ErrorCode.None) _steps.Dequeue();
            else if (IsFenced(error)) Restart();
            else if (IsTemporary(error)) Pause();
            else throw new ViolationException("unexpected-answer", $"{Name} gets {error} for {key}");
        });
    }

    private static bool IsFenced(ErrorCode error) => error is ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch
        or ErrorCode.InvalidTxnState or ErrorCode.InvalidProducerIdMapping or ErrorCode.TransactionAbortable;

    private static bool IsTemporary(ErrorCode error) => error is ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable
        or ErrorCode.CoordinatorLoadInProgress or ErrorCode.ConcurrentTransactions or ErrorCode.UnstableOffsetCommit
        or ErrorCode.NotLeaderOrFollower or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
        or ErrorCode.RequestTimedOut or ErrorCode.KafkaStorageError or ErrorCode.UnknownTopicOrPartition;
}
