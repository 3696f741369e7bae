using System.Runtime.CompilerServices;
using Sluice;

namespace Samples;

/// <summary>Reads topics for the checks, without a group or a listener.</summary>
public static class WholeLog
{
    /// <summary>Returns the records that a topic has now, and then ends. The topic must not be written in transactions.</summary>
    public static async IAsyncEnumerable<ConsumeResult<string, T>> ReadLogAsync<T>(
        this KafkaClient kafka, string topic, [EnumeratorCancellation] CancellationToken token = default)
    {
        Dictionary<int, long> starts = await kafka.ListOffsetsAsync(topic, OffsetSpec.Earliest, token);
        Dictionary<int, long> ends = await kafka.ListOffsetsAsync(topic, OffsetSpec.Latest, token);
        HashSet<int> unread = [.. ends.Keys.Where(partition => starts[partition] < ends[partition])];
        if (unread.Count == 0) yield break;

        await using IConsumer<string, T> consumer = kafka.CreateConsumer<string, T>();
        consumer.Assign([.. unread.Select(partition => new TopicPartitionOffset(topic, partition, Offset.Beginning))]);
        await foreach (ConsumeResult<string, T> record in consumer.ConsumeAsync(token))
        {
            long end = ends[record.Partition];
            if (record.Offset < end) yield return record;
            if (record.Offset + 1 >= end && unread.Remove(record.Partition) && unread.Count == 0) yield break;
        }
        token.ThrowIfCancellationRequested();
    }

    /// <summary>Returns an offset for each partition of a topic.</summary>
    public static async Task<Dictionary<int, long>> ListOffsetsAsync(
        this KafkaClient kafka, string topic, OffsetSpec at, CancellationToken token)
    {
        TopicDescription description = await kafka.Admin.DescribeTopicAsync(topic, token);
        IEnumerable<TopicPartition> partitions = description.Partitions.Select(partition => new TopicPartition(topic, partition.Id));
        return (await kafka.Admin.ListOffsetsAsync(partitions, at, cancellationToken: token))
            .ToDictionary(static result => result.Item.Partition, static result => (long)result.EnsureSuccess().Offset);
    }
}
