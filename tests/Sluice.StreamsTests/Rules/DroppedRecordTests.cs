using Sluice.Streams.Runtime;
using Sluice.Streams.Tasks;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>What the topic, the log and the health check get to know of a record that a step has left out.</summary>
public sealed class DroppedRecordTests
{
    private static readonly InputRecord Input = new(Offset: 7, Timestamp: 5, new byte[] { 1 }, new byte[] { 2 }, new() { { "h", "x" } });

    private readonly PlayedTask _task = new();

    [Theory]
    [InlineData(true, "in", "late step 5 in 3 7")]
    [InlineData(false, null, "no_key step 5")]
    public void A_kept_record_has_its_bytes_its_origin_and_the_present_time(bool isLate, string? topic, string added)
    {
        long beforeMs = _task.GetUtcNow().AddDays(-1).ToUnixTimeMilliseconds();
        var dropped = new DroppedRecord(isLate ? DropReason.Late : DropReason.NoKey, "step", topic, 7, 5, 9) { Kept = Input };

        OutputRecord kept = DroppedRecords.Convert(_task.Context, partition: 3, dropped);

        Assert.Equal(new OutputRecord("app-dropped-records", Input.Key, Input.Value, kept.Timestamp, kept.Headers, WindowBytes: 0), kept);
        Assert.Equal(($"x {added}", true), (string.Join(' ', kept.Headers.Select(one => one.GetString())), kept.Timestamp > beforeMs));
    }

    [Theory]
    [InlineData(true, "because it has no key. The record is kept in app-dropped-records.")]
    [InlineData(false, "because it has no value.")]
    public async Task A_record_without_a_key_is_kept_until_its_commit_and_a_tombstone_is_only_counted(bool hasValue, string logged)
    {
        var task = new PlayedTask(streams => streams.From<string, string>("in").GroupByKey().Window(Watermarks.Pipelines.Tens).Count("c"));
        TaskRun run = await task.StartAsync();
        var (key, value) = hasValue ? (default(ReadOnlyMemory<byte>?), Input.Value) : (Input.Key, null);
        run.Feeds[0].Add([new() { Offset = task.Consumer.Position++, Key = key, Value = value, Headers = [] }]);
        while (!run.IsAtEnd) await run.WorkAsync(TestContext.Current.CancellationToken);
        Assert.Equal((hasValue, hasValue ? 1 : 0), (run.Output.KeepsDroppedRecords, run.Output.Records.Count));

        run.Output.OnCommitted();

        Assert.False(run.Output.KeepsDroppedRecords);
        Assert.Contains($"has dropped offset 0 of in in the step c, {logged}", task.Said[^1], StringComparison.Ordinal);
        Assert.Equal(hasValue, task.Said[^1].Contains("is kept", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(99, 99, false)]
    [InlineData(100, 1009, true)]
    [InlineData(100, 1010, false)]
    public void A_commit_degrades_the_health_if_a_hundred_records_and_a_tenth_of_all_were_late(int late, int processed, bool degrades)
    {
        var tally = new TaskTally(_task.Context, "task");
        (tally.Counts[Counter.Late], tally.Counts[Counter.Processed]) = (late, processed);

        tally.OnCommitted();

        Assert.Equal(degrades, _task.Context.Tally.FindRecentLoss() is not null);
    }
}
