namespace Sluice;

/// <summary>
/// A <see cref="TimeProvider"/> for tests that skips time. It must let the threads of its clients work first, or they miss their deadlines.
/// </summary>
public interface ISkippingClock
{
    /// <summary>
    /// The clock for heartbeats, polls and the timeouts of requests, or null for this one. It has the same date, but its timers and
    /// timestamps leave out the idle time over which this clock leaps.
    /// </summary>
    TimeProvider? Routine => null;

    /// <summary>Each client that gets this clock calls it once.</summary>
    void AddClient(ClientThread thread);
}
