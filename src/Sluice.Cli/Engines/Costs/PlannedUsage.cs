namespace Sluice.Cli.Engines.Costs;

/// <summary>A planned cluster. Its brokers, leaders and clients are spread evenly over the zones.</summary>
/// <param name="Written">The mean bytes per second from producers.</param>
/// <param name="DiskBytes">The bytes of all replicas.</param>
/// <param name="Brokers">The number of brokers.</param>
/// <param name="Replicas">The replicas of each partition.</param>
/// <param name="Groups">The groups that read all records.</param>
/// <param name="Zones">The number of zones.</param>
internal sealed record PlannedUsage(double Written, double DiskBytes, double Brokers, int Replicas, int Groups, int Zones)
{
    /// <summary>A leading broker with fewer bytes per second replicates the ordinary way, because a PUT would cost more.</summary>
    public const double LeastRelayedRate = 600 << 10;

    private const double RelayRoundsPerSecond = 4, RelayObjectBytes = 7 << 20;

    public bool HasFarConsumers { get; init; }

    public bool HasNearbyProducers { get; init; }

    /// <summary>How long records stay in tiered storage, or null without it.</summary>
    public TimeSpan? TieredRetention { get; init; }

    public bool AsksForStoreReplication { get; init; }

    public bool ReplicatesThroughStore => AsksForStoreReplication && FarFollowers > 0 && Written / Brokers >= LeastRelayedRate;

    /// <summary>With 3 replicas in 2 zones, two leaders of three have 1 follower in the other zone, and the third has 2.</summary>
    private double FarFollowers
    {
        get
        {
            (int each, int zonesWithOneMore) = Math.DivRem(Replicas, Zones);
            double pairsInOneZone = (zonesWithOneMore * Math.Pow(each + 1, 2)) + ((Zones - zonesWithOneMore) * Math.Pow(each, 2));
            return Replicas - (pairsInOneZone / Replicas);
        }
    }

    public Usage ToUsage()
    {
        var usage = new Usage
        {
            Produce = new(Written * ShareOutside(HasNearbyProducers ? Brokers : 1)),
            Replication = new(Written * FarFollowers),
            Consume = new(Written * Groups * ShareOutside(HasFarConsumers ? 1 : Replicas)),
            DiskBytes = new(DiskBytes),
        };
        if (ReplicatesThroughStore)
        {
            // Each broker in another zone reads each object, and its deletion takes one more read.
            double puts = Math.Max(Brokers * RelayRoundsPerSecond, Written / RelayObjectBytes);
            usage = usage with { Replication = new(0), Puts = new(puts), Gets = new(puts * ((Brokers * ShareOutside(1)) + 1)) };
        }
        return TieredRetention is { } retention ? CostModel.AddTiering(usage, Written * retention.TotalSeconds, Written) : usage;
    }

    /// <summary>Returns the share of all clients that are in none of so many zones.</summary>
    private double ShareOutside(double zones) => Math.Max(0, 1 - (zones / Zones));
}
