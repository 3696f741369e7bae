using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Scheduling;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>The leader of a schedule topic keeps its books and trims its log, also while something else is in the way.</summary>
public sealed class ScheduleCycleTests
{
    private readonly SchedulingNode _broker = new();

    private SteppedNode Node => _broker.Node;

    [Fact]
    public void A_record_that_is_cancelled_while_it_is_copied_neither_comes_back_nor_stops_the_trimming()
    {
        _broker.Produce(("k", "cancelled", _broker.In(3_600_000, "a")));
        AddWaste();
        Node.Skip(50_000);
        TransactionRequests producer = _broker.Client.InitTransactions();
        ProduceRequest cancel = producer.Produce("later", 0, 0, "");
        cancel.TopicData[0].PartitionData[0].Records = ScheduleRecords.Batch([("k", "", "sluice-schedule-cancel=a")], new()
        {
            ProducerId = producer.Producer.Id, ProducerEpoch = producer.Producer.Epoch, BaseSequence = 0, IsTransactional = true,
        }, Node.NowMs);
        Assert.Equal(ErrorCode.None, _broker.Client.Ask(cancel));
        long copyOffset = _broker.Log.LogEndOffset;
        Node.Skip(15_000);
        Assert.Equal(copyOffset + 1, _broker.Log.LogEndOffset);

        Assert.Equal(ErrorCode.None, _broker.Client.Ask(producer.End(true)));
        Node.Skip(200_000);

        Assert.InRange(_broker.Log.LogStartOffset, copyOffset + 1, long.MaxValue);
        _broker.Restart();
        Assert.Equal(0, _broker.List(new() { Limit = 1 }).Scheduled.PendingCount);
    }

    [Fact]
    public void The_log_is_trimmed_while_a_delivery_that_has_begun_waits_for_its_target()
    {
        _broker.Produce(("k", "waits", _broker.In(1_000)));
        AddWaste();
        long beginNoteOffset = _broker.Log.LogEndOffset;
        Node.RunUntil(() => _broker.Log.LogEndOffset > beginNoteOffset);
        Node.Scheduler.Held = static lane => lane == "scheduler";
        _broker.Client.DeleteTopic("due");
        Node.RunUntilIdle();
        Node.Scheduler.Held = null;

        Node.Skip(330_000);

        Assert.InRange(_broker.Log.LogStartOffset, beginNoteOffset + 1, long.MaxValue);
        _broker.Client.CreateTopic("due");
        Node.RunFor(2_000);
        Assert.Equal(["waits"], _broker.Delivered());
    }

    [Fact]
    public void Copies_do_not_wait_for_the_next_attempt_to_find_the_target()
    {
        for (int i = 0; i < 3; i++) _broker.Produce(("k", new string('x', 70_000), _broker.In(3_600_000))); // too large to share a batch
        AddWaste();
        _broker.Client.DeleteTopic("due");
        long copyOffset = _broker.Log.LogEndOffset;
        Node.Skip(58_000);
        Node.RunUntil(() => _broker.Log.LogEndOffset > copyOffset);

        Node.RunFor(100);

        Assert.Equal(copyOffset + 3, _broker.Log.LogEndOffset);
    }

    [Fact]
    public void A_scheduler_with_an_empty_log_sleeps_while_the_metadata_stands_still()
    {
        Node.Scheduler.Held = static lane => lane == "metadata";
        Node.RunFor(2_000);
        ScheduleReading before = Assert.Single(Node.Node!.Parts.Schedules.Read());

        Node.RunFor(5_000);

        Assert.Same(before, Assert.Single(Node.Node.Parts.Schedules.Read()));
    }

    [Fact]
    public void A_full_disk_takes_the_notes_of_the_leader_but_no_delivery_until_it_has_room_again()
    {
        (Partition later, Partition due) = (Node.Node!.View.Topics.Find("later")![0]!, Node.Node.View.Topics.Find("due")![0]!);
        _broker.Produce(("k", "v", _broker.In(30_000)));
        AddWaste();
        long capacity = Node.Disk.CapacityBytes;
        Assert.False(later.UsesReserve);
        for (int i = 0; i < 9 && !due.LacksSpace; i++)
        {
            Node.Disk.CapacityBytes = Node.Disk.UsedBytes + Math.Min(Node.Disk.UsedBytes / 9, 3 << 19);
            Node.RunFor(3_000);
        }

        long beginNoteOffset = _broker.Log.LogEndOffset;
        Node.RunFor(30_000);

        Assert.Equal(
            [(true, true, true), (true, false, false)],
            ((Partition[])[later, due]).Select(static one => (one.LacksSpace, one.MayUseReserve, one.UsesReserve)));
        Assert.Equal((beginNoteOffset + 1, 0), (_broker.Log.LogEndOffset, _broker.Delivered().Count));
        Node.Disk.CapacityBytes = capacity;
        Node.RunFor(5_000);
        Assert.Equal(["v"], _broker.Delivered());
    }

    [Fact]
    public void A_note_that_is_not_committed_counts_as_an_obstacle_only_after_ten_seconds()
    {
        _broker.Produce(("k", "v", _broker.In(20_000)));
        Node.Skip(19_000);
        Node.Scheduler.Held = static lane => lane.StartsWith("flusher", StringComparison.Ordinal);

        Assert.Equal([null, ScheduleObstacle.NoAnswer], [FindAfter(9_000), FindAfter(4_000)]);

        ScheduleObstacle? FindAfter(int milliseconds)
        {
            Node.RunFor(milliseconds);
            return Assert.Single(Node.Node!.Parts.Schedules.Read()).Obstacle;
        }
    }

    /// <summary>Adds more records than the log may keep without need, and cancels them.</summary>
    private void AddWaste()
    {
        for (int i = 0; i < 4; i++) _broker.Produce(("k", new string('x', 500_000), _broker.In(3_600_000, "waste")));
        _broker.Produce(("k", "", "sluice-schedule-cancel=waste"));
    }
}
