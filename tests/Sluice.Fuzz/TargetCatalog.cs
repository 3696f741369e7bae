using Sluice.Fuzz.Acls;
using Sluice.Fuzz.Batches;
using Sluice.Fuzz.Compression;
using Sluice.Fuzz.Engine;
using Sluice.Fuzz.Files;
using Sluice.Fuzz.Messages;
using Sluice.Fuzz.Mirroring;
using Sluice.Fuzz.Network;
using Sluice.Fuzz.Protobuf;
using Sluice.Fuzz.Schemas;
using Sluice.Fuzz.Security;
using Sluice.Fuzz.Tiering;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Messages;

namespace Sluice.Fuzz;

/// <summary>All targets by name.</summary>
internal static class TargetCatalog
{
    private static readonly (string Name, Func<string, FuzzTarget> Make)[] All =
    [
        ("acls", name => new AclTarget(name)),
        ("frames", name => new FramesTarget(name)),
        ("sasl-session", name => new SaslSessionTarget(name)),
        ("tls", name => new TlsTarget(name)),
        ("headers", name => new MessageTarget(name, info => info.Kind == MessageKind.Header)),
        ("requests", name => new MessageTarget(name, info => info.Kind == MessageKind.Request)),
        ("produce", name => new ProduceTarget(name)),
        ("responses", name => new MessageTarget(name, info => info.Kind == MessageKind.Response)),
        ("jaas", name => new JaasTarget(name)),
        ("key-stores", name => new KeyStoresTarget(name)),
        ("names", name => new NamesTarget(name)),
        ("mapping-rules", name => new MappingRulesTarget(name)),
        ("plain", name => new PlainTarget(name)),
        ("scram-server", name => new ScramServerTarget(name)),
        ("scram-client", name => new ScramClientTarget(name)),
        ("oauth", name => new OAuthTarget(name)),
        ("gssapi", name => new GssapiTarget(name)),
        ("gzip", name => new CodecTarget(name, CompressionType.Gzip)),
        ("snappy", name => new CodecTarget(name, CompressionType.Snappy)),
        ("lz4", name => new CodecTarget(name, CompressionType.Lz4)),
        ("zstd", name => new CodecTarget(name, CompressionType.Zstd)),
        ("batches", name => new BatchTarget(name)),
        ("records", name => new MessageTarget(name, info => info.Kind > MessageKind.Header)),
        ("offset-checkpoint", name => new FileTarget(name, new TextFormats.OffsetCheckpoint())),
        ("leader-epochs", name => new FileTarget(name, new TextFormats.LeaderEpochs())),
        ("partition-metadata", name => new FileTarget(name, new TextFormats.PartitionMetadata())),
        ("meta-properties", name => new FileTarget(name, new TextFormats.MetaPropertiesFormat())),
        ("clean-marker", name => new FileTarget(name, new TextFormats.CleanMarker())),
        ("quorum-state", name => new FileTarget(name, new TextFormats.QuorumStateFormat())),
        ("offset-index", name => new FileTarget(name, new BinaryFormats.Offsets())),
        ("time-index", name => new FileTarget(name, new BinaryFormats.Times())),
        ("txn-index", name => new FileTarget(name, new BinaryFormats.Aborted())),
        ("producer-snapshot", name => new FileTarget(name, new BinaryFormats.Producers())),
        ("log", name => new LogTarget(name)),
        ("metadata", name => new MetadataTarget(name)),
        .. TieringAndMirror,
        .. SchemaTarget.All,
        .. ProtobufTargets,
    ];

    public static IEnumerable<string> Names => All.Select(target => target.Name);

    private static (string, Func<string, FuzzTarget>)[] ProtobufTargets =>
    [
        ("proto-text", name => new ProtoTextTarget(name)),
        ("proto-descriptor", name => new ProtoDescriptorTarget(name)),
        ("proto-value", name => new ProtoValueTarget(name)),
    ];

    private static (string, Func<string, FuzzTarget>)[] TieringAndMirror =>
    [
        ("segment-trailer", name => new FileTarget(name, new TrailerFormat())),
        ("remote-chunk", name => new ChunkTarget(name)),
        ("object-names", name => new ObjectNamesTarget(name)),
        ("local-log-start", name => new LocalStartTarget(name)),
        ("mirror-notes", name => new NotesTarget(name)),
        ("mirror-batches", name => new FetchedTarget(name)),
        ("mirror-legacy", name => new LegacyTarget(name)),
    ];

    /// <summary>
    /// Returns the targets with these names, or all if there are none. Throws <see cref="ArgumentException"/> if a name is unknown.
    /// </summary>
    public static IEnumerable<FuzzTarget> Select(IReadOnlyList<string> names)
    {
        foreach (string name in names.Count > 0 ? names : Names)
        {
            int index = Array.FindIndex(All, target => target.Name == name);
            if (index < 0) throw new ArgumentException($"{name} is no target; there are {string.Join(", ", Names)}");
            yield return All[index].Make(name);
        }
    }
}
