using Sluice.Configuration;
using Sluice.Consuming;
using Sluice.Tests.Client.Hostile;
using Xunit;
using static Sluice.Consuming.OffsetReset;

namespace Sluice.Tests.Client.Consuming;

public sealed class OffsetResetTests
{
    [Theory]
    [InlineData("g", null, null, "t", Beginning, Beginning)]
    [InlineData(null, null, null, "t", End, Beginning)]
    [InlineData(null, AutoOffsetReset.Earliest, null, "t", Beginning, Beginning)]
    [InlineData("g", AutoOffsetReset.Latest, null, "t", End, End)]
    [InlineData("g", AutoOffsetReset.Latest, null, "retries", Beginning, Beginning)]
    [InlineData("g", AutoOffsetReset.Latest, 7L, "t", 7L, Beginning)]
    [InlineData("g", AutoOffsetReset.None, null, "t", null, null)]
    public void A_consumer_that_has_lost_its_position_skips_records_only_if_the_setting_says_so(
        string? group, AutoOffsetReset? reset, long? from, string topic, long? start, long? restart)
    {
        var settings = new ConsumerSettings
        {
            GroupId = group, AutoOffsetReset = reset, StartTimestamp = from, TopicsFromBeginning = ["retries"],
        };

        Assert.Equal((start, restart), (FindStart(settings, topic, new VirtualClock()), FindRestart(settings, topic, new VirtualClock())));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(36_500, null)]
    public void A_duration_counts_back_from_now_but_not_beyond_1970(int days, int? daysBack)
    {
        var clock = new VirtualClock();
        var settings = new ConsumerSettings { AutoOffsetReset = AutoOffsetReset.ByDuration, ResetDuration = TimeSpan.FromDays(days) };
        long start = daysBack is { } back ? clock.GetUtcNow().AddDays(-back).ToUnixTimeMilliseconds() : 0;

        Assert.Equal(start, FindRestart(settings, "t", clock));
    }
}
