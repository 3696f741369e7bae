using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Producers that commit one transaction after the other.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Producers">The number of producers. Each has a partition of its own.</param>
/// <param name="WarmFactor">How many times longer than usual the warm-up may take.</param>
internal sealed record TransactionCell(string Name, int Producers, int WarmFactor) : Cell(Name)
{
    public override string Mode => $"txn-{Nodes}";

    public override string[] Settings(ServerKind kind) =>
    [
        $"transaction.state.log.replication.factor={Nodes}", $"transaction.state.log.min.isr={(Nodes + 1) / 2}",
    ];

    public override bool IncludesFlushingKafka => true;

    public override IWorkload Open(Server server, RunPlace place) => new TransactionWorkload(this, server, place);
}
