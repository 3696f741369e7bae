using Sluice.Load.Servers;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Counts the bytes between three zones. Each has a node and a group, and the first has the producer.</summary>
internal sealed record ZonesCell(string Name) : Cell(Name)
{
    public override string Unit => "bytes between zones for each produced";

    public override string Mode => Name;

    public override string[] Settings(ServerKind kind)
    {
        string[] both =
            [$"broker.rack=zone-{Server.NodeId}", "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector"];

        // The range only tells Sluice's own count where the producer is. The consumers name their racks.
        return kind == ServerKind.Sluice ? [.. both, "sluice.client.racks=127.0.0.0/8=zone-1"] : both;
    }

    public override IWorkload Open(Server server, RunPlace place) => Installed.Has("kcat") && Installed.Has("ss")
        ? new ZonesWorkload(this, server, place)
        : throw new NotSupportedException("this cell needs kcat and ss: apt install kcat iproute2");
}
