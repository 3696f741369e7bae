using Samples;
using Sluice;

namespace Ranking;

/// <summary>Computes the ranking once more, from the beginning of the log up to where the scoreboard has read it.</summary>
internal sealed class Check(KafkaClient kafka, Scoreboard board)
{
    public async Task<Verdict> RunAsync(CancellationToken token)
    {
        Standing standing = board.GetStanding();
        var orders = new Dictionary<string, Order?>();
        Dictionary<int, List<long>> offsets = standing.Offsets.Keys.ToDictionary(static id => id, static _ => new List<long>());
        await foreach (ConsumeResult<string, Order> record in kafka.ReadLogAsync<Order>(Order.Topic, token))
        {
            if (record.Key is null || record.Offset >= standing.Offsets.GetValueOrDefault(record.Partition)) continue;
            orders[record.Key] = record.Value;
            offsets[record.Partition].Add(record.Offset);
        }

        IEnumerable<Rank> ranks =
            from order in orders.Values.OfType<Order>()
            let age = standing.Window - (order.CompletedAt.ToUnixTimeSeconds() / Scoreboard.WindowSeconds)
            where age is >= 0 and < Scoreboard.Windows
            group order.Quantity * (Scoreboard.Windows - age) by order.Product into points
            select new Rank(points.Key, points.Sum());
        Rank[] top =
        [
            .. ranks.OrderByDescending(static rank => rank.Score).ThenBy(static rank => rank.Product, StringComparer.Ordinal)
                .Take(Scoreboard.Places),
        ];
        return top.SequenceEqual(standing.Top)
            ? new Verdict(true, $"The {orders.Count:N0} orders in the log give the same {top.Length} products, with the same scores.")
            : new Verdict(false, $"{CompareRanks(standing, top)} {CompareRecords(standing, offsets)}");
    }

    private static string CompareRanks(Standing standing, Rank[] top)
    {
        int same = top.Zip(standing.Top).TakeWhile(static pair => pair.First == pair.Second).Count();
        return $"In window {standing.Window}, place {same + 1} is {Describe(standing.Top)}, but the log gives {Describe(top)}.";

        string Describe(Rank[] ranks) => same < ranks.Length ? $"{ranks[same].Product} with {ranks[same].Score} points" : "nothing";
    }

    /// <summary>
    /// Shows whether the application has skipped or repeated records, or the log has lost some. A difference alone is no mistake, because
    /// retention deletes old records, and compaction removes those that were replaced.
    /// </summary>
    private static string CompareRecords(Standing standing, Dictionary<int, List<long>> offsets)
    {
        var differences = new List<string>();
        foreach ((int partition, List<long> logged) in offsets.OrderBy(static one => one.Key))
        {
            Read read = standing.Reads[partition];
            string inTally = $"{read.Count} of the offsets {read.First} to {standing.Offsets[partition] - 1}";
            string inLog = logged.Count == 0 ? "none" : $"{logged.Count} of the offsets {logged[0]} to {logged[^1]}";
            if (inTally != inLog) differences.Add($"In partition {partition}, the tally has {inTally}, and the log has {inLog}.");
        }
        return differences.Count > 0
            ? string.Join(' ', differences)
            : "The offsets agree, so either the scores are computed differently, or the log has other records at these offsets now.";
    }
}
