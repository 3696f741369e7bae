using System.Globalization;
using Xunit;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>Writes numbers with <c>acks=all</c>. Retries would hide a lack of in-sync replicas, so it watches those too.</summary>
internal sealed class SteadyWriter
{
    public const string Topic = "orders";
    public const int Partitions = 10;

    private volatile bool _isStopping;

    public SteadyWriter(KafkaClient client) => Work = Task.Run(async () =>
    {
        await using var producer = client.CreateProducer<string, string>(new ProducerConfig { Acks = Acks.All });
        Task writing = WriteAsync(producer), watching = WatchAsync(client.Admin);
        await await Task.WhenAny(writing, watching);
        await Task.WhenAll(writing, watching);
    });

    /// <summary>Ends early only if a write has failed, or would have without retries.</summary>
    public Task Work { get; }

    public int Written { get; private set; }

    public Task StopAsync()
    {
        _isStopping = true;
        return Work;
    }

    /// <summary>Checks that each number is there once.</summary>
    public async Task ReadBackAsync(KafkaClient client)
    {
        await using var consumer = client.CreateConsumer<string, string>();
        consumer.Assign([.. Enumerable.Range(0, Partitions).Select(static i => new TopicPartitionOffset(Topic, i, Offset.Beginning))]);
        List<int> numbers = [];
        while (await consumer.ConsumeOneAsync(TimeSpan.FromSeconds(numbers.Count < Written ? 120 : 1)) is { } record)
            numbers.Add(int.Parse(record.Value!, CultureInfo.InvariantCulture));
        Assert.Equal(Enumerable.Range(0, Written), numbers.Order());
    }

    private async Task WriteAsync(IProducer<string, string> producer)
    {
        for (; !_isStopping; await Task.Delay(200))
        {
            await Task.WhenAll(Enumerable.Range(Written, 20).Select(i => producer.ProduceAsync(Topic, $"{i}", $"{i}").AsTask()));
            Written += 20;
        }
    }

    private async Task WatchAsync(IAdminClient admin)
    {
        for (; !_isStopping; await Task.Delay(300))
        {
            foreach (TopicDescription topic in await admin.DescribeAllTopicsAsync())
                Assert.All(topic.Partitions, partition => Assert.True(partition.InSync.Count >= 2, $"{topic.Name} can't be written."));
        }
    }
}
