using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.SickNodes;

/// <summary>Asks one broker for its findings twice a second.</summary>
internal sealed class FindingsReader(ClusterWorld world, SteppedMember broker) : ClusterClient(world, $"findings-{broker.Id}")
{
    private const int PauseMs = 500;

    private long _nextMs;

    public SteppedMember Broker => broker;

    /// <summary>The problems and warnings in its last response.</summary>
    public IReadOnlyList<DescribeClusterResponseFinding> Findings { get; private set; } = [];

    public override string ToString() =>
        $"broker {broker.Id} finds [{string.Join(' ', Findings.Select(static finding => $"{finding.Kind}: {finding.Cause}"))}]";

    protected override void Act()
    {
        if (World.Cluster.NowMs < _nextMs) return;
        _nextMs = World.Cluster.NowMs + PauseMs;
        Ask<DescribeClusterResponse>(broker, ApiKey.DescribeCluster, 2, new DescribeClusterRequest { IncludeFindings = true }, response =>
        {
            string before = ToString();
            Findings = response.Findings ?? [];
            if (ToString() != before) World.Trace.Add($"{this}, at {World.Cluster.Time.Now.Nanoseconds / 1_000_000} ms");
        });
    }
}
