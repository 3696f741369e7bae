using Successor = Sluice.Server.Metrics.LaneProbe;

namespace Sluice.Server.Telemetry;

/// <summary>The name that <see cref="Successor"/> had in release 0.2.0.</summary>
[Obsolete("Use Sluice.Server.Metrics.LaneProbe.")]
public sealed class LaneProbe
{
    private readonly Successor _probe;

    private LaneProbe(Successor probe) => _probe = probe;

    public IEnumerable<string> Silent => _probe.Silent;

    public static implicit operator LaneProbe(Successor probe) => new(probe);
}
