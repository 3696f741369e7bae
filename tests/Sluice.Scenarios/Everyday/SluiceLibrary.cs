namespace Sluice.Scenarios.Everyday;

/// <summary>Sluice's client. Each producer and consumer has connections of its own, as if it were in another process.</summary>
internal sealed class SluiceLibrary(string servers, Layout layout, RecordBook book) : IClientLibrary
{
    private readonly Dictionary<int, (KafkaClient Kafka, IProducer<Null, byte[]> Producer)> _producers = [];

    public string Name => "sluice";

    public ValueTask SendAsync(PlannedRecord record)
    {
        if (!_producers.TryGetValue(record.Producer, out var client))
            _producers[record.Producer] = client = CreateProducer(record.Producer);
        TopicPartition target = Layout.Find(record.Partition);
        var sent = new ProducerRecord<Null, byte[]>(target.Topic, null, record.CreateValue()) { Partition = target.Partition };
        return client.Producer.EnqueueAsync(sent, OnDelivery, record);
    }

    public async Task ReadAsync(Reading reading, CancellationToken stop)
    {
        var config = new ConsumerConfig { AutoOffsetReset = AutoOffsetReset.None, CheckCrcs = true };
        if (!reading.IsLate) (config.GroupId, config.AutoCommitIntervalMs) = (reading.Name, Reading.CommitIntervalMs);
        if (reading.HasSmallLimits)
            (config.MaxPartitionFetchBytes, config.FetchMaxBytes) = (Reading.SmallPartitionBytes, Reading.SmallFetchBytes);
        await using var kafka = new KafkaClient(new ClientConfig { BootstrapServers = servers, ClientId = reading.Name });
        await using IConsumer<Null, byte[]> consumer = kafka.CreateConsumer<Null, byte[]>(config);
        consumer.Assign([.. layout.All.Select(static partition => new TopicPartitionOffset(partition.Topic, partition.Partition, 0))]);
        try
        {
            await foreach (ConsumeResult<Null, byte[]> read in consumer.ConsumeAsync(stop))
            {
                byte[] value = read.Value ?? [];
                reading.Note(Layout.NumberOf(read.Topic, read.Partition), read.Offset, PlannedRecord.ReadId(value), value.Length);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The reading is over.
        }
        catch (KafkaException failure)
        {
            reading.Fail(failure.Message);
        }
    }

    /// <summary>Gives up what is still under way, which it only is after a failure.</summary>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_producers.Values.Select(static client => client.Kafka.CloseAsync(new CancellationToken(canceled: true))))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private (KafkaClient, IProducer<Null, byte[]>) CreateProducer(int number)
    {
        var kafka = new KafkaClient(new ClientConfig { BootstrapServers = servers, ClientId = $"producer-{number}" });
        return (kafka, kafka.CreateProducer<Null, byte[]>(new()
        {
            EnableIdempotence = true,
            CompressionType = CompressionType.None,
            DeliveryTimeoutMs = IClientLibrary.DeliveryTimeoutMs,
            MaxBlockMs = IClientLibrary.DeliveryTimeoutMs,
        }));
    }

    private void OnDelivery(in DeliveryReport report, object? state)
    {
        var record = (PlannedRecord)state!;
        if (report.Error is { } error) book.Fail($"producer {record.Producer} of {Name}: {error.Reason}");
        else book.Acknowledge(record.Id, report.Result.Offset.Value);
    }
}
