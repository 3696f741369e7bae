namespace Sluice.Scenarios.Everyday;

/// <summary>One kind of client. Its producers are idempotent, don't compress, and tell the <see cref="RecordBook"/> what happens.</summary>
internal interface IClientLibrary : IAsyncDisposable
{
    /// <summary>How long producers try. The campaign finds a stall long before that.</summary>
    const int DeliveryTimeoutMs = 1_200_000;

    string Name { get; }

    /// <summary>Hands a record to its producer, which is created with its first record. Calls don't overlap.</summary>
    ValueTask SendAsync(PlannedRecord record);

    /// <summary>Runs a consumer until it is told to stop, or until it fails.</summary>
    Task ReadAsync(Reading reading, CancellationToken stop);
}
