using Sluice;

namespace ClientBenchmarks;

internal sealed class SluiceClient : IBenchmarkedClient
{
    public async Task ProduceAsync(ClientRun run)
    {
        await using var kafka = new KafkaClient(run.Bootstrap);
        var config = new ProducerConfig { CompressionType = run.IsCompressed ? CompressionType.Lz4 : CompressionType.None };
        await using IProducer<Null, byte[]> producer = kafka.CreateProducer<Null, byte[]>(config);
        for (int i = 0; i < run.Count; i++) await producer.EnqueueAsync(run.Topic, null, run.Values[i % run.Values.Length]);
        await producer.FlushAsync();
    }

    public async Task ConsumeAsync(ClientRun run)
    {
        await using var kafka = new KafkaClient(run.Bootstrap);
        await using IConsumer<Ignore, byte[]> consumer = kafka.CreateConsumer<Ignore, byte[]>();
        consumer.Assign(new TopicPartitionOffset(run.Topic, 0, Offset.Beginning));
        int left = run.Count;
        await foreach (ConsumeResult<Ignore, byte[]> _ in consumer.ConsumeAsync())
        {
            if (--left == 0) break;
        }
    }
}
