using Sluice.WebConsole.Watching;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

public sealed class HistoryTests
{
    private static readonly TopicPartition Partition = new("orders", 0);

    [Fact]
    public void A_series_with_less_memory_covers_its_range_with_fewer_points()
    {
        var series = new Series(rangeMs: 100_000);
        for (int second = 0; second < 300; second++) series.Add(second * 1000, second, 0, mostPoints: 100);
        Assert.Equal((100, 200_000), (series.Points.Count, series.Points[0].Time));

        series.Add(299_500, 301, float.NaN, mostPoints: 10);

        Assert.Equal((10, 209_000), (series.Points.Capacity, series.Points[0].Time));
        Assert.Equal((299_500, 300, 0), series.Points[^1]);
    }

    [Fact]
    public void A_record_after_a_long_silence_is_young()
    {
        var ends = new EndOffsetHistory();
        for (int second = 0; second <= 1000; second++) ends.Add([(Partition, 5)], second * 1000);

        Assert.Equal(1_000_500, ends.Estimate(Partition, 5, (6, 1_001_000)));
        Assert.Null(ends.Estimate(Partition, 4, (6, 1_001_000)));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(100)]
    [InlineData(3000)]
    public void The_age_of_a_record_is_right_within_a_tenth_although_the_rate_changes(long age)
    {
        const long Now = 5000;
        var ends = new EndOffsetHistory();
        for (long second = 0; second <= Now; second++) ends.Add([(Partition, second * second)], second * 1000);

        long written = ends.Estimate(Partition, (Now - age) * (Now - age), (Now * Now, Now * 1000))!.Value;

        Assert.InRange((Now * 1000) - written, age * 900, age * 1100);
    }

    [Theory]
    [InlineData(3, 60, 2000)]
    [InlineData(100, 12_000, 15_000)]
    [InlineData(9000, 60, 2000)]
    public void The_pause_grows_with_the_work_and_not_with_waiting(long durationMs, long items, long pauseMs) =>
        Assert.Equal(pauseMs, RefreshPause.ChooseMs(durationMs, items));

    [Theory]
    [InlineData(3, 600, 2000)]
    [InlineData(10, 2100, 24_000)]
    [InlineData(100, 21_000, 30_000)]
    [InlineData(400, 210_000, 60_000)]
    public void Routine_refreshes_of_a_large_cluster_are_rarer(long durationMs, long items, long pauseMs) =>
        Assert.Equal(pauseMs, RefreshPause.ChooseRoutineMs(RefreshPause.ChooseMs(durationMs, items), items));
}
