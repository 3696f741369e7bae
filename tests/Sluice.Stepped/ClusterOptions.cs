using Sluice.Base.Transports.Memory;

namespace Sluice.Stepped;

/// <summary>The surroundings of a <see cref="SteppedCluster"/>.</summary>
internal sealed record ClusterOptions
{
    /// <summary>At one in so many released locks, other lanes run before the caller goes on. 0: never.</summary>
    public int InterleaveOneIn { get; init; }

    /// <inheritdoc cref="SteppedOptions.HasWindowsRules"/>
    public bool HasWindowsRules { get; init; }

    /// <inheritdoc cref="SteppedOptions.LogFiles"/>
    public int LogFiles { get; init; } = 512;

    /// <summary>The distance between the resume points of a log, or null for that of real nodes.</summary>
    public int? ResumeIntervalBytes { get; init; }

    /// <summary>How many partitions the controller decides in one turn, or null for as many as a real one.</summary>
    public int? PartitionsPerTurn { get; init; }

    /// <summary>The memory that the node with an id believes to have.</summary>
    public Func<int, long> MemoryBytesOf { get; init; } = static _ => 1L << 30;

    /// <summary>How connections carry bytes. The cluster adds its links.</summary>
    public MemoryNetworkSettings Network { get; init; } = new();

    /// <summary>The release that the disks are formatted for, or null for the newest.</summary>
    public string? Release { get; init; }

    /// <summary>The values of <c>--add-scram</c> with which the disks are formatted.</summary>
    public IReadOnlyList<string> ScramUsers { get; init; } = [];
}
