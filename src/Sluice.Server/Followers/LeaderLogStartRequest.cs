using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Network;

namespace Sluice.Server.Followers;

/// <summary>Asks a leader where the log of a partition begins.</summary>
internal static class LeaderLogStartRequest
{
    private const long Earliest = -2;

    /// <summary>Creates the request. <paramref name="onFound"/> gets the offset, or null if the leader does not tell it.</summary>
    public static PeerRequest CreateRequest(int nodeId, TopicPartition partition, int leaderEpoch, Action<long?> onFound) =>
        new PeerRequest<ListOffsetsResponse>(
            ApiKey.ListOffsets,
            _ => new ListOffsetsRequest
            {
                ReplicaId = nodeId,
                Topics =
                [
                    new()
                    {
                        Name = partition.Topic,
                        Partitions =
                            [new() { PartitionIndex = partition.Partition, CurrentLeaderEpoch = leaderEpoch, Timestamp = Earliest }],
                    },
                ],
            },
            response => onFound(
                response?.Topics is [{ Partitions: [{ ErrorCode: 0, Offset: var found }] }] && FetchedPartition.IsPlausible(found)
                    ? found
                    : null));
}
