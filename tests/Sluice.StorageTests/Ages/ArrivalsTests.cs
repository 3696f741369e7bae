using Sluice.Base;
using Sluice.Storage.Ages;
using Xunit;

namespace Sluice.Tests.Storage.Ages;

public sealed class ArrivalsTests
{
    private readonly ManualTimeProvider _time = new();
    private readonly Arrivals _arrivals;

    public ArrivalsTests() => _arrivals = new Arrivals(AgeClock.Of(_time));

    [Fact]
    public void A_segment_is_as_old_as_its_last_append()
    {
        Append(0, 5, thenMs: 100);
        Append(0, 10, thenMs: 0);
        Append(10, 15, thenMs: 20);
        Append(10, 20, thenMs: 3);

        Assert.Equal([new(10, 23), new(20, 3)], _arrivals.List(0));
        Assert.Equal((23, 23, 3), (_arrivals.AgeMs(1), _arrivals.AgeMs(10), _arrivals.AgeMs(11)));
    }

    [Fact]
    public void Records_in_the_place_of_truncated_ones_are_new()
    {
        Append(0, 10, thenMs: 100);
        Append(10, 20, thenMs: 100);

        _arrivals.Truncate(5);
        Append(5, 8, thenMs: 1);

        Assert.True(_arrivals.IsCut);
        Assert.Equal([new(5, 201), new(8, 1)], _arrivals.List(0));
    }

    [Fact]
    public void Records_before_an_old_copy_are_at_least_as_old()
    {
        Append(0, 10, thenMs: 1);

        _arrivals.Note(10, 20, ageMs: 500, logStartOffset: 0);

        Assert.Equal([new(10, 500), new(20, 500)], _arrivals.List(0));
    }

    [Fact]
    public void Stored_ages_count_only_within_the_log_and_only_in_order()
    {
        _arrivals.Restore([new(10, 50), new(5, 40), new(20, 900), new(30, -1), new(40, 0)], logEndOffset: 25);

        Assert.Equal([new(10, 50), new(20, 40), new(25, 0)], _arrivals.List(0));
    }

    [Fact]
    public void Many_segments_need_few_marks_and_none_seems_older_or_much_younger()
    {
        const int Segments = 100_000;
        for (int i = 0; i < Segments; i++) Append(i, i + 1, thenMs: 1_000);

        Assert.InRange(_arrivals.List(0).Length, 1, Segments / 10);
        Assert.All(Enumerable.Range(0, Segments), i => Assert.InRange(_arrivals.AgeMs(i + 1), (Segments - i) * 990, (Segments - i) * 1000));
    }

    [Fact]
    public void Deleted_records_lose_their_marks_and_an_empty_log_has_no_age()
    {
        Assert.Equal(0, _arrivals.AgeMs(1));
        Append(0, 10, thenMs: 1);
        Append(10, 20, thenMs: 1);
        Assert.Equal([new(20, 1)], _arrivals.List(10));
        Assert.Empty(_arrivals.List(20));

        _arrivals.Note(20, 30, ageMs: 0, logStartOffset: 10);

        Assert.Equal([new(20, 1), new(30, 0)], _arrivals.List(0));
    }

    [Theory]
    [InlineData(Arrivals.StoreIntervalMs, false)]
    [InlineData(Arrivals.StoreIntervalMs + 1, true)]
    public void A_copy_must_be_stored_at_once_only_if_a_crash_would_take_more_age_than_usual(long ageMs, bool isInherited)
    {
        _arrivals.Note(0, 10, ageMs, logStartOffset: 0);
        Append(10, 20, thenMs: 0);
        _arrivals.Truncate(20);

        Assert.Equal((isInherited, false), (_arrivals.HasInherited, _arrivals.IsCut));
    }

    [Fact]
    public void Restored_ages_replace_all_others_and_an_unknown_age_stays_unknown()
    {
        Append(0, 50, thenMs: 0);

        _arrivals.Restore([new(10, long.MaxValue), new(20, 7), new(20, 0)], logEndOffset: 50);
        _time.AdvanceMs(1);

        Assert.Equal([new(10, RecordAge.UnknownMs), new(20, 8)], _arrivals.List(0));
        Assert.Equal(RecordAge.UnknownMs, _arrivals.AgeMs(10));
    }

    [Theory]
    [InlineData(256, 256)]
    [InlineData(257, 3)]
    [InlineData(510, 256)]
    public void From_257_marks_on_those_go_that_arrived_together_long_ago(int segments, int marks)
    {
        for (int i = 0; i < segments; i++) Append(i, i + 1, thenMs: i == 255 ? 256 : 0);

        Assert.Equal((marks, 1), (_arrivals.List(0).Length, _arrivals.List(0)[0].EndOffset));
    }

    /// <summary>The first two segments arrive 10 ms before the next 254.</summary>
    [Theory]
    [InlineData((11 * 256) - 1, new long[] { 1, 2, 3, 256, 257 })]
    [InlineData(11 * 256, new long[] { 1, 256, 257 })]
    public void A_mark_goes_only_if_its_neighbours_are_closer_than_a_256th_of_the_age_of_the_later_one(long ageMs, long[] ends)
    {
        for (int i = 0; i < 257; i++) Append(i, i + 1, thenMs: i switch { 1 => 10, 255 => ageMs, _ => 0 });

        Assert.Equal(ends, _arrivals.List(0).Select(static age => age.EndOffset));
    }

    private void Append(long baseOffset, long endOffset, long thenMs)
    {
        _arrivals.Note(baseOffset, endOffset, ageMs: 0, logStartOffset: 0);
        _time.AdvanceMs(thenMs);
    }
}
