namespace Sluice.Scenarios.Outages;

/// <summary>
/// The clients of one library: an idempotent producer with <c>acks=all</c>, a consumer in a group, and a transactional producer. All keep
/// their default timeouts.
/// </summary>
/// <param name="name">The library.</param>
/// <param name="number">Tells its records from those of the other libraries.</param>
/// <param name="isForeign">False for Sluice's client.</param>
/// <param name="workload">The topics.</param>
internal abstract class LibraryLoad(string name, int number, bool isForeign, Workload workload) : IAsyncDisposable
{
    public string Name => name;

    public WriterBook Producer { get; } = new(new Waits($"{name} producer", isForeign), number, workload.Partitions);

    public ReaderBook Consumer { get; } = new(new Waits($"{name} consumer", isForeign), workload.Partitions);

    public TransactionBook Transactions { get; } = new(new Waits($"{name} transactions", isForeign), number);

    public Waits[] Waits => [Producer.Waits, Consumer.Waits, Transactions.Waits];

    protected Workload Workload => workload;

    /// <summary>The group id and the transactional id.</summary>
    protected string Id => $"{workload.Topic}-{name}";

    /// <summary>Sends the next record, without waiting for its acknowledgement.</summary>
    public abstract ValueTask SendAsync();

    /// <summary>Lets the open transaction end, and closes the clients.</summary>
    public abstract ValueTask DisposeAsync();
}
