using Sluice.Server.Authorization;

namespace Sluice.Server.Fetching;

/// <summary>Keeps the fetch operations of one loop, so that requests can use their arrays again. Only that loop may use it.</summary>
/// <param name="maxWaitingBytes">The most memory that the partitions of waiting fetches may take.</param>
internal sealed class FetchPool(long maxWaitingBytes)
{
    private const int MaxKept = 1024;

    /// <summary>The partitions of all kept operations together. They take about 20 MB, and a single request could have millions.</summary>
    private const int MaxKeptPartitions = 100_000;

    /// <summary>
    /// The partitions of all waiting fetches together, if there is so much memory. A session can have hundreds of thousands, and each of
    /// its requests has its own list.
    /// </summary>
    private const int MaxWaitingPartitions = 1_000_000;

    /// <summary>About what a partition of a waiting fetch takes.</summary>
    private const int BytesPerPartition = 250;

    private readonly long _maxWaitingPartitions = Math.Min(MaxWaitingPartitions, maxWaitingBytes / BytesPerPartition);
    private readonly Stack<FetchOperation> _spare = new();
    private int _partitions;
    private int _waitingPartitions;

    public AllowedTopics AllowedTopics { get; } = new();

    /// <summary>Returns false if a fetch with this many partitions must respond at once, because too many wait already.</summary>
    public bool MayWait(int partitions) => _waitingPartitions + partitions <= _maxWaitingPartitions;

    public void BeginWait(int partitions) => _waitingPartitions += partitions;

    public void EndWait(int partitions) => _waitingPartitions -= partitions;

    public FetchOperation Rent()
    {
        if (!_spare.TryPop(out FetchOperation? operation)) return new FetchOperation(this);
        _partitions -= operation.Capacity;
        return operation;
    }

    public void Return(FetchOperation operation)
    {
        if (_spare.Count >= MaxKept || _partitions + operation.Capacity > MaxKeptPartitions) return;
        _partitions += operation.Capacity;
        _spare.Push(operation);
    }
}
