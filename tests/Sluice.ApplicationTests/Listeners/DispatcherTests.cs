using System.Globalization;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>What listeners decide, without a cluster.</summary>
public sealed class DispatcherTests
{
    [Fact]
    [Trait("Category", "Slow")]
    public void No_schedule_loses_reorders_or_starves_records()
    {
        int seeds = int.Parse(Environment.GetEnvironmentVariable("SLUICE_LISTENER_SEEDS") ?? "100", CultureInfo.InvariantCulture);
        Assert.All(Enumerable.Range(0, seeds), static seed => new RandomSchedule(seed).Run());
    }

    [Theory]
    [InlineData(Ordering.PerKey, AckMode.OnSuccess, false, false, true)]
    [InlineData(Ordering.PerPartition, AckMode.OnSuccess, false, false, false)]
    [InlineData(Ordering.PerKey, AckMode.Manual, false, false, false)]
    [InlineData(Ordering.PerKey, AckMode.OnSuccess, true, false, false)]
    [InlineData(Ordering.PerKey, AckMode.OnSuccess, false, true, false)]
    public void Only_independent_records_that_are_done_when_their_handler_returns_can_be_swept(
        Ordering ordering, AckMode ack, bool replies, bool isBatch, bool canSweep) =>
        Assert.Equal(canSweep, new Dispatcher(new() { Ordering = ordering, AckMode = ack, SendsReplies = replies }, isBatch).CanSweep);

    [Fact]
    public void After_a_truncation_old_records_do_not_commit_past_new_ones()
    {
        var dispatcher = new Dispatcher(new ListenerOptions(), isBatch: false);
        var partition = new OwnedPartition(new TopicPartition("t", 0), new TopicRoute("t", "t", TimeSpan.Zero, null, null));
        dispatcher.Partitions[partition.Id] = partition;
        dispatcher.Add<int, int>([new() { Topic = "t", Offset = 100, LeaderEpoch = 1 }], [], null, default, default);
        partition.OnRead(50);
        Assert.Equal(new TopicPartitionOffset("t", 0, 50), partition.FindCommittable());
        dispatcher.Add<int, int>([new() { Topic = "t", Offset = 50, LeaderEpoch = 2 }], [], null, default, default);
        dispatcher.Take()!.Complete(1);
        Assert.Equal(new TopicPartitionOffset("t", 0, 50, 2), partition.FindCommittable());
    }

    [Fact]
    public void Many_partitions_share_the_bytes_and_only_a_handler_without_work_gets_more()
    {
        var dispatcher = new Dispatcher(new ListenerOptions { MaxInFlightBytes = 500 }, isBatch: false);
        var route = new TopicRoute("t", "t", TimeSpan.Zero, null, null);
        OwnedPartition[] partitions = [.. Enumerable.Range(0, 100).Select(i => new OwnedPartition(new TopicPartition("t", i), route))];
        foreach (OwnedPartition partition in partitions) dispatcher.Partitions[partition.Id] = partition;
        foreach (OwnedPartition partition in partitions.Where(partition => !dispatcher.IsFull(partition)))
        {
            ConsumeResult<int, int> record = new() { Topic = "t", Partition = partition.Id.Partition, SerializedSize = 100 };
            dispatcher.Add<int, int>([record], [], null, default, default);
        }
        Assert.Equal(10, dispatcher.InFlight);

        while (dispatcher.Take() is { } blocked)
        {
            blocked.DueAt = TimeSpan.MaxValue;
            dispatcher.FreeSlot();
            dispatcher.Return(blocked);
        }
        Assert.Equal((true, false, 1), (dispatcher.IsFull(partitions[0]), dispatcher.IsFull(partitions[10]), dispatcher.Room));
    }

    [Fact]
    public void Blocked_partitions_stop_the_reading_before_they_fill_the_memory()
    {
        var dispatcher = new Dispatcher(new ListenerOptions { MaxInFlightBytes = 4000, Listeners = int.MaxValue }, isBatch: false);
        var route = new TopicRoute("t", "t", TimeSpan.Zero, null, null);
        for (int i = 0; i < 100; i++)
        {
            var partition = new OwnedPartition(new TopicPartition("t", i), route);
            dispatcher.Partitions[partition.Id] = partition;
            if (dispatcher.IsFull(partition)) continue;
            dispatcher.Add<int, int>([new() { Topic = "t", Partition = i, SerializedSize = 1000 }], [], null, default, default);
            Job blocked = dispatcher.Take()!;
            blocked.DueAt = TimeSpan.MaxValue;
            dispatcher.FreeSlot();
            dispatcher.Return(blocked);
        }
        Assert.Equal(10, dispatcher.InFlight);
    }

    [Fact]
    public void Equal_delays_have_different_topics_and_no_topic_feeds_itself()
    {
        var options = new ListenerOptions { Topics = { "t" }, GroupId = "g", Retry = { WhenExhausted = ExhaustedAction.DeadLetter } };
        foreach (int seconds in (int[])[10, 10, 60]) options.Retry.TopicDelays.Add(TimeSpan.FromSeconds(seconds));
        Assert.Equal(["t.g.retry.1m", "t.g.retry.10s-2", "t.g.retry.10s", "t"], TopicRoute.CreateAll(options).Select(one => one.Topic));
        Assert.Empty(options.FindProblems());
        options.DeadLetter.TopicFormat = "{topic}";
        Assert.Single(options.FindProblems());
    }

    [Theory]
    [InlineData("..")]
    [InlineData("a b")]
    public void A_name_that_the_consumer_would_refuse_is_a_problem_of_the_options(string topic) =>
        Assert.Single(new ListenerOptions { GroupId = "g", Topics = { topic } }.FindProblems());
}
