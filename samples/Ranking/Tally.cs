namespace Ranking;

/// <summary>What some consecutive records of one partition add up to.</summary>
/// <param name="Partition">The partition of the orders.</param>
/// <param name="First">The offset of the first record.</param>
/// <param name="Next">The offset after the last one.</param>
/// <param name="Counts">What has become of them.</param>
/// <param name="Units">By window and product. A correction makes negative units.</param>
internal sealed record Tally(int Partition, long First, long Next, Counts Counts, Dictionary<long, Dictionary<string, long>> Units)
{
    public const string Topic = "order-tallies";

    public void Add(long window, string product, long units)
    {
        if (!Units.TryGetValue(window, out Dictionary<string, long>? products)) Units[window] = products = [];
        products[product] = products.GetValueOrDefault(product) + units;
    }

    /// <summary>Returns the tally that takes the place of this one, with the records that follow, and without worthless windows.</summary>
    public Tally Append(Tally later, DateTimeOffset now)
    {
        foreach ((long window, Dictionary<string, long> products) in later.Units)
            foreach ((string product, long units) in products) Add(window, product, units);
        foreach (long window in Units.Keys)
            if (Scoreboard.GetWindow(now) - window >= Scoreboard.Windows) Units.Remove(window);
        return this with { Next = later.Next, Counts = Counts.Add(later.Counts) };
    }
}
