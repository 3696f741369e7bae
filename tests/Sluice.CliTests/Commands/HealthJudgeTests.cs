using Sluice.Operations.Health;
using Xunit;

namespace Sluice.CliTests.Commands;

/// <summary>Three brokers, which all run and respond unless a test says otherwise.</summary>
public sealed class HealthJudgeTests
{
    private static readonly PartitionDescription WithoutThree = new(0, 1, [1, 2, 3], [1, 2]);

    [Theory]
    [InlineData(new[] { 1, 2, 3 }, 2, new int[0], new int[0], "InSync")]
    [InlineData(new[] { 1, 2 }, 2, new int[0], new int[0], "UnderReplicated")]
    [InlineData(new[] { 1, 2 }, 2, new[] { 3 }, new int[0], "InSync")]
    [InlineData(new[] { 1, 2 }, 2, new int[0], new[] { 3 }, "Drained")]
    [InlineData(new[] { 1 }, 1, new int[0], new[] { 3 }, "UnderReplicated")]
    [InlineData(new[] { 1 }, 1, new[] { 2 }, new[] { 3 }, "Drained")]
    [InlineData(new[] { 1, 2 }, 3, new int[0], new[] { 3 }, "BelowMinimum")]
    [InlineData(new[] { 1, 2 }, 3, new[] { 3 }, new int[0], "BelowMinimum")]
    [InlineData(new[] { 1, 2, 3 }, 5, new int[0], new int[0], "InSync")]
    [InlineData(new int[0], 2, new int[0], new int[0], "Offline")]
    public void A_partition_is_judged_by_its_ISR_its_move_and_the_drains(int[] isr, int minimum, int[] adding, int[] drained, string state)
    {
        var rules = new PartitionRules([new(new("a", 0), [1, 2, 3], adding, [])], new Dictionary<string, int> { ["a"] = minimum }, drained);
        Assert.Equal(state, rules.Classify("a", new PartitionDescription(0, isr.Length > 0 ? 1 : null, [1, 2, 3], isr)).ToString());
    }

    [Fact]
    public void Below_min_insync_replicas_is_a_problem_that_says_that_writes_are_refused()
    {
        HealthFinding finding = Find("under-min-isr", Snapshot(WithoutThree) with { Minimums = new Dictionary<string, int> { ["a"] = 3 } });
        Assert.Equal(Severity.Problem, finding.Severity);
        Assert.Equal([3], finding.Nodes);
        Assert.Contains("refused", finding.Effect, StringComparison.Ordinal);
    }

    [Fact]
    public void A_fault_of_a_schedule_topic_is_shown_once_and_its_leaders_are_not_taken_for_sick()
    {
        ReportedFinding held = Reported("schedule-held", 3);
        HealthSnapshot snapshot = Snapshot(WithoutThree) with
        {
            Reports = Reports([held with { Node = 1, Cause = "another topic" }], [held with { Node = 2 }], [held]),
        };

        Assert.Equal(2, HealthJudge.Judge(snapshot).Findings.Count(static finding => finding.Area == HealthArea.Schedules));
        Assert.DoesNotContain("schedule-held", Find("under-replicated", snapshot).Remedy, StringComparison.Ordinal);
        Assert.False(NodeFindingKinds.HindersWork(held));
    }

    [Fact]
    public void Reports_of_the_same_fault_become_one_finding_with_the_words_of_the_culprit()
    {
        ReportedFinding stalled = Reported("disk-stalled", 3);
        HealthReport report = HealthJudge.Judge(Snapshot() with
        {
            Reports = Reports(
                [stalled], [stalled with { IsProblem = false }, Reported("clock-wrong", 1)], [stalled with { Cause = "own" }]),
        });
        Assert.Equal([("clock-wrong", "cause"), ("disk-stalled", "own")], report.Problems);
    }

    [Fact]
    public void A_broker_that_does_not_respond_is_a_problem()
    {
        HealthFinding finding = Find("broker-silent", Snapshot() with { Reports = Reports([], []) });
        Assert.Equal([3], finding.Nodes);
        Assert.Equal(Severity.Problem, finding.Severity);
    }

    [Fact]
    public void Topics_that_no_broker_describes_are_not_taken_for_healthy() =>
        Assert.Equal(Severity.Problem, Find("no-metadata", Snapshot() with { Topics = null }).Severity);

    [Fact]
    public void A_drained_broker_gives_warnings_and_leaves_the_cluster_healthy()
    {
        ReportedFinding drained = Reported("node-drained", 3) with { IsProblem = false };
        HealthReport report = HealthJudge.Judge(Snapshot(WithoutThree) with { Reports = Reports([drained], [], []) });
        Assert.True(report.IsHealthy);
        Assert.Equal(["node-drained", "drained-replicas"], report.Findings.Select(static finding => finding.Kind));
    }

    [Fact]
    public void Only_a_broker_that_is_down_is_to_be_started()
    {
        HealthSnapshot running = Snapshot(WithoutThree), fenced = running with { Cluster = Cluster(fenced: 3) };
        Assert.DoesNotContain("Start", Find("under-replicated", running).Remedy, StringComparison.Ordinal);
        Assert.Contains("running but fenced", Find("under-replicated", fenced).Remedy, StringComparison.Ordinal);

        HealthSnapshot down = fenced with { Reports = Reports([Reported("node-silent", 3)], []) };
        Assert.StartsWith("Start node 3", Find("under-replicated", down).Remedy, StringComparison.Ordinal);
        Assert.All(HealthJudge.Judge(down).Findings, static finding => Assert.Equal(Severity.Degraded, finding.Severity));
    }

    [Fact]
    public void A_partition_without_a_leader_is_not_blamed_on_its_replicas_that_run()
    {
        HealthSnapshot snapshot = Snapshot(WithoutThree with { Leader = null, InSync = [] }) with { Cluster = Cluster(fenced: 3) };
        Assert.Equal([3], Find("no-leader", snapshot).Nodes);
    }

    [Theory]
    [InlineData(3, "The cause is on node 3: see port-unreachable.")]
    [InlineData(1, "Nothing is known against node 3. The cause is probably on node 1: see port-unreachable.")]
    public void A_finding_about_a_node_explains_why_replicas_are_not_in_sync(int culprit, string remedy)
    {
        HealthSnapshot snapshot = Snapshot(WithoutThree) with { Reports = Reports([], [Reported("port-unreachable", culprit)], []) };
        Assert.Equal(remedy, Find("under-replicated", snapshot).Remedy);
    }

    [Fact]
    public void A_cluster_that_hides_its_quorum_does_not_lack_a_controller() => Assert.True(HealthJudge.Judge(
        Snapshot() with { Quorum = null, QuorumRefusal = new Error(ErrorCode.UnsupportedVersion, "", "") }).IsHealthy);

    [Fact]
    public void A_quorum_that_fails_with_another_error_is_a_problem()
    {
        var error = new Error(ErrorCode.UnknownServerError, "", "It broke.");
        HealthFinding finding = Find("no-controller", Snapshot() with { Quorum = null, QuorumRefusal = error });
        Assert.Equal((Severity.Problem, "The quorum can't be described. It broke."), (finding.Severity, finding.Cause));
    }

    [Theory]
    [InlineData("follower", 3, "0:3", 20_000, true)]
    [InlineData("leader", 1, "0:1,0:2", 20_000, true)]
    [InlineData("follower", 3, "*", 20_000, true)]
    [InlineData("follower", 3, "0:3", 60_000, false)]
    [InlineData("follower", 3, "1:3", 20_000, false)]
    [InlineData("follower", 2, "*", 20_000, false)]
    public void A_move_cannot_finish_if_a_throttle_that_holds_for_it_is_below_the_writes(
        string side, int broker, string replicas, long limit, bool isStuck)
    {
        Dictionary<ConfigTarget, IReadOnlyDictionary<string, ConfigValue>> settings = new()
        {
            [ConfigTarget.Topic("a")] = Setting($"{side}.replication.throttled.replicas", replicas),
            [ConfigTarget.Broker(broker)] = Setting($"{side}.replication.throttled.rate", $"{limit}"),
        };
        HealthReport report = HealthJudge.Judge(Snapshot(WithoutThree) with
        {
            Moves = [new(new("a", 0), [1, 2, 3], [3], [2])],
            Throttles = new(new Dictionary<TopicPartition, long> { [new("a", 0)] = 50_000 }, settings),
        });

        Assert.True(report.IsHealthy);
        Assert.Equal(isStuck, report.Findings.Any(static finding => finding.Kind == "move-cannot-finish"));
    }

    [Theory]
    [InlineData(18, 60, true)]
    [InlineData(18, 0, false)]
    [InlineData(30, 60, false)]
    public void Deleted_topics_are_blamed_if_they_take_space_on_a_disk_above_the_alarms_limit(long free, long deleted, bool isBlamed)
    {
        LogDirectoryDescription[] disks = [new("/data", []) { TotalBytes = 100, UsableBytes = free, DeletedBytes = deleted }];
        HealthReport report = HealthJudge.Judge(Snapshot() with { Directories = disks.ToLookup(static _ => 2) });

        Assert.Equal(deleted, report.DeletedBytes);
        Assert.Equal(isBlamed, report.Findings.Any(static one => one.Remedy.Contains("sluice topic purge", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("a", 100, true)]
    [InlineData("a", 0, false)]
    [InlineData("b", 100, false)]
    public void A_new_topic_with_the_name_of_deleted_records_is_a_warning(string name, long bytes, bool isFound)
    {
        HealthReport report = HealthJudge.Judge(Snapshot() with { Deleted = [new(name, new Uuid(1, 2)) { SizeBytes = bytes }] });

        Assert.True(report.IsHealthy);
        Assert.Equal(isFound, report.Findings.Any(static finding => finding.Kind == "topic-recreated"));
    }

    [Fact]
    public void A_restore_that_was_interrupted_is_named_with_the_command_that_finishes_it()
    {
        HealthFinding finding = Find("restore-unfinished", Snapshot() with { Topics = [new("__restoring.a", Uuid.Zero, false, [])] });
        Assert.Contains("'sluice topic restore a'", finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "Unserved"), InlineData(1, "InSync")]
    public void A_partition_whose_leader_cannot_use_its_log_is_not_in_sync(int partition, string state)
    {
        var rules = new PartitionRules([], new Dictionary<string, int>(), []) { Unserved = new HashSet<TopicPartition> { new("a", 0) } };

        Assert.Equal(state, rules.Classify("a", new PartitionDescription(partition, 1, [1], [1])).ToString());
    }

    [Theory]
    [InlineData(ErrorCode.ClusterAuthorizationFailed, true), InlineData(ErrorCode.UnsupportedVersion, false)]
    public void A_report_says_what_a_missing_permission_has_kept_from_being_checked(ErrorCode refusal, bool isSaid) =>
        Assert.Equal(isSaid, HealthJudge.Judge(Snapshot() with { QuorumRefusal = new Error(refusal, "", "") }).Unchecked is not null);

    [Fact]
    public void Internal_topics_come_first_among_those_that_acknowledge_one_copy()
    {
        PartitionDescription[] whole = [new(0, 1, [1, 2, 3], [1, 2, 3])];
        HealthSnapshot snapshot = Snapshot() with
        {
            Topics = [new("a", Uuid.Zero, false, whole), new("_b", Uuid.Zero, true, whole)],
            Minimums = new Dictionary<string, int> { ["a"] = 1, ["_b"] = 1 },
        };

        Assert.Matches("=1: _b.* a.$", Find("one-copy-acknowledged", snapshot).Cause);
    }

    private static Dictionary<string, ConfigValue> Setting(string name, string value) => new() { [name] = new(value, ConfigOrigin.Topic) };

    private static HealthFinding Find(string kind, HealthSnapshot snapshot) =>
        Assert.Single(HealthJudge.Judge(snapshot).Findings, finding => finding.Kind == kind);

    private static ReportedFinding Reported(string kind, int node) => new(kind, node, IsProblem: true, "cause", "effect", "remedy");

    private static Dictionary<int, IReadOnlyList<ReportedFinding>> Reports(params IReadOnlyList<ReportedFinding>[] ofBrokers) =>
        ofBrokers.Index().ToDictionary(static broker => broker.Index + 1, static broker => broker.Item);

    private static ClusterDescription Cluster(int fenced = 0) =>
        new("id", 1, [.. Enumerable.Range(1, 3).Select(id => new BrokerDescription(id, "host", id, null, id == fenced))]);

    private static HealthSnapshot Snapshot(params PartitionDescription[] partitions) => new(Cluster())
    {
        Reports = Reports([], [], []),
        Topics = [new("a", Uuid.Zero, false, partitions)],
        Quorum = new MetadataQuorum(1, 1, 0, [], []),
    };
}
