using Sluice.Metadata.Balancing;
using Xunit;

namespace Sluice.Tests.Metadata.Balancing;

public sealed class MoveForecastTests
{
    [Fact]
    public void The_time_left_counts_what_producers_add_and_the_moves_that_wait()
    {
        MoveForecast forecast = Watch(seconds: 100, copied: 500, written: 300);

        Assert.Equal((81_000L, 500.0, 405.0), (forecast.BytesLeft, forecast.BytesPerSecond, forecast.SecondsLeft!.Value));
        Assert.False(forecast.CannotFinish);
        Assert.InRange(forecast.Samples.Length, 55, 65);
    }

    [Theory]
    [InlineData(10, 20, 300, false)]
    [InlineData(20, 20, 300, true)]
    [InlineData(20, 0, 0, true)]
    public void A_copy_that_gains_nothing_for_twenty_seconds_cannot_finish(int seconds, int copied, int written, bool cannotFinish)
    {
        MoveForecast forecast = Watch(seconds, copied, written);

        Assert.Equal((cannotFinish, (double)written), (forecast.CannotFinish, forecast.GrowthPerSecond));
        Assert.Null(forecast.SecondsLeft);
    }

    [Fact]
    public void A_large_move_that_follows_a_small_one_is_not_taken_for_growth()
    {
        MoveForecast forecast = MoveForecast.None.After([new("small", 3000, 0)], 0, nowMs: 0).After([new("large", 90_000, 0)], 0, 30_000);

        Assert.Equal((100.0, false), (forecast.BytesPerSecond, forecast.CannotFinish));
    }

    private static MoveForecast Watch(int seconds, int copied, int written) => Enumerable.Range(0, (4 * seconds) + 1).Aggregate(
        MoveForecast.None,
        (forecast, look) =>
            forecast.After([new("t-0", 100_000 + (look * written / 4), look * copied / 4)], waitingBytes: 1000, look * 250));
}
