using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Load.Wire;

/// <summary>Requests about a topic on a single node.</summary>
internal static class TopicRequests
{
    public const long Latest = -1;
    public const long EarliestLocal = -4;

    public static void CreateEmptyTopic(this AdminConnection node, string topic, int partitions, params (string, string)[] settings)
    {
        var request = new CreateTopicsRequest { Topics = [new() { Name = topic, NumPartitions = partitions, ReplicationFactor = 1 }] };
        foreach ((string name, string value) in settings) request.Topics[0].Configs.Add(new() { Name = name, Value = value });
        node.Ask<CreateTopicsResponse>(ApiKey.CreateTopics, 5, request, static response => response.Topics[0].ErrorCode);
    }

    /// <summary>Returns an offset for each partition, or −1 if the partition is not served yet.</summary>
    public static long[] ListOffsets(this AdminConnection node, string topic, int partitions, long which)
    {
        var request = new ListOffsetsRequest { ReplicaId = -1, Topics = [new() { Name = topic }] };
        for (int i = 0; i < partitions; i++) request.Topics[0].Partitions.Add(new() { PartitionIndex = i, Timestamp = which });
        return [.. node.Ask<ListOffsetsResponse>(ApiKey.ListOffsets, 8, request).Topics[0].Partitions.Select(static found => found.Offset)];
    }
}
