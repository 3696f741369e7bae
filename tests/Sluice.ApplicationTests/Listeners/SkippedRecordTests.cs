using Microsoft.Extensions.Time.Testing;
using Sluice.ApplicationTests.Hosts;
using Sluice.Hosting.Listeners;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

public sealed class SkippedRecordTests
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.MinValue); // as on a machine that has just started
    private readonly LogLines _log = new();
    private readonly SkippedRecords _skipped;

    public SkippedRecordTests() => _skipped = new SkippedRecords("billing", _log, _time);

    [Theory]
    [InlineData(true, "Records were deleted before they were processed.")]
    [InlineData(false, "The listener has skipped a value that names no type.")]
    public void A_loss_degrades_the_listener_for_five_minutes(bool isRetention, string loss)
    {
        Assert.Null(_skipped.DescribeRecentLoss());
        if (isRetention) _skipped.OnMissed(3);
        else _skipped.OnIgnored(new("orders", 0, 0), [], isTombstone: false);

        _time.Advance(TimeSpan.FromSeconds(299));
        Assert.Equal((loss, isRetention ? 3 : 1), (_skipped.DescribeRecentLoss(), _skipped.Total));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(_skipped.DescribeRecentLoss());
    }

    [Fact]
    public void Replays_for_other_groups_are_counted_and_only_the_first_is_logged()
    {
        foreach (int offset in (int[])[7, 8, 9]) _skipped.OnReplayForOthers(new("orders", 0, offset));

        Assert.Equal([("other_group", 3L)], _skipped.Counts.Where(static one => one.Count > 0));
        Assert.Matches("billing .*7.* replayed for another group", Assert.Single(_log.All));
        Assert.Null(_skipped.DescribeRecentLoss());
    }
}
