using System.Globalization;
using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class LocalWindowTests
{
    [Theory]
    [InlineData("Europe/Berlin", 1440, 0, "2024-01-10 23:00", "2024-01-10 23:00", 1440)]
    [InlineData("Europe/Berlin", 1440, 0, "2024-03-31 21:59", "2024-03-30 23:00", 1380)]
    [InlineData("Europe/Berlin", 1440, 0, "2024-10-27 22:59", "2024-10-26 22:00", 1500)]
    [InlineData("Europe/Berlin", 1440, 150, "2024-03-31 01:00", "2024-03-31 01:00", 1410)] // 02:30 is skipped
    [InlineData("Europe/Berlin", 1440, 150, "2024-10-27 01:10", "2024-10-27 00:30", 1500)] // 02:30 comes twice
    [InlineData("Europe/Berlin", 60, 0, "2024-10-27 01:10", "2024-10-27 01:00", 60)]
    [InlineData("America/Santiago", 1440, 0, "2024-09-08 12:00", "2024-09-08 04:00", 1380)] // midnight is skipped
    [InlineData("Asia/Kathmandu", 60, 0, "2024-05-01 12:00", "2024-05-01 11:15", 60)]
    [InlineData("UTC", 10080, 5760, "2024-05-01 12:00", "2024-04-29 00:00", 10080)]
    [InlineData("UTC", 1440, -60, "1970-01-01 00:10", "1970-01-01 00:00", 1380)]
    public async Task A_window_follows_the_local_clock_and_closes_at_its_end(
        string zone, int minutes, int offset, string time, string start, int length)
    {
        TimeWindows windows = TimeWindows.Tumbling(TimeSpan.FromMinutes(minutes), TimeSpan.Zero)
            .InTimeZone(zone).WithOffset(TimeSpan.FromMinutes(offset));
        var driver = new TopologyDriver(streams => Count(streams, windows));
        DateTimeOffset end = Utc(start).AddMinutes(length);
        await driver.PipeAsync("in", "a", "x", Utc(time).ToUnixTimeMilliseconds());
        await driver.PipeAsync("in", "a", "x", end.ToUnixTimeMilliseconds() - 1);
        Assert.Empty(driver["out"]);
        await driver.PipeAsync("in", "a", "x", end.ToUnixTimeMilliseconds());
        Assert.Equal([2], driver.Values<long>("out"));
        Assert.Equal(new("a", Utc(start), end), ReadKey(windows, driver["out"][0]));
    }

    [Theory]
    [InlineData("Europe/Berlin", "2024-03-30 20:00")]
    [InlineData("Europe/Berlin", "2024-10-26 20:00")]
    [InlineData("Australia/Lord_Howe", "2024-04-06 10:00")]
    public async Task Hopping_windows_have_exactly_the_records_between_their_bounds_when_the_clocks_change(string zone, string from)
    {
        TimeWindows windows = TimeWindows.Hopping(TimeSpan.FromMinutes(100), TimeSpan.FromMinutes(20), TimeSpan.Zero).InTimeZone(zone);
        var driver = new TopologyDriver(streams => Count(streams, windows)) { Faults = new Random(1) };
        DateTimeOffset[] times = [.. Enumerable.Range(0, 120).Select(index => Utc(from).AddMinutes(5 * index))];
        foreach (DateTimeOffset time in times) await driver.PipeAsync("in", "a", "x", time.ToUnixTimeMilliseconds());
        var closed = driver["out"].ConvertAll(record => ReadKey(windows, record));
        Assert.InRange(closed.Count, 25, 33);
        Assert.Equal(closed.Select(one => times.LongCount(time => time >= one.Start && time < one.End)), driver.Values<long>("out"));
        Assert.Empty(driver.Drops);
    }

    [Fact]
    public async Task Stored_windows_cannot_move_to_another_zone_and_sessions_have_none()
    {
        TimeWindows days = TimeWindows.Tumbling(TimeSpan.FromDays(1), TimeSpan.Zero);
        var driver = new TopologyDriver(streams => Count(streams, days));
        await driver.PipeAsync("in", "a", "x");
        Assert.Throws<StreamsFailedException>(() => driver.Restart(streams => Count(streams, days.InTimeZone("Asia/Seoul"))));
        TimeWindows kept = days.InTimeZone("Asia/Seoul").WithRetention(TimeSpan.FromDays(7));
        Assert.EndsWith("in Asia/Seoul", kept.Layout, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => TimeWindows.Session(TimeSpan.FromDays(1)).InTimeZone("Asia/Seoul"));
    }

    private static void Count(StreamsBuilder streams, TimeWindows windows) =>
        streams.From<string, string>("in").GroupByKey().Window(windows).Count("counts").WhenClosed().To("out");

    private static DateTimeOffset Utc(string text) => DateTimeOffset.Parse(text + "Z", CultureInfo.InvariantCulture);

    private static Windowed<string> ReadKey(TimeWindows windows, LoggedRecord record) =>
        windows.KeySerde<string>().Deserialize(record.Key, isNull: false, new(MessageComponentType.Key, "out"));
}
