using Microsoft.Extensions.Logging;
using Sluice.Administration;
using Sluice.Connections;
using Sluice.Sharing;
using Sluice.TestKit;
using Sluice.Tests.Client.Hostile;
using Xunit;

namespace Sluice.Tests.Client.Sharing;

/// <summary>How a share consumer learns of jobs that retention has deleted. Each partition has the offsets from 10 to 14.</summary>
public sealed class MissedJobsTests : IDisposable
{
    private static readonly TopicPartition Jobs = new("jobs", 0);

    private readonly VirtualClock _clock = new();
    private readonly RecordedLog _log = new(LogLevel.Information);
    private readonly List<string> _calls = [];
    private readonly Losses _losses;
    private readonly MissedJobReport _report;

    public MissedJobsTests()
    {
        _losses = new(_clock);
        _report = new("g", _losses, _log);
    }

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData("jobs", 8, 3, "group start end")]
    [InlineData("jobs", 6, 1, "group start end")]
    [InlineData("jobs", 5, 0, "group start end")]
    [InlineData("jobs", 1, 0, "group start end")]
    [InlineData("jobs", 0, 0, "group")]
    [InlineData("other", 8, 0, "group")]
    public async Task The_jobs_that_the_lag_counts_and_the_log_lacks_are_missed(string topic, long lag, long missed, string calls)
    {
        await FindAsync(new(new(topic, 0), 2, lag), hangsAt: null, CancellationToken.None);

        Assert.Equal((missed, 0, calls), (_losses.Totals.Missed, _losses.Totals.Undelivered, string.Join(' ', _calls)));
        Assert.Equal(
            missed > 0 ? [$"SLU3009 At least {missed} offsets of jobs-0"] : [], _log.Lines.Select(static line => line.Split(" were")[0]));
    }

    [Fact]
    public async Task A_loss_that_was_found_before_joining_is_not_counted_again_when_the_broker_tells_of_it()
    {
        for (int i = 0; i < 2; i++) await FindAsync(new(Jobs, 2, 8), hangsAt: null, CancellationToken.None);
        _report.OnToldByBroker(Jobs, count: 3, logStart: 10);
        Assert.Equal(3, _losses.Totals.Missed);

        _report.OnToldByBroker(Jobs, count: 2, logStart: 12);
        Assert.Equal(5, _losses.Totals.Missed);
    }

    [Theory]
    [InlineData("group")]
    [InlineData("end")]
    public async Task A_broker_that_does_not_answer_holds_the_consumer_up_for_ten_seconds(string hangsAt)
    {
        await FindAsync(new(Jobs, 2, 8), hangsAt, CancellationToken.None);

        Assert.Matches("^The consumer can't tell whether retention has deleted jobs of g:", Assert.Single(_log.Lines));
    }

    [Fact]
    public async Task A_consumer_that_closes_stops_looking_and_logs_nothing()
    {
        await Assert.ThrowsAsync<OperationCanceledException>(() => FindAsync(new(Jobs, 2, 8), hangsAt: null, new(canceled: true)));

        Assert.Empty(_log.Lines);
    }

    private Task FindAsync(ShareGroupOffset offset, string? hangsAt, CancellationToken stop)
    {
        IAdminClient admin = Stub.Of<IAdminClient>((_, arguments) =>
        {
            string call = arguments[0] is "g" ? "group" : OffsetSpec.Earliest.Equals(arguments[1]) ? "start" : "end";
            _calls.Add(call);
            if (call == hangsAt) _clock.Advance(TimeSpan.FromSeconds(10));
            ((CancellationToken)arguments[^1]!).ThrowIfCancellationRequested();
            Assert.NotEqual(hangsAt, call);
            return call == "group"
                ? Stub.List(offset)
                : Stub.List(new AdminResult<TopicPartition, PartitionOffset>(offset.Partition, new(call == "start" ? 10 : 15, null, -1)));
        });
        return new MissedJobs(admin, "g", _clock, _log).FindAsync(["jobs"], _report, stop);
    }
}
