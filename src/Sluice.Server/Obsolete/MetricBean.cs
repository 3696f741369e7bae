using Successor = Sluice.Server.Metrics.MetricBean;

namespace Sluice.Server.Telemetry;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Metrics.MetricBean.")]
public sealed record MetricBean(string Name, string Bean, MetricKind Kind)
{
    public static IEnumerable<MetricBean> ListAll() =>
        Successor.ListAll().Select(static metric => new MetricBean(metric.Name, metric.Bean, (MetricKind)metric.Kind));
}
