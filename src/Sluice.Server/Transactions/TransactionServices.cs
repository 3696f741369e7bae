using Sluice.Base.Transports;
using Sluice.Server.Coordinators;
using Sluice.Server.Network;
using Sluice.Server.Requests;

namespace Sluice.Server.Transactions;

/// <summary>What transactions need from the node, besides what all coordinators need.</summary>
internal sealed record TransactionServices
{
    public required PublishedView View { get; init; }

    /// <summary>Writes the markers of transactions that have committed offsets.</summary>
    public required GroupCoordinator Groups { get; init; }

    public required ProducerIdAllocator ProducerIds { get; init; }

    public required ITransport Transport { get; init; }

    /// <summary>The settings of the connections to other brokers.</summary>
    public required PeerSettings Peers { get; init; }

    /// <summary>The most memory that all transactional ids and the requests of other brokers may take.</summary>
    public required long MaxBytes { get; init; }
}
