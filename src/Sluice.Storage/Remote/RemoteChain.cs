namespace Sluice.Storage.Remote;

/// <summary>
/// The remote segments that belong to one log. They may overlap, because replicas end their segments at different offsets. Immutable, and
/// does no I/O.
/// </summary>
internal sealed class RemoteChain
{
    private readonly List<RemotePiece> _pieces = [];

    public RemoteChain(RemoteListing listing, Lineage lineage, long logVersion)
    {
        (Listing, LogVersion) = (listing, logVersion);
        long next = StartOffset = ReadableEnd = lineage.StartOffset;
        foreach (RemoteSegment segment in listing.Complete)
        {
            var piece = new RemotePiece(Math.Max(next, segment.Name.BaseOffset), lineage.FindCommonEnd(segment), segment);
            if (piece.EndOffset <= piece.BaseOffset) continue;
            _pieces.Add(piece);
            next = piece.EndOffset;
            if (piece.BaseOffset == ReadableEnd) ReadableEnd = next;
        }

        WholeSegments = [.. listing.Complete.Where(one => lineage.Has(one.Name) && one.Name.EndOffset <= ReadableEnd)];
        CopiedEnd = WholeSegments.Length == 0 ? StartOffset : WholeSegments.Max(static one => one.Name.EndOffset);
        SizeBytes = _pieces.Sum(static one => (long)one.Segment.Name.RecordBytes);
    }

    public RemoteListing Listing { get; }

    /// <summary>The version of the log. After a truncation, other segments may belong to it.</summary>
    public long LogVersion { get; }

    /// <summary>The log start at the time of the listing.</summary>
    public long StartOffset { get; }

    /// <summary>The store has all records from the log start up to here.</summary>
    public long ReadableEnd { get; }

    /// <summary>
    /// The segments whose last records belong to this log, up to <see cref="ReadableEnd"/>. A follower can begin at the end of each.
    /// </summary>
    public RemoteSegment[] WholeSegments { get; }

    /// <summary>
    /// The end of the <see cref="WholeSegments"/>. Local segments up to here may be deleted, and the next upload begins here.
    /// </summary>
    public long CopiedEnd { get; }

    public long SizeBytes { get; }

    public int Count => _pieces.Count;

    /// <summary>Returns null if the store does not have the offset.</summary>
    public RemotePiece? Find(long offset) =>
        SortedSearch.FirstAbove(_pieces, offset, static one => one.EndOffset) is var at && at < Count && _pieces[at].BaseOffset <= offset
            ? _pieces[at]
            : null;

    /// <summary>Returns the pieces of a range of offsets, cut to it.</summary>
    public IEnumerable<RemotePiece> Between(long start, long end) => _pieces
        .Select(one => one with { BaseOffset = Math.Max(start, one.BaseOffset), EndOffset = Math.Min(end, one.EndOffset) })
        .Where(static one => one.BaseOffset < one.EndOffset);
}
