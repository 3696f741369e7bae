using Sluice.Load.Measuring;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>A number of requests that are sent as fast as the server responds, or at a fixed rate.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="IsFetch">True for Fetch, false for Produce.</param>
/// <param name="Bytes">The size of a batch, or of a fetch.</param>
/// <param name="Connections">The number of connections.</param>
/// <param name="Depth">The number of requests that a connection sends without waiting.</param>
/// <param name="Requests">The number of requests in a run.</param>
internal sealed record ClosedLoopCell(string Name, bool IsFetch, int Bytes, int Connections, int Depth, int Requests) : Cell(Name)
{
    private const int SmallBytes = 4096;

    /// <summary>The number of partitions that the connections use.</summary>
    public int Partitions { get; init; } = 8;

    /// <summary>The warm-up repeats this number of requests until its time is over, so it sends at least as many.</summary>
    public int WarmRequests { get; init; } = Math.Max(Requests / 5, Connections);

    /// <summary>If this is set, a batch has records of exactly this size, whose values add up to <see cref="Bytes"/>.</summary>
    public int? RecordBytes { get; init; }

    /// <summary>Requests per second, which are sent whether or not the server keeps up. 0 means as fast as it responds.</summary>
    public int Rate { get; init; }

    /// <summary>True if the page cache of the log is emptied before each run.</summary>
    public bool IsCold { get; init; }

    /// <summary>A run at full speed ends after this time, even if requests are left. A Kafka that flushes is very slow.</summary>
    public double? MostSeconds { get; init; } = IsFetch ? null : 2;

    public DiskFigure DiskFigure { get; init; }

    /// <summary>True if the requests go to the <see cref="SecureListener"/>.</summary>
    public bool HasTls { get; init; }

    /// <summary>True if the topic demands a schema. It needs <see cref="RecordBytes"/>.</summary>
    public bool HasSchema { get; init; }

    /// <summary>If this is set, ACLs are checked, and the token has so many groups. It needs <see cref="HasTls"/>.</summary>
    public int? TokenGroups { get; init; }

    public override bool Includes(ServerKind kind) =>
        HasSchema || TokenGroups is not null ? kind == ServerKind.Sluice : kind != ServerKind.Floor || !HasSlowFlushes;

    public override bool IncludesFlushingKafka => !IsFetch;

    public override bool IsPaced => Rate > 0;

    public override string Mode => this switch
    {
        { HasSlowFlushes: true } => "slow",
        { TokenGroups: not null } => "token",
        { HasTls: true } => "tls",
        _ => base.Mode,
    };

    /// <summary>True if the cost is given per 100,000 requests, and false if it is given per GiB.</summary>
    public bool IsPerRequest => Bytes < SmallBytes;

    public override string Unit => IsPerRequest ? base.Unit : "CPU-s/GiB";

    public override string[] Settings(ServerKind kind) => this switch
    {
        { TokenGroups: not null } => TokenLogins.Settings,
        { HasTls: true } => SecureListener.Settings(hasLogins: false),
        _ => base.Settings(kind),
    };

    public override IWorkload Open(Server server, RunPlace place) => new ClosedLoopWorkload(this, server, place);

    public override double Cost(double serverSeconds, Sample sample) =>
        IsPerRequest ? base.Cost(serverSeconds, sample) : serverSeconds / (sample.Bytes / (1 << 30));
}
