using Successor = Sluice.Server.Metrics.MetricKind;

namespace Sluice.Server.Telemetry;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Metrics.MetricKind.")]
public enum MetricKind
{
    Gauge = Successor.Gauge,
    Counter = Successor.Counter,
    Count = Successor.Count,
}
