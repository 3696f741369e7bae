using Successor = Sluice.Server.Metrics.NodeTelemetry;

namespace Sluice.Server.Telemetry;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Metrics.NodeTelemetry.")]
public sealed class NodeTelemetry
{
    private readonly Successor _telemetry;

    private NodeTelemetry(Successor telemetry) => _telemetry = telemetry;

    public string? NotReadyReason => _telemetry.NotReadyReason;

    public LaneProbe Probe(Action onAnswered) => _telemetry.Probe(onAnswered);

    public MetricsReading Read(Action onComplete) => _telemetry.Read(onComplete);

    public static implicit operator NodeTelemetry(Successor telemetry) => new(telemetry);

    public static implicit operator Successor(NodeTelemetry telemetry) => telemetry._telemetry;
}
