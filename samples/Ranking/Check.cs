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
        await foreach (ConsumeResult<string, Order> record in kafka.ReadLogAsync<Order>(Order.Topic, token))
            if (record.Offset < standing.Offsets.GetValueOrDefault(record.Partition)) orders[record.Key ?? ""] = record.Value;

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
            : new Verdict(false, $"The log gives another ranking: {string.Join(", ", top.Select(one => $"{one.Product} {one.Score}"))}.");
    }
}
