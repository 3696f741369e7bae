using Sluice.Storage.Logs;

namespace Sluice.Storage.Remote;

/// <summary>
/// The steps of a round of one replica: list the store, delete remote segments, upload, and delete local segments. All decisions rest on
/// the listing with which the round begins. One lane at a time uses it, without the log's lock.
/// <para>Leaders need not exclude each other. Each upload has a name of its own, and a complete one is deleted only when the log start
/// has passed it. An incomplete one may be completed at any moment by its author, so it is deleted only when complete ones have its
/// offsets.</para>
/// </summary>
public sealed class TieringSteps(RemoteLog log)
{
    /// <summary>The most segments that one round deletes, so that other partitions get their turns.</summary>
    private const int MaxDeletions = 100;

    private readonly LogState _state = log.State;
    private RemoteChain? _listed;
    private StartMark? _marked; // known to be in the store, although the listing may lack it
    private SegmentName? _copied; // the next listing must have it
    private SegmentName? _deleted; // the next listing must lack it
    private long _comparedEnd; // in this round, the copies before it have matched the local records
    private SegmentName? _interrupted; // an upload that has failed; the next one deletes it
    private SegmentName? _unmarked; // an upload that has succeeded, but whose mark is not confirmed yet

    /// <summary>True if <see cref="CompareCopies"/> has confirmed copies of segments that local retention wants to delete.</summary>
    public bool CanDeleteLocal => _comparedEnd > 0;

    /// <summary>Returns false if a round would most likely do nothing. Clouds charge for each listing.</summary>
    public bool HasWork(bool isLeader)
    {
        using var held = _state.Lock.EnterScope();
        if (_listed is not { } chain || chain.LogVersion != _state.Version || chain.StartOffset != _state.LogStartOffset) return true;
        if (log.WantedLocalStart > _state.LocalStartOffset || chain.ReadableEnd < _state.LocalStartOffset) return true;
        return isLeader && (SegmentUpload.FindRange(_state, chain) is not null || FindDeletable(chain).Any());
    }

    /// <summary>Begins a round.</summary>
    public void List()
    {
        (_listed, _marked, _comparedEnd) = (log.Refresh(), null, 0);
        (SegmentName? copied, SegmentName? deleted, _copied, _deleted) = (_copied, _deleted, null, null);

        // If listings lagged behind changes, the same segment would be uploaded or deleted again and again, without a pause.
        RemoteListing listing = _listed.Listing;
        bool isMissing = copied?.EndOffset > _listed.StartOffset && !listing.Complete.Exists(one => one.Name == copied);
        if (!isMissing && !listing.Complete.Exists(one => one.Name == deleted) && !listing.Incomplete.Exists(one => one == deleted)) return;
        throw new IOException(
            $"The listing of {log.Objects.Path} does not show a change that the store has confirmed. It must do so at once.");
    }

    /// <summary>Throws if the store lacks records that this replica no longer has. It may be the wrong store.</summary>
    public void RequireNoGap()
    {
        using var held = _state.Lock.EnterScope();
        bool isCurrent = _listed!.LogVersion == _state.Version && _listed.StartOffset == _state.LogStartOffset;
        if (isCurrent && _listed.ReadableEnd < _state.LocalStartOffset && !_state.Settings.DeletesRemote)
            throw log.Objects.Missing(_listed.ReadableEnd);
    }

    /// <summary>Throws if a later leader has used the store, so that the metadata of this one must be old.</summary>
    public void RequireNoLaterLeader(ObjectAuthor author)
    {
        if (_listed!.Listing.LatestEpoch is var latest && latest <= author.LeaderEpoch) return;
        throw new IOException(
            $"{log.Objects.Path} has objects of leader epoch {latest}, but this broker leads in epoch {author.LeaderEpoch}. If this lasts, "
            + "another cluster with the same id has written them. Give each cluster a sluice.remote.storage.url of its own.");
    }

    /// <summary>Checks the copies of the segments that local retention wants to delete. Throws at the first that is not right.</summary>
    public void CompareCopies()
    {
        RemoteChain chain = _listed!;
        long start, end;
        using (_state.Lock.EnterScope())
        {
            int count = _state.Segments.FloorIndex(Math.Min(log.WantedLocalStart, chain.CopiedEnd));
            if (count <= 0) return;
            (start, end) = (_state.LocalStartOffset, _state.Segments[count].BaseOffset);
        }

        foreach (RemotePiece piece in chain.Between(start, chain.CopiedEnd).TakeWhile(one => one.BaseOffset < end))
        {
            CopyComparison.RequireSame(log, piece, chain.LogVersion);
            _comparedEnd = piece.EndOffset;
        }
    }

    /// <summary>Writer: deletes the local segments that are due and were compared, and returns their number.</summary>
    public int DeleteLocal(long nowMs) =>
        _listed!.LogVersion == _state.Version ? TieredRetention.DeleteCopied(_state, _comparedEnd, nowMs) : 0;

    /// <summary>Leader: deletes some of the remote segments that nobody needs, and returns their number.</summary>
    public int DeleteRemote(ObjectAuthor author, Func<bool> isLeader)
    {
        List<StartMark> marks = _listed!.Listing.Starts;
        SegmentName[] deletable;
        bool deletesAll;
        using (_state.Lock.EnterScope()) (deletable, deletesAll) = ([.. FindDeletable(_listed).Take(MaxDeletions)], DeletesAll(_listed));
        if (Array.Exists(deletable, name => name.EndOffset <= _listed.StartOffset)) MarkStart(_listed.StartOffset, author);
        int count = 0;
        foreach (SegmentName name in deletable.TakeWhile(_ => isLeader() && (!deletesAll || _state.Settings.DeletesRemote)))
        {
            log.Objects.Delete(name);
            _deleted = name;
            count++;
        }

        for (int i = 0; i < marks.Count; i++)
        {
            StartMark mark = marks[i];
            if ((deletesAll && deletable.Length == 0) || marks.Skip(i + 1).Any(later => later.Includes(mark))) log.Objects.Delete(mark);
        }

        return count;
    }

    /// <summary>Leader: copies the next closed segment to the store. Returns its bytes, or null if nothing was copied.</summary>
    /// <param name="author">The leader epoch and the metadata offset for the name of the object.</param>
    /// <param name="isLeader">Ends the upload when it returns false.</param>
    /// <param name="mayCopy">Gets the size of the segment, and says whether the quota allows it now.</param>
    public long? Upload(ObjectAuthor author, Func<bool> isLeader, Func<long, bool> mayCopy)
    {
        if (_interrupted is { } failed) log.Objects.Delete(failed);
        _interrupted = null;
        if (_unmarked?.Author.LeaderEpoch != author.LeaderEpoch)
        {
            if (SegmentUpload.Begin(log, _listed!) is not { } upload || !mayCopy(upload.SegmentBytes)) return null;

            // The trailer has no epochs below this log start, so no later leader may begin its log before it.
            MarkStart(upload.LogStartOffset, author);
            if (!upload.TryWrite(author, isLeader, ref _interrupted)) return null;
            (_unmarked, _interrupted) = (_interrupted, null);
        }

        SegmentName written = _unmarked!;
        log.Objects.MarkDone(written);
        (_copied, _unmarked) = (written, null);
        return written.RecordBytes;
    }

    private void MarkStart(long offset, ObjectAuthor author)
    {
        var start = new StartMark(offset, author);
        if (offset > 0 && start != _marked && !_listed!.Listing.Starts.Exists(mark => mark.Includes(start))) log.Objects.Write(start);
        _marked = start;
    }

    /// <summary>True if tiering was switched off, and retention has moved the log start to the local records (KIP-950).</summary>
    private bool DeletesAll(RemoteChain chain) => _state.Settings.DeletesRemote && chain.StartOffset >= _state.LocalStartOffset;

    private IEnumerable<SegmentName> FindDeletable(RemoteChain chain)
    {
        bool deletesAll = DeletesAll(chain);
        return chain.Listing.Complete.Select(static one => one.Name).Where(name => deletesAll || name.EndOffset <= chain.StartOffset)
            .Concat(chain.Listing.Incomplete.Where(name => deletesAll || name.EndOffset <= chain.CopiedEnd));
    }
}
