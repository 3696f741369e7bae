using Sluice.Metadata.Configs;
using Sluice.Metadata.Images;

namespace Sluice.Server.Telemetry.Clients;

/// <summary>All subscriptions to metrics of clients. Immutable.</summary>
internal sealed class ClientSubscriptions(ConfigLayers layers)
{
    private const string AllMetrics = "*";
    private const int DefaultIntervalMs = 300_000;

    /// <summary>Each pattern needs some kilobytes, and each client is compared with all of them.</summary>
    private const int MaxPatterns = 1000;

    private readonly ClientSubscription[] _all = [.. Read(layers)];

    /// <summary>The settings from which the subscriptions were made.</summary>
    public ConfigLayers Source => layers;

    /// <summary>Merges the subscriptions that match a client: it pushes the metrics of all of them, at the shortest interval.</summary>
    public (string[] Metrics, int IntervalMs) Of(Dictionary<string, string> client)
    {
        ClientSubscription[] matching = Array.FindAll(_all, subscription => subscription.Matches(client));
        string[] metrics = [.. matching.SelectMany(static subscription => subscription.Metrics).Distinct().Order(StringComparer.Ordinal)];
        int intervalMs = matching.Select(static subscription => subscription.IntervalMs).DefaultIfEmpty(DefaultIntervalMs).Min();
        return (metrics.Contains(AllMetrics) ? [AllMetrics] : metrics, intervalMs);
    }

    /// <summary>Leaves out the subscriptions whose patterns would exceed the limit, in the order of their names.</summary>
    private static IEnumerable<ClientSubscription> Read(ConfigLayers layers)
    {
        int left = MaxPatterns;
        foreach (var entry in layers.Configs.Resources.Where(static entry => entry.Key.Type == ConfigResourceType.ClientMetrics))
        {
            var settings = new ResourceConfig(SettingScope.ClientMetrics, entry.Value, layers);
            int patterns = Math.Max(1, settings.List("match").Count);
            if (patterns > left) continue;
            left -= patterns;
            yield return new ClientSubscription(settings);
            if (left == 0) break;
        }
    }
}
