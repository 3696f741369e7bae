namespace Sluice.Cli.Commands.Capacity;

/// <summary>What a cluster has to carry, and what one of its machines offers. Rates are per second, and sizes are in bytes.</summary>
internal sealed record Workload(double Rate, long RecordSize, TimeSpan Retention)
{
    /// <summary>How long records stay on the disks with tiered storage, or null without it.</summary>
    public TimeSpan? LocalRetention { get; init; }

    public TimeSpan DiskRetention => LocalRetention ?? Retention;

    public required int Replicas { get; init; }

    /// <summary>The highest rate, divided by the average one.</summary>
    public required double Peak { get; init; }

    public required int RecordsPerBatch { get; init; }

    public required int Groups { get; init; }

    public required double ConsumerRate { get; init; }

    /// <summary>How long a flush of a broker's disk takes, or null if acknowledgements don't wait for one.</summary>
    public required TimeSpan? FlushTime { get; init; }

    public required long BrokerDisk { get; init; }

    public required long BrokerNetwork { get; init; }
}
