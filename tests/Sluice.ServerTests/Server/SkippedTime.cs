namespace Sluice.Tests.Server;

/// <summary>Lets minutes pass cheaply. An idle node has several timers a second, which cost more than most tests.</summary>
internal static class SkippedTime
{
    private const int LeapMs = 5_000;

    /// <summary>
    /// Lets the clock leap five seconds at a time, so each timer fires at most once per leap. Use it to wait for something that must
    /// happen. To show that something never happens, use <see cref="SteppedNode.RunFor"/>.
    /// </summary>
    public static void Skip(this SteppedNode node, long milliseconds)
    {
        node.RunUntilIdle();
        for (long leftMs = milliseconds; leftMs > 0; leftMs -= LeapMs)
        {
            node.Time.AdvanceMs(Math.Min(leftMs, LeapMs) - 1);
            node.RunFor(1);
        }
    }
}
