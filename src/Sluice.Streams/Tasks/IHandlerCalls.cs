namespace Sluice.Streams.Tasks;

/// <summary>
/// The calls of a handler that the current unit has caused. They are made after the synchronous steps have returned, so that none of
/// those must be able to wait.
/// </summary>
internal interface IHandlerCalls
{
    bool HasCalls { get; }

    ValueTask CallNextAsync(CancellationToken cancellationToken);

    /// <summary>Forgets the calls of a unit that has failed.</summary>
    void Clear();
}
