namespace Sluice.Scenarios.Rig;

/// <summary>Sluice's client.</summary>
internal sealed class SluiceLibrary(string[] connection) : ClientLibrary("Sluice")
{
    private readonly Dictionary<string, (KafkaClient Kafka, IProducer<Null, byte[]> Producer)> _producers = [];

    public override ValueTask SendAsync(PlannedRecord record, string[] settings, OnOutcome onOutcome)
    {
        if (!_producers.TryGetValue(record.Producer, out var client))
        {
            KafkaClient kafka = Connect(record.Producer);
            _producers[record.Producer] = client = (kafka, kafka.CreateProducer<Null, byte[]>(Parse<ProducerConfig>(settings)));
        }
        return client.Producer.EnqueueAsync(record.ToProducerRecord(), OnDelivery, null);

        void OnDelivery(in DeliveryReport report, object? state) =>
            onOutcome(record, report.Error is null ? report.Result.Offset.Value : -1, report.Error?.Reason);
    }

    public override async Task ReadAsync(ConsumerPlan plan, CancellationToken stop)
    {
        await using KafkaClient kafka = Connect(plan.Name);
        await using var consumer = kafka.CreateConsumer<byte[], byte[]>(Parse<ConsumerConfig>(plan.Settings));
        if (plan.Topic is { } topic) consumer.Subscribe(topic);
        else consumer.Assign([.. plan.Partitions.Select(static one => new TopicPartitionOffset(one.Topic, one.Partition, 0))]);
        try
        {
            await foreach (ConsumeResult<byte[], byte[]> read in consumer.ConsumeAsync(stop))
                plan.OnRecord(ReadRecord.Parse(new(read.Topic, read.Partition), read.Offset, read.Value));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The reading is over.
        }
    }

    public override async Task CommitAsync(TransactionPlan plan, CancellationToken stop)
    {
        await using KafkaClient kafka = Connect(plan.Id);
        await using var producer = kafka.CreateProducer<Null, byte[]>(new ProducerConfig { TransactionalId = plan.Id });
        for (int number = plan.First; !stop.IsCancellationRequested; number++) await CommitAsync(producer, plan, number);
    }

    public override void Dispose() => CloseProducers();

    public override void CloseProducers()
    {
        Task.WaitAny(Task.WhenAll(_producers.Values.Select(static one => one.Kafka.CloseAsync(new CancellationToken(canceled: true)))));
        _producers.Clear();
    }

    private static async Task CommitAsync(IProducer<Null, byte[]> producer, TransactionPlan plan, int number)
    {
        try
        {
            await using ITransaction<Null, byte[]> transaction = await producer.BeginTransactionAsync();
            foreach (PlannedRecord record in plan.RecordsOf(number)) await transaction.EnqueueAsync(record.ToProducerRecord());
            await transaction.CommitAsync();
            plan.OnCommit(number);
        }
        catch (KafkaException failure) when (!failure.IsFatal)
        {
            Console.WriteLine($"    {plan.Id}: {failure.Message}");
        }
        await Task.Delay(plan.PauseMs);
    }

    private static T Parse<T>(string[] settings)
        where T : Config, new() => Config.Parse<T>(string.Join('\n', settings));

    private KafkaClient Connect(string clientId) => new(Parse<ClientConfig>([.. connection, $"client.id={clientId}"]));
}
