namespace Sluice.Simulation.Shares;

/// <summary>
/// When, and in which leader epochs of a partition, a broker may have served a request. Responses don't have the epochs, so they are read
/// from the broker's memory before and after.
/// </summary>
internal readonly record struct Visit(long SentMs, long ReceivedMs, int FirstEpoch, int LastEpoch)
{
    /// <summary>
    /// True if the broker had to know what another request has stored. A leader that was replaced without noticing it can't know that.
    /// </summary>
    public bool IsAfter(Visit other) => FirstEpoch > other.LastEpoch || (FirstEpoch == other.LastEpoch && SentMs >= other.ReceivedMs);

    public bool HasLeaderOf(Visit other) => FirstEpoch == other.LastEpoch && LastEpoch == other.FirstEpoch;
}
