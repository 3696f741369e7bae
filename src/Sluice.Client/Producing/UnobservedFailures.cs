namespace Sluice.Producing;

/// <summary>Remembers failures of records that nobody waits for, until the next flush throws them.</summary>
internal sealed class UnobservedFailures
{
    private const int MaxKept = 10;

    private readonly Lock _lock = new(); // for everything below
    private readonly List<ProduceException> _first = [];
    private long _count;

    public long Count => Volatile.Read(ref _count);

    public void Add(int records, ProduceException failure)
    {
        lock (_lock)
        {
            _count += records;
            if (_first.Count < MaxKept) _first.Add(failure);
        }
    }

    /// <summary>Throws what has happened since the last call.</summary>
    public void ThrowIfAny()
    {
        long count;
        ProduceException[] first;
        lock (_lock)
        {
            if (_count == 0) return;
            (count, first) = (_count, [.. _first]);
            _count = 0;
            _first.Clear();
        }
        throw ProduceErrors.DeliveryFailed(count, first);
    }
}
