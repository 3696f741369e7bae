using Sluice.Streams;
using Sluice.Streams.Tasks;
using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class TotalsTests
{
    [Fact]
    public async Task Sums_means_extremes_and_lists_go_on_after_a_restart()
    {
        var driver = new TopologyDriver(streams =>
        {
            var numbers = streams.From<string, int>("in").GroupByKey();
            numbers.Sum("sum", number => number).To("sum");
            numbers.Average("mean", number => number).To("mean");
            numbers.Average("price", number => number / 10m).To("price");
            numbers.Min("min", number => number).To("min");
            numbers.Max("max", number => number == 5 ? "B" : "a").To("max");
            numbers.ToList("list").To("list");
        });
        foreach (int number in (int[])[5, 2, 8])
        {
            await driver.PipeAsync("in", "a", number);
            driver.Restart();
        }
        Assert.Equal([5, 7, 15], driver.Values<int>("sum"));
        Assert.Equal([5, 3.5, 5], driver.Values<double>("mean"));
        Assert.Equal([0.5m, 0.35m, 0.5m], driver.Values<decimal>("price"));
        Assert.Equal([5, 2, 2], driver.Values<int>("min"));
        Assert.Equal("B a a", driver.Text("max"));
        Assert.Equal([5, 2, 8], driver.Values<List<int>>("list")[^1]);

        await driver.PipeAsync("in", "a", int.MaxValue);
        Assert.IsType<OverflowException>(driver.Core.Failure?.Exception);
    }

    [Fact]
    public async Task The_mean_of_merged_sessions_weighs_each_record_and_leaves_out_tombstones()
    {
        var driver = new TopologyDriver(streams => streams.From<string, string>("in").GroupByKey()
            .Window(TimeWindows.Session(TimeSpan.FromSeconds(5), grace: TimeSpan.FromSeconds(20)))
            .Average("mean", word => word.Length).WhenClosed().To("out"));
        driver.Add<string, string?>("in", "a", null, 0);
        driver.AddWords("in", "a1 a2 a11 a7 b99");
        await driver.RunAsync();
        Assert.Equal([2.25], driver.Values<double>("out"));
        Assert.Equal(DropReason.NoValue, Assert.Single(driver.Drops).Reason);
    }

    [Fact]
    public async Task The_totals_of_a_table_forget_old_values()
    {
        var driver = new TopologyDriver(streams =>
        {
            var all = streams.Table<string, int>("in").GroupBy("all", _ => "all");
            all.Sum("sum", number => number).To("sum");
            all.Average("mean", number => number).To("mean");
        });
        foreach ((string key, int? number) in ((string, int?)[])[("a", 1), ("a", 2), ("b", 5), ("a", null), ("b", null)])
            await driver.PipeAsync("in", key, number);
        Assert.Equal([1, 2, 7, 5, 0], driver.Values<int>("sum"));
        Assert.Equal([1, 2, 3.5, 5, null], driver.Values<double?>("mean"));
    }
}
