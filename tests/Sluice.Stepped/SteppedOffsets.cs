using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Stepped;

/// <summary>Asks a stepped node for offsets.</summary>
internal static class SteppedOffsets
{
    /// <summary>Returns the first offset with at least this timestamp, or −1.</summary>
    public static long FindOffset(this SteppedClient client, string topic, int partition, long timestampMs)
    {
        var asked = new ListOffsetsRequestPartition { PartitionIndex = partition, Timestamp = timestampMs, CurrentLeaderEpoch = -1 };
        var request = new ListOffsetsRequest { ReplicaId = -1, Topics = [new() { Name = topic, Partitions = [asked] }] };
        return client.Call<ListOffsetsResponse>(ApiKey.ListOffsets, 11, request).Topics[0].Partitions[0].Offset;
    }
}
