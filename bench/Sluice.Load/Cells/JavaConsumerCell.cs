using Sluice.Load.Measuring;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Apache Kafka's Java consumers read a backlog at an ordinary pace, so that the server is idle between their fetches.</summary>
internal sealed record JavaConsumerCell(string Name) : Cell(Name)
{
    public static IEnumerable<JavaConsumerCell> All =>
    [
        new("read-paced-cold") { Title = "Java reads 100 MB/s from the disk", IsCold = true },
        new("read-paced-cold-4") { IsCold = true, Consumers = 4 },
        new("read-paced-cached") { Title = "Java reads 100 MB/s from the page cache" },
        new("read-paced-tls") { Title = "TLS: Java reads 100 MB/s", HasTls = true },
    ];

    /// <summary>A single consumer is the most expensive case, because the server wakes up for it alone.</summary>
    public int Consumers { get; private init; } = 1;

    /// <summary>True if the page cache of the log is emptied before each run.</summary>
    public bool IsCold { get; private init; }

    /// <summary>True if the consumers use the <see cref="SecureListener"/>.</summary>
    public bool HasTls { get; private init; }

    public override string Unit => "CPU-s/GiB";

    public override string Mode => HasTls ? "tls" : base.Mode;

    public override string[] Settings(ServerKind kind) => HasTls ? SecureListener.Settings(hasLogins: false) : base.Settings(kind);

    public override IWorkload Open(Server server, RunPlace place) => new JavaConsumerWorkload(this, server, place);

    public override double Cost(double serverSeconds, Sample sample) => serverSeconds / (sample.Bytes / (1 << 30));
}
