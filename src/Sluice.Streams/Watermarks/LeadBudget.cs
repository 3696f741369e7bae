namespace Sluice.Streams.Watermarks;

/// <summary>
/// Counts what a task has written to a repartition topic ahead of the slowest other writer. The readers hold that in memory, so each
/// writer has a share of each partition's <see cref="FindCapacity"/>. The slowest is ahead of nobody, and can always go on.
/// </summary>
internal sealed class LeadBudget(int partitions, long shareBytes)
{
    /// <summary>The share comes back in so many parts. If it came back whole, only one writer could work at a time.</summary>
    private const int Parts = 8;

    private readonly Queue<(long Time, long Bytes)> _parts = [];
    private readonly long[] _open = new long[partitions];
    private long _spentBytes;

    /// <summary>Returns how many bytes of all writers may wait in one partition.</summary>
    public static long FindCapacity(int partitions) => Math.Max(1 << 20, (16 << 20) / partitions);

    /// <summary>Counts a record that the task has written at this time of its own.</summary>
    public void Spend(int partition, long bytes, long time)
    {
        long fullest = _open[partition] += bytes;
        if (fullest < shareBytes / Parts) return;
        _parts.Enqueue((time, fullest));
        _spentBytes += fullest;
        Array.Clear(_open);
    }

    public bool IsSpent(long slowestOther)
    {
        while (_parts.TryPeek(out var oldest) && oldest.Time <= slowestOther) _spentBytes -= _parts.Dequeue().Bytes;
        return _spentBytes >= shareBytes;
    }
}
