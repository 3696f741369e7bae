using Sluice.Streams.State;
using Sluice.StreamsTests.Operators;
using Xunit;

namespace Sluice.StreamsTests.State;

/// <summary>How far a record moves stream time.</summary>
public sealed class ClockLimitTests
{
    private const long Now = 10_000_000, AnHourAgo = Now - 3_600_000;

    private readonly TopologyDriver _clock = new(streams => streams.From<string, string>("in").To("out"));

    [Theory]
    [InlineData(Now, 0, 0, false)]
    [InlineData(Now, Now - 1, Now - 1, false)]
    [InlineData(Now, Now + 10_000, Now, false)]
    [InlineData(Now, Now + 10_001, AnHourAgo, true)]
    [InlineData(5, Now, -1, true)]
    public void Stream_time_never_passes_the_clock_and_a_wrong_clock_proves_only_the_hour_before(
        long nowMs, long timeMs, long streamTime, bool isFarAhead)
    {
        var limit = new ClockLimit(SetClock(nowMs));

        Assert.Equal((streamTime, isFarAhead), (limit.Apply(timeMs), limit.IsFarAhead(timeMs)));
    }

    [Fact]
    public void A_clock_that_is_set_back_does_not_make_punctual_records_look_wrong()
    {
        var limit = new ClockLimit(SetClock(Now));
        limit.Apply(Now);

        SetClock(AnHourAgo);

        Assert.Equal(Now, limit.Apply(Now + 1));
    }

    [Theory]
    [InlineData(10L, new[] { Now - 5, Now - 9 }, Now - 5)]
    [InlineData(10L, new[] { Now - 5, 2 * Now }, Now - 5)]
    [InlineData(10L, new[] { 2 * Now }, AnHourAgo)]
    [InlineData(null, new[] { Now - 5 }, -1)]
    public void A_store_with_a_retention_has_the_stream_time_that_its_entries_prove(long? retentionMs, long[] times, long streamTime)
    {
        var state = TaskState.InMemory([new("s", StoreKind.Window) { RetentionMs = retentionMs }], time: SetClock(Now));
        RawStore store = state.GetRaw("s");

        foreach (long time in times) store.Put([1], time, tag: 0, [1], timestamp: 0);

        Assert.Equal((streamTime, -1), (store.StreamTime, store.Committed.StreamTime));
        state.WriteChanges(_clock);
        state.Commit(_ => 9);
        Assert.Equal((streamTime, streamTime), (store.StreamTime, store.Committed.StreamTime));
    }

    private TopologyDriver SetClock(long nowMs)
    {
        _clock.Now = DateTimeOffset.FromUnixTimeMilliseconds(nowMs);
        return _clock;
    }
}
