using Sluice.Protocol.Records;

namespace Sluice.Server.Hosting;

/// <summary>
/// Divides the memory of the machine among what clients can make the node keep. Whoever has used up a share gets no more. The shares are
/// together at most 13/16 of the whole. The budgets for requests and responses and some limits of a fixed size come on top, so only from
/// 8 GiB on is there enough if clients use up everything at once.
/// </summary>
/// <param name="MachineBytes">The memory that the process can use.</param>
internal readonly record struct MemoryShares(long MachineBytes)
{
    /// <summary>Topics with their partitions, settings and quotas.</summary>
    public long Metadata => MachineBytes / 8;

    /// <summary>Groups, their members and committed offsets.</summary>
    public long Groups => MachineBytes / 8;

    /// <summary>The records of compressed batches while they are checked. All lanes that do so divide this among themselves.</summary>
    public long PlainBatches => MachineBytes / 8;

    /// <summary>
    /// One stored batch or its decompressed records, which look-ups and compaction hold as a whole. This is no share of its own.
    /// Produce accepts no larger batch.
    /// </summary>
    public int StoredBatch => (int)Math.Min(BatchRules.MaxDecompressedBytes, PlainBatches / 2);

    /// <summary>How many lanes may open logs at the start, when nothing else needs the memory. Each holds a megabyte or two.</summary>
    public long RecoveryLanes => MachineBytes / (8 << 20);

    /// <summary>Segments, and the indexes of active ones.</summary>
    public long Segments => MachineBytes / 16;

    /// <summary>Producers that logs remember.</summary>
    public long Producers => MachineBytes / 32;

    /// <summary>Transactional ids and the partitions of their transactions.</summary>
    public long Transactions => MachineBytes / 32;

    /// <summary>The partitions of fetch sessions. 256 MiB are enough for a million partitions.</summary>
    public long FetchSessions => Math.Min(256 << 20, MachineBytes / 16);

    /// <summary>The partitions of fetches that wait.</summary>
    public long WaitingFetches => MachineBytes / 32;

    /// <summary>Share sessions, their requests, and what leaders know about the records that share groups have under way.</summary>
    public long ShareDelivery => MachineBytes / 32;

    /// <summary>Requests that wait for the controller.</summary>
    public long ControllerRequests => MachineBytes / 16;

    /// <summary>Requests that wait for a group or a transaction.</summary>
    public long GroupRequests => MachineBytes / 32;

    /// <summary>Requests that wait for the lanes that do long work.</summary>
    public long PoolRequests => MachineBytes / 32;

    /// <summary>The tables of keys of the log cleaner.</summary>
    public long Cleaner => MachineBytes / 64 * 3;

    /// <summary>The states of share partitions in their coordinator, and the requests of other brokers for them.</summary>
    public long ShareStates => MachineBytes / 64;

    /// <summary>Records that were read from tiered storage. It comes on top, and only a node with tiered storage uses it.</summary>
    public long RemoteCache => Math.Min(512 << 20, MachineBytes / 32);

    /// <summary>What all connections together may hold beyond the budget of the network. It comes on top, like that budget.</summary>
    public long Overdraft => MachineBytes / 8;

    /// <summary>A single response. This is no share of its own, because responses count against the budget of the network.</summary>
    public long Response => MachineBytes / 16;
}
