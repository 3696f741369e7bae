using Sluice.Metadata.Health;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Storage.Logs;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>One node delivers from "later" to "due", while the log is cold or corrupt, or the target limits the size of batches.</summary>
public sealed class ScheduleMishapTests
{
    private const string Segment = "/data/later-0/00000000000000000000.log";
    private const string MaxMessageBytes = "max.message.bytes";

    private readonly SteppedNode _node = SteppedNode.Running();
    private SteppedClient _client;

    public ScheduleMishapTests()
    {
        _client = _node.Connect();
        _client.CreateTopic("due");
        _client.CreateTopic("later", 1, (ScheduleSettings.Target, "due"));
    }

    private PartitionLog Log => _node.Node!.Parts.View.Current.Topics.Find("later")![0]!.Log!;

    [Fact]
    public void A_record_that_is_not_in_the_page_cache_is_delivered_on_time()
    {
        Produce("a", In(20_000));
        Restart();
        long dueMs = List().Scheduled.Records[0].DueMs;
        _node.RunFor(dueMs - 10_000 - _node.NowMs);
        _node.Disk.DropCaches();

        _node.RunFor(10_002);

        Assert.Equal(["a"], Delivered());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_that_can_not_read_a_cancellation_delivers_nothing_and_says_so(bool isCold)
    {
        Produce("cancelled", In(20_000, "a"));
        Produce("", "sluice-schedule-cancel=a");
        long cancellationEnd = _node.Disk.Find(Segment)!.Value.Length;
        Produce("other", In(20_000));
        SetTarget(null);
        Corrupt(cancellationEnd - 1, isCold);

        SetTarget("due");
        _node.RunFor(40_000);

        Assert.Empty(Delivered());
        AssertUnreadable();
        Assert.Equal((ErrorCode.CoordinatorLoadInProgress, true), ((ErrorCode)List().ErrorCode, List().Scheduled.IsIncluded));
    }

    /// <summary>No checksum covers the offset of a batch, and the log doesn't check what this process has just written.</summary>
    [Theory]
    [InlineData(3)] // 1 becomes very large
    [InlineData(7)] // 1 becomes 0
    public void A_batch_whose_offset_has_changed_does_not_hide_a_cancellation(int position)
    {
        Produce("cancelled", In(20_000, "a"));
        long secondBatch = _node.Disk.Find(Segment)!.Value.Length;
        Produce("", "sluice-schedule-cancel=a");
        Produce("other", In(20_000));
        Produce("", "sluice-schedule-cancel-offset=2");
        SetTarget(null);
        Corrupt(secondBatch + position, isCold: false);

        SetTarget("due");
        _node.RunFor(40_000);

        Assert.Empty(Delivered());
        Assert.Equal(4, Log.LogEndOffset);
        AssertUnreadable();
    }

    [Theory]
    [InlineData(0)] // 1 becomes 0
    [InlineData(1)] // 1 becomes 3
    public void A_batch_whose_offset_changes_while_it_waits_delivers_no_record_in_place_of_another(int bit)
    {
        Produce("first", In(60_000));
        long secondBatch = _node.Disk.Find(Segment)!.Value.Length;
        int[] delaysMs = [60_000, 60_000, 20_000, 60_000, 60_000];
        var batch = ScheduleRecords.Batch(delaysMs.Select(ms => ((string?)"k", $"{ms}", In(ms))), new());
        Assert.Equal(0, _client.Produce("later", 0, batch).ErrorCode);
        _node.RunFor(100);
        _node.Disk.FlipBit(Segment, secondBatch + 7, bit);

        _node.RunFor(40_000);

        Assert.Empty(Delivered());
        AssertUnreadable();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_record_that_is_corrupted_while_it_waits_is_not_delivered(bool isCold)
    {
        Produce("a", In(20_000));
        Corrupt(_node.Disk.Find(Segment)!.Value.Length - 1, isCold);

        _node.RunFor(40_000);

        Assert.Empty(Delivered());
        AssertUnreadable();
    }

    [Fact]
    public void Records_that_are_due_together_share_batches_as_large_as_the_target_allows()
    {
        Assert.Equal(ErrorCode.None, _client.AlterTopic("due", (MaxMessageBytes, "2000")));
        string dueAt = In(5_000);
        List<string> values = [.. Enumerable.Range(0, 40).Select(static i => $"{i}".PadRight(100))];
        foreach (string value in values) Produce(value, dueAt);

        _node.RunFor(6_000);

        Assert.Equal(values, Delivered());
        Assert.InRange(Batches.Headers(_client.Fetch("due", 0, 0).Records).Count, 3, 8);
    }

    [Fact]
    public void A_record_that_is_larger_than_any_shared_batch_is_delivered_alone()
    {
        const int Bytes = 17 << 20;
        foreach (string topic in (string[])["due", "later"])
            Assert.Equal(ErrorCode.None, _client.AlterTopic(topic, (MaxMessageBytes, $"{2 * Bytes}")));
        Produce(new string('x', Bytes), In(1_000));

        _node.RunFor(2_000);

        Assert.Equal(1, _node.Node!.Parts.View.Current.Topics.Find("due")![0]!.Log!.LogEndOffset);
    }

    [Fact]
    public void If_the_target_refuses_a_batch_that_was_already_chosen_only_the_offending_record_is_held()
    {
        Produce("earlier", In(0));
        _node.RunFor(1_000);
        string dueAt = In(1_000);
        foreach (string value in (string[])["a", new string('x', 1_000), "b"]) Produce(value, dueAt);
        long beginNoteOffset = Log.LogEndOffset;
        _node.RunUntil(() => Log.LogEndOffset > beginNoteOffset);

        _node.Scheduler.Held = static lane => lane == "scheduler";
        Assert.Equal(ErrorCode.None, _client.AlterTopic("due", (MaxMessageBytes, "500")));
        _node.RunUntilIdle();
        _node.Scheduler.Held = null;
        _node.RunFor(5_000);

        Assert.Equal(["earlier", "a", "b"], Delivered());
        Assert.Contains("is larger than", Assert.Single(List().Scheduled.Records).Problem, StringComparison.Ordinal);
        Assert.True(Finding("schedule-held").IsProblem);
    }

    [Fact]
    public void The_log_is_trimmed_to_its_end_once_nothing_is_pending()
    {
        Produce("a", In(1_000));

        _node.Skip(200_000);

        Assert.Equal(["a"], Delivered());
        Assert.Equal(Log.LogEndOffset, Log.LogStartOffset);
    }

    [Fact]
    public void A_lasting_record_in_the_middle_of_the_log_does_not_stop_the_trimming()
    {
        Produce(new string('x', 500_000), In(0));
        long offset = Produce("lasting", In(86_400_000));
        for (int i = 0; i < 4; i++) Produce(new string('x', 500_000), In(0));

        _node.Skip(300_000);

        Assert.InRange(Log.LogStartOffset, offset + 5, long.MaxValue);
        Assert.Equal(offset, Assert.Single(List().Scheduled.Records).Offset);
    }

    [Fact]
    public void A_listing_is_refused_for_an_ordinary_topic_and_for_a_partition_that_is_named_twice()
    {
        DescribeProducersResponsePartition[] results = List("later", "later", "due");

        Assert.Equal(
            [(ErrorCode.None, null), (ErrorCode.InvalidRequest, null),
                (ErrorCode.InvalidTopicException, "The topic has no sluice.schedule.target.")],
            results.Select(static result => ((ErrorCode)result.ErrorCode, result.ErrorMessage)));
    }

    private string In(long delayMs, string? id = null) => ScheduleRecords.At(_node.NowMs + delayMs, id);

    private long Produce(string value, string headers)
    {
        var response = _client.Produce("later", 0, ScheduleRecords.Batch("k", value, headers, timestampMs: _node.NowMs));
        Assert.Equal(ErrorCode.None, (ErrorCode)response.ErrorCode);
        _node.RunUntilIdle();
        return response.BaseOffset;
    }

    private List<string> Delivered() => _client.ReadAll("due").ConvertAll(static record => record.Value);

    private NodeFinding Finding(string kind) => Assert.Single(_node.Node!.Parts.Seams.Standing.Findings, one => one.Kind == kind);

    private void SetTarget(string? target)
    {
        Assert.Equal(ErrorCode.None, _client.AlterTopic("later", (ScheduleSettings.Target, target)));
        _node.RunFor(100);
    }

    /// <summary>After a restart, the log checks what it reads from the disk. Otherwise, only the scheduler notices.</summary>
    private void Corrupt(long position, bool isCold)
    {
        if (isCold) Restart();
        _node.Disk.FlipBit(Segment, position, bit: 0);
        if (isCold) _node.Disk.DropCaches();
    }

    private void Restart()
    {
        _node.Stop();
        _node.Start();
        _node.RunFor(1_000);
        _client = _node.Connect();
    }

    private void AssertUnreadable()
    {
        NodeFinding finding = Finding("schedule-blocked");
        Assert.Contains("log can't be read", finding.Cause, StringComparison.Ordinal);
        Assert.True(finding.IsProblem);
    }

    private DescribeProducersResponsePartition List() => List("later")[0];

    private DescribeProducersResponsePartition[] List(params string[] topics)
    {
        var request = new DescribeProducersRequest
        {
            Topics = [.. topics.Select(static topic => new DescribeProducersRequestTopic { Name = topic, PartitionIndexes = [0] })],
            Scheduled = new() { IsWanted = true, Limit = 100 },
        };
        var response = _client.Call<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, request);
        return [.. response.Topics.Select(static topic => topic.Partitions[0])];
    }
}
