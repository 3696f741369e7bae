namespace Sluice.Pipes.FromPostgres.Positions;

/// <summary>How far the changes are in the topics. The slot is never told more than a committed <paramref name="Lsn"/>.</summary>
/// <param name="Lsn">Each database transaction whose commit record starts before this LSN is complete in the topics.</param>
/// <param name="SplitCommitLsn">The commit record of the next transaction if a part of it is in the topics, or 0.</param>
/// <param name="SplitChanges">The number of changes in that part. Several rows can share an LSN, so only a count tells them apart.</param>
internal readonly record struct StreamPosition(long Lsn, long SplitCommitLsn, long SplitChanges)
{
    /// <summary>The newest transaction that has changes in the topics. It is missing until the pipe has read the slot.</summary>
    public DatabaseCommit? Last { get; init; }

    public static StreamPosition At(long lsn) => new(lsn, 0, 0);
}
