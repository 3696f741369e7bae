namespace Sluice.StreamsInstance;

/// <summary>What queries find in one instance.</summary>
/// <param name="Partitions">The partitions that could be queried.</param>
/// <param name="Standbys">Of how many others it keeps a copy.</param>
/// <param name="Totals">By customer.</param>
/// <param name="Waiting">The orders whose timers have not fired.</param>
/// <param name="Dropped">The records that were dropped, or were in a wrong partition.</param>
public sealed record Report(int[] Partitions, int Standbys, Dictionary<string, Total> Totals, int Waiting, long Dropped)
{
    /// <summary>Tells its line from those of the log.</summary>
    public const string Prefix = "report ";
}
