using Sluice.Base.Lanes;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Images;
using Sluice.Server.Background;
using Sluice.Server.Quorum;

namespace Sluice.Server.Authentication;

/// <summary>Replaces the certificates of the listeners when their settings or files change. Its lane may wait for the disk.</summary>
internal sealed class CertificateWatch(IReadOnlyDictionary<string, ListenerTls> listeners, BrokerConfigLayers atStart, Lane lane)
    : IMetadataPublisher
{
    private volatile BrokerConfigLayers _settings = atStart;

    public Lane Lane => lane;

    /// <summary>Begins to look at the files, unless the period is 0.</summary>
    public void Start(long periodMs) => lane.Post(new ActionTimer(Follow, periodMs).Begin);

    /// <summary>Returns why a listener could not go on with these settings, or null. On the lane.</summary>
    public string? Check(string listener, TypedSettings settings) => listeners.GetValueOrDefault(listener)?.Check(settings);

    /// <summary>The controller also writes settings that are unchanged, so setting the same path again loads its file.</summary>
    void IMetadataPublisher.Publish(MetadataImage image, MetadataDelta delta, Lane metadataLane)
    {
        if (!delta.ChangedConfigs.Contains(ConfigResource.Broker(_settings.NodeId))) return;
        _settings = _settings.With(image.Configs);
        lane.TryPost(Follow);
    }

    private void Follow(Lane _)
    {
        foreach (ListenerTls listener in listeners.Values) listener.Follow(_settings);
    }
}
