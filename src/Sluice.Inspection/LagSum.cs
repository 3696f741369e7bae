namespace Sluice.Inspection;

/// <summary>
/// The lag of a group in several partitions. Where a member holds a partition without a commit, nobody knows how far it has come: it may
/// hang at the first record, or have started at the end. Then the sum is only a lower bound.
/// </summary>
/// <param name="AtLeast">The sum of the lags that are known.</param>
/// <param name="IsComplete">False if a partition that a member holds has records, but no committed offset.</param>
internal readonly record struct LagSum(long AtLeast, bool IsComplete)
{
    /// <summary>False for a partition without a commit that has never had a record. Its end is null if it could not be read.</summary>
    public static bool MayHideLag(long? end) => end != 0;

    /// <param name="known">The sum over the partitions with a committed offset.</param>
    /// <param name="uncommittedEnds">The end of each other partition that a member holds, or null if it could not be read.</param>
    public static LagSum Of(long known, IEnumerable<long?> uncommittedEnds) => new(known, !uncommittedEnds.Any(MayHideLag));
}
