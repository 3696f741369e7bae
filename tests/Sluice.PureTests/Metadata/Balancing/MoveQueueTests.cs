using Sluice.Metadata.Balancing;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Xunit;

namespace Sluice.Tests.Metadata.Balancing;

/// <summary>Which of the controller's own moves start. Each partition has one replica, and only a test ends a copy.</summary>
public sealed class MoveQueueTests
{
    private const long Large = 1L << 30;
    private const long Small = 1 << 10;

    private readonly ControllerHarness _harness = new ControllerHarness().WithBrokers(6);
    private readonly MoveQueue _queue = new();

    private TopicImage Topic => _harness.Image.Topics.Find("t")!;

    private int Reassigning => Topic.Partitions.Count(static partition => partition.IsReassigning);

    [Theory]
    [InlineData(new[] { 1, 1, 1 }, new[] { 4, 5, 6 }, Large, 2)] // one sender
    [InlineData(new[] { 1, 2, 3 }, new[] { 4, 4, 4 }, Large, 2)] // one receiver
    [InlineData(new[] { 1, 1, 2 }, new[] { 4, 5, 1 }, Large, 2)] // a sender that would also receive
    [InlineData(new[] { 1, 2, 3 }, new[] { 4, 5, 6 }, Large, 3)]
    [InlineData(new[] { 1, 1, 1 }, new[] { 4, 4, 4 }, Small, 3)]
    public void A_broker_sends_or_receives_two_large_replicas_at_once(int[] senders, int[] receivers, long bytes, int started)
    {
        Plan(senders, receivers, bytes);

        Advance();
        Assert.Equal(started, Reassigning);

        // The moves that run are paid for in each turn.
        Advance();
        Assert.Equal(started, Reassigning);
    }

    [Fact]
    public void A_broker_sends_twenty_small_replicas_at_once()
    {
        Plan([.. Enumerable.Repeat(1, 30)], [.. Enumerable.Range(0, 30).Select(static index => 2 + (index % 5))], Small);

        Advance();

        Assert.Equal(20, Reassigning);
    }

    [Fact]
    public void A_finished_move_makes_room_and_the_last_one_ends_the_plan()
    {
        Plan([1, 1, 1], [4, 5, 6]);
        Advance();

        FinishCopies();
        Assert.True(Advance());
        FinishCopies();

        Assert.False(Advance());
        Assert.False(_queue.HasSkipped);
        Assert.Equal([4, 5, 6], Topic.Partitions.Select(static partition => Assert.Single(partition.Replicas)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_move_from_an_outdated_plan_does_not_start_but_the_others_do(bool hasOtherMoveEnded)
    {
        Plan([1, 2], [4, 5]);
        Reassign(0, [3]);
        if (hasOtherMoveEnded) FinishCopies();

        Advance();

        Assert.Equal([3, 5], Topic.Partitions.SelectMany(MoveQueue.TargetOf));
        Assert.True(_queue.HasSkipped);
    }

    [Fact]
    public void A_cancelled_move_is_not_finished_and_ends_the_plan()
    {
        Plan([1, 1, 1], [4, 5, 6]);
        Advance();
        Reassign(0, null);

        Advance();
        Advance();

        Assert.Equal([1, 5, 1], Topic.Partitions.SelectMany(MoveQueue.TargetOf));
        Assert.True(_queue.HasSkipped);
    }

    [Fact]
    public void No_move_to_a_drained_broker_starts_and_one_that_has_started_says_why_it_waits()
    {
        Plan([1, 2, 3], [4, 4, 4]);
        Advance();
        _harness.Append([ClusterSetting.Record(DemotedBrokers.DrainedSetting, "4")]);

        Advance();

        Assert.False(Advance());
        Assert.Equal((2, true), (Reassigning, _queue.HasSkipped));
        Assert.StartsWith("Moves wait for broker 4, which is drained.", _queue.Obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public void A_move_may_change_the_number_of_replicas()
    {
        _harness.Assign("t", [1]);
        _queue.Reset([new ReplicaMove(new(new("t", 0), [1], Small), [1, 2])]);

        Advance();

        Assert.Equal((1, false), (Reassigning, _queue.HasSkipped));
    }

    private void Plan(int[] senders, int[] receivers, long bytes = Large)
    {
        _harness.Assign("t", [.. senders.Select(static sender => new[] { sender })]);
        _queue.Reset([.. senders.Select((sender, index) => new ReplicaMove(new(new("t", index), [sender], bytes), [receivers[index]]))]);
    }

    /// <summary>Returns false if the queue has nothing left to do.</summary>
    private bool Advance()
    {
        var records = _queue.Advance(_harness.Controller.View);
        _harness.Append(records ?? []);
        return records is not null;
    }

    private void Reassign(int partition, List<int>? replicas) => _harness.Do(_harness.Controller.Topics.AlterReassignments(
        new() { Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = partition, Replicas = replicas }] }] }));

    private void FinishCopies()
    {
        foreach ((int index, PartitionImage partition) in Topic.Partitions.Index())
        {
            var change = new PartitionChange(_harness.Controller.View, "t", Topic.Id, index, partition)
            {
                TargetIsr = [.. partition.Replicas],
            };
            if (partition.IsReassigning && change.Build() is { } record) _harness.Append([record]);
        }
    }
}
