using Sluice.Metadata.Health;
using Xunit;

namespace Sluice.Tests.Metadata.Health;

/// <summary>The rows of the table in docs/internals/health.md. Three brokers are surveyed, and node 1 is the active controller.</summary>
public sealed class HealthVerdictTests
{
    private const long DayMs = 86_400_000;

    private static readonly Dictionary<string, (Func<SurveyBuilder, SurveyBuilder> Arrange, string Named, int? Outlier)> Cases = new()
    {
        ["nothing is wrong"] = (survey => survey, "", null),
        ["a write hangs"] = (survey => survey.Unfinished(2, IoKind.Write, 2_500), "2 DiskStalled", 2),
        ["a write is not overdue yet"] = (survey => survey.Unfinished(2, IoKind.Write, 2_000), "", null),
        ["a flush hangs that producers wait for"] = (survey => survey.Unfinished(2, IoKind.FlushBeforeAck, 2_500), "2 DiskStalled", 2),
        ["a large segment is flushed"] = (survey => survey.Unfinished(2, IoKind.Background, 20_000), "", null),
        ["a flush never ends"] = (survey => survey.Unfinished(2, IoKind.Background, 30_000), "2 DiskStalled", 2),
        ["the metadata log hangs"] = (survey => survey.Unfinished(2, IoKind.Metadata, 7_000), "2 DiskStalled", 2),
        ["a write hangs with its loop and its port"] = (
            survey => survey.Unfinished(2, IoKind.Write, 2_500).With(2, vitals => vitals.StalledLaneMs = 2_500).Silent(1, 2).Silent(3, 2),
            "2 DiskStalled", 2),
        ["a loop hangs"] = (survey => survey.With(2, vitals => vitals.StalledLaneMs = 2_500), "2 NodeStalled", 2),
        ["writes hang on two nodes"] = (
            survey => survey.Unfinished(2, IoKind.Write, 2_500).Unfinished(3, IoKind.Write, 2_500), "2 DiskStalled, 3 DiskStalled", null),
        ["a second node begins to stall"] = (
            survey => survey.Unfinished(2, IoKind.Write, 2_500).Unfinished(3, IoKind.Write, 1_000), "2 DiskStalled", null),
        ["a stall counts before a wrong clock"] = (
            survey => survey.Unfinished(2, IoKind.Write, 2_500).With(3, vitals => vitals.ClockOffsetMs = DayMs),
            "2 DiskStalled, 3 ClockWrong", 2),
        ["one disk is slow"] = (survey => survey.Writes(1, 1).Writes(2, 200).Writes(3, 2), "2 DiskSlow", 2),
        ["a slow disk also begins to stall"] = (
            survey => survey.Writes(1, 1).Writes(2, 400).Writes(3, 2).Unfinished(2, IoKind.Write, 1_000), "2 DiskSlow", 2),
        ["another node begins to stall beside a slow disk"] = (
            survey => survey.Writes(1, 1).Writes(2, 400).Writes(3, 2).Unfinished(3, IoKind.Write, 1_000), "2 DiskSlow", null),
        ["all disks are slow"] = (survey => survey.Writes(1, 150).Writes(2, 400).Writes(3, 90), "", null),
        ["one disk is busy"] = (survey => survey.Writes(1, 1).Writes(2, 200, bytesPerSecond: 100 << 20), "", null),
        ["a slow disk takes no more than its peers"] = (
            survey => survey.Writes(1, 1, 5 << 20).Writes(2, 900, 5 << 20).Writes(3, 1, 5 << 20), "2 DiskSlow", 2),
        ["one disk is the first to reach its limit"] = (
            survey => survey.Writes(1, 1, 100 << 20).Writes(2, 200, 100 << 20).Writes(3, 1, 100 << 20), "2 DiskSlow", null),
        ["a slow disk counts before a wrong clock"] = (
            survey => survey.Writes(1, 1).Writes(2, 900).With(3, vitals => vitals.ClockOffsetMs = DayMs), "2 DiskSlow, 3 ClockWrong", 2),
        ["a slow disk counts before a long flush"] = (
            survey => survey.Writes(1, 1).Writes(2, 400).Unfinished(3, IoKind.Background, 15_000), "2 DiskSlow", 2),
        ["one node is paused again and again"] = (survey => survey.With(2, vitals => vitals.PauseMs = 1_500), "2 NodePaused", null),
        ["another node is late as well"] = (
            survey => survey.With(2, vitals => vitals.PauseMs = 1_500).With(3, vitals => vitals.PauseMs = 400), "", null),
        ["only one disk is written to"] = (survey => survey.Writes(1, -1).Writes(2, 200), "", null),
        ["a machine is gone"] = (survey => survey.Unheard(2).Silent(1, 2).Silent(3, 2), "2 NodeSilent", 2),
        ["a port for brokers is closed"] = (survey => survey.Silent(1, 2).Silent(3, 2), "2 PortUnreachable", 2),
        ["a node reaches no peer"] = (survey => survey.Silent(2, 1).Silent(2, 3), "2 LinkBroken", 2),
        ["its second link is only suspected so far"] = (survey => survey.Silent(2, 3).Silent(2, 1, 1_000), "2 LinkBroken", 2),
        ["the active controller reaches no peer"] = (survey => survey.Silent(1, 3).Silent(1, 2, 1_000), "1 LinkBroken", 1),
        ["one link is cut"] = (survey => survey.Silent(2, 3).Silent(3, 2), "3 LinkBroken", 3),
        ["the link to the active controller is cut"] = (survey => survey.Unheard(2).Silent(1, 2), "2 LinkBroken", 2),
        ["the active controller is spared"] = (survey => survey.Silent(2, 1), "2 LinkBroken", 2),
        ["a broker that has just started is slow to respond"] = (
            survey => survey.Link(1, 2, LinkKind.Broker, link => (link.SilentMs, link.HasAnswered) = (5_000, false)), "", null),
        ["a prober has not heard of a restart yet"] = (
            survey => survey.Silent(1, 2).With(1, vitals => vitals.MetadataOffset = 0), "", null),
        ["a node loses packets"] = (survey => survey.Lossy(2, 1, 50).Lossy(2, 3, 20), "2 LinkLossy", 2),
        ["a node is late because it is busy"] = (
            survey => survey.Lossy(2, 1, 50).Lossy(2, 3, 50).With(2, vitals => vitals.BusyPercent = 50), "", null),
        ["all links lose packets"] = (survey => survey.Lossy(1, 2, 50).Lossy(2, 3, 50).Lossy(1, 3, 50), "3 LinkLossy, 2 LinkLossy", null),
        ["one follower gets no records"] = (survey => survey.Overdue(2, 3), "2 ReplicationStalled", 2),
        ["that follower is the active controller"] = (survey => survey.Overdue(1, 3), "1 ReplicationStalled", 1),
        ["its new connection may still help"] = (survey => survey.Overdue(2, 3, 3_000), "", null),
        ["no follower gets a leader's records"] = (survey => survey.Overdue(2, 3).Overdue(1, 3, 1_000), "3 ReplicationStalled", 3),
        ["a leader's listener has no room for a fetcher"] = (
            survey => survey.Overdue(2, 3).Silent(2, 3).With(3, vitals => vitals.FullListeners.Add(SurveyBuilder.Internal)),
            "3 ReplicationStalled", 3),
        ["a fetch waits for the leader's disk"] = (survey => survey.Overdue(2, 3).Unfinished(3, IoKind.Read, 3_500), "", null),
        ["a fetch waits for an overloaded leader"] = (
            survey => survey.Overdue(2, 3, 7_500).With(3, vitals => vitals.BusyPercent = 50), "", null),
        ["fetches are overdue everywhere"] = (
            survey => survey.Overdue(1, 2).Overdue(2, 3).Overdue(3, 1), "3 ReplicationStalled, 1 ReplicationStalled", null),
        ["a hung write explains overdue fetches"] = (survey => survey.Overdue(2, 3).Unfinished(3, IoKind.Write, 3_500), "3 DiskStalled", 3),
        ["a lossy link explains them"] = (survey => survey.Lossy(2, 3, 50).Overdue(2, 3, 1_000), "3 LinkLossy", 3),
        ["a port for clients has closed"] = (
            survey => survey.Silent(1, 2, kind: LinkKind.Client).Silent(3, 2, kind: LinkKind.Client), "2 PortUnreachable", 2),
        ["a port for clients is at its limit for connections"] = (
            survey => survey.Silent(1, 2, kind: LinkKind.Client).With(2, vitals => vitals.FullListeners.Add(SurveyBuilder.External)),
            "2 ListenerFull", null),
        ["one prober still reaches it"] = (survey => survey.Silent(1, 2, kind: LinkKind.Client).Link(3, 2, LinkKind.Client), "", null),
        ["a load balancer before all brokers has failed"] = (
            survey => survey.Silent(1, 2, kind: LinkKind.Client).Silent(2, 3, kind: LinkKind.Client),
            "2 PortUnreachable, 3 PortUnreachable", null),
        ["a listener is behind NAT"] = (
            survey => survey.Silent(1, 2, 60_000, LinkKind.Client, wasReached: false)
                .Silent(2, 3, 60_000, LinkKind.Client, wasReached: false),
            "", null),
        ["only one broker's listener was never reached"] = (
            survey => survey.Silent(1, 2, 60_000, LinkKind.Client, wasReached: false)
                .With(2, vitals => vitals.ReachedListeners.Add(SurveyBuilder.External)),
            "2 PortUnreachable", null),
        ["a port for controllers is closed"] = (
            survey => survey.Silent(1, 2, kind: LinkKind.Controller).Silent(3, 2, kind: LinkKind.Controller), "2 PortUnreachable", null),
        ["a clock is off by days"] = (survey => survey.With(2, vitals => vitals.ClockOffsetMs = -30 * DayMs), "2 ClockWrong", 2),
        ["a clock is off by minutes"] = (survey => survey.With(2, vitals => vitals.ClockOffsetMs = 120_000), "2 ClockWrong", null),
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_verdict_names_the_culprits_and_at_most_one_outlier(string name)
    {
        (Func<SurveyBuilder, SurveyBuilder> arrange, string named, int? outlier) = Cases[name];

        HealthVerdict verdict = arrange(new SurveyBuilder(SurveyBuilder.CreateCluster())).Judge();

        Assert.Equal(named, string.Join(", ", verdict.Diagnoses.Select(diagnosis => $"{diagnosis.NodeId} {diagnosis.Sickness}")));
        Assert.Equal(outlier, verdict.Outlier?.NodeId);
    }

    [Fact]
    public void Nobody_is_an_outlier_beside_a_broker_without_vitals()
    {
        var survey = new SurveyBuilder(SurveyBuilder.CreateCluster()) { DoAllNodesReport = false };

        HealthVerdict verdict = survey.Unfinished(2, IoKind.Write, 5_000).Judge();

        Assert.Single(verdict.Diagnoses);
        Assert.Null(verdict.Outlier);
    }

    [Fact]
    public void Of_two_brokers_the_unreachable_one_is_the_outlier_even_if_it_is_the_active_controller() =>
        Assert.Equal(1, new SurveyBuilder(SurveyBuilder.CreateCluster(brokers: 2)).Silent(2, 1).Judge().Outlier?.NodeId);

    [Fact]
    public void The_only_broker_is_named_but_is_no_outlier()
    {
        HealthVerdict verdict = new SurveyBuilder(SurveyBuilder.CreateCluster(brokers: 1)).Unfinished(1, IoKind.Write, 5_000).Judge();

        Assert.Equal("A write to /data on node 1 has not finished for 5 s.", Assert.Single(verdict.Diagnoses).Cause);
        Assert.Null(verdict.Outlier);
    }

    [Fact]
    public void A_finding_names_the_port_and_who_does_not_reach_it()
    {
        HealthVerdict verdict = new SurveyBuilder(SurveyBuilder.CreateCluster()).Silent(1, 2).Silent(3, 2).Judge();

        NodeFinding finding = Assert.Single(NodeFinding.Of(verdict, new Dictionary<int, string>()));

        Assert.Equal(("port-unreachable", 2, true), (finding.Kind, finding.NodeId, finding.IsProblem));
        Assert.Equal("The listener INTERNAL of node 2 at node-2:9092 does not respond to nodes 1, 3.", finding.Cause);
    }
}
