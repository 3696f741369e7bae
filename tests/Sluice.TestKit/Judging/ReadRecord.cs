using System.Globalization;

namespace Sluice.TestKit;

/// <summary>What a consumer has got. The id is -1 if the value is not that of a <see cref="PlannedRecord"/>.</summary>
public readonly record struct ReadRecord(TopicPartition Partition, long Offset, int Id, int Bytes)
{
    public static ReadRecord Parse(TopicPartition partition, long offset, ReadOnlySpan<byte> value)
    {
        bool isIntact = int.TryParse(value.TrimEnd((byte)'x'), NumberStyles.None, CultureInfo.InvariantCulture, out int id);
        return new ReadRecord(partition, offset, isIntact ? id : -1, value.Length);
    }

    /// <summary>Reads the committed records of a topic, up to the ends that it has now.</summary>
    public static async Task<List<ReadRecord>> ReadTopicAsync(KafkaClient kafka, string topic)
    {
        var partitions = (await kafka.Admin.DescribeTopicAsync(topic)).Partitions;
        await using var consumer = kafka.CreateConsumer<byte[], byte[]>(new() { IsolationLevel = IsolationLevel.ReadCommitted });
        consumer.Assign([.. partitions.Select(partition => new TopicPartitionOffset(topic, partition.Id, Sluice.Offset.Beginning))]);
        var ends = await kafka.Admin.ListOffsetsAsync(consumer.Assignment, OffsetSpec.Latest);
        List<ReadRecord> records = [];
        using var limit = new CancellationTokenSource(SluiceProgram.Patience);
        while (ends.Any(end => consumer.GetPosition(end.Item).Value < end.EnsureSuccess().Offset.Value))
        {
            if (limit.IsCancellationRequested) throw new TimeoutException($"A reader of {topic} is stuck after {records.Count} records.");
            if (await consumer.ConsumeOneAsync(TimeSpan.FromMilliseconds(100)) is { } read)
                records.Add(Parse(new(topic, read.Partition), read.Offset, read.Value));
        }
        return records;
    }
}
