namespace Sluice.Server.Telemetry;

/// <summary>The groups of one processor loop at one moment, and the number of its shards by their state.</summary>
internal sealed class CoordinatorReading
{
    public List<GroupReading> Groups { get; } = [];

    public int Active { get; set; }

    public int Loading { get; set; }

    public int Failed { get; set; }
}
