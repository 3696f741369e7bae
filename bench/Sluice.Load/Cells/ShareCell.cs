using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>The members of a share group take all records of a topic, and accept them.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="RecordBytes">The size of a value.</param>
/// <param name="BatchBytes">The size of the stored batches.</param>
/// <param name="Batches">The number of batches in each partition.</param>
/// <param name="MaxRecords">How many records a fetch asks for. Java's consumer asks for 500 by default.</param>
internal sealed record ShareCell(string Name, int RecordBytes, int BatchBytes, int Batches, int MaxRecords) : Cell(Name)
{
    public override string Mode => $"share-{Nodes}";

    public override string[] Settings(ServerKind kind) =>
        [$"share.coordinator.state.topic.replication.factor={Nodes}", $"share.coordinator.state.topic.min.isr={(Nodes + 1) / 2}"];

    public override IWorkload Open(Server server, RunPlace place) => new ShareWorkload(this, server, place);
}
