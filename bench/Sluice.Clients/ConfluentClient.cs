using Confluent.Kafka;

namespace ClientBenchmarks;

internal sealed class ConfluentClient : IBenchmarkedClient
{
    public Task ProduceAsync(ClientRun run)
    {
        ProducerConfig config = run.HasDefaults ? new() { BootstrapServers = run.Bootstrap } : new()
        {
            BootstrapServers = run.Bootstrap,
            EnableIdempotence = true,
            EnableDeliveryReports = false,
            LingerMs = 5,
            BatchSize = 256 * 1024,
            QueueBufferingMaxMessages = 1_000_000,
            QueueBufferingMaxKbytes = 32 * 1024,
            CompressionType = run.IsCompressed ? CompressionType.Lz4 : CompressionType.None,
        };
        using IProducer<Null, byte[]> producer = new ProducerBuilder<Null, byte[]>(config).Build();
        var message = new Message<Null, byte[]>();
        for (int i = 0; i < run.Count; i++)
        {
            message.Value = run.Values[i % run.Values.Length];
            while (true)
            {
                try
                {
                    producer.Produce(run.Topic, message);
                    break;
                }
                catch (ProduceException<Null, byte[]> full) when (full.Error.Code == ErrorCode.Local_QueueFull)
                {
                    producer.Poll(TimeSpan.FromMilliseconds(1));
                }
            }
        }
        producer.Flush(TimeSpan.FromMinutes(5));
        return Task.CompletedTask;
    }

    public Task ConsumeAsync(ClientRun run)
    {
        ConsumerConfig config = run.HasDefaults ? new() { BootstrapServers = run.Bootstrap, GroupId = "benchmark" } : new()
        {
            BootstrapServers = run.Bootstrap,
            GroupId = "benchmark",
            EnableAutoCommit = false,
            CheckCrcs = true, // as Sluice's and Java's consumers do by default
            MaxPartitionFetchBytes = 3 << 20, // Sluice's default
            FetchQueueBackoffMs = 1, // by default, it pauses for a second whenever its queue was full
        };
        using IConsumer<Ignore, byte[]> consumer = new ConsumerBuilder<Ignore, byte[]>(config).Build();
        consumer.Assign(new TopicPartitionOffset(run.Topic, 0, Offset.Beginning));
        for (int i = 0; i < run.Count; i++) consumer.Consume();
        consumer.Close();
        return Task.CompletedTask;
    }
}
