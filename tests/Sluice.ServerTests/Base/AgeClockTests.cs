using Sluice.Base;
using Xunit;

namespace Sluice.Tests.Base;

public sealed class AgeClockTests
{
    private const long PeriodMs = 100_000;

    private readonly ManualTimeProvider _time = new();

    [Fact]
    public void A_step_forward_counts_once_it_has_lasted_for_the_whole_period()
    {
        var clock = AgeClock.Of(_time);
        clock.Compare();
        _time.JumpWall(5_000_000);
        clock.Compare();

        _time.AdvanceMs(PeriodMs);
        Assert.Equal(Clock.NowMs(_time) - 5_000_000, clock.ExpiryTimeMs(PeriodMs));
        _time.AdvanceMs(1);
        Assert.Equal(Clock.NowMs(_time), clock.ExpiryTimeMs(PeriodMs));
    }

    [Fact]
    public void Nothing_is_old_before_its_time_however_the_clock_jumps_and_the_process_restarts()
    {
        var random = new Prng(1, "jumps");
        var clock = AgeClock.Of(_time);
        List<(long StampMs, long RunningMs)> stamped = [];
        for (int i = 0; i < 2_000; i++)
        {
            if (random.NextInt(10) == 0)
            {
                (long, long)[] saved = clock.Save();
                (clock = AgeClock.Of(_time)).Restore(saved);
            }

            _time.JumpWall(random.NextInt(1_000_000) - 100_000);
            clock.Compare();
            stamped.Add((Clock.NowMs(_time), clock.NowMs));
            _time.AdvanceMs(random.NextInt(2_000));
            long expiryMs = clock.ExpiryTimeMs(PeriodMs);
            Assert.DoesNotContain(stamped, one => expiryMs - one.StampMs > PeriodMs && clock.NowMs - one.RunningMs <= PeriodMs);
        }

        _time.AdvanceMs(PeriodMs + 1);
        Assert.InRange(Clock.NowMs(_time) - clock.ExpiryTimeMs(PeriodMs), 0, 100);
    }

    [Theory]
    [InlineData(100, PeriodMs, 100)]
    [InlineData(101, PeriodMs, 0)]
    [InlineData(101, 0, 0)]
    [InlineData(101, -1, 101)]
    [InlineData(-500, -1, 0)]
    public void A_tiny_step_forward_never_counts_and_a_step_back_counts_at_once(long stepMs, long periodMs, long behindMs)
    {
        var clock = AgeClock.Of(_time);
        clock.Compare();
        _time.JumpWall(stepMs);
        clock.Compare();
        _time.AdvanceMs(Math.Abs(periodMs) + 1);

        Assert.Equal(behindMs, Clock.NowMs(_time) - clock.ExpiryTimeMs(periodMs));
    }

    [Fact]
    public void A_step_counts_from_when_it_is_noticed()
    {
        var clock = AgeClock.Of(_time);
        clock.Compare();
        _time.JumpWall(5_000);
        _time.AdvanceMs(10 * PeriodMs);

        Assert.Equal(Clock.NowMs(_time) - 5_000, clock.ExpiryTimeMs(PeriodMs));
    }

    [Fact]
    public void What_an_earlier_process_has_saved_joins_what_this_one_has_seen()
    {
        var clock = new AgeClock(() => _time.Now.Milliseconds + 7, () => _time.Now.Milliseconds + 9_000);
        clock.Compare();

        clock.Restore([(2_000, 30), (1_000, 50), (3_000, -5)]);

        Assert.Equal([(1_000, 50), (2_000, 30), (3_000, 0), (9_000, 0)], clock.Save());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    [InlineData(256)]
    public void Of_too_many_steps_the_smallest_is_put_off_until_the_next(int smallest)
    {
        var clock = AgeClock.Of(_time);
        List<(long WallMs, long AgeMs)> leads = [];
        for (int i = 0; i <= 256; i++)
        {
            _time.AdvanceMs(1);
            _time.JumpWall(i == smallest ? 200 : 1_000);
            clock.Compare();
            leads.Add((Clock.NowMs(_time) + 256 - i, Math.Max(0, 255 - i)));
        }

        leads[smallest - 1] = (leads[smallest - 1].WallMs, leads[smallest].AgeMs);
        leads.RemoveAt(smallest);
        if (smallest == 256) leads.Add((Clock.NowMs(_time), 0));
        Assert.Equal(leads[..255], clock.Save()[..255]);
    }

    [Fact]
    public void Time_that_a_test_leaps_over_counts_as_running_time()
    {
        var clock = AgeClock.Of(_time);
        long before = clock.NowMs;
        clock.Compare();

        _time.Leap(5_000);

        Assert.Equal((5_000, Clock.NowMs(_time)), (clock.NowMs - before, clock.ExpiryTimeMs(PeriodMs)));
    }
}
