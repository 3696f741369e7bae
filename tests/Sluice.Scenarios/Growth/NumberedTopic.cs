using Xunit;

namespace Sluice.Scenarios.Growth;

/// <summary>A topic in which each record has its offset as its key, so that a lost, repeated or reordered record shows.</summary>
internal sealed class NumberedTopic(string name)
{
    private const int PartitionCount = 6;
    private const int RecordBytes = 1_000;
    private const int PauseMs = 100;

    private readonly long[] _ends = new long[PartitionCount];

    public string Name => name;

    /// <summary>For each partition, the offset after the last acknowledged record.</summary>
    public long[] Acknowledged => [.. _ends];

    private IEnumerable<TopicPartition> Partitions =>
        Enumerable.Range(0, PartitionCount).Select(partition => new TopicPartition(name, partition));

    public void Create(Machines machines) => machines.Type("topic", "create", name, "--partitions", $"{PartitionCount}");

    /// <summary>Writes with <c>acks=all</c> while the steps run. No write may fail.</summary>
    public async Task WriteDuringAsync(KafkaClient kafka, Func<Task> steps)
    {
        await using var producer = kafka.CreateProducer<long, byte[]>(new ProducerConfig { Acks = Acks.All });
        Task running = Task.Run(steps);
        bool isLast;
        do
        {
            isLast = running.IsCompleted;
            await Task.WhenAll(Enumerable.Range(0, PartitionCount).Select(WriteAsync));
            await Task.Delay(PauseMs);
        }
        while (!isLast);
        await running;

        async Task WriteAsync(int partition)
        {
            var record = new ProducerRecord<long, byte[]>(name, _ends[partition], new byte[RecordBytes]) { Partition = partition };
            await producer.ProduceAsync(record);
            _ends[partition]++;
        }
    }

    /// <summary>Reads everything, which must reach the promised offsets. Later writes go on after what was found.</summary>
    public async Task VerifyAsync(KafkaClient kafka, long[] promised)
    {
        foreach (var end in await kafka.Admin.ListOffsetsAsync(Partitions, OffsetSpec.Latest))
        {
            int partition = end.Item.Partition;
            long found = end.EnsureSuccess().Offset;
            Assert.InRange(found, promised[partition], _ends[partition]);
            _ends[partition] = found;
        }

        await using var consumer = kafka.CreateConsumer<long, byte[]>(new ConsumerConfig());
        consumer.Assign([.. Partitions.Select(partition => new TopicPartitionOffset(name, partition.Partition, Offset.Beginning))]);
        long[] next = new long[PartitionCount];
        while (!next.SequenceEqual(_ends))
        {
            if (await consumer.ConsumeOneAsync(SluiceProgram.Patience) is not { } record)
                throw new TimeoutException($"Only {next.Sum()} of {_ends.Sum()} records of {name} are there.");
            Assert.Equal(next[record.TopicPartitionOffset.TopicPartition.Partition]++, record.Key);
        }
        Console.WriteLine($"{name} has {next.Sum()} records, each once and in order; {promised.Sum()} were promised");
    }
}
