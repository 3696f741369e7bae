using Sluice.Metadata.Records;
using Sluice.Protocol.Messages;
using Successor = Sluice.Server.Hosting.Formatting.BootstrapFiles;

namespace Sluice.Server.Formatting;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Hosting.Formatting.BootstrapFiles.")]
public static class BootstrapFiles
{
    public static byte[] Bootstrap(IReadOnlyList<FeatureLevelRecord> features, IEnumerable<MetadataRecord> others, long nowMs) =>
        Successor.Bootstrap(features, others, nowMs);

    public static byte[] FirstSnapshot(IEnumerable<InitialController> voters, string listener, long nowMs) =>
        Successor.FirstSnapshot(voters.Select(static voter => voter.ToSuccessor()), listener, nowMs);

    public static string Describe(IReadOnlyList<FeatureLevelRecord> features, IEnumerable<UserScramCredentialRecord> users) =>
        Successor.Describe(features, users);
}
