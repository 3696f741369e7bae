using Xunit;

namespace Sluice.TestKit;

/// <summary>A topic whose only producer writes rounds to all partitions, with <c>acks=all</c>. No write may fail.</summary>
public sealed class JudgedTopic(string name, int partitions, int recordBytes)
{
    public string Name => name;

    public int Partitions => partitions;

    public RecordJudge Judge { get; } = new();

    /// <summary>How many records each partition gets in a round.</summary>
    public int RoundRecords { get; init; } = 1;

    public int PauseMs { get; init; } = 100;

    /// <summary>Returns for each partition the offset after the last acknowledged record.</summary>
    public long[] ReadEnds() => [.. Enumerable.Range(0, partitions).Select(id => Judge.ReadEnds().GetValueOrDefault(new(name, id)))];

    /// <summary>Writes while the steps run, and once more after them. A failed write ends the wait for them.</summary>
    public async Task WriteDuringAsync(KafkaClient kafka, Func<Task> steps)
    {
        await using IProducer<Null, byte[]> producer = CreateProducer(kafka);
        Task running = Task.Run(steps);
        for (; !running.IsCompleted; await Task.Delay(PauseMs)) await WriteRoundAsync(producer);
        await running;
        await WriteRoundAsync(producer);
    }

    public async Task WriteAsync(KafkaClient kafka, int rounds)
    {
        await using IProducer<Null, byte[]> producer = CreateProducer(kafka);
        for (int round = 0; round < rounds; round++) await WriteRoundAsync(producer);
    }

    /// <summary>Reads the topic, and throws unless it has each record once and in order.</summary>
    /// <param name="kafka">The client that reads.</param>
    /// <param name="saved">After a restore, the ends before the backup. Later records may be gone.</param>
    public async Task VerifyAsync(KafkaClient kafka, long[]? saved = null)
    {
        List<ReadRecord> stored = await ReadRecord.ReadTopicAsync(kafka, name);
        foreach ((int partition, long promised) in (saved ?? []).Index())
        {
            long found = stored.Count(record => record.Partition.Partition == partition);
            Assert.InRange(found, promised, ReadEnds()[partition]);
            Judge.ForgetFrom(new(name, partition), found);
        }
        Judge.CheckWhole(stored);
        Judge.ThrowIfFailed();
        Console.WriteLine($"{name} has {stored.Count:N0} records, each once and in order");
    }

    private static IProducer<Null, byte[]> CreateProducer(KafkaClient kafka) =>
        kafka.CreateProducer<Null, byte[]>(new ProducerConfig { Acks = Acks.All, CompressionType = CompressionType.None });

    private async Task WriteRoundAsync(IProducer<Null, byte[]> producer)
    {
        long[] next = ReadEnds();
        PlannedRecord[] round =
            [.. Enumerable.Range(0, RoundRecords * partitions).Select(i => Judge.Plan("writer", new(name, i % partitions), recordBytes))];
        await producer.ProduceAllAsync(round.Select(static record => record.ToProducerRecord()));

        // Nobody else writes, so the offsets are known, whatever the cluster says.
        foreach (PlannedRecord record in round) Judge.NoteOutcome(record, next[record.Partition.Partition]++);
    }
}
