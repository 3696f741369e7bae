namespace Sluice.Scenarios.Clients;

/// <summary>Copies the topic of a scenario in transactions. It starts again when it is fenced, as a supervised program would.</summary>
internal sealed class Copier : IAsyncDisposable
{
    private const int TimeoutMs = 4_000;
    private const int BatchesPerAbort = 7;

    private readonly CancellationTokenSource _end = new();
    private readonly KafkaClient _kafka;
    private int _batches;

    /// <summary>Starts to copy. The client is disposed with the copier.</summary>
    public Copier(KafkaClient kafka, ConsumerConfig config, string id, string topic)
    {
        _kafka = kafka;
        Loop = Task.Run(() => RunAsync(config, id, topic));
    }

    public Task Loop { get; }

    public static string OutputOf(string topic) => $"{topic}-copy";

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _kafka.DisposeAsync();
    }

    private async Task RunAsync(ConsumerConfig config, string id, string topic)
    {
        while (true)
        {
            await using var processor = _kafka.CreateTransactionalProcessor<Null, long, Null, long>(
                config, new ProducerConfig { TransactionalId = id, TransactionTimeoutMs = TimeoutMs });
            try
            {
                await processor.RunAsync(topic, CopyAsync, _end.Token);
            }
            catch (KafkaException failure) when (failure is ProducerFencedException or TransactionOutcomeUnknownException)
            {
                await Task.Delay(TimeSpan.FromSeconds(1), _end.Token);
            }
        }
    }

    private async ValueTask CopyAsync(ConsumeBatch<Null, long> batch, ITransaction<Null, long> transaction, CancellationToken token)
    {
        string output = OutputOf(batch[0].Topic);
        foreach (ConsumeResult<Null, long> record in batch)
            await transaction.EnqueueAsync(new(output, null, record.Value) { Partition = record.Partition }, token);
        if (++_batches % BatchesPerAbort != 0) return;
        await transaction.ProduceAsync(output, null, -1, null, token);
        throw new KafkaException(new Error(ErrorCode.TransactionAbortable, "", "The copier aborts on purpose.", IsRetriable: true));
    }
}
