using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Followers;
using Sluice.Server.Replicas.Partitions;

namespace Sluice.Server.Replicas.Repair;

/// <summary>
/// Asks any replica for the batches from an offset on. Apache Kafka serves it as a fetch for debugging, up to its high watermark. The
/// broker epoch tells Sluice that a broker asks: it checks the batches anew, and reads up to the end of its log. If the offset is damaged
/// there too, its last stable offset says where the damage ends.
/// </summary>
internal static class RepairFetch
{
    public const int ReplicaId = -2;

    public const uint RemovalCountTag = 10382;

    private const int MaxBytes = 1 << 20;

    /// <summary><paramref name="onDone"/> runs on the lane of the connection, and gets null if there is no response.</summary>
    public static PeerRequest Create(Partition partition, long offset, long brokerEpoch, Action<FetchResponsePartition?> onDone) =>
        new PeerRequest<FetchResponse>(
            ApiKey.Fetch,
            _ => new FetchRequest
            {
                ReplicaId = ReplicaId,
                ReplicaState = new() { ReplicaId = ReplicaId, ReplicaEpoch = Math.Max(0, brokerEpoch) },
                MaxBytes = MaxBytes,
                SessionEpoch = -1,
                Topics =
                [
                    new()
                    {
                        TopicId = partition.TopicId,
                        Partitions = [new() { Partition = partition.Name.Partition, FetchOffset = offset, PartitionMaxBytes = MaxBytes }],
                    },
                ],
            },
            response => onDone(response?.Responses is [{ Partitions: [var only] }] ? only : null))
        {
            LowestVersion = FetchedPartitions.LowestVersion,
        };
}
