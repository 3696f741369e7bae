using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Load.Loops;

/// <summary>
/// Commits transactions of one batch with <c>transaction.version</c> 2. Its requests can't be prepared, because each transaction has a new
/// epoch. Like Java's producer, it has one connection to each node that it needs.
/// </summary>
internal sealed class TransactionProducer : IDisposable
{
    /// <summary>About the size of a batch.</summary>
    public const int Bytes = Records * (ValueBytes + 10);

    private const int Records = 100;
    private const int ValueBytes = 100;

    private readonly RecordBatchBuilder _builder = new(new RecordBatchSettings());
    private readonly byte[] _value = new byte[ValueBytes];
    private readonly AdminConnection _leader;
    private readonly AdminConnection _coordinator;
    private readonly ProduceRequest _produce;
    private readonly EndTxnRequest _end;

    public TransactionProducer(Server server, string id, string topic, int partition)
    {
        _leader = new AdminConnection(server.LeaderOf(partition));
        Endpoint coordinator = server.FindCoordinator(id, keyType: 1);
        _coordinator = coordinator == server.LeaderOf(partition) ? _leader : new AdminConnection(coordinator);
        var init = new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 60_000 };
        var producer = _coordinator.Ask<InitProducerIdResponse>(ApiKey.InitProducerId, 5, init, static given => given.ErrorCode);
        _end = new() { TransactionalId = id, ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, Committed = true };
        _produce = new()
        {
            TransactionalId = id,
            Acks = Requests.AllAcks,
            TimeoutMs = 30_000,
            TopicData = [new() { Name = topic, PartitionData = [new() { Index = partition }] }],
        };
    }

    public void Commit()
    {
        _builder.Reset(
            new() { ProducerId = _end.ProducerId, ProducerEpoch = _end.ProducerEpoch, BaseSequence = 0, IsTransactional = true });
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        for (int i = 0; i < Records; i++) _builder.AppendSpans(nowMs, default, _value);
        _produce.TopicData[0].PartitionData[0].Records = _builder.Build();
        _leader.Ask<ProduceResponse>(ApiKey.Produce, 12, _produce, static sent => sent.Responses[0].PartitionResponses[0].ErrorCode);
        var next = _coordinator.Ask<EndTxnResponse>(ApiKey.EndTxn, 5, _end, static ended => ended.ErrorCode);
        (_end.ProducerId, _end.ProducerEpoch) = (next.ProducerId, next.ProducerEpoch);
    }

    public void Dispose()
    {
        _builder.Dispose();
        _leader.Dispose();
        _coordinator.Dispose();
    }
}
