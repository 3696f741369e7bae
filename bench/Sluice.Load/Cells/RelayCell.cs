using Sluice.Load.Servers;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Three nodes in three racks replicate a topic through a <see cref="FarStore"/>, and a quiet one directly.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Break">What happens to the store in the middle of a run, or null.</param>
/// <param name="Mend">Ends that.</param>
internal sealed record RelayCell(string Name, Action<FarStore>? Break = null, Action<FarStore>? Mend = null) : Cell(Name)
{
    public static IEnumerable<Cell> All => new RelayCell[]
    {
        new("relay-steady"),
        new("relay-killed", static store => store.Kill(), static store => store.Restart()),
        new("relay-hung", static store => store.Proxy.Loss = Loss.Everything, static store =>
        {
            store.Proxy.Heal();
            store.Proxy.Cut();
        }),
    }.Select(static cell => cell with
    {
        AlsoUnit = cell.Break is null ? "PUTs/s for a broker" : "ms p99 before",
        Counted = "records",
        MostPairs = 3,
        KeepsDiskBusy = true,
    });

    public override string Unit => Break is null ? "% between racks" : "ms p99 of the other topic";

    public override string Mode => "relay";

    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => server.Source.IsRunning
        ? throw new NotSupportedException("a server that runs already cannot be started")
        : new RelayWorkload(this, server.Source, place);
}
