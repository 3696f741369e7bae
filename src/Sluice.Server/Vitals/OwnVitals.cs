using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Metadata.Health;
using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Server.Runtime;

namespace Sluice.Server.Vitals;

/// <summary>Measures this node's disks, lanes and clock. Owned by the vitals lane.</summary>
internal sealed class OwnVitals(VitalsServices services, PeerLinks links, IReadOnlyList<LanePulse> loops)
{
    private readonly DiskMeter _disks = new(services.Io);
    private readonly LanePulse _metadata = new(services.Metadata.Lane, services.Scheduler.Time);
    private TickWindow _busyTicks;

    /// <summary>Takes the measures of one tick, which has come <paramref name="tickDelayMs"/> late.</summary>
    public NodeVitals Measure(MetadataImage image, long tickDelayMs, Lane lane)
    {
        _disks.Measure();
        _metadata.Beat(lane.Now);
        foreach (LanePulse loop in loops) loop.Beat(lane.Now);
        _busyTicks.AddMany(tickDelayMs / HealthLimits.TickMs);
        _busyTicks.Add(tickDelayMs >= HealthLimits.LateMs / 3 || loops.Any(static loop => loop.WasBusy));

        LanePulse? slowest = loops.MaxBy(static loop => loop.StalledMs);
        var vitals = new NodeVitals
        {
            NodeId = services.Settings.NodeId,
            MetadataOffset = image.Provenance.Offset,
            IsRefusingClients = services.Standing.IsRefusingClients,
            ClockOffsetMs = CompareClocks(lane.Now, lane.NowMs),
            BusyPercent = _busyTicks.Percent,
            StalledLane = slowest?.StalledMs > 0 ? slowest.Lane.Name : "",
            StalledLaneMs = slowest?.StalledMs ?? 0,
        };
        _disks.Describe(vitals);
        links.Describe(image, vitals);
        if (_metadata.StalledMs > 0)
            vitals.Disks.Add(new() { Path = services.MetadataPath, IoKind = (sbyte)IoKind.Metadata, UnfinishedMs = _metadata.StalledMs });
        return vitals;
    }

    /// <summary>Lets the clocks vote, and returns how far this node's clock is ahead of the result, or 0 if they agree.</summary>
    public long CompareClocks(Instant now, long nowMs)
    {
        NodeStanding standing = services.Standing;
        long ownLeadMs = nowMs - now.Milliseconds;
        IEnumerable<long> peers = links.Exchanges
            .Where(static link => link.ClockLeadMs is not null && !link.IsUnsupported && link.SilentMs < HealthLimits.StallMs)
            .DistinctBy(static link => link.Target.NodeId).Select(static link => link.ClockLeadMs!.Value);

        // A node whose last peer was removed has no majority to keep to.
        bool hasPeers = links.Exchanges.Any(static link => !link.IsUnsupported);
        standing.AgreedLeadMs = hasPeers ? ClockVote.Count(peers.Append(ownLeadMs), standing.AgreedLeadMs) : null;
        return standing.AgreedLeadMs is { } agreedMs && !ClockVote.Agree(ownLeadMs, agreedMs) ? ownLeadMs - agreedMs : 0;
    }
}
