using Sluice.Producing;

namespace Sluice.Transactions;

/// <summary>A producer with a transactional id. It takes records only through a transaction, so none can get into the wrong one.</summary>
internal sealed class TransactionalProducer<TKey, TValue>(Producer<TKey, TValue> producer, TransactionSession session)
    : IProducer<TKey, TValue>
{
    public ProducerStatus Status => producer.Status;

    public TimeSpan TransactionTimeout => session.TransactionTimeout;

    public IReadOnlyDictionary<string, double> GetMetrics() => producer.GetMetrics();

    public async ValueTask<ITransaction<TKey, TValue>> BeginTransactionAsync(CancellationToken cancellationToken = default) =>
        await BeginAsync(cancellationToken).Stay();

    public async Task<Transaction<TKey, TValue>> BeginAsync(CancellationToken cancellationToken) =>
        new(producer, session, await session.BeginAsync(cancellationToken).Stay());

    public ValueTask<DeliveryResult> ProduceAsync(in ProducerRecord<TKey, TValue> record, CancellationToken cancellationToken = default) =>
        throw NeedsTransaction();

    public ValueTask EnqueueAsync(
        in ProducerRecord<TKey, TValue> record,
        DeliveryHandler? onDelivery = null,
        object? state = null,
        CancellationToken cancellationToken = default) => throw NeedsTransaction();

    public bool TryEnqueue(in ProducerRecord<TKey, TValue> record, DeliveryHandler? onDelivery = null, object? state = null) =>
        throw NeedsTransaction();

    public Task<DeliveryResult[]> ProduceAllAsync(
        IEnumerable<ProducerRecord<TKey, TValue>> records, CancellationToken cancellationToken = default) => throw NeedsTransaction();

    public Task FlushAsync(CancellationToken cancellationToken = default) => producer.FlushAsync(cancellationToken);

    public Task CloseAsync(CancellationToken cancellationToken = default) => producer.CloseAsync(cancellationToken);

    public ValueTask DisposeAsync() => producer.DisposeAsync();

    private static InvalidOperationException NeedsTransaction() =>
        new("The producer has a transactional.id. Call BeginTransactionAsync, and give the records to the transaction.");
}
