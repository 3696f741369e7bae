using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>A node restarts, and a consumer reads a topic that is only in a <see cref="FarStore"/>.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Partitions">How many partitions the topic has.</param>
/// <param name="Batches">How many batches each partition has.</param>
/// <param name="BatchBytes">Their size.</param>
/// <param name="RoundTripMs">How long the store waits for each request.</param>
internal sealed record TieredCell(string Name, int Partitions, int Batches, int BatchBytes, int RoundTripMs) : Cell(Name)
{
    public static IEnumerable<Cell> All => new TieredCell[]
    {
        new("tiered-small", Partitions: 1, Batches: 24 * 16, 64 << 10, RoundTripMs: 40) { IsWarm = true },
        new("tiered-many", Partitions: 300, Batches: 1, 3 << 10, RoundTripMs: 100),
        new("tiered-tight", Partitions: 150, Batches: 16, 256 << 10, RoundTripMs: 40) { SegmentMiB = 4, HeapMiB = 384 },
        new("tiered-idle", Partitions: 30, Batches: 1, 3 << 10, RoundTripMs: 0) { IsIdle = true },
    }.Select(static cell => cell with { AlsoUnit = cell.IsIdle ? "" : "storage errors", MostPairs = 3 });

    public int SegmentMiB { get; init; } = 1;

    /// <summary>The default is the heap in the Helm chart's default pod.</summary>
    public int HeapMiB { get; init; } = 1536;

    /// <summary>True if another topic is read first, so that the start of the node does not count.</summary>
    public bool IsWarm { get; init; }

    /// <summary>True if nobody reads, and the listings are counted.</summary>
    public bool IsIdle { get; init; }

    public override string Unit => IsIdle ? "listings a day for a replica" : "s";

    public override string Mode => "tiered";

    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => server.Source.IsRunning
        ? throw new NotSupportedException("a server that runs already cannot be started")
        : new TieredWorkload(this, server.Source, place);
}
