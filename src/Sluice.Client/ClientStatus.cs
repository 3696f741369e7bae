namespace Sluice;

/// <summary>The state of a client at one moment.</summary>
/// <param name="KnownBrokers">The brokers that the cluster had when the client last asked; 0 before that.</param>
/// <param name="OpenConnections">The open connections of the client itself. Its producers and consumers have their own.</param>
/// <param name="LastMetadata">When a broker last told the state of the cluster, or null.</param>
/// <param name="LastError">Why the client last failed to get that state, or null if it succeeded.</param>
public readonly record struct ClientStatus(int KnownBrokers, int OpenConnections, DateTimeOffset? LastMetadata, Error? LastError)
{
    /// <summary>The id of the cluster, or null until a broker has told it.</summary>
    public string? ClusterId { get; init; }
}
