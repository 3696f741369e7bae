namespace Sluice.Cli.Engines.Costs;

/// <summary>What a cluster uses of the things that a cloud bills. It comes from a plan, or from the counts of brokers.</summary>
internal sealed record Usage
{
    /// <summary>Bytes per second that cross zones, like the next two.</summary>
    public Quantity Produce { get; init; }

    public Quantity Replication { get; init; }

    public Quantity Consume { get; init; }

    /// <summary>The bytes of all replicas, without free space.</summary>
    public Quantity DiskBytes { get; init; }

    public Quantity StoreBytes { get; init; }

    /// <summary>PUT and LIST requests per second.</summary>
    public Quantity Puts { get; init; }

    /// <summary>GET requests per second.</summary>
    public Quantity Gets { get; init; }
}
