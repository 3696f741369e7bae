using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Logs;

namespace Sluice.Server.Replicas.Repair;

/// <summary>What the attempts to repair one replica share. Owned by the lane of repairs.</summary>
internal sealed record RepairContext(
    Partition Partition, PartitionLog Log, Lane Lane, RepairServices Services, RepairSources Sources, RepairCounters Counters)
{
    /// <summary>Replicas that are away or silent are waited for until then.</summary>
    public Instant TimeoutEnd { get; set; }

    public bool AcceptsLoss { get; set; }

    /// <summary>True if offsets were given up. Then the replica becomes sound, but was not repaired.</summary>
    public bool HasLost { get; set; }

    public long FetchedBytes { get; set; }

    /// <summary>The broker that has helped last. It is asked first, so that a compacted log is repaired from one source.</summary>
    public int LastSource { get; set; } = -1;

    public CompactedCopy Copy { get; } = new();
}
