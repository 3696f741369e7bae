using System.Collections.Immutable;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Features;
using Sluice.Metadata.Images;

namespace Sluice.Metadata.Controller;

/// <summary>What decisions look at: the newest state, and the settings in force. Immutable. Each state has its own.</summary>
public sealed class ControllerView
{
    /// <summary>The most records that a client may cause with one request, as in Kafka.</summary>
    public const int MaxRecordsPerOperation = 10_000;

    public ControllerView(MetadataImage image, ControllerSettings settings)
    {
        Image = image;
        Settings = settings;
        Layers = new BrokerConfigLayers(image.Configs, settings.NodeId, settings.StaticSettings);
        Demoted = DemotedBrokers.Of(image.Configs);
    }

    public MetadataImage Image { get; }
    public ControllerSettings Settings { get; }
    public BrokerConfigLayers Layers { get; }

    internal DemotedBrokers Demoted { get; }

    /// <summary>What brokers have said about their logs. Unlike the rest, it belongs to the controller, and heartbeats change it.</summary>
    internal BrokerReports Reports { get; init; } = new();

    public short MetadataVersion => Image.Features.MetadataVersion;
    public bool EligibleLeaderReplicas => Image.Features.EligibleLeaderReplicas;

    /// <summary>The version of Partition records.</summary>
    public short PartitionVersion => MetadataVersions.PartitionVersion(MetadataVersion, EligibleLeaderReplicas);

    /// <summary>Returns the <c>min.insync.replicas</c> of a topic.</summary>
    public int MinInSyncReplicas(string topic) => TopicOrGroupConfig.OfTopic(topic, Layers).Int("min.insync.replicas");

    /// <summary>
    /// Returns how many in-sync replicas a demotion must leave to a topic, so that each possible leader still takes writes.
    /// </summary>
    internal int MinInSyncReplicasOfLeaders(string topic)
    {
        bool isOfTopic = Image.Configs.Value(ConfigResource.Topic(topic), "min.insync.replicas") is not null;
        return isOfTopic ? MinInSyncReplicas(topic) : Math.Max(MinInSyncReplicas(topic), Reports.MinInSyncReplicas);
    }

    /// <summary>Returns how the partitions of a topic get leaders when a broker comes or goes.</summary>
    public ElectionKind ElectionFor(string topic) => AllowsUncleanElection(topic) ? ElectionKind.Unclean : ElectionKind.Online;

    /// <summary>Returns true if the partitions of a topic may lose records rather than have no leader.</summary>
    public bool AllowsUncleanElection(string topic) => TopicOrGroupConfig.OfTopic(topic, Layers).Boolean("unclean.leader.election.enable");

    /// <summary>Returns the directory of a new replica on a broker, as far as the controller can know it.</summary>
    public Uuid DefaultDirectory(int brokerId) => Image.Cluster.Broker(brokerId)?.DefaultDirectory ?? ReplicaDirectories.Migrating;

    /// <summary>Returns true if the broker is active, and the directory of its replica is online.</summary>
    public bool IsOnline(PartitionImage partition, int brokerId)
    {
        BrokerImage? broker = Image.Cluster.Broker(brokerId);
        return broker is { IsActive: true } && HasDirectory(partition, broker);
    }

    internal static bool HasDirectory(PartitionImage partition, BrokerImage broker) =>
        partition.DirectoryOf(broker.Id) is not { } directory || broker.HasOnlineDirectory(directory);

    internal ImmutableArray<Uuid> DefaultDirectories(IReadOnlyList<int> replicas)
    {
        ImmutableArray<Uuid>.Builder directories = ImmutableArray.CreateBuilder<Uuid>(replicas.Count);
        foreach (int replica in replicas) directories.Add(DefaultDirectory(replica));
        return directories.MoveToImmutable();
    }
}
