namespace Sluice.Simulation.Schedules;

/// <summary>A time in which no node has known a target of the schedule topic.</summary>
internal sealed class Pause
{
    /// <summary>The last moment at which the pause was seen to last.</summary>
    public long LastSeenMs { get; set; }
}
