using Sluice.Base;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>Cuts and slows links in one or both directions, also those to clients, and breaks connections.</summary>
internal sealed class LinkFaults(ClusterWorld world, Prng random)
{
    private const int LongestLatencyMs = 1000;
    private const int LongestStallMs = 8000;

    private readonly SimulatedLinks _links = world.Cluster.Links;
    private readonly string[] _nodes = [.. world.Cluster.Members.Select(static one => one.Host)];
    private readonly string[] _hosts = // the nodes, and the host of clients if there are any
        [.. world.Cluster.Members.Select(static one => one.Host), .. world.Brokers.Take(1).Select(static _ => SteppedMember.ClientHost)];

    public IEnumerable<Action<SteppedMember>> Kinds =>
        [CutLink, CutLink, Isolate, CutOneWay, Divide, SlowLink, SlowLink, StallConnections, StallConnections, BreakConnections];

    /// <summary>Cuts a node off from the other nodes. Clients can still reach it.</summary>
    public void Isolate(SteppedMember one)
    {
        world.Trace.Add($"{one.Id} can't reach anybody, and nobody it");
        CutWhere((from, to) => from == one.Host || to == one.Host);
    }

    /// <summary>What the node sends to other nodes arrives when they may have replaced it.</summary>
    public void Delay(SteppedMember one)
    {
        int milliseconds = random.NextInt(LongestStallMs);
        world.Trace.Add($"what {one.Id} sends to nodes takes {milliseconds} ms");
        world.Tally.Count(FaultKind.StalledConnections);
        foreach (string to in _nodes) _links.Stall(one.Host, to, static _ => true, milliseconds);
    }

    public void Repair()
    {
        foreach (string from in _hosts)
        {
            foreach (string to in _hosts) _links.Repair(from, to);
        }
    }

    private string AnyHost() => _hosts[random.NextInt(_hosts.Length)];

    private void CutLink(SteppedMember _)
    {
        (string from, string to) = (AnyHost(), AnyHost());
        if (from == to) return;
        world.Tally.Count(FaultKind.CutLink);
        world.Trace.Add($"{from} can't reach {to}");
        _links.Cut(from, to);
    }

    private void CutOneWay(SteppedMember one)
    {
        bool isDeaf = random.NextInt(2) == 0;
        world.Trace.Add($"{one.Id} {(isDeaf ? "hears nobody" : "is heard by nobody")}");
        CutWhere((from, to) => from != to && (isDeaf ? to : from) == one.Host);
    }

    /// <summary>Divides the nodes into two halves, which this node may still join, or into a ring of neighbours.</summary>
    private void Divide(SteppedMember bridge)
    {
        int shape = random.NextInt(3);
        int half = random.NextInt(1 << _nodes.Length);
        if (shape == 0) world.Trace.Add($"the nodes form a ring");
        else world.Trace.Add($"the nodes form the halves {Convert.ToString(half, 2)}{(shape == 1 ? $", with {bridge.Id} in both" : "")}");
        CutWhere((from, to) =>
        {
            (int a, int b) = (Array.IndexOf(_nodes, from), Array.IndexOf(_nodes, to));
            if (shape == 0) return Math.Abs(a - b) is > 1 and var distance && distance < _nodes.Length - 1;
            return ((half >> a) & 1) != ((half >> b) & 1) && (shape == 2 || (from != bridge.Host && to != bridge.Host));
        });
    }

    private void CutWhere(Func<string, string, bool> isCut)
    {
        world.Tally.Count(FaultKind.CutLink);
        foreach (string from in _nodes)
        {
            foreach (string to in _nodes.Where(to => isCut(from, to))) _links.Cut(from, to);
        }
    }

    private void SlowLink(SteppedMember _)
    {
        (string from, string to) = (AnyHost(), AnyHost());
        int latencyMs = 1 + random.NextInt(LongestLatencyMs);
        world.Trace.Add($"{from} needs up to {latencyMs} ms to reach {to}");
        world.Tally.Count(FaultKind.SlowLink);
        _links.Slow(from, to, latencyMs);
    }

    /// <summary>A late request may then meet a state that its sender has long left behind.</summary>
    private void StallConnections(SteppedMember one)
    {
        int milliseconds = random.NextInt(LongestStallMs);
        long salt = (long)random.Next();
        world.Trace.Add($"what {one.Id} sends on some connections takes {milliseconds} ms");
        world.Tally.Count(FaultKind.StalledConnections);
        foreach (string to in _hosts) _links.Stall(one.Host, to, port => (Fnv.Add((ulong)salt, port) >> 20) % 3 == 0, milliseconds);
    }

    private void BreakConnections(SteppedMember one)
    {
        bool isSilent = random.NextInt(2) == 0;
        world.Tally.Count(isSilent ? FaultKind.HalfOpenConnections : FaultKind.ConnectionDrop);
        world.Trace.Add($"the connections of {one.Id} break{(isSilent ? ", and nobody is told" : "")}");
        Action reset = world.Cluster.Network.Host(one.Host).ResetConnections;
        if (isSilent) _links.Lose(reset);
        else reset();
    }
}
