using System.Text;
using Sluice.Coordination.Scheduling;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Validation;
using Sluice.Server.Runtime;
using Sluice.Storage.Disks.Memory;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>One node delivers the records of the schedule topic "later" to the topic "due".</summary>
public sealed class ScheduledDeliveryTests
{
    private readonly FakeRegistry _registry = new();
    private readonly SteppedNode _node;
    private SteppedClient _client;

    public ScheduledDeliveryTests()
    {
        _node = SteppedNode.Running(options: new SteppedOptions { Schemas = _registry, Properties = SteppedTransactions.Settings() });
        _client = _node.Connect();
        _client.CreateTopic("due");
        _client.CreateTopic("later", 1, (ScheduleSettings.Target, "due"));
    }

    [Fact]
    public void Records_are_delivered_at_their_due_times_and_in_that_order()
    {
        long startMs = _node.NowMs;
        Produce("k", "third", $"{ScheduleRecords.At(startMs + 9_000)};trace=1");
        Produce("k", "first", ScheduleRecords.At(startMs + 5_000));
        Produce(null, "second", ScheduleRecords.At(startMs + 5_000));

        _node.RunFor(startMs + 4_999 - _node.NowMs);
        Assert.Empty(Delivered());
        _node.RunFor(2);
        Assert.Equal(["first", "second"], Delivered());
        _node.RunFor(5_000);

        RecordReader last = ScheduleRecords.Open(_client.Fetch("due", 0, 2).Records, out _);
        Assert.True(last.Read());
        Assert.Equal((startMs + 9_000, $"trace=1;sluice-due-at={startMs + 9_000}"), (last.Timestamp, ScheduleRecords.HeadersOf(in last)));
    }

    [Fact]
    public void A_late_record_tells_its_due_time_and_a_forwarded_one_tells_its_new_due_time()
    {
        long lateDueMs = _node.NowMs - (6 * 3_600_000);
        Produce("k", "late", ScheduleRecords.At(lateDueMs));
        Assert.Equal($"sluice-due-at={lateDueMs}", DeliveredHeaders(0));

        _client.AlterTopic("later", (ScheduleSettings.Delay, "5000"));
        long newDueMs = _node.NowMs + 5_000;
        Produce("k", "forwarded", DeliveredHeaders(0));
        _node.RunFor(4_000);
        Assert.Equal(["late"], Delivered());
        _node.RunFor(2_000);

        Assert.Equal($"sluice-due-at={newDueMs}", DeliveredHeaders(1));
    }

    [Fact]
    public void An_accepted_record_that_leaves_no_room_for_its_due_time_is_delivered_without_it()
    {
        Produce("k", new string('x', 1_000), In(2_000) + ";sluice-due-at=1");
        Assert.Equal(ErrorCode.None, _client.AlterTopic("due", ("max.message.bytes", "1080")));

        _node.RunFor(3_000);

        Assert.Equal("", DeliveredHeaders(0));
    }

    [Fact]
    public void A_record_is_replaced_or_cancelled_only_by_its_own_key_and_id_or_by_its_offset()
    {
        Produce("order-1", "replaced", In(5_000, "unpaid"));
        Produce("order-1", "cancelled", In(5_000, "reminder"));
        Produce("order-2", "other key", In(5_000, "reminder"));
        long offset = Produce(null, "cancelled by offset", In(5_000));
        Produce("order-1", "replacement", In(7_000, "unpaid"));
        Produce("order-1", "", "sluice-schedule-cancel=reminder");
        Produce("order-1", "", "sluice-schedule-cancel=unknown");
        Produce(null, "", $"sluice-schedule-cancel-offset={offset}");

        _node.RunFor(10_000);

        Assert.Equal(["other key", "replacement"], Delivered());
    }

    [Fact]
    [TakesEffect(ScheduleSettings.Delay)]
    public void A_new_delay_applies_to_the_pending_records_without_a_header()
    {
        _client.AlterTopic("later", (ScheduleSettings.Delay, "5000"));
        Produce("k", "a", "");

        _client.AlterTopic("later", (ScheduleSettings.Delay, "20000"));

        _node.RunFor(19_000);
        Assert.Empty(Delivered());
        _node.RunFor(2_000);
        Assert.Equal(["a"], Delivered());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_open_transaction_holds_back_only_what_is_behind_it_and_counts_only_when_committed(bool commits)
    {
        TransactionRequests producer = _client.InitTransactions();
        Produce("k", "before", In(1_000));
        Produce("k", "cancelled in the transaction", In(20_000, "a"));
        ProduceRequest request = producer.Produce("later", 0, 0, "");
        var settings = new RecordBatchSettings
        {
            ProducerId = producer.Producer.Id, ProducerEpoch = producer.Producer.Epoch, BaseSequence = 0, IsTransactional = true,
        };
        request.TopicData[0].PartitionData[0].Records =
            ScheduleRecords.Batch([("k", "inside", In(2_000)), ("k", "", "sluice-schedule-cancel=a")], settings);
        Assert.Equal(ErrorCode.None, _client.Ask(request));
        Produce("k", "behind", In(3_000));

        _node.RunFor(5_000);
        Restart();
        Assert.Equal(["before"], Delivered());
        Assert.Equal(ErrorCode.None, _client.Ask(producer.End(commits)));
        _node.RunFor(30_000);

        Assert.Equal(commits ? ["before", "inside", "behind"] : ["before", "behind", "cancelled in the transaction"], Delivered());
    }

    [Fact]
    public void A_kill_at_any_step_of_a_delivery_neither_loses_nor_repeats_a_record()
    {
        List<string> expected = [];
        for (int steps = 0; steps < 24; steps++)
        {
            expected.Add($"{steps}");
            long endOffset = Produce("k", $"{steps}", In(500)) + 1;
            var log = _node.Node!.Parts.View.Current.Topics.Find("later")![0]!.Log!;
            _node.RunUntil(() => log.LogEndOffset > endOffset);
            int left = steps;
            _node.RunUntil(() => left-- <= 0);

            Restart();

            Assert.Equal(expected, Delivered());
        }
    }

    [Fact]
    public void A_record_that_is_due_next_year_keeps_no_other_records_in_the_log()
    {
        Produce("k", "next year", In(365 * 86_400_000L, "a"));
        Produce("k", "cancelled after its copy", In(600_000, "b"));
        Produce("k", "soon", In(600_000));
        for (int i = 0; i < 4; i++) Produce("k", new string('x', 500_000), In(0));

        _node.Skip(240_000);
        Assert.InRange(LogStart(), 7, long.MaxValue);
        Produce("k", "", "sluice-schedule-cancel=b");
        _node.RunFor(1_000);
        Restart();

        Assert.Equal([2, 0], List().Records.Select(static record => record.Offset));
        _node.Skip(400_000);
        Assert.Equal(["soon"], Delivered()[4..]);
    }

    [Fact]
    public void A_power_cut_keeps_what_was_scheduled_cancelled_and_delivered()
    {
        Produce("k", "delivered", In(0));
        Produce("k", "pending", In(5_000));
        Produce("k", "cancelled", In(5_000, "reminder"));
        _node.RunFor(100);
        Produce("k", "", "sluice-schedule-cancel=reminder");

        _node.Crash(CrashPolicies.LoseUnsynced);
        _node.Start();
        _client = _node.Connect();
        Assert.Equal(["delivered"], Delivered());
        _node.RunFor(6_000);

        Assert.Equal(["delivered", "pending"], Delivered());
    }

    [Fact]
    public void The_original_of_a_pending_record_stays_until_its_copy_is_flushed()
    {
        Assert.Equal(ErrorCode.None, _client.AlterTopic("later", NoFlushing.OfTopic));
        Produce("k", "long-lived", In(3_600_000));
        for (int i = 0; i < 4; i++) Produce("k", new string('x', 500_000), In(0));
        _node.RunFor(1_000);

        _node.Scheduler.Held = static lane => lane.StartsWith("flusher-", StringComparison.Ordinal);
        _node.RunFor(5 * ScheduleTrimming.PeriodMs);
        Assert.Equal(0, LogStart());

        _node.Scheduler.Held = null;
        _node.RunFor(ScheduleTrimming.PeriodMs + 2_000);
        Assert.NotEqual(0, LogStart());
    }

    [Fact]
    public void Copies_survive_a_power_loss_after_their_originals_were_trimmed()
    {
        Assert.Equal(ErrorCode.None, _client.AlterTopic("later", NoFlushing.OfTopic));
        Produce("k", "long-lived", In(3_600_000));
        for (int i = 0; i < 4; i++) Produce("k", new string('x', 500_000), In(0));
        _node.RunUntil(() => LogStart() > 0);

        _node.Crash(CrashPolicies.LoseUnsynced);
        _node.Start();
        _client = _node.Connect();

        Assert.Contains(List().Records, static record => record.Offset == 0);
    }

    [Theory]
    [InlineData("max.message.bytes", "500", "is larger than")]
    [InlineData("cleanup.policy", "compact", "has no key")]
    [InlineData("confluent.value.schema.validation", "true", "is not registered")]
    public void A_record_that_the_target_no_longer_accepts_is_held_without_blocking_others(string setting, string value, string reason)
    {
        _registry.Versions.Add(("due-value", SchemaId.Read([0, 0, 0, 0, 1])!.Value));
        string refused = "\0\0\0\0\u0002" + new string('x', 1_000);
        Produce(null, refused, In(2_000));
        Produce("k", "\0\0\0\0\u0001", In(3_000));
        Assert.Equal(ErrorCode.None, _client.AlterTopic("due", (setting, value)));

        _node.RunFor(5_000);

        Assert.Equal(["\0\0\0\0\u0001"], Delivered());
        Assert.Contains(reason, Assert.Single(List().Records).Problem, StringComparison.Ordinal);
        Assert.Contains(reason, Finding("schedule-held"), StringComparison.Ordinal);
        _client.AlterTopic("due", (setting, null));
        _node.RunFor(2_000);
        Assert.Equal((refused, null), (Delivered()[1], Finding("schedule-held")));
    }

    [Fact]
    public void Records_wait_for_a_deleted_target_and_get_the_current_time_when_they_are_late()
    {
        Produce("k", "a", In(1_000));
        _client.DeleteTopic("due");
        _node.RunFor(90_000);
        Assert.Contains("\"due\" does not exist", Finding("schedule-blocked"), StringComparison.Ordinal);

        _client.CreateTopic("due", partitions: 2);
        _node.RunFor(3_000);

        Assert.Equal(["a"], Delivered());
        Assert.InRange(Batches.Headers(_client.Fetch("due", 0, 0).Records)[0].MaxTimestamp, _node.NowMs - 4_000, _node.NowMs);
        Assert.Null(Finding("schedule-blocked"));
        Assert.Contains("has more partitions", Finding("schedule-target-grown"), StringComparison.Ordinal);
    }

    [Fact]
    public void Removing_the_target_pauses_delivery_and_setting_it_schedules_the_existing_records()
    {
        Produce("k", "delivered", In(0));
        Produce("k", "paused", In(2_000));
        _client.AlterTopic("later", (ScheduleSettings.Target, null));
        Produce("k", "written meanwhile", In(3_000));
        Produce("k", "unreadable", "sluice-deliver-at=tomorrow");
        Produce("k", "no note", "sluice-schedule-note=");
        _node.RunFor(10_000);
        Assert.Equal(["delivered"], Delivered());
        Assert.Equal(0, Memory().ScheduledRecords.UsedBytes + Memory().ScheduleReadAhead.UsedBytes);

        _client.AlterTopic("later", (ScheduleSettings.Target, "due"));
        _node.RunFor(2_000);

        Assert.Equal(["delivered", "paused", "written meanwhile"], Delivered());
        Assert.Contains("is unreadable", Finding("schedule-held"), StringComparison.Ordinal);
    }

    [Fact]
    public void Deleting_records_discards_the_pending_ones_among_them()
    {
        Produce("k", "deleted", In(2_000));
        Produce("k", "kept", In(2_000));

        _client.DeleteRecords("later", 0, 1);
        _node.RunFor(3_000);

        Assert.Equal(["kept"], Delivered());
    }

    [Fact]
    public void Thousands_of_compressed_records_with_random_times_arrive_in_order_and_compressed()
    {
        long startMs = _node.NowMs + 1_000;
        int[] delays = [.. Enumerable.Range(0, 6_000).Select(static i => i * 7919 % 6_000)];
        foreach (int[] part in delays.Chunk(1_000))
        {
            var records = part.Select(delay => ((string?)"k", $"{delay}", ScheduleRecords.At(startMs + (delay / 600))));
            Assert.Equal(0, _client.Produce("later", 0, ScheduleRecords.Batch(records, new() { Codec = CompressionType.Lz4 })).ErrorCode);
        }

        _node.RunFor(3_000);

        Assert.Equal(delays.OrderBy(static delay => delay / 600).Select(static delay => $"{delay}"), Delivered());
        Assert.Equal(CompressionType.Lz4, Batches.Headers(_client.Fetch("due", 0, 0).Records)[0].Codec);
        Assert.Equal(0, Memory().ScheduledRecords.UsedBytes + Memory().ScheduleReadAhead.UsedBytes);
    }

    [Fact]
    public void Pending_records_are_listed_page_by_page_or_by_their_id()
    {
        for (int i = 0; i < 5; i++) Produce("k", $"v{i}", In(90_000 - (i * 1_000), $"id{i}"));

        DescribeProducersResponseScheduled first = List(new() { Limit = 3 });
        DescribeProducersResponseScheduled second =
            List(new() { Limit = 3, AfterDueMs = first.Records[^1].DueMs, AfterOffset = first.Records[^1].Offset });
        DescribeProducersResponseScheduled named = List(new() { Limit = 1, Key = "k"u8.ToArray(), Id = "id2"u8.ToArray() });

        Assert.Equal((5, true, false), (first.PendingCount, first.HasMore, second.HasMore));
        Assert.Equal([4, 3, 2, 1, 0], first.Records.Concat(second.Records).Select(static record => record.Offset));
        Assert.Equal("v2", Encoding.UTF8.GetString(Assert.Single(named.Records).Value!));
    }

    [Theory]
    [InlineData(null, false, 5_000, 5_000)]
    [InlineData(4_000L, false, 5_000, 4_000)]
    [InlineData(6_000L, false, 5_000, 5_000)]
    [InlineData(900_000L, true, 5_000, 900_000)]
    public void Records_are_due_by_the_earlier_of_two_clocks_unless_the_own_one_is_known_to_be_wrong(
        long? majorityMs, bool isClockWrong, long ownMs, long expectedMs)
    {
        var standing = new NodeStanding { AgreedLeadMs = majorityMs, IsClockWrong = isClockWrong };

        Assert.Equal(expectedMs, standing.DeliveryTimeMs(default, ownMs));
    }

    private string In(long delayMs, string? id = null) => ScheduleRecords.At(_node.NowMs + delayMs, id);

    private long Produce(string? key, string value, string headers)
    {
        var response = _client.Produce("later", 0, ScheduleRecords.Batch(key, value, headers, timestampMs: _node.NowMs));
        Assert.Equal(ErrorCode.None, (ErrorCode)response.ErrorCode);
        _node.RunUntilIdle();
        return response.BaseOffset;
    }

    private List<string> Delivered() => _client.ReadAll("due").ConvertAll(static record => record.Value);

    private string DeliveredHeaders(long offset)
    {
        RecordReader record = ScheduleRecords.Open(_client.Fetch("due", 0, offset).Records, out _);
        Assert.True(record.Read());
        return ScheduleRecords.HeadersOf(in record);
    }

    private long LogStart() => _node.Node!.Parts.View.Current.Topics.Find("later")![0]!.LogStartOffset;

    private MemoryShares Memory() => _node.Node!.Parts.Seams.Memory;

    private string? Finding(string kind) => _node.Node!.Parts.Seams.Standing.Findings.SingleOrDefault(one => one.Kind == kind)?.Cause;

    private void Restart()
    {
        _node.Kill();
        _node.Start();
        _node.RunFor(1_000);
        _client = _node.Connect();
    }

    private DescribeProducersResponseScheduled List(DescribeProducersRequestScheduled? query = null)
    {
        _node.RunUntilIdle();
        var request = new DescribeProducersRequest
        {
            Topics = [new() { Name = "later", PartitionIndexes = [0] }],
            Scheduled = query ?? new() { Limit = 100 },
        };
        request.Scheduled.IsWanted = true;
        var partition = _client.Call<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, request).Topics[0].Partitions[0];
        Assert.Equal(ErrorCode.None, (ErrorCode)partition.ErrorCode);
        return partition.Scheduled;
    }
}
