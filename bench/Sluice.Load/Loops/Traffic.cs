using Sluice.Load.Measuring;

namespace Sluice.Load.Loops;

/// <summary>What <see cref="OpenMessagingClients"/> have sent and received. Latencies begin when a record should have been sent.</summary>
/// <param name="Records">The number of records that were sent.</param>
/// <param name="Seconds">The time until the last record had reached all groups.</param>
/// <param name="Acknowledgements">The latencies until the producer had the acknowledgement.</param>
/// <param name="Deliveries">The latencies until a consumer had the record.</param>
internal sealed record Traffic(long Records, double Seconds, LatencyHistogram Acknowledgements, LatencyHistogram Deliveries);
