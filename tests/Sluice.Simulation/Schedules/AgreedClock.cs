using Sluice.Metadata.Health;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.Schedules;

/// <summary>
/// Says how early the cluster may have believed that a time had come. That is the true time, unless the only node's clock was ahead, or
/// two nodes' clocks agreed on a later time. A single wrong clock in a cluster excuses nothing. The class reads only the machines'
/// clocks, so that it doesn't repeat the mistakes of the nodes' own vote.
/// </summary>
internal sealed class AgreedClock(ClusterWorld world)
{
    private const int SampleStepMs = 500;
    private const long AgreementMs = HealthLimits.ClockToleranceMs + (2 * SampleStepMs);
    private const long WildLeadMs = 12 * 3_600_000;

    private readonly List<(int Node, long LeadMs)> _wrongClocks = []; // those that a node may still remember
    private readonly List<(long FromMs, long ToMs, long AgreedMs)> _timesAhead = [];
    private long _agreedLeadMs;
    private long _observedMs = world.Cluster.NowMs;
    private long _lastWildMs;
    private bool _isWild;

    /// <summary>Reads all clocks. It must be called before a clock that has jumped is set again.</summary>
    public void Observe()
    {
        long nowMs = world.Cluster.NowMs;
        foreach (SteppedMember member in world.Cluster.Members)
        {
            long leadMs = member.Process?.Time.GetUtcNow().ToUnixTimeMilliseconds() - nowMs ?? 0;
            if (leadMs != 0) AddWrongClock(member.Id, leadMs);
        }
        if (_agreedLeadMs > 0) _timesAhead.Add((_observedMs, nowMs, nowMs + _agreedLeadMs));
        if (_isWild) _lastWildMs = nowMs;
        _observedMs = nowMs;
    }

    /// <summary>All clocks are right, and all nodes have had the time to compare them.</summary>
    public void OnAllRight()
    {
        _wrongClocks.Clear();
        (_agreedLeadMs, _isWild) = (0, false);
    }

    /// <summary>Returns the first true time since a moment at which the agreed time may have reached <paramref name="timeMs"/>.</summary>
    public long FindFirstAt(long timeMs, long sinceMs)
    {
        int first = _timesAhead.FindIndex(span => span.ToMs >= sinceMs && span.AgreedMs >= timeMs);
        return Math.Max(sinceMs, first < 0 ? timeMs : Math.Min(timeMs, _timesAhead[first].FromMs));
    }

    /// <summary>Returns true if a clock was so wrong that brokers may have forgotten their producers.</summary>
    public bool WasWildSince(long sinceMs) => _lastWildMs >= sinceMs;

    private void AddWrongClock(int node, long leadMs)
    {
        _isWild |= Math.Abs(leadMs) > WildLeadMs;
        if (world.Cluster.Size == 1 || Math.Abs(leadMs) <= AgreementMs) _agreedLeadMs = Math.Max(_agreedLeadMs, leadMs);
        bool isKnown = false;
        foreach ((int other, long otherLeadMs) in _wrongClocks)
        {
            long differenceMs = Math.Abs(leadMs - otherLeadMs);
            if (other == node) isKnown |= differenceMs < SampleStepMs;
            else if (differenceMs <= AgreementMs) _agreedLeadMs = Math.Max(_agreedLeadMs, Math.Max(leadMs, otherLeadMs + SampleStepMs));
        }
        if (!isKnown) _wrongClocks.Add((node, leadMs));
    }
}
