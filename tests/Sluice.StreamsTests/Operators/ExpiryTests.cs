using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class ExpiryTests
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Each_kind_of_state_forgets_exactly_the_keys_that_were_silent_for_their_lifetime(int seed)
    {
        var random = new Random(seed);
        var driver = new TopologyDriver(streams =>
        {
            var words = streams.From<string, string>("in");
            words.GroupByKey().Count("count").ExpireAfter(Lifetime).To("count");
            words.Process("state", (string _, KeyState<long> count) => count.Value++).ExpireAfter(Lifetime).To("state");
            words.ToTable("last").ExpireAfter(Lifetime).GroupBy("all", _ => "all").Count("alive").To("alive");
            words.GroupByKey().Average("mean", word => word.Length).ExpireAfter(Lifetime).To("mean");
        })
        { Faults = random };
        Dictionary<string, (long Count, long Time)> alive = [];
        List<long?> expected = [];
        for (long time = 0; time < 300_000; time += 1000 * random.Next(4))
        {
            expected.AddRange(alive.Where(row => row.Value.Time + 10_000 <= time && alive.Remove(row.Key)).Select(_ => (long?)null));
            string key = $"k{random.Next(6)}";
            alive[key] = (alive.GetValueOrDefault(key).Count + 1, time);
            expected.Add(alive[key].Count);
            await driver.PipeAsync("in", key, "x", time);
            Assert.Equal(alive.Count, driver.Values<long>("alive")[^1]);
        }
        Assert.Equal(expected, driver.Values<long?>("count"));
        Assert.Equal(expected, driver.Values<long?>("state"));
        Assert.Equal(expected.Select(count => count is null), driver["mean"].Select(record => record.Value is null));
    }

    [Fact]
    public async Task Keys_that_a_version_without_expiry_has_stored_expire_too()
    {
        var driver = new TopologyDriver(streams => streams.Table<string, string>("in"));
        for (int key = 0; key < 1500; key++) await driver.PipeAsync("in", $"{key}", "x", time: key);
        driver.Restart(streams => streams.Table<string, string>("in").ExpireAfter(Lifetime).To("out"));
        await driver.PipeAsync("in", "new", "x", time: 11_199);
        Assert.Equal(Enumerable.Range(10_000, 1200), driver["out"].Where(one => one.Value is null).Select(one => (int)one.Time));
    }

    [Theory]
    [InlineData(5, "a1")]
    [InlineData(20, "")]
    public async Task A_timer_fires_only_within_the_lifetime_of_its_state_however_far_time_jumps(int seconds, string fired)
    {
        var driver = new TopologyDriver(streams => streams.From<string, string>("in")
            .Process<string, string>("state", (word, key) => (key.Value, key.Timer) = (word, key.Time.AddSeconds(seconds)))
            .ExpireAfter(Lifetime).OnTimer(key => key.Emit(key.Value ?? "nothing")).To("out"));
        driver.AddWords("in", "a1 b99");
        await driver.RunAsync();
        Assert.Equal(fired, driver.Text("out"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public async Task Old_and_new_keys_expire_between_the_records_of_a_backlog(int concurrency)
    {
        var driver = new TopologyDriver(streams => Count(streams), concurrency: concurrency);
        await driver.PipeAsync("in", "a", "a0");
        driver.Restart(streams => Count(streams).ExpireAfter(Lifetime).To("out"));
        driver.AddWords("in", "a11 a12 a30 a39 a60");
        await driver.RunAsync();
        Assert.Equal([null, 1, 2, null, 1, 2, null, 1], driver.Values<long?>("out"));

        static ProcessedStream<string, long, long> Count(StreamsBuilder streams) =>
            streams.From<string, string>("in").Process("state", (string _, KeyState<long> count) => count.Value++);
    }

    [Fact]
    public void A_table_that_must_agree_with_another_cannot_expire_by_itself() => Assert.Throws<InvalidOperationException>(() =>
        new TopologyDriver(streams => streams.Table<string, string>("in").GroupBy("by", city => city).Count("n").ExpireAfter(Lifetime)));
}
