using System.Diagnostics;
using Sluice.Base.Lanes;
using Sluice.Base.Linux;
using Xunit;

namespace Sluice.Tests.Base.Lanes;

public sealed class FutexPollerTests
{
    private const long MinuteNs = 60_000_000_000;

    public FutexPollerTests() => Assert.SkipUnless(ProcessCalls.KnowsCallNumbers, "Futexes need Linux on x64 or arm64.");

    [Fact]
    public void A_wake_before_the_poll_is_not_lost()
    {
        using var poller = new FutexPoller();
        long began = Stopwatch.GetTimestamp();

        poller.Wake();

        Assert.Equal(0, poller.Poll([], MinuteNs));
        Assert.InRange(Stopwatch.GetElapsedTime(began).TotalNanoseconds, 0, MinuteNs - 1);
    }

    /// <summary>A signal may end any single sleep early, so the sleeps are counted.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(1_000_000)]
    public void A_poll_without_a_wake_sleeps_for_whole_milliseconds(long timeoutNs)
    {
        using var poller = new FutexPoller();
        int polls = 0;

        for (long began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began).TotalMilliseconds < 10; polls++)
            poller.Poll([], timeoutNs);

        Assert.InRange(polls, 0, 50);
    }
}
