using Successor = Sluice.Server.Metrics.MetricsReading;

namespace Sluice.Server.Telemetry;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Metrics.MetricsReading.")]
public sealed class MetricsReading
{
    private readonly Successor _reading;

    private MetricsReading(Successor reading) => _reading = reading;

    public bool IsComplete => _reading.IsComplete;

    public IEnumerable<long> Write(PrometheusText text) => _reading.Write(text);

    public static implicit operator MetricsReading(Successor reading) => new(reading);
}
