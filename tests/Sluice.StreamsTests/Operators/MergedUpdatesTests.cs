using Sluice.Streams;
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
}
