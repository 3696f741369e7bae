using Sluice.Base;
using Sluice.Coordination.Shards;
using Sluice.Metadata;
using Sluice.Metadata.Features;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>
/// A transactional producer with either generation of the protocol. A workload says what it does in a transaction, as a sequence of steps.
/// Each step is repeated until it succeeds, or until the producer is fenced.
/// </summary>
internal abstract partial class TransactionalProducer(ClusterWorld world, TransactionModel model, string id, bool isRival = false)
    : ClusterClient(world, isRival ? $"{id}-rival" : id)
{
    private IEnumerator<Action>? _steps;
    private Action? _step;
    private bool? _wasFenced; // when the step was first sent
    private bool _needsInit = true;
    private int _attempts;
    private long _grantedMs;
    private long _pauseEndMs;

    public string Id => id;

    /// <summary>True if it only disturbs another producer with the same id.</summary>
    public bool IsRival => isRival;

    public bool IsEnding { get; set; }

    public bool IsDone { get; private set; }

    protected TransactionModel Model => model;

    protected Attempt Attempt { get; private set; } = new("");

    protected TransactionRequests Requests { get; private set; } = new(id, ProducerIdentity.None);

    /// <summary>True with <c>transaction.version</c> 2.</summary>
    protected bool RaisesEpochs { get; private set; }

    /// <summary>The transaction that was committed after the faults, which shows that the id works again.</summary>
    protected Attempt? Last { get; private set; }

    protected virtual bool HasWork => Last is null;

    protected virtual int AbortsOneIn => 5;

    private TopicPartition Shard => TransactionPlan.ShardOf(InternalTopics.Transactions, id);

    /// <summary>Checks the promises of the workload, when all is read.</summary>
    public virtual void Check()
    {
    }

    /// <summary>Returns the steps of a transaction without its end.</summary>
    protected abstract IEnumerable<Action> Work();

    protected virtual IEnumerable<Action> AfterEnd(TransactionRequests ended, bool isCommit) => [];

    protected sealed override void Act()
    {
        while (_step is null && !IsDone)
        {
            _steps ??= Transact().GetEnumerator();
            if (_steps.MoveNext()) (_step, _wasFenced) = (_steps.Current, null);
            else _steps = null;
        }
        if (World.Cluster.NowMs >= _pauseEndMs) _step?.Invoke();
    }

    /// <summary>In the old protocol, a late EndTxn would end the next transaction (KAFKA-17754). A new epoch prevents that.</summary>
    protected sealed override void OnNoResponse()
    {
        Pause(OneIn(2) ? 10 : 300);
        if (!RaisesEpochs) Restart();
    }

    protected bool OneIn(int count) => World.Random.NextInt(count) == 0;

    protected void Pause(int mostMs) => _pauseEndMs = World.Cluster.NowMs + World.Random.NextInt(mostMs);

    /// <summary>Leaves the transaction as it is, and asks for a new epoch.</summary>
    protected void Restart() => (_steps, _step, _needsInit) = (null, null, true);

    /// <summary>Sends a request to the leader that some broker knows of. It may be a former one.</summary>
    protected void Call<TResponse>(TopicPartition partition, ApiKey key, int version, IMessage request, Func<TResponse, short> read)
        where TResponse : class, IMessage, new()
    {
        if (StateOf(model.Image, partition) is not { } newest)
        {
            var creating = new FindCoordinatorRequest { KeyType = (sbyte)(partition == Shard ? 1 : 0), CoordinatorKeys = [id] };
            Ask<FindCoordinatorResponse>(AnyBroker(), ApiKey.FindCoordinator, 4, creating, _ => Pause(100));
            return;
        }
        if (StateOf(AnyBroker().Broker?.View.Image, partition) is not { HasLeader: true } known) return;
        SteppedMember to = World.Cluster.Members[known.Leader - 1];

        // As in Kafka, a former leader that is cut off tells old offsets and the results of old transactions, and expects old sequences.
        bool isFormer = StateOf(to.Broker?.View.Image, partition)?.LeaderEpoch != newest.LeaderEpoch;
        if (isFormer && key is ApiKey.OffsetFetch or ApiKey.EndTxn) return;
        if (isFormer && _reused.Contains(partition)) return; // it may not have the abort marker
        bool mayLackBatches = (isFormer && to.Id != newest.Leader) || model.Plan.MayForgetProducers(partition);
        _wasFenced ??= model.FencedAtMs.GetValueOrDefault(id) > _grantedMs;
        int? ledgerBefore = FindRestoreEpoch(to);
        Ask<TResponse>(to, key, (short)version, request, response =>
        {
            // A deleted topic has no committed offsets. A group member would not ask for them, because it has no such partition.
            bool wasDeleted = ledgerBefore is null || ledgerBefore != FindRestoreEpoch(to);
            if (key == ApiKey.OffsetFetch && model.Plan.MayLackLedger && wasDeleted) return;
            var error = (ErrorCode)read(response);
            World.Trace.Add($"{Attempt.Name}: {key} {version} to {partition} on {to.Id}: {error}, {Requests.Producer}");
            if (error == ErrorCode.None) _step = null;
            else if (IsFencing(error)) OnFenced(key);
            else if (error == ErrorCode.OutOfOrderSequenceNumber && mayLackBatches) Restart();
            else if (error == ErrorCode.UnknownProducerId && _reused.Contains(partition)) OnReuseRefused();
            else if (IsTemporary(error)) Pause(OneIn(4) ? 300 : 20);
            else throw new ViolationException("unexpected-answer", $"{Attempt.Name} gets {error} for {key}");
        });
    }

    /// <summary>Returns null while the broker does not know the ledger.</summary>
    private static int? FindRestoreEpoch(SteppedMember broker) =>
        broker.Broker?.View.Image.Topics.Find(TransactionPlan.Ledger) is { } ledger ? ledger.Restoration?.Epoch ?? 0 : null;

    private static PartitionImage? StateOf(MetadataImage? image, TopicPartition partition) =>
        image?.Topics.Find(partition.Topic)?.Partition(partition.Partition);

    private static bool IsTemporary(ErrorCode error) => error is ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable
        or ErrorCode.CoordinatorLoadInProgress or ErrorCode.ConcurrentTransactions or ErrorCode.UnstableOffsetCommit
        or ErrorCode.NotLeaderOrFollower or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
        or ErrorCode.RequestTimedOut or ErrorCode.KafkaStorageError or ErrorCode.UnknownTopicOrPartition;

    private static bool IsFencing(ErrorCode error) => error is ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch
        or ErrorCode.InvalidTxnState or ErrorCode.InvalidProducerIdMapping or ErrorCode.TransactionAbortable;

    private void OnReuseRefused()
    {
        World.Tally.Count(Counter.RefusedReusedSequences);
        Restart();
    }

    /// <summary>The transaction may only have timed out. Then an abort is enough to go on.</summary>
    private void OnFenced(ApiKey key)
    {
        World.Tally.Count(Counter.Fencings);
        Pause(300);
        if (RaisesEpochs && key is ApiKey.Produce or ApiKey.TxnOffsetCommit && !OneIn(4)) (_steps, _step) = (null, End(isCommit: false));
        else Restart();
    }

    private IEnumerable<Action> Transact()
    {
        (bool isLast, bool hasWork) = (IsEnding, HasWork);
        Attempt = new Attempt($"{Name}-{++_attempts}");
        _added.Clear();
        _lastBatch = null;
        _meansToCommit = hasWork && !OneIn(AbortsOneIn);
        if (!isLast && OneIn(60)) Pause(3000); // the id may expire
        if (_needsInit || (model.Plan.ChangesVersion && OneIn(10)))
        {
            RaisesEpochs = model.Image.Features.Level(FeatureCatalog.TransactionVersion) >= 2 && !OneIn(3);
            yield return Init;
            if (!RaisesEpochs && OneIn(4)) yield return ProduceOutside(Requests, version: 11);
        }
        foreach (Action step in Work())
        {
            yield return step;
            if (!_meansToCommit && OneIn(4)) break;
        }
        IsDone = !hasWork; // only its timeout can end the last transaction
        if (IsDone || (_added.Count == 0 && (_meansToCommit || !RaisesEpochs))) yield break;
        if (!isLast && OneIn(60)) Pause(2 * _timeoutMs);
        if (!_meansToCommit && OneIn(4)) yield return Restart;
        TransactionRequests ended = Requests;
        yield return End(_meansToCommit);
        if (_meansToCommit && isLast) Last = Attempt;
        foreach (Action step in AfterEnd(ended, _meansToCommit)) yield return step;
    }
}
