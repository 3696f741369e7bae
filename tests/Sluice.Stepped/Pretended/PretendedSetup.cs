using Sluice.Base.Transports;

namespace Sluice.Stepped.Pretended;

/// <summary>The real nodes around which brokers are pretended, and the way to them.</summary>
/// <param name="ClusterId">The id with which they were formatted.</param>
/// <param name="Controllers">The voters, with their ports for controllers.</param>
/// <param name="Transport">The network of all pretended brokers.</param>
/// <param name="Host">Where these listen.</param>
internal sealed record PretendedSetup(
    string ClusterId, IReadOnlyList<(int Id, string Host, int Port)> Controllers, ITransport Transport, string Host)
{
    /// <summary>False for Apache Kafka, whose brokers don't probe.</summary>
    public bool SendsProbes { get; init; } = true;
}
