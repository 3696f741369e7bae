using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>
/// A workload in the shape of the OpenMessaging Benchmark. Apache's Java producers send keyed records of 1 KiB with <c>acks=all</c> to 100
/// partitions, which have a replica on each of three nodes. Groups of Java consumers read along and check each record.
/// </summary>
internal sealed record OpenMessagingCell : Cell
{
    public const int Partitions = 100;

    private OpenMessagingCell(string name)
        : base(name)
    {
        Nodes = 3;
        Counted = "records";
        AlsoUnit = "ms p99 until a consumer has it";
    }

    // The first cell of each cluster warms Kafka for the others.
    public static IEnumerable<OpenMessagingCell> All =>
    [
        new("omb-plain") { Title = "3 nodes, Java: 100 partitions", WarmTimes = 5 },
        new("omb-clients-50") { Title = "3 nodes, Java: 50 producers, 50 consumers", Producers = 50, GroupSize = 50 },
        new("omb-backlog")
        {
            Title = "3 nodes, Java: beside a backlog", BacklogRecords = 200_000, AlsoUnit = "× the p99 without the backlog",
        },
        new OpenMessagingCell("omb-peak").AtPeak(),
        new("omb-tls") { Title = "3 nodes, Java: TLS", HasTls = true, ComparedWith = "omb-plain", WarmTimes = 5 },
        new("omb-tls-groups-10") { Title = "3 nodes, Java: TLS, ten groups", HasTls = true, Groups = 10, GroupSize = 1 },
        new OpenMessagingCell("omb-tls-peak") { HasTls = true }.AtPeak(),
    ];

    public int Producers { get; private init; } = 4;

    public int Groups { get; private init; } = 1;

    /// <summary>The number of consumers in each group.</summary>
    public int GroupSize { get; private init; } = 4;

    /// <summary>True if clients and replication use TLS and a login.</summary>
    public bool HasTls { get; private init; }

    /// <summary>The number of older records that another consumer reads from the disk during a run, as fast as it can.</summary>
    public int BacklogRecords { get; private init; }

    /// <summary>True if the cell finds the highest rate that a server sustains, instead of sending at a fixed rate.</summary>
    public bool FindsPeak { get; private init; }

    // Batches grow with the rate, so servers at their peaks do different work, and their CPU times can't be compared.
    public override string Unit => FindsPeak ? "µs/record" : base.Unit;

    public override string Mode => HasTls ? "omb-tls" : base.Mode;

    public override string[] Settings(ServerKind kind) =>
    [
        .. base.Settings(kind),
        .. HasTls ? [.. SecureListener.Settings(hasLogins: true), .. SecureListener.BetweenNodes] : Array.Empty<string>(),
    ];

    public override bool IncludesFlushingKafka => true;

    public override IWorkload Open(Server server, RunPlace place) => new OpenMessagingWorkload(this, server, place);

    private OpenMessagingCell AtPeak() => this with { FindsPeak = true, AlsoUnit = "records/s at most", KeepsDiskBusy = true };
}
