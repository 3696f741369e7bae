using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>
/// A cluster with TLS, logins and ACLs. Idempotent producers write lz4 at a fixed rate, two groups read along, and a third reads a backlog
/// from the disk.
/// </summary>
internal sealed record ProductionCell(string Name, int Partitions, int BatchesPerSecond, int Seconds) : Cell(Name)
{
    public override bool IncludesFlushingKafka => true;

    public override string Mode => Name;

    // The tool prepares topics, and brokers reach their controllers, without a login.
    public override string[] Settings(ServerKind kind) =>
    [
        .. SecureListener.Settings(hasLogins: true), .. SecureListener.BetweenNodes,
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        $"super.users=User:ANONYMOUS;User:{SecureListener.NodeUser}", $"offsets.topic.replication.factor={Nodes}",
    ];

    public override IWorkload Open(Server server, RunPlace place) => new ProductionWorkload(this, server, place);
}
