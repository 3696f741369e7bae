namespace Sluice.Inspection;

/// <summary>Reads where a group of any kind goes on.</summary>
internal static class GroupOffsetReader
{
    /// <summary>A share group has a special offset in a partition that it has not read yet.</summary>
    public static async Task<Dictionary<TopicPartition, Offset>> ReadAsync(
        IAdminClient admin, string name, bool isShare, CancellationToken stop = default)
    {
        if (!isShare)
        {
            return (await admin.ListGroupOffsetsAsync(name, null, stop))
                .ToDictionary(static one => one.TopicPartition, static one => one.Offset);
        }
        return (await admin.ListShareGroupOffsetsAsync(name, stop))
            .ToDictionary(static one => one.Partition, static one => one.Error is null ? one.Start : throw new KafkaException(one.Error));
    }
}
