using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Moves the leaders of many partitions that are being written, and measures the longest pause of another topic.</summary>
internal sealed record LeaderChangeCell(string Name, int Partitions) : Cell(Name)
{
    public override string Unit => "ms longest pause";

    public override string Mode => Name;

    public override bool IncludesFlushingKafka => true;

    public override IWorkload Open(Server server, RunPlace place) => new LeaderChangeWorkload(Partitions, server, place);
}
