using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>What happens after a delay happens although somebody changes the wall clock.</summary>
public sealed class ClockJumpTests
{
    private const long TenYearsMs = 10L * 365 * 24 * 3600 * 1000;

    [Fact]
    public void The_folder_of_a_deleted_topic_is_removed_although_the_clock_was_set_back()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        client.DeleteTopic("t");
        client.Settle();

        node.Time.JumpWall(-TenYearsMs);
        node.RunFor(70_000);

        Assert.DoesNotContain(node.Disk.List("/data"), static entry => entry.Name.StartsWith("t-", StringComparison.Ordinal)
            || entry.Name.StartsWith("t.", StringComparison.Ordinal));
    }

    [Fact]
    public void Records_are_flushed_after_their_time_although_the_clock_was_set_back()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(("log.flush.scheduler.interval.ms", "1000")));
        SteppedClient client = node.Connect();
        client.CreateTopic("t", 1, ("flush.ms", "5000"), NoFlushing.OfTopic, ("message.timestamp.after.max.ms", $"{long.MaxValue}"));
        client.Produce("t", 0, Batches.Of("a"));
        node.RunFor(10_000);

        node.Time.JumpWall(-TenYearsMs);
        client.Produce("t", 0, Batches.Of("b"));
        node.RunFor(10_000);
        node.Crash(CrashPolicies.LoseUnsynced);
        node.Start();

        Assert.Equal(["a", "b"], node.Connect().ReadAll("t").Select(static record => record.Value));
    }

    [Fact]
    public void An_idle_node_notices_that_its_clock_was_behind_for_a_few_seconds()
    {
        SteppedNode node = SteppedNode.Running();
        node.Time.JumpWall(-TenYearsMs);
        node.RunFor(3_000);

        node.Time.JumpWall(TenYearsMs);

        Assert.Equal(node.NowMs - TenYearsMs, node.Node!.Parts.Seams.Ages.ExpiryTimeMs(periodMs: 60_000));
    }

    [Fact]
    public void Records_and_offsets_outlast_a_clock_that_is_ahead_and_then_expire_in_time()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(
            ("log.retention.check.interval.ms", "1000"), ("log.initial.task.delay.ms", "0"), ("offsets.retention.minutes", "10080"),
            ("offsets.retention.check.interval.ms", "1000"), ("offsets.topic.replication.factor", "1"),
            ("offsets.topic.num.partitions", "1")));
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        client.Produce("t", 0, Batches.Of("a"));
        client.FindCoordinator("g");
        node.RunFor(2_000);
        Assert.Equal(ErrorCode.None, client.CommitOffset("g", "t", 0, 1));

        node.Time.JumpWall(TenYearsMs);
        Assert.Equal((0, 1), ReadAfterDays(0));
        node.Stop();
        node.Start();
        Assert.Equal((0, 1), ReadAfterDays(6));
        Assert.Equal((1, -1), ReadAfterDays(2));

        (long LogStart, long Committed) ReadAfterDays(int days)
        {
            node.Time.Leap(days * 86_400_000L);
            node.RunFor(10_000);
            return (node.Node!.View.Topics.Find("t")![0]!.Log!.LogStartOffset, node.Connect().FetchOffset("g", "t", 0).Offset);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [Trait("Category", "Slow")]
    public void Retention_deletes_no_records_if_the_node_starts_before_the_clock_is_right(int starts)
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        client.Produce("t", 0, Batches.Of("a"));
        node.Stop();

        node.Time.JumpWall(TenYearsMs);
        for (int i = 0; i < starts; i++)
        {
            node.Start();
            node.RunFor(400_000);
            node.Kill();
        }
        node.Time.JumpWall(-TenYearsMs);
        node.Start();
        node.RunFor(1_000_000);

        Assert.Equal("a", Assert.Single(node.Connect().ReadAll("t")).Value);
    }
}
