using Rd = Confluent.Kafka;

namespace Sluice.Scenarios.Everyday;

/// <summary>librdkafka, through Confluent.Kafka. Its log is left out, because it names each failure to reach a stopped node.</summary>
internal sealed class LibrdkafkaLibrary(string servers, Layout layout, RecordBook book) : IClientLibrary
{
    private readonly Dictionary<int, Rd.IProducer<Rd.Null, byte[]>> _producers = [];

    public string Name => "librdkafka";

    public ValueTask SendAsync(PlannedRecord record)
    {
        if (!_producers.TryGetValue(record.Producer, out var producer))
            _producers[record.Producer] = producer = CreateProducer(record.Producer);
        TopicPartition target = Layout.Find(record.Partition);
        producer.Produce(new Rd.TopicPartition(target.Topic, target.Partition), new() { Value = record.CreateValue() }, report =>
        {
            if (report.Error.IsError) book.Fail($"producer {record.Producer} of {Name}: {report.Error}");
            else book.Acknowledge(record.Id, report.Offset.Value);
        });
        return default;
    }

    public Task ReadAsync(Reading reading, CancellationToken stop) =>
        Task.Factory.StartNew(() => Read(reading, stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public ValueTask DisposeAsync()
    {
        Parallel.ForEach(_producers.Values, static producer => producer.Dispose());
        return default;
    }

    private Rd.IProducer<Rd.Null, byte[]> CreateProducer(int number)
    {
        var config = new Rd.ProducerConfig
        {
            BootstrapServers = servers,
            ClientId = $"producer-{number}",
            EnableIdempotence = true,
            MessageTimeoutMs = IClientLibrary.DeliveryTimeoutMs,
        };
        return new Rd.ProducerBuilder<Rd.Null, byte[]>(config).SetLogHandler(static (_, _) => { }).Build();
    }

    private void Read(Reading reading, CancellationToken stop)
    {
        var config = new Rd.ConsumerConfig
        {
            BootstrapServers = servers,
            ClientId = reading.Name,
            GroupId = reading.Name,
            EnableAutoCommit = !reading.IsLate,
            AutoCommitIntervalMs = Reading.CommitIntervalMs,
            AutoOffsetReset = Rd.AutoOffsetReset.Error,
            CheckCrcs = true,
        };
        if (reading.HasSmallLimits)
        {
            (config.MaxPartitionFetchBytes, config.FetchMaxBytes) = (Reading.SmallPartitionBytes, Reading.SmallFetchBytes);
            config.MessageMaxBytes = Reading.SmallFetchBytes; // librdkafka refuses a limit for fetches that is below this one
        }
        using var consumer = new Rd.ConsumerBuilder<Rd.Ignore, byte[]>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(layout.All.Select(static partition => new Rd.TopicPartitionOffset(partition.Topic, partition.Partition, 0)));
        try
        {
            while (!stop.IsCancellationRequested)
            {
                if (consumer.Consume(200) is not { Message.Value: var value } read) continue;
                reading.Note(Layout.NumberOf(read.Topic, read.Partition), read.Offset, PlannedRecord.ReadId(value), value.Length);
            }
        }
        catch (Rd.KafkaException failure)
        {
            reading.Fail(failure.Message);
        }
    }
}
