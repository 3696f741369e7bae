using Sluice.Metadata.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>Node 1 leads the schedule topic "later" and its target "due". Their only follower is node 3, which fails.</summary>
public sealed class ScheduleBlockedTests
{
    private const string MinInSync = "min.insync.replicas";

    private readonly SteppedCluster _cluster = ClusterFixture.Run();

    public ScheduleBlockedTests()
    {
        Create("due", new CreateTopicsRequestConfig { Name = MinInSync, Value = "2" });
        Create("later", new() { Name = MinInSync, Value = "1" }, new() { Name = ScheduleSettings.Target, Value = "due" });
        Pass(3_000);
    }

    private SteppedMember Leader => _cluster.Members[0];

    private SteppedMember Follower => _cluster.Members[2];

    [Fact]
    public void Health_reports_a_delivery_whose_end_can_not_be_written()
    {
        Schedule(delayMs: 20_000);
        Follower.Kill();
        Pass(25_000);

        Assert.Equal(ErrorCode.None, Leader.Connect().AlterTopic("later", (MinInSync, "2")));
        Assert.Equal(ErrorCode.None, Leader.Connect().AlterTopic("due", (MinInSync, "1")));
        Pass(20_000);

        Assert.Single(Leader.Connect().ReadAll("due"));
        Assert.Contains("can't write its bookkeeping", FindCause(), StringComparison.Ordinal);
    }

    [Fact]
    public void Health_reports_a_batch_that_is_never_committed_until_the_follower_returns()
    {
        Schedule(delayMs: 1_000);
        var target = Leader.Broker!.Parts.View.Current.Topics.Find("due")![0]!.Log!;
        Assert.True(_cluster.RunUntil(() => target.LogEndOffset == 1));
        Follower.Kill();
        Pass(25_000);
        Assert.Contains("has no answer", FindCause(), StringComparison.Ordinal);

        Follower.Start();
        Pass(25_000);

        Assert.Single(Leader.Connect().ReadAll("due"));
        Assert.Null(FindCause());
    }

    [Fact]
    public void Only_the_leader_reports_a_pause_also_in_a_later_epoch()
    {
        Schedule(delayMs: 60_000);
        Assert.Equal(ErrorCode.None, Leader.Connect().AlterTopic("later", (ScheduleSettings.Target, null)));
        Pass(2_000);
        Assert.Equal([1], FindReporters());

        Leader.BeginStop();
        Assert.True(_cluster.RunUntil(() => Leader.HasStopped));
        Leader.Kill();
        Pass(2_000);

        Assert.Equal([3], FindReporters());

        IEnumerable<int> FindReporters() => _cluster.Members
            .Where(static one => one.Broker?.Parts.Schedules.FindProblems().Any(static found => found.Kind == "schedule-paused") == true)
            .Select(static one => one.Id);
    }

    private void Pass(long milliseconds) => _cluster.RunUntil(static () => false, milliseconds);

    private string? FindCause() =>
        Leader.Broker!.Parts.Seams.Standing.Findings.SingleOrDefault(static one => one.Kind == "schedule-blocked")?.Cause;

    private void Schedule(long delayMs)
    {
        byte[] batch = ScheduleRecords.Batch("k", "a", ScheduleRecords.At(_cluster.NowMs + delayMs));
        Assert.Equal(ErrorCode.None, (ErrorCode)Leader.Connect().Produce("later", 0, batch).ErrorCode);
    }

    private void Create(string name, params CreateTopicsRequestConfig[] configs)
    {
        var topic = new CreateTopicsRequestTopic { Name = name, NumPartitions = -1, ReplicationFactor = -1, Configs = [.. configs] };
        topic.Assignments.Add(new() { PartitionIndex = 0, BrokerIds = [1, 3] });
        var request = new CreateTopicsRequest { Topics = [topic], TimeoutMs = 30_000 };
        Assert.Equal(0, Leader.Connect().Call<CreateTopicsResponse>(ApiKey.CreateTopics, 7, request).Topics[0].ErrorCode);
    }
}
