namespace Sluice.WebConsole.Watching;

/// <summary>Decides how long the watch rests, so that it takes less than a hundredth of a core.</summary>
internal static class RefreshPause
{
    public const long ShortestMs = 2000;

    /// <summary>A response that was too large to be read has cost its broker much.</summary>
    public const long WithoutMemoryMs = 30_000;

    private const int RestPerWork = 150;
    private const int LongestMsPerItem = 3;
    private const int UnwatchedFactor = 4;

    /// <param name="durationMs">How long the refresh took.</param>
    /// <param name="items">
    /// The number of partitions, groups and committed offsets. It limits the pause: waiting for a distant or dead broker is no work.
    /// </param>
    public static long ChooseMs(long durationMs, long items) =>
        Math.Max(ShortestMs, Math.Min(durationMs * RestPerWork, items * LongestMsPerItem));

    public static long ChooseUnwatchedMs(long watchedMs) => Math.Max(TimeSpan.MillisecondsPerMinute, watchedMs * UnwatchedFactor);
}
