using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class PacingTests : ShopFixture
{
    [Fact]
    public async Task A_backlog_in_several_partitions_passes_a_repartition_without_becoming_late()
    {
        const int Records = 9000;
        DateTimeOffset start = Cluster.Time.GetUtcNow().AddSeconds(-Records);
        await SendAsync(Enumerable.Range(0, Records).Select(second =>
            new ProducerRecord<string, string>("in", second % 3 == 0 ? A : D, "x") { Timestamp = start.AddSeconds(second) }));

        Instance shop = await StartAsync(CountValues);
        await shop.IdleAsync();

        Assert.Equal((2 * Records, 0), (shop.Status.Processed, shop.Status.Dropped["late"]));
    }

    [Fact]
    public async Task A_blocked_task_does_not_hold_the_others_for_ever()
    {
        await SendAsync(A, "bad");
        await SendAsync(D, "x");
        Instance shop = await StartAsync(CountValues);
        await UntilAsync(() => shop.Status.Blocked.Count == 1);
        await UntilAsync(() => shop.Status.Processed == 2);

        Assert.Equal(1, (await shop.Counts.GetWindowsAsync("x", null, null, Token).SingleAsync(Token)).Value);
    }

    private static void CountValues(StreamsBuilder streams) => streams.From<string, string>("in")
        .GroupBy("by-value", value => value == "bad" ? throw new InvalidOperationException("broken") : value)
        .Window(TimeWindows.Tumbling(TimeSpan.FromSeconds(10)))
        .Count("counts");
}
