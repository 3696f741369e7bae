namespace Sluice.Storage.Indexes;

/// <summary>
/// Limits the memory for the segments of a node and their indexes. Loaded indexes of ended segments are a cache: when there are too many,
/// those that were not used for the longest time are dropped. The indexes of active segments are pinned, which means that they are never
/// dropped. Every segment takes some memory, too. When both together reach their limit, active segments keep fewer index entries, and small
/// ones end later. It has one lock, which is taken under partition locks and under which no other lock may be waited for. Nothing here
/// allocates.
/// </summary>
/// <param name="cacheBytes">The limit for the indexes of ended segments.</param>
/// <param name="pinnedBytes">The limit for everything else.</param>
public sealed class IndexBudget(long cacheBytes, long pinnedBytes = long.MaxValue)
{
    /// <summary>About what a segment takes without the entries of its indexes: objects, and the paths of its files.</summary>
    internal const int BytesPerSegment = 2_000;

    private const int MaxEntries = 16_384;
    private const int MinEntries = 128;
    private const int MaxRefusals = 64;
    private readonly Lock _gate = new();
    private IndexBudgetEntry? _newest;
    private IndexBudgetEntry? _oldest;
    private long _cachedBytes;
    private long _pinnedBytes;

    /// <summary>The bytes of all indexes that can be dropped.</summary>
    public long CachedBytes => Interlocked.Read(ref _cachedBytes);

    /// <summary>The bytes of pinned indexes, and of all segments.</summary>
    public long PinnedBytes => Interlocked.Read(ref _pinnedBytes);

    /// <summary>True if there should be no further small segments.</summary>
    internal bool IsExceeded => PinnedBytes > pinnedBytes;

    /// <summary>The most entries that an active segment keeps of an index that only speeds up searches.</summary>
    internal int MostActive
    {
        get
        {
            double free = 1 - ((double)PinnedBytes / pinnedBytes);
            return (int)Math.Clamp(2 * free * MaxEntries, MinEntries, MaxEntries);
        }
    }

    internal void OnSegmentOpened() => Interlocked.Add(ref _pinnedBytes, BytesPerSegment);

    internal void OnSegmentReleased() => Interlocked.Add(ref _pinnedBytes, -BytesPerSegment);

    /// <summary>
    /// Notes that an index now takes <paramref name="bytes"/> of memory, and drops others if there are too many. Call it when an index is
    /// loaded, grows, becomes active or belongs to a segment that ends.
    /// </summary>
    internal void Charge(IndexBudgetEntry entry, long bytes, bool pinned)
    {
        lock (_gate)
        {
            Drop(entry);
            entry.Bytes = bytes;
            if (pinned)
            {
                Interlocked.Add(ref _pinnedBytes, bytes);
            }
            else if (bytes > 0)
            {
                Interlocked.Add(ref _cachedBytes, bytes);
                LinkNewest(entry);
                EvictDown(entry);
            }
        }
    }

    /// <summary>Notes that an index was used.</summary>
    internal void Touch(IndexBudgetEntry entry)
    {
        if (ReferenceEquals(Volatile.Read(ref _newest), entry)) return;
        lock (_gate)
        {
            if (!entry.IsListed) return;
            Unlink(entry);
            LinkNewest(entry);
        }
    }

    /// <summary>Notes that an index takes no memory any more.</summary>
    internal void Release(IndexBudgetEntry entry)
    {
        lock (_gate) Drop(entry);
    }

    private void EvictDown(IndexBudgetEntry justUsed)
    {
        int refusals = 0;
        IndexBudgetEntry? candidate = _oldest;
        while (_cachedBytes > cacheBytes && candidate is not null && refusals < MaxRefusals)
        {
            IndexBudgetEntry? next = candidate.Newer;
            if (!ReferenceEquals(candidate, justUsed))
            {
                if (candidate.Index.TryEvict()) Drop(candidate);
                else refusals++;
            }

            candidate = next;
        }
    }

    private void Drop(IndexBudgetEntry entry)
    {
        Interlocked.Add(ref (entry.IsListed ? ref _cachedBytes : ref _pinnedBytes), -entry.Bytes);
        entry.Bytes = 0;
        Unlink(entry);
    }

    private void LinkNewest(IndexBudgetEntry entry)
    {
        entry.IsListed = true;
        entry.Older = _newest;
        entry.Newer = null;
        if (_newest is null) _oldest = entry;
        else _newest.Newer = entry;
        _newest = entry;
    }

    private void Unlink(IndexBudgetEntry entry)
    {
        if (!entry.IsListed) return;
        if (entry.Newer is null) _newest = entry.Older;
        else entry.Newer.Older = entry.Older;
        if (entry.Older is null) _oldest = entry.Newer;
        else entry.Older.Newer = entry.Newer;
        entry.IsListed = false;
        entry.Newer = null;
        entry.Older = null;
    }
}
