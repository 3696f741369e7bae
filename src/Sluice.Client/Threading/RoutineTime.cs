namespace Sluice;

/// <summary>Tells a test's clock which timers only keep things alive, and which times it must not leap over.</summary>
internal static class RoutineTime
{
    /// <summary>Returns the clock for ticks and polls, of which a test needs only some. Outside of tests, it is the same clock.</summary>
    public static TimeProvider ForRoutine(this TimeProvider time) => (time as ISkippingClock)?.Routine ?? time;

    /// <summary>Returns a timer that only makes a test's clock stop for work that a tick will find, or null outside of tests.</summary>
    public static ITimer? CreateStop(this TimeProvider time) =>
        time is ISkippingClock ? time.CreateTimer(static _ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan) : null;

    /// <summary>Keeps a test's clock from leaping until the result is disposed. Returns null outside of tests.</summary>
    public static ITimer? PreventLeaps(this TimeProvider time)
    {
        TimeSpan tick = TimeSpan.FromMilliseconds(100);
        return time is ISkippingClock ? time.CreateTimer(static _ => { }, null, tick, tick) : null;
    }

    /// <param name="leftMs">Null if no work is planned. Work that is overdue stops the clock again with each call.</param>
    public static void StopIn(this ITimer stop, double? leftMs) => stop.Change(
        leftMs is { } ms ? TimeSpan.FromMilliseconds(Math.Clamp(ms, 0, int.MaxValue)) : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
}
