using Sluice.Base;
using Sluice.Metadata.Controller;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.ControllerRules;

/// <summary>Which log is the best, and which brokers are worth waiting for. <see cref="ElectionScene"/> explains the texts.</summary>
public sealed class LogComparisonTests
{
    private const int SessionMs = 9_000;
    private const int LongMs = 300_000;

    private static readonly WaitLimits Limits = new(HeartbeatMs: 2_000, SessionMs, LongMs);

    [Theory]
    [InlineData("10", "9", 1)]
    [InlineData("10", "10", 0)]
    [InlineData("5@1", "10", 1)]
    [InlineData("10@-1", "5@1", 1)] // all its records were deleted, so it has no epoch
    [InlineData("0@-1", "new", 1)]
    [InlineData("new", "new", 0)]
    public void A_log_is_better_by_its_last_epoch_and_then_by_its_end(string log, string other, int order)
    {
        (LogEnd one, LogEnd another) = (ElectionScene.ParseLog(log), ElectionScene.ParseLog(other));

        Assert.Equal((order > 0, false), (one.IsBetterThan(another), another.IsBetterThan(one)));
        Assert.True(one.IsBetterThan(another with { IsDamaged = true }));
        Assert.Equal(order > 0, (one with { IsDamaged = true }).IsBetterThan(another with { IsDamaged = true }));
    }

    [Theory]
    [InlineData("0", true, false, false)]
    [InlineData("10/10", true, false, false)]
    [InlineData("10/11", true, false, true)]
    [InlineData("new", true, true, true)]
    [InlineData("gone", false, true, true)]
    [InlineData("offline", false, false, false)]
    public void A_log_has_lost_records_if_it_is_blank_or_ends_early(string log, bool hasLog, bool isBlank, bool hasLost)
    {
        LogEnd end = ElectionScene.ParseLog(log);

        Assert.Equal((hasLog, isBlank, hasLost), (end.HasLog, end.IsBlank, end.HasLostRecords));
    }

    [Theory]
    [InlineData("ELR 1", "", "10 20 20", 2, "", 2)]
    [InlineData("ELR 1", "1", "10 20 20", 2, "1", 2)]
    [InlineData("ELR 1", "", "? 20 20", 2, "1", 2)]
    [InlineData("ELR 1", "", "offline 20 20", 2, "1", 2)]
    [InlineData("ELR 1", "3", "10 5 ?", 1, "", 1)]
    [InlineData("ELR 1", "3", "10 5 offline", 1, "", 1)]
    [InlineData("ELR 1", "3", "10 5 10", 1, "", 1)]
    [InlineData("ELR 1", "3", "10 5 11", 1, "3", 1)]
    [InlineData("ELR 1", "3", "10/11 5 ?", 1, "3", 1)]
    [InlineData("ELR 1", "3", "10/15 15 ?", 2, "", 2)]
    [InlineData("ELR 1", "3", "10/15 14 ?", 2, "3", 2)]
    [InlineData("ELR 1", "3", "10 12/13 ?", 2, "3", 2)]
    [InlineData("ELR 1", "3", "new 5 ?", 2, "3", 2)]
    [InlineData("ELR 1, replicas 129", "", "10/11 5 ?", 1, "", 1)] // broker 9 is not registered
    [InlineData("ELR 1", "", "gone 5 5", 2, "", 2)]
    [InlineData("ELR 1", "", "gone gone gone", null, "1", 1)]
    [InlineData("ELR 1", "3", "gone gone 0", null, "3", 1)]
    [InlineData("ELR 1", "", "gone new new", 2, "1", 2)]
    [InlineData("ELR 1", "", "new new new", 1, "", 1)]
    [InlineData("ELR 1", "", "new ? new", 1, "2", 2)]
    [InlineData("ELR 1", "", "1 ? 0", 1, "", 1)]
    [InlineData("ELR 1", "", "10@1 9@2 5", 1, "", 1)] // corruption can feign a later epoch
    [InlineData("ELR 2", "", "9@2 10@1 5", 2, "", 2)]
    [InlineData("ELR 1", "", "10@1 10@2 5", 2, "", 2)]
    [InlineData("ELR 12", "", "10@1 9@2 5", 2, "", 2)]
    [InlineData("ISR 3, ELR 2, last 1", "123", "? ? ?", null, "3", null)]
    [InlineData("ELR 2, last 1", "123", "? ? ?", null, "2", null)]
    [InlineData("last 1", "123", "? ? ?", null, "1", null)]
    [InlineData("", "123", "? ? ?", null, "123", null)]
    public void No_election_takes_place_without_the_brokers_that_may_have_committed_records_that_the_best_log_lacks(
        string partition, string fenced, string logs, int? best, string needed, int? forOperator)
    {
        LogComparison comparison = Compare(new ElectionScene(partition) { Fenced = fenced, Logs = logs });

        Assert.Equal((best, needed, forOperator), (comparison.Best, string.Concat(comparison.FindNeeded()), comparison.ChooseAtOnce()));
    }

    [Theory]
    [InlineData("10 5 ?", "", null, LongMs, SessionMs)]
    [InlineData("10 5 offline", "", null, 0, 0)]
    [InlineData("10 5 ?", "3", SessionMs - 1, LongMs, SessionMs)]
    [InlineData("10 5 ?", "3", SessionMs, LongMs, 0)]
    [InlineData("10 5 ?", "3", LongMs, 0, 0)]
    [InlineData("new new ?", "3", null, 0, LongMs)]
    public void A_broker_that_is_starting_is_waited_for(string logs, string fenced, int? heardAgoMs, long limitMs, long uncleanLimitMs)
    {
        var scene = new ElectionScene("ELR 1") { Fenced = fenced, Logs = logs };
        scene.Report(3).ServedAt = At(0);
        if (heardAgoMs is { } ago) scene.Reports.OnStarting(3, At(LongMs - ago));

        Assert.Equal((3, limitMs), Assert.Single(Compare(scene).FindLimits(allowsUnclean: false, Limits, At(LongMs))));
        Assert.Equal((3, uncleanLimitMs), Assert.Single(Compare(scene).FindLimits(allowsUnclean: true, Limits, At(LongMs))));
    }

    [Theory]
    [InlineData("?", SessionMs - 1, SessionMs)]
    [InlineData("?", SessionMs, 0)]
    [InlineData("offline", 0, 0)]
    public void A_broker_that_has_ended_with_the_last_leader_is_waited_for_one_session(string log, int earlierMs, long limitMs)
    {
        var scene = new ElectionScene("ELR 1") { Fenced = "3", Logs = $"10 5 {log}" };
        (scene.Report(3).ServedAt, scene.Report(1).EndedAt) = (At(0), At(earlierMs));

        Assert.Equal((3, limitMs), Assert.Single(Compare(scene).FindLimits(allowsUnclean: false, Limits, At(LongMs))));
    }

    [Theory]
    [InlineData("ELR 1", false, 500, LongMs)]
    [InlineData("ELR 1", true, 500, 1500)]
    [InlineData("ELR 1", true, 9000, 0)]
    [InlineData("ISR 1", false, 500, 1500)]
    public void A_new_controller_waits_for_a_broker_that_it_has_never_heard(string partition, bool hasSeenHolder, int sinceMs, long limitMs)
    {
        var scene = new ElectionScene(partition) { Fenced = "3", Logs = "10 5 ?" };
        scene.Report(1).HasRegistered = hasSeenHolder;

        Assert.Equal((3, limitMs), Assert.Single(Compare(scene).FindLimits(allowsUnclean: false, Limits, At(sinceMs))));
    }

    [Theory]
    [InlineData("last 1", "", "10 5 5", false, true, "leader 1, ISR 1, recovering", "")]
    [InlineData("last 1", "1", "? 5 9", false, true, "unchanged", "1 for ever")]
    [InlineData("last 1", "1", "? 5 9", true, true, "leader 3, ISR 3, recovering", "")]
    [InlineData("last 1", "1", "? ? ?", true, true, "unchanged", "1 for ever")]
    [InlineData("last 1", "3", "10 ? ?", false, true, "unchanged", "23 for 300000")]
    [InlineData("last 1", "123", "? ? ?", false, true, "unchanged", "")]
    [InlineData("ELR 12", "2", "10 ? 5", false, true, "leader 1, ISR 1, ELR 2", "")]
    [InlineData("last 1", "1", "? 5 9", false, false, "unchanged", "")]
    [InlineData("last 1", "1", "? 5 9", true, false, "leader 2, ISR 2, recovering", "")]
    [InlineData("last 1, replicas 1", "", "10", false, true, "unchanged", "")]
    [InlineData("last 1, replicas 12", "", "5 9", false, true, "leader 2, ISR 2, replicas 12, recovering", "")]
    [InlineData("last 1 | leader 3, ISR 1", "", "5 9 5", false, true, "leader 2, ISR 2, recovering | unchanged", "")]
    public void A_partition_without_a_leader_gets_the_best_log_or_says_for_whom_it_waits(
        string before, string fenced, string logs, bool allowsUnclean, bool compares, string after, string waits)
    {
        var scene = new ElectionScene(before) { Fenced = fenced, Logs = logs, AllowsUnclean = allowsUnclean, ComparesLogs = compares };
        scene.Report(1).HasRegistered = true;
        var elections = new BestLogElections();

        Assert.Equal(after, scene.Apply(elections.Decide(scene.Controller, At(0), [])));

        Assert.Equal(waits, string.Concat(elections.Waits.Select(static wait =>
            $"{string.Concat(wait.Brokers)} for {(wait.LimitMs == LeaderWait.NoLimit ? "ever" : $"{wait.LimitMs}")}")));
    }

    [Fact]
    public void A_heartbeat_is_news_only_if_it_has_another_end_of_one_of_the_brokers_replicas()
    {
        var scene = new ElectionScene("ELR 1 | leader 1, ISR 1");

        Assert.False(Heartbeat(scene, broker: 4, end: 10));
        Assert.False(Heartbeat(scene, broker: 2, end: 10, isStarting: true));
        Assert.Equal((null, true, At(7), null), (Find(), scene.Report(2).IsStarting, scene.Report(2).HeardAt, scene.Report(2).ServedAt));
        Assert.Equal((true, false, true), (Heartbeat(scene, 2, end: 10), Heartbeat(scene, 2, end: 10), Heartbeat(scene, 2, end: 11)));
        Assert.Equal((11, At(7), null), (Find(), scene.Report(2).ServedAt, scene.Report(2).IsTrusted));
        Assert.Null(scene.Reports.Find(scene.TopicId, 0, scene.Partition with { LeaderEpoch = 2 }, 2));
        Assert.Null(scene.Reports.Find(scene.TopicId, 0, scene.Partition with { Leader = 1 }, 2));

        scene.Reports.OnRegistered(2, hasStoppedCleanly: true);
        Assert.Equal((null, true, At(7)), (Find(), scene.Report(2).HasRegistered, scene.Report(2).EndedAt));
        scene.Reports.Forget(2);
        Assert.Null(scene.Reports.Of(2));

        long? Find() => scene.Reports.Find(scene.TopicId, 0, scene.Partition, 2)?.EndOffset;
    }

    [Theory]
    [InlineData(new[] { true }, true)]
    [InlineData(new[] { true, false }, false)]
    [InlineData(new[] { false, true }, false)] // a second restart brings no records back
    public void A_broker_is_not_trusted_after_a_crash_until_all_its_partitions_have_leaders(bool[] shutdownsAreClean, bool isTrusted)
    {
        var scene = new ElectionScene("ELR 1");

        foreach (bool isClean in shutdownsAreClean) scene.Reports.OnRegistered(2, isClean);
        Assert.Equal(isTrusted, scene.Report(2).IsTrusted);
        scene.Reports.OnHeartbeat(new BrokerHeartbeatRequest { BrokerId = 2, LogEnds = [] }, scene.View.Image.Topics, At(7));

        Assert.True(scene.Report(2).IsTrusted);
    }

    [Fact]
    public void A_new_controller_takes_only_unfenced_brokers_for_serving()
    {
        var scene = new ElectionScene("ELR 1") { Fenced = "3" };

        scene.Reports.OnActivated(scene.View.Image.Cluster, At(7));

        Assert.Equal((At(7), At(7), null), (scene.Reports.Since, scene.Reports.Of(2)?.ServedAt, scene.Reports.Of(3)));
    }

    private static Instant At(long ms) => new Instant(0).PlusMs(ms);

    private static LogComparison Compare(ElectionScene scene) => new(scene.View, scene.TopicId, 0, scene.Partition);

    private static bool Heartbeat(ElectionScene scene, int broker, long end, bool isStarting = false)
    {
        var log = new BrokerHeartbeatRequestLogEnd { TopicId = scene.TopicId, LeaderEpoch = 1, EndOffset = end };
        var request = new BrokerHeartbeatRequest { BrokerId = broker, WantFence = isStarting, LogEnds = [log] };
        return scene.Reports.OnHeartbeat(request, scene.View.Image.Topics, At(7));
    }
}
