namespace Sluice.Streams.Watermarks;

/// <summary>Decides how far time has got behind a repartition.</summary>
internal static class WatermarkRule
{
    private const long FutureStepMs = 10_000;

    /// <summary>Returns the watermark of a topic, which is that of its slowest writer.</summary>
    public static Watermark Combine(ReadOnlySpan<Writer> writers)
    {
        Watermark lowest = Find(writers[0]);
        foreach (Writer writer in writers[1..]) lowest = lowest.Min(Find(writer));
        return lowest;
    }

    /// <summary>Returns the time of the slowest other task that may still have records which were written before a poll.</summary>
    public static long FindSlowestOther(ReadOnlySpan<Writer> writers, int partition, long poll)
    {
        long slowest = long.MaxValue;
        foreach (Writer writer in writers)
        {
            bool isAwaited = writer.Id.Partition != partition && writer.Done.Poll < poll;
            if (isAwaited) slowest = Math.Min(slowest, Math.Max(writer.Report.Time, writer.Done.Release));
        }
        return slowest;
    }

    /// <summary>Returns true if a record, which was written before a poll, must wait for a repartitioned input of its task.</summary>
    /// <param name="oldestHeld">The oldest record of that input that has arrived, and waits for the watermark.</param>
    public static bool MayBringOlder(Watermark input, long oldestHeld, long time, long poll) =>
        oldestHeld <= time || (input.Release <= time && input.Poll < poll);

    /// <summary>Returns true if a task has written all results of a partition's records before an offset, and of its watermark.</summary>
    public static bool HasReached(long committed, WriterReport report, long end, long watermark) =>
        committed >= end && (report.Held == WriterReport.Nothing || report.Settled >= watermark);

    /// <summary>Returns how far a writer moves idle ones. One record from the future must not close the windows of all keys.</summary>
    public static long Distrust(long time, long clockMs) => time <= clockMs ? time : ((clockMs / FutureStepMs) - 1) * FutureStepMs;

    /// <summary>Returns how far the clock moves a partition without lag, or -1. Whole seconds keep commits rare.</summary>
    public static long FollowClock(long clockMs, TimeSpan? delay) =>
        delay is { } behind ? (clockMs - (long)behind.TotalMilliseconds) / 1000 * 1000 : -1;

    private static Watermark Find(in Writer writer)
    {
        (WriterReport report, Watermark done) = (writer.Report, writer.Done);
        if (writer.IsGivenUp) return done;

        // The results that an idle writer holds may never come. They keep their windows open, but don't stop the records of others.
        // Delayed ones do come, and would be late after newer records.
        return done with
        {
            Release = Math.Max(Math.Min(report.Time, report.Held), Math.Min(done.Release, report.Delayed)),
            Close = Math.Min(Math.Max(report.Progress, done.Close), report.Held),
        };
    }
}
