namespace Sluice.Server.Replicas.Repair;

/// <summary>
/// Follows a repair that fetches a compacted log piece by piece. If the source removes a tombstone or a marker in between, an earlier piece
/// may have the value that it deleted. So <b>a piece that lacks removed tombstones or markers counts only if all pieces before it came
/// from the same source, which has removed none since.</b> Otherwise the whole log must be fetched again.
/// </summary>
internal sealed class CompactedCopy
{
    private (int Source, long RemovedEnd, int RemovalCount)? _origin;
    private bool _isAboutToBegin;

    public bool HasBegun => _isAboutToBegin || _origin is not null;

    /// <summary>The whole log is in doubt now. The copy begins with the next piece, even if no replica has the log's first one.</summary>
    public void BeginAgain() => (_origin, _isAboutToBegin) = (null, true);

    /// <summary>Returns false if the piece may lack a tombstone or a marker that the records before it need.</summary>
    /// <param name="isFirst">True if the log has no records before the piece.</param>
    /// <param name="source">The broker that has sent the piece.</param>
    /// <param name="removedEnd">The end of the source's removals, or 0 if they all lie before the piece.</param>
    /// <param name="removalCount">Changes with each removal at the source.</param>
    public bool TryContinue(bool isFirst, int source, long removedEnd, int removalCount)
    {
        if (isFirst || _isAboutToBegin) (_origin, _isAboutToBegin) = ((source, removedEnd, removalCount), false);
        return removedEnd == 0 || _origin == (source, removedEnd, removalCount);
    }
}
