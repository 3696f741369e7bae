using Sluice.Metadata.Health;
using Xunit;

namespace Sluice.Tests.Metadata.Health;

public sealed class BusyOrStuckTests
{
    [Theory]
    [InlineData(0, false, 2_500, false)] // it hangs
    [InlineData(1, true, 2_500, false)] // it crawls from wait to wait
    [InlineData(500, false, 2_500, true)] // an endless loop
    [InlineData(10, false, 50, true)] // a short task on a crowded machine
    [InlineData(50, true, 0, false)] // a backlog
    [InlineData(null, true, 0, false)]
    [InlineData(null, false, 2_500, false)]
    public void Five_ticks_count_by_what_the_thread_has_done_in_them(int? cpuMsPerTick, bool finishesWork, int stalledMs, bool isComputing)
    {
        var clock = new StallClock();
        clock.Reset(CpuNsAt(0));

        for (int tick = 1; tick <= 5; tick++) clock.CountTick(CpuNsAt(tick), finishesWork);

        Assert.Equal((stalledMs, isComputing), (clock.StalledMs, clock.IsComputing));

        long CpuNsAt(int tick) => (tick * cpuMsPerTick * 1_000_000L) ?? -1;
    }

    [Theory]
    [InlineData(false, 29_500, null)]
    [InlineData(true, 29_500, null)]
    [InlineData(false, 30_000, 3)]
    [InlineData(true, 30_000, 3)]
    public void A_backlog_excuses_unanswered_probes_and_fetches_for_a_limited_time(bool areFetches, int silentMs, int? outlier)
    {
        LinkKind kind = areFetches ? LinkKind.Fetch : LinkKind.Broker;
        SurveyBuilder survey = new SurveyBuilder(SurveyBuilder.CreateCluster()).Silent(1, 3, silentMs, kind).Silent(2, 3, silentMs, kind);

        Assert.Equal(outlier, survey.With(3, vitals => vitals.HasBacklog = true).Judge().Outlier?.NodeId);
    }
}
