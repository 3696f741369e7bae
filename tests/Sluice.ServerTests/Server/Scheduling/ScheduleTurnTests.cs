using Sluice.Base.Buffers;
using Sluice.Coordination.Scheduling;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Scheduling;
using Sluice.Tests.Coordination;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>When the scheduler takes its turns and loads its log, and what happens to all that arrives between two turns.</summary>
public sealed class ScheduleTurnTests
{
    private const int HourMs = 3_600_000;
    private const int Kept = ScheduleReplay.MinKeptRecords;
    private const int Count = Kept + 100;
    private const string Segment = "/data/later-0/00000000000000000000.log";

    private readonly SchedulingNode _broker = new();

    private SteppedNode Node => _broker.Node;

    private ScheduleReading Reading => Assert.Single(Node.Node!.Parts.Schedules.Read());

    private long LoadedCount => _broker.Memory.ScheduledRecords.UsedBytes / PendingTable.BytesPerRecord;

    [Fact]
    public void A_cancellation_counts_although_its_record_falls_due_before_a_long_replay_has_reached_it()
    {
        _broker.Produce(("k", "earlier", _broker.In(0))); // so that the next delivery needn't wait for a producer id
        Node.RunFor(100);
        _broker.Hold("scheduler");
        _broker.Produce(("k", "cancelled", _broker.In(1_000, "a")));
        _broker.ProduceLongLog();
        TakeOneTurn();

        _broker.Produce(("k", "", "sluice-schedule-cancel=a"));
        Node.RunFor(1_500);
        _broker.Hold(null);
        Node.RunFor(100);

        Assert.Equal(["earlier"], _broker.Delivered());
    }

    [Fact]
    public void A_listing_that_arrives_during_a_long_replay_is_answered_as_soon_as_that_has_ended()
    {
        _broker.Hold("scheduler");
        _broker.ProduceLongLog();
        TakeOneTurn();
        Func<DescribeProducersResponsePartition> listing = _broker.BeginList(new() { Limit = 0 });
        long nowMs = Node.NowMs;

        _broker.Hold(null);

        Assert.Equal((2, nowMs), (listing().Scheduled.PendingCount, Node.NowMs));
    }

    [Fact]
    public void A_listing_that_waits_for_a_batch_that_can_not_be_read_is_refused()
    {
        Node.RunFor(100);
        _broker.Hold("scheduler");
        _broker.Produce(("k", "v", _broker.In(HourMs)));
        Node.Disk.FlipBit(Segment, _broker.Log.SizeBytes - 1, bit: 0);
        Func<DescribeProducersResponsePartition> listing = _broker.BeginList(new() { Limit = 1 });

        _broker.Hold(null);

        DescribeProducersResponsePartition result = listing();
        Assert.Equal((ErrorCode.CoordinatorLoadInProgress, null), ((ErrorCode)result.ErrorCode, result.ErrorMessage));
    }

    [Fact]
    public void All_records_that_are_due_soon_are_read_at_once_although_that_takes_several_turns()
    {
        _broker.Hold("scheduler");
        string dueAt = _broker.In(1_000);
        for (int i = 0; i < 100; i++) _broker.Produce(("k", "v", dueAt));
        _broker.Hold(null);
        Node.RunUntilIdle();

        Node.Disk.FlipBit(Segment, (_broker.Log.SizeBytes / 100 * 99) - 1, bit: 0);
        Node.RunFor(1_100);

        Assert.Equal(100, _broker.Delivered().Count);
    }

    [Fact]
    public void A_record_that_is_read_ahead_takes_its_memory_only_once()
    {
        _broker.Produce(("k", new string('x', 10_000), _broker.In(1_900)));

        Node.RunFor(1_500);

        Assert.InRange(_broker.Memory.ScheduleReadAhead.UsedBytes, 10_000, 10_200);
    }

    [Theory]
    [InlineData("later")]
    [InlineData("plain")]
    public void A_partition_that_can_not_be_loaded_is_late_from_the_moment_at_which_it_gets_its_target(string topic)
    {
        _broker.SetTarget(null);
        _broker.Client.CreateTopic("plain");
        byte[] batch = ScheduleRecords.Batch("k", "v", _broker.In(0));
        _broker.Client.Produce(topic, 0, batch);
        Node.Disk.FlipBit($"/data/{topic}-0/00000000000000000000.log", batch.Length - 1, bit: 0);
        Node.RunFor(1_000);

        SetTargetOnAWholeSecond(topic);

        Assert.Equal(0, Reading.LateMs);
        Node.RunFor(2_000);
        Assert.Equal(2_000, Reading.LateMs);
    }

    [Fact]
    public void A_log_without_pending_records_is_trimmed_after_exactly_one_period_although_nothing_else_happens()
    {
        _broker.Client.CreateTopic("plain");
        _broker.Client.Produce("plain", 0, ScheduleRecords.Batch("k", "", "sluice-schedule-cancel=a"));
        SetTargetOnAWholeSecond("plain");
        _broker.Hold("metadata");

        Node.Skip(ScheduleTrimming.PeriodMs - 1);
        long before = ReadLogStart();
        Node.RunFor(1);

        Assert.Equal((0, 1), (before, ReadLogStart()));

        long ReadLogStart() => Node.Node!.View.Topics.Find("plain")![0]!.Log!.LogStartOffset;
    }

    [Fact]
    public void A_replay_may_use_the_memory_for_pressing_needs_and_a_table_that_does_not_grow_stays_whole()
    {
        PauseWithRecords(firstDueInMs: HourMs);
        TakeMemory(MemoryNeed.Normal);
        SetTargetOnAWholeSecond("later");
        Assert.Equal(Count, LoadedCount);

        TakeMemory(MemoryNeed.Pressing);
        _broker.Memory.Groups.Add(1);
        _broker.Produce(("k", "", "sluice-schedule-cancel=unknown"));
        Node.RunFor(100);

        Assert.Equal(Count, LoadedCount);
    }

    [Fact]
    public void A_partition_counts_as_partly_loaded_as_soon_as_its_replay_has_left_out_a_record()
    {
        PauseWithRecords(firstDueInMs: HourMs);
        _broker.ProduceLongLog();
        TakeMemory(MemoryNeed.Pressing);
        _broker.Hold("scheduler");
        _broker.SetTarget("due");
        Node.RunUntilIdle();

        TakeOneTurn();

        Assert.Equal((Kept, Count + 1, true), (LoadedCount, Reading.PendingCount, Reading.IsPartlyLoaded));
    }

    [Fact]
    public void Records_that_were_left_out_are_loaded_after_exactly_half_a_minute_if_there_is_room_for_them()
    {
        PauseWithRecords(firstDueInMs: HourMs);
        long takenBytes = TakeMemory(MemoryNeed.Pressing);
        SetTargetOnAWholeSecond("later");
        _broker.Memory.Groups.Release(takenBytes);

        Node.Skip(29_999);
        long before = LoadedCount;
        Node.RunFor(1);

        Assert.Equal((Kept, Count), (before, LoadedCount));
    }

    [Fact]
    public void Records_that_were_left_out_are_not_loaded_while_a_note_is_on_its_way_to_the_log()
    {
        PauseWithRecords(firstDueInMs: 33_000);
        long takenBytes = TakeMemory(MemoryNeed.Pressing);
        SetTargetOnAWholeSecond("later");
        Node.Skip(30_000);
        _broker.Hold("flusher");
        Node.RunUntil(() => _broker.Log.LogEndOffset > Count);

        _broker.Memory.Groups.Release(takenBytes);
        Node.RunFor(1_100);
        Assert.Equal(Kept, LoadedCount);

        _broker.Hold(null);
        Node.RunFor(100);
        Assert.Equal((Count - 1, 1), (LoadedCount, _broker.Delivered().Count));
    }

    [Fact]
    public void A_table_that_is_full_of_held_records_is_not_loaded_again_without_a_pause()
    {
        _broker.SetTarget(null);
        _broker.Produce(Enumerable.Repeat(((string?)"k", "v", ScheduleRecords.At(1)), Count)); // records from 1970 are held
        TakeMemory(MemoryNeed.Pressing);
        _broker.Hold("scheduler");
        _broker.SetTarget("due");
        long readBefore = Node.Meter!.ReadBytes;
        long CountReplays() => (Node.Meter.ReadBytes - readBefore) / _broker.Log.SizeBytes;

        _broker.Hold(null);
        long endMs = Node.NowMs + 2_000;
        Node.RunUntil(() => Node.NowMs >= endMs || CountReplays() > 2);

        Assert.Equal((2, Kept), (CountReplays(), Reading.HeldCount));
    }

    /// <summary>A pause lets the leader replay its log afterwards, as a new leader does.</summary>
    private void PauseWithRecords(int firstDueInMs)
    {
        _broker.SetTarget(null);
        _broker.Produce([("k", "first", _broker.In(firstDueInMs)), .. Enumerable.Repeat(("k", "v", _broker.In(HourMs)), Count - 1)]);
        Node.RunUntilIdle();
    }

    private long TakeMemory(MemoryNeed need)
    {
        long bytes = _broker.Memory.Groups.LimitBytes(need) - _broker.Memory.Groups.UsedBytes;
        _broker.Memory.Groups.Add(bytes);
        return bytes;
    }

    /// <summary>Schedulers wake up on whole seconds, so all that this turn plans happens on the very millisecond.</summary>
    private void SetTargetOnAWholeSecond(string topic)
    {
        _broker.Hold("scheduler");
        Assert.Equal(ErrorCode.None, _broker.Client.AlterTopic(topic, (ScheduleSettings.Target, "due")));
        Node.RunFor(1_000 - (Node.Time.Now.Milliseconds % 1_000));
        _broker.Hold(null);
        Node.RunUntilIdle();
    }

    private void TakeOneTurn()
    {
        long readBefore = Node.Meter!.ReadBytes;
        _broker.Hold(null);
        Node.RunUntil(() => Node.Meter.ReadBytes > readBefore);
        _broker.Hold("scheduler");
    }
}
