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
    public void Retention_deletes_no_records_while_the_clock_is_wrong_for_a_moment()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(("log.retention.check.interval.ms", "60000")));
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        client.Produce("t", 0, Batches.Of("a"));
        node.RunFor(200_000);

        node.Time.JumpWall(TenYearsMs);
        node.RunFor(60_000);
        node.Time.JumpWall(-TenYearsMs);
        node.RunFor(120_000);
        Assert.Equal("a", Assert.Single(node.Connect().ReadAll("t")).Value);

        node.Time.JumpWall(TenYearsMs);
        node.RunFor(120_000);
        Assert.Equal(1, node.Node!.View.Topics.Find("t")![0]!.Log!.LogStartOffset);
    }

    [Fact]
    public void A_clock_that_is_wrong_for_seconds_deletes_no_records_whenever_that_happens()
    {
        for (int atMs = 28_000; atMs < 300_000; atMs += 30_000)
        {
            SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(("log.retention.check.interval.ms", "30000")));
            node.Connect().CreateTopic("t");
            node.Connect().Produce("t", 0, Batches.Of("a"));
            node.RunFor(atMs);

            node.Time.JumpWall(TenYearsMs);
            node.RunFor(6_000);
            node.Time.JumpWall(-TenYearsMs);

            Assert.Equal(0, node.Node!.View.Topics.Find("t")![0]!.Log!.LogStartOffset);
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
            node.RunFor(100_000);
            node.Kill();
        }
        node.Time.JumpWall(-TenYearsMs);
        node.Start();
        node.RunFor(1_000_000);

        Assert.Equal("a", Assert.Single(node.Connect().ReadAll("t")).Value);
    }
}
