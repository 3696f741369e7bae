using System.Net.Http.Json;
using System.Text.Json;
using Samples;
using Xunit;

namespace Sluice.SampleTests;

/// <summary>Orders for 22 products, so that nearly all show in the top 20. Some are late or too old, and some are corrected.</summary>
internal sealed class RankingWorkload() : Workload(perSecond: 1000, connections: 50)
{
    public override async Task<string> JudgeAsync(Evidence evidence, params Uri[] servers)
    {
        List<Logged<Order>> log = await evidence.ReadAsync<Order>("completed-orders");
        AssertNone("accepted orders that are not in the log", FindLost(
            Accepted.Select(static number => (GetId(number), GetProduct(number))),
            log.Select(static record => (record.Key, record.Value.Product))));
        Order[] orders = [.. log.GroupBy(static record => record.Key, static (_, versions) => versions.Last().Value)];

        // Orders fade, and mistakes fade with them. So only catching up is waited for: a wrong ranking is no assertion to try again.
        using var http = new HttpClient { Timeout = Eventually.Patience };
        List<int> processed = [];
        foreach (Uri server in servers)
        {
            Standing standing = (await http.GetFromJsonAsync<Standing>(new Uri(server, "/ranking")))!;
            AssertNone("orders that were not read", log
                .Where(record => record.Offset >= standing.Offsets.GetValueOrDefault(record.Partition)).Select(static one => one.Key));
            Assert.All(standing.Offsets, next => Assert.True(next.Value <= log.Count(record => record.Partition == next.Key)));
            Rank[] expected =
            [
                .. orders.AggregateBy(static order => order.Product, 0L, (sum, order) => sum + GetPoints(order, standing.Window))
                    .Select(static sum => new Rank(sum.Key, sum.Value)).Where(static rank => rank.Score > 0)
                    .OrderBy(static rank => (-rank.Score, rank.Product)).Take(20),
            ];
            if (!expected.SequenceEqual(standing.Top))
                throw new InvalidDataException($"The log gives {string.Join(' ', expected)}, but not {string.Join(' ', standing.Top)}.");
            if (SampleCampaign.IsWanted) Assert.NotEmpty(expected);
            Assert.Equal(standing.Offsets.Values.Sum(), standing.Counts["read"]); // This count doesn't fade.
            Assert.NotEmpty(standing.Partitions);
            processed.AddRange(standing.Partitions);
        }
        Assert.Equal(Enumerable.Range(0, 6), processed.Order());
        return $"{log.Count:N0} records of {orders.Length:N0} orders give the ranking of {servers.Length} instances";
    }

    protected override LoadRequest CreateRequest(long number)
    {
        var order = new Order(GetProduct(number), 1 + (number % 3), DateTimeOffset.UtcNow.AddSeconds(number % 7 == 0 ? -number % 150 : 0));
        return new LoadRequest("PUT", $"/orders/{GetId(number)}", JsonSerializer.Serialize(order));
    }

    private static string GetId(long number) => $"o{(number % 10 == 0 ? number / 2 : number)}";

    private static string GetProduct(long number) => $"p{number % 22}";

    private static long GetPoints(Order order, long window) =>
        window - (order.CompletedAt.ToUnixTimeSeconds() / 5) is >= 0 and < 24 and long age ? order.Quantity * (24 - age) : 0;

    private sealed record Order(string Product, long Quantity, DateTimeOffset CompletedAt);

    private readonly record struct Rank(string Product, long Score);

    private sealed record Standing(
        Rank[] Top, long Window, Dictionary<int, long> Offsets, Dictionary<string, long> Counts, int[] Partitions);
}
