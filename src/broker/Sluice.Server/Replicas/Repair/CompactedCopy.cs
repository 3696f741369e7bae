namespace Sluice.Server.Replicas.Repair;

/// <summary>
/// Follows a repair that fetches a compacted log piece by piece. If a piece lacks a tombstone or a marker that its source has removed, the
/// records before it may still have the deleted value. So <b>such a piece counts only as a part of a copy of the whole log, from one source
/// that removes no more of them meanwhile.</b> Otherwise that copy must begin.
/// </summary>
internal sealed class CompactedCopy
{
    private (int Source, long RemovedEnd, int RemovalCount)? _origin;

    public bool HasBegun { get; private set; }

    /// <summary>The whole log is in doubt now. The source of the next piece must supply all others.</summary>
    public void BeginAgain() => (_origin, HasBegun) = (null, true);

    /// <summary>Returns false if the piece may not fit to the other records of the log.</summary>
    /// <param name="isFirst">True if the log has no records before the piece.</param>
    /// <param name="source">The broker that has sent the piece.</param>
    /// <param name="removedEnd">The end of the source's removals, or 0 if they all lie before the piece.</param>
    /// <param name="removalCount">Changes with each removal at the source.</param>
    public bool TryContinue(bool isFirst, int source, long removedEnd, int removalCount)
    {
        if (!HasBegun) return isFirst || removedEnd == 0;
        (int Source, long RemovedEnd, int RemovalCount) origin = _origin ??= (source, removedEnd, removalCount);
        if (removedEnd > 0) return origin == (source, removedEnd, removalCount);

        // Another source may still have the values whose tombstones the first one has removed.
        return source == origin.Source || origin.RemovedEnd == 0;
    }
}
