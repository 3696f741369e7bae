using Sluice.Base;
using Sluice.Metadata;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Simulation.Transactions;
using Sluice.Stepped;

namespace Sluice.Simulation.Schedules;

/// <summary>
/// Writes to the schedule topic, with or without transactions. It gives up a batch or a transaction whose outcome is unknown, and leaves it
/// to the log to say what was stored. So no record is there twice, and whatever the target has twice is the scheduler's fault.
/// </summary>
internal sealed class ScheduleWriter(ClusterWorld world, string name, SchedulePlan plan, RecordMaker maker, bool isTransactional)
    : ClusterClient(world, name)
{
    private readonly List<SentRecord> _unacknowledged = [];
    private readonly int[] _sequences = new int[plan.Partitions];
    private TransactionRequests? _transaction;
    private long _nextMs;

    /// <summary>The longest time between two batches.</summary>
    public int LongestGapMs { get; set; }

    public bool IsEnding { get; set; }

    private TopicPartition Coordinator => TransactionPlan.ShardOf(InternalTopics.Transactions, Name);

    protected override void Act()
    {
        if (World.Cluster.NowMs < _nextMs) return;
        _nextMs = World.Cluster.NowMs + World.Random.NextInt(LongestGapMs);
        bool hasOpenTransaction = _transaction is not null && _unacknowledged.Count > 0;
        if (hasOpenTransaction && (IsEnding || World.Random.NextInt(2) == 0)) End(_transaction!, isCommit: World.Random.NextInt(3) > 0);
        else if (IsEnding) return;
        else if (isTransactional && _transaction is null) Init();
        else Produce(World.Random.NextInt(plan.Partitions));
    }

    protected override void OnNoResponse() => GiveUp();

    private void GiveUp()
    {
        _unacknowledged.Clear();
        _transaction = null;
    }

    private void Init()
    {
        var request = new InitProducerIdRequest { TransactionalId = Name, TransactionTimeoutMs = 2_000 + World.Random.NextInt(6_000) };
        AskLeader<InitProducerIdResponse>(Coordinator, ApiKey.InitProducerId, 4, () => request, response =>
        {
            if (response.ErrorCode == 0) EnterEpoch(response.ProducerId, response.ProducerEpoch);
        });
    }

    private void EnterEpoch(long producerId, short epoch)
    {
        _transaction = new TransactionRequests(Name, new(producerId, epoch));
        Array.Clear(_sequences);
    }

    private void Produce(int partition)
    {
        int before = _unacknowledged.Count;
        AskLeader<ProduceResponse>(new(SchedulePlan.Topic, partition), ApiKey.Produce, 12, () => CreateProduce(partition), response =>
        {
            ProduceResponsePartitionResponse told = response.Responses[0].PartitionResponses[0];
            var error = (ErrorCode)told.ErrorCode;
            World.Trace.Add($"{Name}: #{_unacknowledged[before].Number} to #{_unacknowledged[^1].Number} get {error} {told.BaseOffset}");
            if (error == ErrorCode.InvalidRecord && !plan.HasTightLimits)
                throw new ViolationException("unexpected-answer", $"{Name}: {told.ErrorMessage}");
            _sequences[partition] += _unacknowledged.Count - before;
            if (error != ErrorCode.None) GiveUp();
            else if (!isTransactional) Acknowledge();
        });
    }

    private ProduceRequest CreateProduce(int partition)
    {
        RecordBatchSettings settings = _transaction is not { Producer: var producer } ? new() : new RecordBatchSettings
        {
            ProducerId = producer.Id, ProducerEpoch = producer.Epoch, BaseSequence = _sequences[partition], IsTransactional = true,
        };
        ProduceRequest request = SteppedRequests.ProduceOf(
            SchedulePlan.Topic, partition, maker.MakeBatch(partition, settings, _unacknowledged));
        request.TransactionalId = _transaction?.Id;
        return request;
    }

    private void End(TransactionRequests transaction, bool isCommit) =>
        AskLeader<EndTxnResponse>(Coordinator, ApiKey.EndTxn, 5, () => transaction.End(isCommit), response =>
        {
            World.Trace.Add($"{Name}: {(isCommit ? "commit" : "abort")} gets {(ErrorCode)response.ErrorCode}");
            if (response.ErrorCode == 0 && isCommit) Acknowledge();
            GiveUp();
            if (response.ErrorCode != 0) return;
            World.Tally.Count(isCommit ? Counter.CommittedTransactions : Counter.AbortedTransactions);
            EnterEpoch(response.ProducerId, response.ProducerEpoch);
        });

    private void Acknowledge()
    {
        foreach (SentRecord record in _unacknowledged) record.IsAcknowledged = true;
        World.Tally.Count(Counter.AcknowledgedRecords, _unacknowledged.Count);
        _unacknowledged.Clear();
    }

    /// <summary>Sends a request to the leader that some broker knows of, if there is one. It may be a former leader.</summary>
    private void AskLeader<TResponse>(TopicPartition to, ApiKey key, short version, Func<IMessage> create, Action<TResponse> onResponse)
        where TResponse : class, IMessage, new()
    {
        if (AnyBroker().Broker?.View.Image.Topics.Find(to.Topic)?.Partition(to.Partition) is not { HasLeader: true } known) return;
        Ask(World.Cluster.Members[known.Leader - 1], key, version, create(), onResponse);
    }
}
