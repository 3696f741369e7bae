using Sluice.Metadata.Configs;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Server.Replicas.Partitions;

namespace Sluice.Server.Replicas.Relay;

/// <summary>The topics that ask for replication through the store. The replica lane changes it, and any lane may read it.</summary>
internal sealed class RelayTopics
{
    public const string Setting = "sluice.store.replication.enable";

    private ConfigsImage? _configs;
    private HostedTopics? _hosted;

    /// <summary>Those of the whole cluster, also internal ones, which never get it.</summary>
    public string[] Names { get; private set; } = [];

    /// <summary>The replicas on this broker.</summary>
    public Partition[] Partitions { get; private set; } = [];

    public static bool Asks(ConfigsImage configs, string topic) => IsTrue(configs.Value(ConfigResource.Topic(topic), Setting));

    /// <summary>Returns true if <see cref="Partitions"/> has changed.</summary>
    public bool Follow(BrokerView view)
    {
        bool hasNewConfigs = !ReferenceEquals(_configs, view.Image.Configs);
        if (!hasNewConfigs && ReferenceEquals(_hosted, view.Topics)) return false;
        (_configs, _hosted) = (view.Image.Configs, view.Topics);
        if (hasNewConfigs) Names = FindNames(_configs);

        List<Partition> partitions = [];
        foreach (string name in Names)
        {
            if (TopicNames.IsInternal(name) || view.Topics.Find(name) is not { } topic) continue;
            foreach (Partition? partition in topic.Partitions)
            {
                if (partition is not null) partitions.Add(partition);
            }
        }
        if (partitions.SequenceEqual(Partitions)) return false;
        Partitions = [.. partitions];
        return true;
    }

    private static string[] FindNames(ConfigsImage configs) =>
    [
        .. from resource in configs.Resources
           where resource.Key.Type == ConfigResourceType.Topic && IsTrue(resource.Value.GetValueOrDefault(Setting))
           select resource.Key.Name,
    ];

    private static bool IsTrue(string? value) => bool.TryParse(value, out bool isTrue) && isTrue;
}
