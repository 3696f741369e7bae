using Sluice.Base;
using Sluice.Base.Lanes;
using Xunit;

namespace Sluice.Tests.Base.Lanes;

public sealed class SpinGovernorTests
{
    private const long SpinNs = 50_000;
    private const long WakeNs = 25_000;
    private const long SoonNs = 10_000;
    private const long LateNs = 40_000;
    private const long NeverNs = 900_000;

    private SpinGovernor _governor = new(SpinNs, WakeNs);
    private long _nowNs;

    [Fact]
    public void A_lane_spins_after_work_and_then_sleeps()
    {
        Assert.False(_governor.IsSpinning(new Instant(0)));
        _governor.OnWork(new Instant(0), hadMail: false);
        Assert.True(_governor.IsSpinning(new Instant(10_000)));
        _governor.OnIdleStep();
        Assert.True(_governor.IsSpinning(new Instant(59_000)));
        Assert.False(_governor.IsSpinning(new Instant(61_000)));
    }

    [Fact]
    public void Without_a_setting_it_never_spins()
    {
        _governor = new SpinGovernor(0, WakeNs);
        Assert.Equal(0, CountSpins(1_000, SoonNs));
    }

    [Fact]
    public void A_lane_stops_spinning_when_several_others_send_work()
    {
        Assert.True(WorkThenWait(SoonNs));
        _governor.OnManyPeers();
        Assert.False(_governor.IsSpinning(new Instant(_nowNs)));
    }

    [Fact]
    public void Events_that_arrive_soon_keep_a_lane_spinning() => Assert.Equal(1_000, CountSpins(1_000, SoonNs));

    [Fact]
    public void After_spinning_in_vain_a_lane_sleeps_at_once_for_a_while() => Assert.InRange(CountSpins(1_000, NeverNs), 2, 30);

    [Fact]
    public void A_lane_seldom_spins_for_events_that_take_longer_than_a_wake_up() => Assert.InRange(CountSpins(1_000, LateNs), 2, 60);

    [Fact]
    public void A_lane_for_which_a_wake_up_costs_a_whole_spin_goes_on_spinning_for_late_events()
    {
        _governor = new SpinGovernor(SpinNs, wakeNs: SpinNs);
        Assert.Equal(1_000, CountSpins(1_000, LateNs));
    }

    [Fact]
    public void An_early_event_does_not_excuse_a_useless_spin_after_each()
    {
        int spins = 0;
        for (int i = 0; i < 500; i++) spins += CountSpins(1, SoonNs) + CountSpins(1, NeverNs);
        Assert.InRange(spins, 2, 60);
    }

    [Fact]
    public void A_rare_pause_does_not_stop_a_lane_from_spinning()
    {
        for (int i = 0; i < 20; i++) Assert.Equal(51, CountSpins(50, SoonNs) + CountSpins(1, NeverNs));
    }

    [Fact]
    public void A_lane_spins_again_when_events_arrive_soon_again()
    {
        CountSpins(1_000, NeverNs);
        CountSpins(64, SoonNs);
        Assert.Equal(100, CountSpins(100, SoonNs));
    }

    [Fact]
    public void A_lane_sleeps_during_each_flush_and_spins_for_the_request_that_follows_it()
    {
        (int forFlushes, int forRequests) = (0, 0);
        for (int i = 0; i < 1_000; i++)
        {
            if (WorkThenWait(NeverNs)) forFlushes++;
            if (WorkThenWait(SoonNs, hadMail: true)) forRequests++;
        }

        Assert.InRange(forFlushes, 2, 30);
        Assert.Equal(1_000, forRequests);
    }

    [Fact]
    public void Each_useless_trial_doubles_the_pause_up_to_64_spins_and_a_good_run_starts_over()
    {
        Assert.Equal([1, 3, 7, 15, 31, 63, 64, 64], MeasurePauses(8));
        CountSpins(100, SoonNs);

        Assert.Equal([0, 0, 0, 0, 1, 3], MeasurePauses(6));
    }

    [Fact]
    public void One_late_event_after_a_pause_does_not_end_the_trial()
    {
        CountSpins(2, NeverNs);

        Assert.Equal(2, CountSpins(3, LateNs));
    }

    [Fact]
    public void A_spin_ends_exactly_after_its_time()
    {
        _governor.OnWork(new Instant(0), hadMail: false);
        Assert.True(_governor.IsSpinning(new Instant(0)));
        _governor.OnIdleStep();

        Assert.Equal((true, false), (_governor.IsSpinning(new Instant(SpinNs - 1)), _governor.IsSpinning(new Instant(SpinNs))));
    }

    [Fact]
    public void An_event_that_a_delayed_thread_finds_costs_no_more_than_a_whole_spin()
    {
        CountSpins(100, SoonNs);
        _governor.OnWork(new Instant(_nowNs), hadMail: false);
        _governor.IsSpinning(new Instant(_nowNs));
        _governor.OnIdleStep();
        _nowNs += NeverNs;

        Assert.True(WorkThenWait(SoonNs));
    }

    [Fact]
    public void After_mail_a_lane_also_seldom_spins_for_events_that_take_longer_than_a_wake_up() =>
        Assert.InRange(Enumerable.Range(0, 1_000).Count(_ => WorkThenWait(LateNs, hadMail: true)), 2, 60);

    private int CountSpins(int events, long gapNs) => Enumerable.Range(0, events).Count(_ => WorkThenWait(gapNs));

    /// <summary>Runs a step with work, and the idle ones until the next event. Returns true if the lane has spun.</summary>
    private bool WorkThenWait(long gapNs, bool hadMail = false)
    {
        _governor.OnWork(new Instant(_nowNs), hadMail);
        bool spins = _governor.IsSpinning(new Instant(_nowNs));
        _nowNs += gapNs;
        if (!spins) return false;
        _governor.OnIdleStep();
        Assert.Equal(gapNs < SpinNs, _governor.IsSpinning(new Instant(_nowNs)));
        return true;
    }

    /// <summary>Returns how many spins are skipped after each of some useless ones.</summary>
    private int[] MeasurePauses(int count)
    {
        string spins = string.Concat(Enumerable.Range(0, 300).Select(_ => WorkThenWait(NeverNs) ? 's' : '-'));
        return [.. spins.Split('s').Skip(1).Take(count).Select(static pause => pause.Length)];
    }
}
