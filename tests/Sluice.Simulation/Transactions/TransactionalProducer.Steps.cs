using System.Text;
using Sluice.Base;
using Sluice.Coordination.Shards;
using Sluice.Metadata;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>The steps that transactions consist of. The producer's group has the name of its transactional id.</summary>
internal abstract partial class TransactionalProducer
{
    /// <summary>
    /// If a transaction takes longer to end, a marker may have been sent twice. In the old protocol, a partition can't tell the late one
    /// from that of the next transaction in the same epoch, in Kafka neither.
    /// </summary>
    private const int QuickEndMs = 150;

    private readonly HashSet<TopicPartition> _added = [];
    private readonly Dictionary<TopicPartition, int> _sequences = [];
    private readonly Dictionary<TopicPartition, string> _committedKeys = [];
    private readonly HashSet<TopicPartition> _reused = []; // their sequences have gone back in this epoch
    private (TopicPartition Partition, int Sequence)? _lastBatch; // of this transaction
    private bool _meansToCommit;
    private int _timeoutMs;
    private long? _endBegunMs; // of the last transaction in this epoch

    /// <summary>The result of <see cref="FetchOffset()"/>, or -1.</summary>
    protected long Offset { get; private set; }

    private TopicPartition GroupShard => TransactionPlan.ShardOf(InternalTopics.Offsets, Id);

    /// <summary>True if no late marker of the old protocol can have the epoch that follows a timeout.</summary>
    private bool CanResume => Model.Plan is { IsOneNode: true } or { Version: 2, ChangesVersion: false };

    protected static TopicPartition LedgerAt(int index) => new(TransactionPlan.Ledger, index);

    protected TopicPartition AnyLedger() => LedgerAt(World.Random.NextInt(TransactionPlan.LedgerPartitions));

    private int SequenceOf(TopicPartition partition) => _sequences.GetValueOrDefault(partition);

    protected IEnumerable<Action> Write(TopicPartition partition, params string[] texts)
    {
        if (_added.Add(partition) && !RaisesEpochs)
        {
            yield return () => Call<AddPartitionsToTxnResponse>(
                Shard, ApiKey.AddPartitionsToTxn, 3, Requests.Add(partition.Topic, partition.Partition),
                response => OnAdded(response.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode));
        }
        ProduceRequest request = CreateProduce(Requests.Producer, Attempt, partition, SequenceOf(partition), texts);
        _lastBatch = (partition, SequenceOf(partition));
        _sequences[partition] = SequenceOf(partition) + texts.Length;
        yield return () => Call<ProduceResponse>(partition, ApiKey.Produce, RaisesEpochs ? 12 : 11, request,
            response => CheckFencing(response.Responses[0].PartitionResponses[0].ErrorCode));
    }

    /// <summary>Writes to the first partition of the ledger with an epoch that has no transaction there.</summary>
    protected Action ProduceOutside(TransactionRequests of, int version)
    {
        var outside = new Attempt($"{Attempt.Name}-outside-{of.Producer.Id}-{of.Producer.Epoch}");
        ProduceRequest request = CreateProduce(of.Producer, outside, LedgerAt(0), sequence: 0, ["a", "b"]);
        return () => Call<ProduceResponse>(LedgerAt(0), ApiKey.Produce, version, request,
            response => ExpectRefusal(response.Responses[0].PartitionResponses[0].ErrorCode, "write-outside-transaction"));
    }

    protected void FetchOffset() => FetchOffset(static error => error);

    protected IEnumerable<Action> CommitOffset(long offset)
    {
        if (_added.Add(GroupShard) && !RaisesEpochs)
        {
            yield return () => Call<AddOffsetsToTxnResponse>(
                Shard, ApiKey.AddOffsetsToTxn, 3, Requests.AddOffsets(Id), response => OnAdded(response.ErrorCode));
        }
        yield return () => SendOffset(offset, generation: -1, CheckFencing);
        if (OneIn(10)) yield return () => SendOffset(0, generation: 7, error => ExpectRefusal(error, "offset-of-wrong-generation"));
        if (!OneIn(5)) yield break;
        yield return () => FetchOffset(error =>
        {
            Attempt.HasLostOffset = error == 0;
            return 0;
        });
    }

    protected void SendEnd(TransactionRequests of, bool isCommit, bool raisesEpoch, Func<EndTxnResponse, short> read) =>
        Call(Shard, ApiKey.EndTxn, raisesEpoch ? 5 : 4, of.End(isCommit), read);

    protected short ExpectRefusal(short error, string violation)
    {
        if (error == 0) throw new ViolationException(violation, $"{Attempt.Name} with {Requests.Producer}");
        World.Tally.Count(Counter.RefusedStrayRequests);
        return 0;
    }

    private void Init()
    {
        long sentMs = World.Cluster.NowMs;
        ProducerIdentity claimed = CanResume && OneIn(3) ? Requests.Producer : ProducerIdentity.None;
        _timeoutMs = 300 + World.Random.NextInt(OneIn(4) ? 8000 : 1500);
        var request = new InitProducerIdRequest
        {
            TransactionalId = Id, TransactionTimeoutMs = _timeoutMs, ProducerId = claimed.Id, ProducerEpoch = claimed.Epoch,
        };
        Call<InitProducerIdResponse>(Shard, ApiKey.InitProducerId, 4, request, response =>
        {
            if (response.ErrorCode != 0) return response.ErrorCode;
            Model.FencedAtMs[Id] = Math.Max(sentMs, Model.FencedAtMs.GetValueOrDefault(Id));
            _needsInit = false;
            EnterEpoch(new(response.ProducerId, response.ProducerEpoch));
            return 0;
        });
    }

    private Action End(bool isCommit) => () =>
    {
        if (isCommit) Attempt.Committer = Requests.Producer;
        _endBegunMs ??= World.Cluster.NowMs;
        SendEnd(Requests, isCommit, RaisesEpochs, response =>
        {
            if (response.ErrorCode != 0) return response.ErrorCode;
            if (isCommit) CheckFencing(response.ErrorCode);
            Attempt.IsCommitted = isCommit;
            World.Tally.Count(isCommit ? Counter.CommittedTransactions : Counter.AbortedTransactions);
            foreach ((TopicPartition partition, string value) in isCommit ? Attempt.Writes : []) _committedKeys[partition] = value;
            if (RaisesEpochs) EnterEpoch(new(response.ProducerId, response.ProducerEpoch));
            else World.Tally.Count(Counter.TransactionsOfOldProtocol);
            if (!RaisesEpochs && !isCommit && Model.Plan.ReusesSequences && OneIn(2)) ReuseSequences();
            _needsInit = RaisesEpochs && !isCommit && !CanResume;
            return 0;
        });
    };

    private void EnterEpoch(ProducerIdentity producer)
    {
        Model.OnGranted(producer, Name);
        (Requests, _grantedMs, _endBegunMs) = (new(Id, producer), World.Cluster.NowMs, null);
        _sequences.Clear();
        _reused.Clear();
    }

    /// <summary>Acts as if the response to the last batch had been lost, and the abort had taken the batch out of the queue.</summary>
    private void ReuseSequences()
    {
        if (_lastBatch is not var (partition, sequence)) return;
        _sequences[partition] = sequence;
        _reused.Add(partition);
    }

    private short OnAdded(short error)
    {
        if (error != 0) return error;
        if (!Model.Plan.IsOneNode && World.Cluster.NowMs - _endBegunMs > QuickEndMs) Restart();
        _endBegunMs = null;
        return 0;
    }

    private short CheckFencing(short error) => error == 0 && _wasFenced == true
        ? throw new ViolationException("fenced-producer-writes", $"{Attempt.Name} with {Requests.Producer}")
        : error;

    private void FetchOffset(Func<short, short> read) => Call<OffsetFetchResponse>(
        GroupShard, ApiKey.OffsetFetch, 9, CommittedReads.FetchOffset(Id, TransactionPlan.Ledger), response =>
        {
            if (response.Groups[0] is not { ErrorCode: 0, Topics: [{ Partitions: [var found] }] }) return response.Groups[0].ErrorCode;
            Offset = found.CommittedOffset;
            return read(found.ErrorCode);
        });

    private void SendOffset(long offset, int generation, Func<short, short> read) => Call<TxnOffsetCommitResponse>(
        GroupShard, ApiKey.TxnOffsetCommit, RaisesEpochs ? 5 : 4, Requests.CommitOffset(Id, TransactionPlan.Ledger, offset, generation),
        response => read(response.Topics[0].Partitions[0].ErrorCode));

    /// <summary>Records that will be aborted have the key of a committed one, which compaction must keep nevertheless.</summary>
    private ProduceRequest CreateProduce(ProducerIdentity producer, Attempt attempt, TopicPartition to, int sequence, string[] texts)
    {
        using var batch = new RecordBatchBuilder(
            new() { ProducerId = producer.Id, ProducerEpoch = producer.Epoch, BaseSequence = sequence, IsTransactional = true });
        foreach (string value in texts.Select(text => Model.AddWrite(Id, attempt, to, text)))
        {
            string key = _meansToCommit ? value : _committedKeys.GetValueOrDefault(to, value);
            batch.Append(World.Cluster.NowMs, Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));
        }
        ProduceRequest request = SteppedRequests.ProduceOf(to.Topic, to.Partition, batch.Build());
        request.TransactionalId = Id;
        return request;
    }
}
