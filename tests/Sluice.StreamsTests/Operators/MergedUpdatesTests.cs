using Sluice.Streams;
using Sluice.Streams.Tasks;
using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class MergedUpdatesTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Each_commit_gets_the_last_change_of_each_key_in_the_order_of_time(int concurrency)
    {
        var driver = new TopologyDriver(
            streams => streams.Table<string, string>("in").MergeUpdates("merged").To("out"), concurrency: concurrency);
        driver.AddWords("in", "b1 a2 c3 a4 b5");
        await driver.PipeAsync<string, string?>("in", "c", null, time: 6000);
        Assert.Empty(driver["out"]);

        driver.Core.ReleaseMergedUpdates();
        await driver.RunAsync();
        driver.Commit();
        Assert.Equal(["b5", "a4", null], driver.Values<string>("out"));
        Assert.Equal([1000, 2000, 3000], driver["out"].Select(record => record.Time));
        Assert.Empty(driver["app-merged-changelog"]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60)]
    public async Task A_change_that_waits_at_a_restart_is_sent_once(int seconds)
    {
        TimeSpan interval = TimeSpan.FromSeconds(seconds);
        var driver = new TopologyDriver(streams => streams.Table<string, string>("in").MergeUpdates("merged", interval).To("out"));
        driver.AddWords("in", "a1 a2");
        await driver.RunAsync();
        for (int restarts = 0; restarts < 2; restarts++)
        {
            driver.Restart();
            driver.Now += interval;
            await driver.RunAsync();
            Assert.Equal("a2", driver.Text("out"));
        }
    }

    [Fact]
    public async Task A_key_that_changes_all_the_time_is_sent_once_in_each_interval()
    {
        var driver = new TopologyDriver(streams =>
            streams.From<string, string>("in").GroupByKey().Count("counts").MergeUpdates("merged", TimeSpan.FromSeconds(10)).To("out"));
        for (int second = 0; second < 35; second++)
        {
            await driver.PipeAsync("in", "a", "click");
            driver.Commit();
            driver.Now += TimeSpan.FromSeconds(1);
        }
        Assert.Equal([10, 20, 30], driver.Values<long>("out"));
    }

    [Theory]
    [InlineData("merge", true)]
    [InlineData("merge and repartition", true)]
    [InlineData("two delays", true)]
    [InlineData("merged again", true)]
    [InlineData("join of streams", true)]
    [InlineData("join of tables", true)]
    [InlineData("timers", true)]
    [InlineData("timers in the next task", false)]
    [InlineData("expiry", false)]
    [InlineData("alone", false)]
    [InlineData("with itself", false)]
    [InlineData("lookup", false)]
    [InlineData("no windows", false)]
    [InlineData("after the windows", false)]
    public async Task Steps_in_which_a_merged_update_could_be_late_are_refused(string shape, bool isRefused)
    {
        Exception? failure = await Record.ExceptionAsync(async () =>
        {
            var driver = new TopologyDriver(streams => Declare(streams, shape));
            await driver.PipeAsync("in", "a", "old", time: 1000);
            await driver.PipeAsync("other", "b", "new", time: 50_000);
            for (int second = 0; second < 5; second++)
            {
                driver.Now += TimeSpan.FromSeconds(1);
                await driver.RunAsync();
            }
            Assert.DoesNotContain(driver.Drops, drop => drop.Reason == DropReason.Late);
        });

        if (isRefused) Assert.Matches("step timed.* of app .*MergeUpdates.\"merged\".*Use ToStream", failure?.Message);
        else Assert.Null(failure);
    }

    private static object Declare(StreamsBuilder streams, string shape)
    {
        TimeSpan second = TimeSpan.FromSeconds(1);
        var (rows, other) = (streams.Table<string, string>("in"), streams.Table<string, string>("other"));
        var merged = rows.MergeUpdates("merged", 3 * second);
        return shape switch
        {
            "merge" => Count(merged.Merge(other.ToStream())),
            "merge and repartition" => Count(other.ToStream().Merge(merged).Repartition("moved")),
            "two delays" => Count(merged.Merge(other.MergeUpdates("sooner", second))),
            "merged again" => Count(merged.Merge(other.ToStream()).ToTable("both").MergeUpdates("again", second)),
            "join of streams" => merged.Join("timed", other.ToStream(), within: second),
            "join of tables" => Count(merged.ToTable("rows").OuterJoin(other).ToStream()),
            "timers" => WithTimers(merged),
            "timers in the next task" => WithTimers(merged.Repartition("moved")),
            "expiry" => Count(merged.ToTable("rows").ExpireAfter(second).ToStream()),
            "alone" => Count(merged),
            "with itself" => Count(merged.Merge(merged.Select(text => text + "!"))),
            "lookup" => Count(merged.LeftJoin(other)),
            "no windows" => merged.Merge(other.ToStream()).GroupByKey().Count("all"),
            _ => Count(rows.ToStream().Merge(other.ToStream())).MergeUpdates("last"),
        };

        static object WithTimers(KStream<string, string> all) =>
            all.Process<string>("timed", (text, state) => { state.Value = text; }).OnTimer(state => state.Clear());

        WindowedTable<string, long> Count<T>(KStream<string, T> all) =>
            all.GroupByKey().Window(TimeWindows.Tumbling(second, TimeSpan.Zero)).Count("timed");
    }
}
