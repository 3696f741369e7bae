using Sluice.Metadata.Health;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Journal;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>The lanes that flush logs.</summary>
public sealed class LogFlusherTests
{
    private const int Partitions = 4;

    [Fact]
    public void A_slow_flush_delays_only_the_partitions_of_its_lane()
    {
        var node = new SteppedNode(1, new SteppedOptions { Properties = [("sluice.log.flush.before.ack", "true")] });
        node.Start();
        node.Connect().CreateTopic("t", Partitions);
        node.Scheduler.Held = static lane =>
            lane.StartsWith("flusher-", StringComparison.Ordinal) && lane.EndsWith("-0", StringComparison.Ordinal);
        SteppedClient[] producers = [.. Enumerable.Range(0, Partitions).Select(i => node.Connect($"producer-{i}"))];
        byte[] tooLargeToShare = Batches.Of(new string('a', JournalEntry.MaxLength));
        for (int i = 0; i < Partitions; i++)
            producers[i].Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf("t", i, tooLargeToShare));
        foreach (SteppedClient producer in producers) producer.Settle();

        SteppedClient[] waiting = [.. producers.Where(producer => TryTake(producer) is null)];
        Assert.Single(waiting);

        node.Scheduler.Held = null;
        ProduceResponse response = waiting[0].Receive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion);
        Assert.Equal(0, response.Responses[0].PartitionResponses[0].BaseOffset);
    }

    [Fact]
    public void A_log_that_flushes_alone_lists_a_resume_point_at_its_flushed_end()
    {
        SteppedNode node = SteppedNode.Running();
        node.Disk.ResumeIntervalBytes = 1_000;
        SteppedClient client = node.Connect();
        client.CreateTopic("t");

        client.Produce("t", 0, Batches.Of("a", new string('b', JournalEntry.MaxLength)));
        node.RunUntilIdle();

        Assert.Equal(2, node.Node!.View.Topics.Find("t")![0]!.Log!.State.Inventory.ResumePoint?.EndOffset);
    }

    [Fact]
    public void A_topic_is_flushed_in_the_interval_of_flush_ms()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(("log.flush.scheduler.interval.ms", "100")));
        SteppedClient client = node.Connect();
        client.CreateTopic("t", 1, ("flush.ms", "2000"), NoFlushing.OfTopic);
        client.Produce("t", 0, Batches.Of("a"));
        node.RunFor(3_000);
        Assert.Equal(1, FlushedEnd());

        client.Produce("t", 0, Batches.Of("b"));
        node.RunFor(500);
        Assert.Equal(1, FlushedEnd());
        node.RunFor(1_000);
        Assert.Equal(2, FlushedEnd());

        long FlushedEnd() => node.Node!.View.Topics.Find("t")![0]!.Log!.RecoveryPoint;
    }

    [Fact]
    public void A_node_that_stops_waits_for_flushes_before_it_marks_a_clean_stop()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic("t", 1, ("flush.messages", "1"), NoFlushing.OfTopic);
        node.Scheduler.Held = static lane => lane.StartsWith("flusher-", StringComparison.Ordinal);
        client.Produce("t", 0, Batches.Of("a"));

        node.BeginStop();
        node.RunFor(60_000);
        Assert.False(node.IsStopped);
        Assert.Null(node.Disk.Find($"{node.Settings.Disk.LogDirs[0]}/{CleanShutdownFile.Name}"));

        node.Scheduler.Held = null;
        node.RunUntil(() => node.IsStopped);
        Assert.NotNull(node.Disk.Find($"{node.Settings.Disk.LogDirs[0]}/{CleanShutdownFile.Name}"));
    }

    [Fact]
    public void On_a_full_disk_the_next_flush_deletes_the_spare_file_and_the_watch_for_hanging_disks_sees_that()
    {
        SteppedNode node = SteppedNode.Running();
        node.Connect().CreateTopic("t");
        node.Connect().Produce("t", 0, Batches.Of("a"));
        node.RunFor(31_000);
        Partition partition = node.Node!.View.Topics.Find("t")![0]!;
        node.Disk.CapacityBytes = node.Disk.UsedBytes;
        node.RunUntil(() => partition.LacksSpace);
        Assert.Single(JournalName.List(node.Disk, "/data"));
        HashSet<IoKind> seen = [];
        node.Disk.Interleave = () => seen.UnionWith(node.Scheduler.Running == "journal-/data" ? Busy() : []);

        node.Node.Parts.RequestFlush(partition);
        node.RunUntilIdle();

        Assert.Empty(JournalName.List(node.Disk, "/data"));
        Assert.Equal([IoKind.Background], seen);
        Assert.Empty(Busy());

        IEnumerable<IoKind> Busy() =>
            node.Node.Parts.Seams.Io.Slots.Select(static slot => slot.Kind).Where(static kind => kind != IoKind.None);
    }

    private static ProduceResponse? TryTake(SteppedClient producer) =>
        producer.TryReceive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion);
}
