using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Producers write records of 1 KiB, and consumers wait for them. Each partition has one of each.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="RecordsPerPartition">The number of records in a run.</param>
/// <param name="Depth">The number of requests that a producer sends without waiting, or 0 for a fixed rate.</param>
internal sealed record TailCell(string Name, int RecordsPerPartition, int Depth) : Cell(Name)
{
    public int Partitions { get; init; } = 4;

    public override bool IncludesFlushingKafka => true;

    public override IWorkload Open(Server server, RunPlace place) => new TailWorkload(this, server, place);
}
