using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class ChangelogExpiryTests : ShopFixture
{
    [Fact]
    public async Task An_expired_window_is_purged_and_one_that_has_been_open_for_two_days_is_restored()
    {
        await SendAsync(D, "now");
        DateTimeOffset open = (await ReadAsync<string>("in"))[0].Timestamp.Utc.AddDays(-2);
        await SendAsync([new("in", A, "x") { Timestamp = open.AddDays(-2) }, new("in", A, "x") { Timestamp = open }]);
        Instance shop = await StartAsync(CountMinutes, configure: options => options.Consumer.HeartbeatIntervalMs = 1000);
        await shop.IdleAsync();
        using var limit = new CancellationTokenSource(Patience);
        while (await ReadStartAsync() == 0) await Cluster.AdvanceAsync(TimeSpan.FromSeconds(4), limit.Token);
        await shop.StopAsync();

        await SendAsync([new("in", A, "x") { Timestamp = open }]);
        await (await StartAsync(CountMinutes, "two")).IdleAsync();

        Assert.Equal((1, "1 1 1 2"), (await ReadStartAsync(), await ReadOutputAsync<long>()));
    }

    private static void CountMinutes(StreamsBuilder streams) => streams.From<string, string>("in").GroupByKey()
        .Window(TimeWindows.Tumbling(TimeSpan.FromMinutes(1), TimeSpan.Zero)).Count("counts").To("out");

    private async Task<long> ReadStartAsync() =>
        (await Kafka.Admin.ListOffsetsAsync([new(Changelog, 0)], OffsetSpec.Earliest))[0].EnsureSuccess().Offset.Value;
}
