using Sluice.Base;
using Sluice.Metadata.Balancing;
using Sluice.Protocol.Messages;

namespace Sluice.Metadata.Controller;

/// <summary>What a broker has said about its disks and the sizes of its replicas, and when. Nobody changes it.</summary>
internal sealed record LoadReport(Instant At, PlannedDisk Disk, IReadOnlyList<BrokerHeartbeatRequestReplicaSize> Sizes);
