using System.Collections.Immutable;

namespace Sluice.Metadata.Images;

/// <summary>
/// The cluster's metadata at one point of the metadata log: the result of all records up to <see cref="Provenance"/>. Immutable, and
/// created only by <see cref="MetadataDelta"/>. The metadata lane replaces the reference; everybody else reads it once per request.
/// </summary>
public sealed record MetadataImage
{
    public static readonly MetadataImage Empty = new();

    public Provenance Provenance { get; init; } = Provenance.None;
    public FeaturesImage Features { get; init; } = FeaturesImage.Empty;
    public ClusterImage Cluster { get; init; } = ClusterImage.Empty;
    public TopicsImage Topics { get; init; } = TopicsImage.Empty;
    public ConfigsImage Configs { get; init; } = ConfigsImage.Empty;
    public ImmutableSortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>> ClientQuotas { get; init; } =
        ImmutableSortedDictionary<QuotaEntity, ImmutableSortedDictionary<string, double>>.Empty;

    /// <summary>Producer ids are unique for the life of the cluster.</summary>
    public ProducerIdsImage ProducerIds { get; init; } = ProducerIdsImage.Empty;
    public SecurityImage Security { get; init; } = SecurityImage.Empty;

    /// <summary>An estimate of the memory that a node needs for all that clients have added.</summary>
    public long HeldBytes => MetadataMemory.Of(Topics) + SettingBytes + AclAndUserBytes + Security.TokenBytes;

    /// <summary>The part of <see cref="HeldBytes"/> for settings and quotas.</summary>
    internal long SettingBytes { get; init; }

    private long AclAndUserBytes => Security.Rules.HeldBytes + Security.ScramBytes;

    /// <summary>
    /// True if this image needs more memory than the one before, and more than the limit. ACLs and users may exceed the limit by a
    /// sixteenth, so that whoever has filled the metadata can still be locked out.
    /// </summary>
    public bool HasGrownBeyond(long maxBytes, MetadataImage before) =>
        HeldBytes > before.HeldBytes && HeldBytes - maxBytes > (AclAndUserBytes > before.AclAndUserBytes ? maxBytes / 16 : 0);
}
