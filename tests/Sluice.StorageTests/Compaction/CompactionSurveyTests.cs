using Sluice.Storage.Compaction;
using Xunit;
using static Sluice.Tests.Storage.Compaction.KeyedLog;

namespace Sluice.Tests.Storage.Compaction;

/// <summary>How dirty a log is that has one flushed record in a sealed segment, and was never compacted.</summary>
public sealed class CompactionSurveyTests : IDisposable
{
    private readonly KeyedLog _log = new();

    public CompactionSurveyTests()
    {
        _log.Write("a=1");
        _log.Roll();
    }

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(99, 0)]
    [InlineData(100, 1)]
    public void The_minimum_lag_is_measured_with_the_time_that_is_not_ahead(long ageMs, long endOffset)
    {
        _log.Log.Settings = _log.Log.Settings with { MinCompactionLagMs = 100 };

        LogDirtiness dirtiness = _log.Log.MeasureDirtiness(Now + 500, Now + ageMs, keepsMarkers: false);

        Assert.Equal((endOffset, false), (dirtiness.EndOffset, dirtiness.HasExpired));
    }

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(1, 1, false)]
    public void A_segment_waits_for_the_flush_of_its_indexes(long indexedEnd, long endOffset, bool needsFlush)
    {
        _log.Log.State.IndexedEnd = indexedEnd;

        LogDirtiness dirtiness = _log.Log.MeasureDirtiness(Now, Now, keepsMarkers: false);

        Assert.Equal((endOffset, needsFlush), (dirtiness.EndOffset, dirtiness.NeedsFlush));
    }

    [Theory]
    [InlineData(0, -1)]
    [InlineData(1, Now)]
    public void The_largest_timestamp_is_read_only_for_a_sealed_segment_and_a_minimum_lag(long lagMs, long largestMs)
    {
        _log.Log.Settings = _log.Log.Settings with { MinCompactionLagMs = lagMs };

        Assert.Equal([largestMs, -1], CompactionSurvey.Segments(_log.Log.State, Now).Select(static one => one.LargestTimestampMs));
    }
}
