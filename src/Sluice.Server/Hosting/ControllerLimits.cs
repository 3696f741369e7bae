using Sluice.Metadata.Configs;
using Sluice.Server.Requests;
using Sluice.Server.Settings;

namespace Sluice.Server.Hosting;

/// <summary>
/// The settings from which the listeners for controllers take their limits for connections. What was set for all brokers, or for the
/// clients of this node, doesn't count: one such change could cut off the quorum, and nobody could undo it. Owned by their acceptor.
/// </summary>
internal sealed class ControllerLimits(PublishedView view)
{
    private BrokerConfigLayers? _all;
    private BrokerConfigLayers? _chosen;

    /// <summary>Returns the same object until the settings change.</summary>
    public TypedSettings Read()
    {
        BrokerView now = view.Current;
        if (_chosen is not null && ReferenceEquals(_all, now.TopicSettings.Layers)) return _chosen;
        _all = now.TopicSettings.Layers;
        bool hasClients = now.Settings.Roles.HasFlag(ProcessRoles.Broker);
        return _chosen = _all.WithOnlyOwn(name => !hasClients || ListenerPrefix.TryStrip(name, out _));
    }
}
