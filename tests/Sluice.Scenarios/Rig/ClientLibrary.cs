namespace Sluice.Scenarios.Rig;

/// <summary>Takes what a producer was told: an error, or else the offset, which is negative if the client doesn't know it.</summary>
internal delegate void OnOutcome(PlannedRecord record, long offset, string? error);

/// <summary>
/// The clients of one library. Each has connections of its own, and the library's defaults except for the settings that it is given. These
/// are Java's, as NAME=VALUE.
/// </summary>
internal abstract class ClientLibrary(string name) : IDisposable
{
    public string Name => name;

    /// <summary>
    /// Hands a record to its producer, which is created with its first record. Calls don't overlap. With Java and librdkafka, partition -1
    /// lets the value choose it, as the key.
    /// </summary>
    public abstract ValueTask SendAsync(PlannedRecord record, string[] settings, OnOutcome onOutcome);

    /// <summary>Runs a consumer until it is told to stop. The task fails if the consumer gives up.</summary>
    public abstract Task ReadAsync(ConsumerPlan plan, CancellationToken stop);

    /// <summary>Runs a transactional producer in the same way. It lets its open transaction end.</summary>
    public abstract Task CommitAsync(TransactionPlan plan, CancellationToken stop);

    /// <summary>Gives up what is still under way. Later records get new producers.</summary>
    public abstract void CloseProducers();

    public abstract void Dispose();
}
