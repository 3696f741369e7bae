namespace Sluice.Scenarios.Outages;

/// <summary>Notes what one consumer reads. It may read records again after a rebalance, but must skip none.</summary>
internal sealed class ReaderBook
{
    private readonly long[] _ends;

    /// <param name="waits">Gets the time between two records of a partition.</param>
    /// <param name="partitions">It reads so many partitions, from the first on.</param>
    public ReaderBook(Waits waits, int partitions)
    {
        (Waits, _ends) = (waits, new long[partitions]);
        for (int partition = 0; partition < partitions; partition++) waits.Begin(partition);
    }

    public Waits Waits { get; }

    public void Read(int partition, long offset)
    {
        if (offset < _ends[partition]) return;
        if (offset > _ends[partition]) Waits.Fail($"it skipped from offset {_ends[partition]} to {offset} in partition {partition}");
        _ends[partition] = offset + 1;
        Waits.Progress(partition);
    }
}
