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
    public async Task A_join_waits_for_the_backlog_of_an_input_that_is_still_being_repartitioned()
    {
        const int Orders = 40;
        await Kafka.Admin.CreateTopicAsync("payments", 3, cancellationToken: Token);
        DateTimeOffset start = Cluster.Time.GetUtcNow().AddMinutes(-Orders);
        await SendAsync(
            from order in Enumerable.Range(0, Orders)
            from topic in (string[])["in", "payments"]
            select new ProducerRecord<string, string>(topic, $"{order}", $"{order}") { Timestamp = start.AddMinutes(order) });

        Instance shop = await StartAsync(streams => streams.From<string, string>("in")
            .LeftJoin("paid", streams.From<string, string>("payments").SelectKey(order => order), TimeSpan.FromSeconds(10))
            .Select(pair => pair.HasRight)
            .To("out"));
        await shop.IdleAsync();
        await SendAsync(A, "later, while the other input is quiet");
        await shop.IdleAsync();

        Assert.Equal(Enumerable.Repeat(true, Orders), (await ReadAsync<bool>("out")).Select(record => record.Value));
        Assert.Null(shop.Status.LastError);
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
