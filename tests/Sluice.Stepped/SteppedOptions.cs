using Sluice.Protocol.Validation;
using Sluice.Server.Runtime;
using Sluice.Storage.Disks.Memory;

namespace Sluice.Stepped;

/// <summary>Settings of a stepped node. The defaults suit most tests.</summary>
internal sealed record SteppedOptions
{
    /// <summary>Broker settings, besides the few that every stepped node has.</summary>
    public IReadOnlyList<(string Name, string Value)> Properties { get; init; } = [];

    /// <summary>
    /// The release whose metadata.version the directories are formatted with; null for the newest. An older one has a static quorum.
    /// </summary>
    public string? Release { get; init; }

    public ISchemaLookup? Schemas { get; init; }

    /// <summary>The number of processor loops.</summary>
    public int Loops { get; init; } = 2;

    /// <summary>The memory that the node believes to have.</summary>
    public long MemoryBytes { get; init; } = 16L << 30;

    /// <summary>What the node believes to use of its memory; null if it doesn't ask.</summary>
    public IHeap? Heap { get; init; }

    /// <summary>The number of log files that may be open.</summary>
    public int LogFiles { get; init; } = 512;

    /// <summary>Each receive and send transfers a random number of bytes, as real sockets do.</summary>
    public bool CutsStreams { get; init; }

    /// <summary>The most bytes of one receive or send, with <see cref="CutsStreams"/>.</summary>
    public int MaxChunkBytes { get; init; } = 4096;

    /// <summary>Each disk operation checks which locks are held. This allocates memory.</summary>
    public bool WatchesLocks { get; init; } = true;

    /// <summary>Fails the node when a thread uses the disk while it holds a leaf lock. Otherwise such uses are only counted.</summary>
    public bool ForbidsDiskUnderLocks { get; init; } = true;

    /// <summary>
    /// At one in so many released locks and disk operations, other lanes run before the caller goes on. 0: never.
    /// </summary>
    public int InterleaveOneIn { get; init; }

    /// <summary>The node's disk has the <see cref="WindowsRules"/>, and the node uses it as it does on Windows.</summary>
    public bool HasWindowsRules { get; init; }

    /// <summary>Disk errors to inject; used only with <see cref="WatchesLocks"/>.</summary>
    public IDiskFaults? Faults { get; init; }

    /// <summary>Watches the steps of all lives. Without it, steps take no time.</summary>
    public StepBudget? Budget { get; init; }

    /// <summary>Measures what the disk allocates (<see cref="SteppedNode.Meter"/>).</summary>
    public bool MetersDisk { get; init; }

    /// <summary>The default options with some broker settings.</summary>
    public static SteppedOptions With(params (string Name, string Value)[] properties) => new() { Properties = properties };
}
