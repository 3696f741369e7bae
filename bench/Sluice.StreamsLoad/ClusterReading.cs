using Sluice;

namespace StreamsLoad;

/// <summary>Reads what a worker has committed.</summary>
internal static class ClusterReading
{
    public static async Task<Dictionary<TopicPartition, long>> ReadOffsetsAsync(this KafkaClient client, string group) =>
        ((await client.Admin.ListOffsetsOfGroupsAsync([group]))[0].Value ?? [])
            .ToDictionary(offset => offset.TopicPartition, offset => offset.Offset.Value);

    /// <summary>Returns the number of records.</summary>
    public static async Task<long> ReadAllAsync<TKey, TValue>(this KafkaClient client, string topic, Action<TKey, TValue> take)
    {
        TopicPartition[] partitions = [.. Enumerable.Range(0, Input.Partitions).Select(number => new TopicPartition(topic, number))];
        var ends = await client.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest);
        await using var consumer = client.CreateConsumer<TKey, TValue>(new() { IsolationLevel = IsolationLevel.ReadCommitted });
        consumer.Assign([.. partitions.Select(partition => new TopicPartitionOffset(topic, partition.Partition, 0))]);
        var records = new ConsumeResult<TKey, TValue>[500];
        long total = 0;
        while (ends.Any(end => consumer.GetPosition(end.Item).Value < end.EnsureSuccess().Offset.Value))
        {
            int count = await consumer.ConsumeManyAsync(records, TimeSpan.FromMilliseconds(20));
            for (int i = 0; i < count; i++) take(records[i].Key!, records[i].Value!);
            total += count;
        }
        return total;
    }
}
