namespace Sluice.Pipes.FromPostgres.Positions;

/// <summary>
/// Follows the transactions of the slot, and decides which changes are in the topics already. The reading starts at the slot's own LSN,
/// which is behind the position after a crash, and also after a restore from a disk snapshot. Only after a crash does the slot send the
/// topics' last transaction again, so that transaction tells the two apart. A slot that is past it proves that the database has it.
/// </summary>
internal sealed class StreamCursor
{
    private readonly SourceNames _names;
    private StreamPosition _position;
    private DatabaseCommit? _awaited, _open;
    private long _written; // the changes of the open transaction that an earlier attempt has written

    public StreamCursor(StreamPosition stored, long slotLsn, SourceNames names)
    {
        DatabaseCommit last = stored.Last ?? new(Math.Max(stored.Lsn - 1, stored.SplitCommitLsn), Time: null);
        bool isTransaction = last.Time is not null || stored.SplitCommitLsn != 0;
        (_names, ReadLsn, _awaited) = (names, slotLsn, isTransaction && last.Lsn >= slotLsn ? last : null);

        // The WAL between the last transaction and the position had no changes, but a restored database may have some there.
        _position = stored with { Lsn = Math.Min(stored.Lsn, Math.Max(slotLsn, last.Lsn + 1)), Last = last };
    }

    /// <summary>Each transaction that commits before this LSN has arrived. The slot is never told more.</summary>
    public long ReadLsn { get; private set; }

    public bool IsInTransaction => _open is not null;

    /// <summary>The changes of the newest transaction that have arrived.</summary>
    public long Changes { get; private set; }

    public bool IsNextChangeWritten => Changes < _written;

    /// <summary>The position to commit with the records of all changes so far.</summary>
    public StreamPosition Position => _open is { } open && Changes > _written
        ? new(_position.Lsn, open.Lsn, Changes) { Last = open }
        : _position;

    /// <exception cref="CommandFailedException">The database has lost the topics' last transaction.</exception>
    public void Begin(DatabaseCommit commit)
    {
        if (_awaited is { } awaited && commit.Lsn >= awaited.Lsn)
        {
            if (commit != awaited with { Time = awaited.Time ?? commit.Time }) throw Continuity.ChangesAreLost(_names);
            _awaited = null;
        }
        (_open, Changes) = (commit, 0);
        if (commit.Lsn == _position.SplitCommitLsn) _written = _position.SplitChanges;
        else _written = commit.Lsn < _position.Lsn ? long.MaxValue : 0;
    }

    public void CountChange() => Changes++;

    public void End(long endLsn)
    {
        // PostgreSQL 14 also sends the transactions of other tables, without changes.
        if (Changes > 0 && _written != long.MaxValue) _position = StreamPosition.At(_position.Lsn) with { Last = _open };
        _open = null;
        Pass(endLsn);
    }

    /// <summary>Notes that the database has sent all that commits before an LSN. That says nothing while a transaction arrives.</summary>
    /// <exception cref="CommandFailedException">The database has lost the topics' last transaction.</exception>
    public void Pass(long lsn)
    {
        if (IsInTransaction) return;
        if (lsn > _awaited?.Lsn) throw Continuity.ChangesAreLost(_names);
        ReadLsn = Math.Max(ReadLsn, lsn);
        _position = _position with { Lsn = Math.Max(_position.Lsn, lsn) };
    }
}
