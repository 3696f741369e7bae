using Sluice.Streams;

namespace Ranking;

/// <summary>
/// Scores products by their recent orders. A unit that was sold in the current window is worth 24 points, and loses one with each window.
/// The scores follow from the tallies and the time alone, so all instances come to the same ranking.
/// </summary>
internal sealed class Scoreboard(ITable<int, Tally> table, IStreamsApplication counting, TimeProvider time)
{
    public const int Places = 20;
    public const int Windows = 24;
    public const int WindowSeconds = 5;

    public static long GetWindow(DateTimeOffset moment) => moment.ToUnixTimeSeconds() / WindowSeconds;

    public Standing GetStanding()
    {
        Tally[] tallies = [.. table.Values];
        long now = GetWindow(time.GetUtcNow());
        IEnumerable<Rank> ranks =
            from tally in tallies
            from window in tally.Units
            let age = now - window.Key
            where age is >= 0 and < Windows
            from units in window.Value
            where units.Value > 0
            group units.Value * (Windows - age) by units.Key into points
            select new Rank(points.Key, points.Sum());
        return new Standing(
            [.. ranks.OrderByDescending(static one => one.Score).ThenBy(static one => one.Product, StringComparer.Ordinal).Take(Places)],
            now,
            tallies.ToDictionary(static tally => tally.Partition, static tally => tally.Next),
            tallies.ToDictionary(static tally => tally.Partition, static tally => new Read(tally.First, tally.Counts.Read)),
            tallies.Aggregate(default(Counts), static (sum, tally) => sum.Add(tally.Counts)),
            counting.Status.Partitions);
    }
}
