using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Successor = Sluice.Server.Hosting.Formatting.BootstrapFeatures;

namespace Sluice.Server.Formatting;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Hosting.Formatting.BootstrapFeatures.")]
public sealed class BootstrapFeatures
{
    private readonly Successor _features;

    private BootstrapFeatures(Successor features) => _features = features;

    public short MetadataVersion => _features.MetadataVersion;

    public IReadOnlyList<FeatureLevelRecord> Records => _features.Records;

    public static BootstrapFeatures Read(string? release, IReadOnlyList<string> features, bool unstable) =>
        new(StorageFormatException.Translate(() => Successor.Read(release, features, unstable)));

    public static short ParseRelease(string release, VersionRange supported) =>
        StorageFormatException.Translate(() => Successor.ParseRelease(release, supported));
}
