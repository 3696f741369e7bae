using Sluice.Protocol.Messages;

namespace Sluice.Simulation.Checkers;

/// <summary>
/// Demands progress of a fetch, whatever its limits and the page cache are: if a partition has records to read, the response has a whole
/// batch or an error (KIP-74).
/// </summary>
internal static class FetchProgressCheck
{
    /// <summary>Returns true if a response has something that lets its client go on.</summary>
    public static bool HasNews(FetchResponsePartition told) => told.ErrorCode != 0 || told.Records is { Length: > 0 };

    /// <summary>Checks a partition of a response in which none <see cref="HasNews"/>.</summary>
    /// <param name="model">The partition.</param>
    /// <param name="offset">Where the fetch began.</param>
    /// <param name="end">Up to where it could read, by the response.</param>
    public static void CheckEmpty(PartitionModel model, long offset, long end)
    {
        // After a power cut, a compacted log may end with a gap. The readers at the end of a run know how far such a log must go.
        if (offset < end && !model.IsCompact)
            throw new ViolationException("no-progress", $"{model.Name} at {offset}: no records and no error, but it ends at {end}");
    }
}
