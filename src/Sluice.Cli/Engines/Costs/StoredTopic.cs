namespace Sluice.Cli.Engines.Costs;

/// <summary>What a topic keeps.</summary>
/// <param name="Name">Its name.</param>
/// <param name="DiskBytes">The bytes of all its replicas.</param>
/// <param name="Partitions">The number of its partitions.</param>
/// <param name="Replicas">The number of replicas of all partitions together.</param>
internal sealed record StoredTopic(string Name, double DiskBytes, int Partitions, int Replicas)
{
    public double OneCopyBytes => DiskBytes * Partitions / Replicas;

    /// <summary>The bytes that have left the disks, or null if a broker doesn't know them yet.</summary>
    public double? RemoteOnlyBytes { get; init; } = 0;

    /// <summary>Null if the settings could not be read.</summary>
    public bool? IsTiered { get; init; }

    /// <summary>False if it is compacted, internal or a schedule topic, or if its uploads were stopped on purpose.</summary>
    public bool MayUpload { get; init; }

    public bool HasLocalRetention { get; init; }

    /// <summary>Infinite if records are kept for ever.</summary>
    public double RetentionSeconds { get; init; } = double.PositiveInfinity;

    /// <summary>True if <c>retention.bytes</c> is set, so that the records may be much younger than the retention time.</summary>
    public bool HasSizeLimit { get; init; }

    public double SegmentBytes { get; init; } = CostModel.GiB;
}
