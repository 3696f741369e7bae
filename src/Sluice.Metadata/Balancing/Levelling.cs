namespace Sluice.Metadata.Balancing;

/// <summary>
/// Evens out one measure. The broker that has most gives to the one that has least, so that hardly any broker both gives and gets.
/// </summary>
internal abstract class Levelling(Layout layout) : IComparer<LayoutBroker>
{
    /// <summary>A broker that can give nothing to so many others is left as it is. Each such try looks at all its replicas.</summary>
    private const int MaxRefusals = 12;

    /// <summary>After the first replica that may move, so many more are looked at for a better one.</summary>
    private const int Sample = 24;

    /// <summary>The racks that a broker can give nothing to, a bit for each of the first 64.</summary>
    private readonly ulong[] _closedRacks = new ulong[layout.Brokers.Length];

    /// <summary>Where the next search in a broker's replicas begins, so that those that must stay are not looked at each time.</summary>
    private readonly int[] _cursors = new int[layout.Brokers.Length];

    protected Layout Layout => layout;

    public int Compare(LayoutBroker? x, LayoutBroker? y) => Measure(x!).CompareTo(Measure(y!)) is not 0 and var order
        ? order
        : x!.CompareLoad(y!);

    protected abstract double Measure(LayoutBroker broker);

    /// <summary>True if the two differ by enough for a move.</summary>
    protected abstract bool IsUneven(LayoutBroker from, LayoutBroker to);

    /// <summary>Moves something between the two, and no other broker. Returns false if nothing may move.</summary>
    protected abstract bool TryStep(LayoutBroker from, LayoutBroker to);

    protected virtual List<int> ReplicasOf(LayoutBroker broker) => broker.Replicas;

    protected void Level()
    {
        Array.Clear(_closedRacks);
        List<LayoutBroker> order = [.. layout.Active];
        order.Sort(this);
        while (order.Count > 1)
        {
            LayoutBroker from = order[^1];
            order.RemoveAt(order.Count - 1);
            int taker = GiveToFirst(from, order);
            if (taker < 0) continue;
            LayoutBroker to = order[taker];
            order.RemoveAt(taker);
            order.Insert(~order.BinarySearch(from, this), from);
            order.Insert(~order.BinarySearch(to, this), to);
        }
    }

    /// <summary>Returns the index in <see cref="ReplicasOf"/> of a replica of about this size that may move, or −1.</summary>
    protected int Choose(LayoutBroker from, LayoutBroker to, double idealBytes, Func<int, bool> helps)
    {
        List<int> replicas = ReplicasOf(from);
        ref int cursor = ref _cursors[from.Index];
        int best = -1;
        (bool IsAnotherCopy, double Distance) least = (true, double.MaxValue);
        for (int left = replicas.Count; left > 0; left--)
        {
            if (++cursor >= replicas.Count) cursor = 0;
            int replica = replicas[cursor];
            long bytes = layout.BytesOf(replica);
            (bool, double) rank = (!layout.HasMoved(replica), Math.Abs(bytes - idealBytes));
            if (rank.CompareTo(least) >= 0 || !helps(replica) || !layout.MayMove(replica, to) || !to.HasRoomFor(bytes, from)) continue;
            (best, least, left) = (cursor, rank, Math.Min(left, Sample));
        }
        return best;
    }

    /// <summary>Returns how many bytes would make the loads of two brokers equal.</summary>
    protected static double BytesToEven(LayoutBroker from, LayoutBroker to) => (from.Load - to.Load) / (1 / from.Weight + 1 / to.Weight);

    private int GiveToFirst(LayoutBroker from, List<LayoutBroker> takers)
    {
        int refusals = 0;
        for (int i = 0; i < takers.Count && refusals < MaxRefusals; i++)
        {
            LayoutBroker to = takers[i];
            ulong rack = to.Rack < 64 ? 1UL << to.Rack : 0;
            if ((_closedRacks[from.Index] & rack) != 0) continue;
            if (!IsUneven(from, to)) break;
            if (!to.HasRoomFor(0, from)) continue;
            if (!CanReachRack(from, to)) _closedRacks[from.Index] |= rack;
            else if (TryStep(from, to)) return i;
            else refusals++;
        }
        return -1;
    }

    private bool CanReachRack(LayoutBroker from, LayoutBroker to) =>
        from.Rack == to.Rack || ReplicasOf(from).Exists(replica => layout.KeepsRacks(replica, to));
}
