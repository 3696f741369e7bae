namespace Sluice.Metadata.Health;

/// <summary>Finds the time on which most nodes agree. A clock is given as its lead over the judging node's monotonic clock.</summary>
internal static class ClockVote
{
    /// <summary>
    /// Returns the clock of the majority, or <paramref name="previous"/> if there is none: a clock that has jumped can't outvote the time
    /// that all agreed on before. Without a previous result, the earliest clock counts, because it expires the least.
    /// </summary>
    /// <param name="leadsMs">The clocks of the nodes that respond, with that of the judging node.</param>
    /// <param name="previous">The last result.</param>
    public static long? Count(IEnumerable<long> leadsMs, long? previous)
    {
        long[] sorted = [.. leadsMs.Order()];
        if (sorted.Length < 2) return previous;

        // Any majority of clocks that agree contains the median.
        long median = sorted[(sorted.Length - 1) / 2];
        int agreeing = sorted.Count(lead => Agree(lead, median));
        return agreeing > sorted.Length / 2 ? median : previous ?? sorted[0];
    }

    public static bool Agree(long firstMs, long secondMs) => Int128.Abs((Int128)firstMs - secondMs) <= HealthLimits.ClockToleranceMs;
}
