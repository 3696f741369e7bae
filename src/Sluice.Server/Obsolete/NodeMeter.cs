using Successor = Sluice.Server.Metrics.NodeMeter;

namespace Sluice.Server.Telemetry;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Metrics.NodeMeter.")]
public sealed class NodeMeter(NodeTelemetry telemetry, int nodeId) : IDisposable
{
    public const string Name = Successor.Name;

    private readonly Successor _meter = new(telemetry, nodeId);

    public void Dispose() => _meter.Dispose();
}
