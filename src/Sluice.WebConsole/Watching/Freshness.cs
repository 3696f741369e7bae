namespace Sluice.WebConsole.Watching;

/// <summary>How old the data of a page is, and what it lacks.</summary>
/// <param name="Time">When it was read.</param>
/// <param name="IntervalMs">How often it is read while somebody looks.</param>
/// <param name="Notes">Sentences about what could not be read.</param>
internal sealed record Freshness(long Time, long IntervalMs, IReadOnlyList<string> Notes)
{
    /// <summary>Whether no controller responds. Then nobody notices that a broker fails, and it stays "up" and "in sync".</summary>
    public bool LacksController { get; init; }

    /// <summary>How long the snapshot stays as it is. A tab that shows only the snapshot's figures need not ask again before.</summary>
    public long NextSnapshotInMs { get; init; }
}
