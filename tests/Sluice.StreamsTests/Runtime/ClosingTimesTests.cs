using Sluice.Streams.Topologies;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class ClosingTimesTests
{
    [Theory]
    [InlineData(0, 60_000, 60_000, 59_999, 59_999)]
    [InlineData(0, 60_000, 60_000, 60_000, 119_999)]
    [InlineData(10_000, 60_000, 60_000, 64_999, 69_999)]
    [InlineData(10_000, 60_000, 60_000, 65_000, 129_999)]
    [InlineData(0, 25_000, 10_000, 30_000, 34_999)]
    [InlineData(10_000, 60_000, 0, 30_000, 35_000)]
    [InlineData(0, 0, 0, 30_000, 31_000)]
    public void The_horizon_leaves_half_of_the_grace_to_a_slower_partition(int grace, int size, int advance, long time, long horizon) =>
        Assert.Equal(horizon, new ClosingTimes(grace, size, advance).FindHorizon(time));
}
