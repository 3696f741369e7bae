using Sluice.Streams;
using Sluice.StreamsTests.Watermarks;
using Xunit;

namespace Sluice.StreamsTests.Operators;

/// <summary>The clock shows the second 10,000, and the device z is 3,000 seconds ahead. A word such as a9 is a key and a second.</summary>
public sealed class FutureRecordTests
{
    private const string Backlog = "a9901 z13000 a9902 a9903";

    private static readonly TimeSpan Ten = TimeSpan.FromSeconds(10), None = TimeSpan.Zero;

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_record_from_the_future_neither_closes_nor_expires_the_windows_of_a_backlog(int concurrency)
    {
        foreach (var kind in new[] { TimeWindows.Tumbling(Ten, None), TimeWindows.Sliding(Ten, None), TimeWindows.Session(Ten, None) })
        {
            TopologyDriver driver = Create(streams => streams.In().GroupByKey().Window(kind).Count("counts").To("out"), concurrency);
            driver.AddWords("in", Backlog);
            await driver.Core.RunAsync(maxUnits: 2, CancellationToken.None);
            driver.Restart();
            await driver.RunAsync();

            Assert.Empty(driver.Drops);
            Assert.Equal(3, driver.Values<long?>("out").Max());
        }
    }

    [Fact]
    public async Task A_record_from_the_future_takes_no_partner_from_the_others()
    {
        TopologyDriver driver = Create(streams => streams.In().LeftJoin("paid", streams.From<string, string>("right"), Ten, None)
            .Select(pair => $"{pair.Left}+{pair.Right}").To("out"));
        driver.AddWords("in", "a9995 z13000");
        await driver.RunAsync();
        driver.AddWords("right", "a9999");
        await driver.RunAsync();

        Assert.Equal(("a9995+a9999", 0), (driver.Text("out"), driver.Drops.Count));
    }

    [Fact]
    public async Task After_a_record_from_the_future_windows_close_and_keys_expire_as_the_clock_goes_on()
    {
        TopologyDriver driver = Create(streams =>
        {
            KStream<string, string> input = streams.In();
            input.GroupByKey().Window(TimeWindows.Tumbling(Ten, None)).Count("counts").WhenClosed().Select((at, _) => at.Key).To("out");
            input.ToTable("last").ExpireAfter(Ten).ToStream().Where(word => word is null).Select((key, _) => key).To("expired");
        });
        driver.AddWords("in", "a9901 b10000 z13000");
        await driver.RunAsync();
        Assert.Equal(("a", "a"), (driver.Text("out"), driver.Text("expired")));

        driver.Now += TimeSpan.FromDays(1);
        await driver.RunAsync();
        Assert.Equal(("a b", "a b"), (driver.Text("out"), driver.Text("expired")));
    }

    [Theory]
    [InlineData("a9901", false, false, 9901)]
    [InlineData("a9901 z13000", false, true, 10_099)]
    [InlineData("z13000 a9901", false, false, 9901)]
    [InlineData("a9901 z13000", true, false, 9999)]
    public async Task Time_follows_the_clock_only_while_a_future_record_is_the_last(string words, bool lags, bool follows, int time)
    {
        TopologyDriver driver = Create(streams => streams.In().GroupByKey().Window(TimeWindows.Tumbling(Ten, None)).Count("counts"));
        driver.AddWords("in", words);
        await driver.RunAsync();

        driver.Now += 10 * Ten;
        driver.Core.Inputs[0].HasLag = lags;

        Assert.Equal((follows, time * 1000L), (driver.Core.Time.Advance(), driver.Core.Inputs[0].Time.Ms));
    }

    [Theory]
    [InlineData(false, "a")]
    [InlineData(true, "")]
    public async Task The_clock_closes_no_window_that_another_input_with_a_backlog_may_still_fill(bool otherLags, string closed)
    {
        TopologyDriver driver = Create(streams => streams.In().Merge(streams.From<string, string>("other"))
            .GroupByKey().Window(TimeWindows.Tumbling(Ten, None)).Count("counts").WhenClosed().Select((at, _) => at.Key).To("out"));
        driver.AddWords("in", "a10000 z13000");
        await driver.RunAsync();

        driver.Now += 10 * Ten;
        driver.Core.Inputs.Single(input => input.Topic == "other").HasLag = otherLags;
        await driver.RunAsync();

        Assert.Equal(closed, driver.Text("out"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Time_follows_the_clock_up_to_the_highest_time_of_the_future_records_and_no_further(int concurrency)
    {
        TopologyDriver driver =
            Create(streams => streams.In().SelectAsync(async word => await Task.FromResult(word)).To("out"), concurrency);
        driver.AddWords("in", "a9901 z13000 z12000");
        await driver.RunUntilAsync(() => driver["out"].Count == 3);
        Assert.Equal(9_901_000, driver.Core.StreamTime.Ms);

        driver.Now += TimeSpan.FromDays(1);
        driver.Core.Time.Advance();

        Assert.Equal(13_000_000, driver.Core.Inputs[0].Time.Ms);
    }

    [Theory]
    [InlineData(13_600_000, 0, false)]
    [InlineData(13_600_001, 0, true)]
    [InlineData(13_600_001, 13_600_001, false)]
    public async Task A_time_in_a_value_may_be_an_hour_ahead_or_as_far_as_the_timestamp(long timeMs, long timestamp, bool fails)
    {
        TopologyDriver driver = Create(streams =>
            streams.From<string, long>("in", time: (long ms) => DateTimeOffset.FromUnixTimeMilliseconds(ms)).To("out"));

        await driver.PipeAsync("in", "a", timeMs, timestamp);

        Assert.Equal(fails, driver.Core.Failure is not null);
    }

    [Fact]
    public async Task A_clock_that_is_slightly_ahead_moves_stream_time_only_to_the_wall_clock()
    {
        TopologyDriver driver = Create(streams => streams.In().To("out"));
        await driver.PipeAsync("in", "a", "", time: 10_003_000);
        Assert.Equal(10_000_000, driver.Core.StreamTime.Ms);
    }

    [Fact]
    public void A_record_from_the_future_moves_no_watermark_and_holds_up_no_later_record()
    {
        var app = new PlayedApplication(Pipelines.CountAll) { ClockMs = 100_000, FetchRecords = 2 };
        app.Send("in", "a", 1, 3_000_000, 2, 11, 12, 21, 22, 31);
        app.Send("in", "d", 3, 13, 23, 33);
        app.Run(rounds: 20);

        Assert.Equal(("0:3 10:3 20:3", 0), (app.Output, app.Late));
    }

    private static TopologyDriver Create(Action<StreamsBuilder> define, int concurrency = 1) =>
        new(define, concurrency: concurrency) { Now = DateTimeOffset.FromUnixTimeSeconds(10_000) };
}
