using Xunit;

namespace Sluice.Scenarios.Growth;

/// <summary>Writes rounds with <c>acks=all</c>: one record for each partition, with the number of the round as its key.</summary>
internal sealed class SteadyLoad(KafkaClient kafka)
{
    private const int FirstRounds = 200;
    private const int PauseMs = 250;

    /// <summary>The sizes differ, so that equal numbers of replicas are not enough for equal bytes.</summary>
    private static readonly (string Name, int Partitions, int RecordBytes)[] Topics = [("large", 15, 8000), ("small", 16, 200)];

    private readonly IProducer<long, byte[]> _producer =
        kafka.CreateProducer<long, byte[]>(new ProducerConfig { Acks = Acks.All, CompressionType = CompressionType.None });

    private Task _writing = Task.CompletedTask;
    private volatile bool _isEnding;
    private long _rounds;

    public async Task StartAsync()
    {
        foreach (var topic in Topics) await kafka.Admin.CreateTopicAsync(topic.Name, topic.Partitions);
        while (_rounds < FirstRounds) await WriteRoundAsync();
        _writing = WriteAsync();
    }

    public void ThrowIfFailed() => Assert.False(_writing.IsFaulted, $"A write has failed: {_writing.Exception}");

    /// <summary>Ends the writes, and fails unless each partition has every round once and in order.</summary>
    /// <returns>The number of records.</returns>
    public async Task<long> FinishAsync()
    {
        _isEnding = true;
        await _writing;
        await _producer.DisposeAsync();
        Dictionary<TopicPartition, long> next = (
            from topic in Topics
            from number in Enumerable.Range(0, topic.Partitions)
            select (new TopicPartition(topic.Name, number), 0L)).ToDictionary();
        await using var consumer = kafka.CreateConsumer<long, byte[]>(new ConsumerConfig());
        consumer.Assign([.. next.Keys.Select(static name => new TopicPartitionOffset(name.Topic, name.Partition, Offset.Beginning))]);
        long records = _rounds * next.Count;
        for (long read = 0; read < records; read++)
        {
            if (await consumer.ConsumeOneAsync(SluiceProgram.Patience) is not { } record)
                throw new TimeoutException($"Only {read} of {records} records are there.");
            Assert.Equal(next[record.TopicPartitionOffset.TopicPartition]++, record.Key);
        }
        return records;
    }

    private async Task WriteAsync()
    {
        for (; !_isEnding; await Task.Delay(PauseMs)) await WriteRoundAsync();
    }

    private async Task WriteRoundAsync()
    {
        await Task.WhenAll(
            from topic in Topics
            from number in Enumerable.Range(0, topic.Partitions)
            let record = new ProducerRecord<long, byte[]>(topic.Name, _rounds, new byte[topic.RecordBytes]) { Partition = number }
            select _producer.ProduceAsync(record).AsTask());
        _rounds++;
    }
}
