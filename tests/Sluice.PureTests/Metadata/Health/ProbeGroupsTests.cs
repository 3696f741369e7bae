using Sluice.Base;
using Sluice.Metadata.Health;
using Sluice.Metadata.Images;
using Xunit;

namespace Sluice.Tests.Metadata.Health;

/// <summary>Who probes whom among 200 brokers in three racks, and what the controller makes of their reports.</summary>
public sealed class ProbeGroupsTests
{
    private const int Brokers = 200;

    private static readonly int[] Ids = [.. Enumerable.Range(1, Brokers)];
    private static readonly ControllerHarness Cluster = CreateCluster();

    private readonly SurveyBuilder _survey = new(Cluster);

    [Fact]
    public void Each_broker_is_probed_by_two_to_six_active_ones_whichever_are_fenced_or_missing()
    {
        var random = new Prng(1);
        for (int size = 3; size <= Brokers; size++)
        {
            int fencedPercent = random.NextInt(100);
            ClusterImage cluster = Fence(id => id > 3 && random.NextInt(100) < fencedPercent);
            ProbeGroups groups = ProbeGroups.Of(cluster with { Brokers = cluster.Brokers.RemoveRange(Ids.Skip(size)) });

            foreach (int id in Ids.Take(size))
            {
                Assert.InRange(groups.PeersOf(id).Count(peer => peer.IsActive), 2, cluster.IsActive(id) ? 6 : 7);
                Assert.True(groups.PeersOf(id).All(peer => groups.AreTogether(peer.Id, id)));
            }
        }
    }

    [Fact]
    public void A_lost_zone_changes_no_group_and_is_a_minority_in_each()
    {
        ProbeGroups after = ProbeGroups.Of(Fence(IsInLostZone));

        Assert.All(Ids, id => Assert.Equal(PeersOf(id), after.PeersOf(id).Select(peer => peer.Id)));
        Assert.All(Ids, id => Assert.True(2 * PeersOf(id).Append(id).Count(IsInLostZone) < PeersOf(id).Length + 1));
    }

    [Fact]
    public void Of_a_lost_zone_all_are_named_nobody_is_demoted_and_only_a_few_diagnoses_are_shared()
    {
        int[] lost = [.. Ids.Where(IsInLostZone)];
        foreach (int id in Ids.Except(lost))
        {
            foreach (int peer in PeersOf(id).Intersect(lost).Union(lost.Skip(id / 3).Take(6))) _survey.Silent(id, peer);
        }
        foreach (int id in lost) _survey.Unheard(id);

        HealthVerdict verdict = _survey.Judge();

        Assert.Equal(lost.Select(id => (id, Sickness.NodeSilent)), verdict.Diagnoses.Select(found => (found.NodeId, found.Sickness)));
        Assert.Null(verdict.Outlier);
        Assert.Equal(SharedDiagnoses.MaxCount, SharedDiagnoses.Describe(verdict).Count);
    }

    [Fact]
    public void A_broker_to_which_its_whole_group_cannot_log_in_is_the_outlier()
    {
        foreach (int peer in PeersOf(50)) _survey.Lockout(peer, 50);

        Assert.Equal(50, _survey.Judge().Outlier?.NodeId);
    }

    [Fact]
    public void The_late_probes_of_one_end_suffice_between_two_groups() =>
        Assert.Equal(Sickness.LinkLossy, _survey.Link(51, 50, LinkKind.Broker, link => link.LatePercent = 31).Judge().Outlier?.Sickness);

    [Theory]
    [InlineData(0, 2_500, 50)]
    [InlineData(50, 4_500, null)]
    [InlineData(50, 5_000, 50)]
    public void An_overloaded_broker_gets_more_time_for_a_login_from_another_group(sbyte busyPercent, int silentMs, int? outlier)
    {
        _survey.Link(51, 50, LinkKind.Broker, link => (link.SilentMs, link.WasReached) = (silentMs, false));

        Assert.Equal(outlier, _survey.With(50, vitals => vitals.BusyPercent = busyPercent).Judge().Outlier?.NodeId);
    }

    [Fact]
    public void The_partitions_are_looked_at_once_however_many_fetches_are_overdue()
    {
        foreach (int id in Ids.Skip(1)) _survey.Overdue(follower: id, leader: id - 1);

        StepWork.Begin();
        HealthVerdict verdict = _survey.Judge();
        long judgeNs = StepWork.End(0);

        StepWork.ChargePartitions(3 * Cluster.Image.Topics.PartitionCount); // the leader, the replicas and the ISR
        Assert.InRange(judgeNs, 1, StepWork.End(0));
        Assert.NotEmpty(verdict.Diagnoses);
    }

    private static ControllerHarness CreateCluster()
    {
        ControllerHarness cluster = new ControllerHarness().WithBrokers(Brokers, "a", "b", "c");
        cluster.Assign("t", [.. Ids.Select(id => new[] { id, (id % Brokers) + 1 })]);
        return cluster;
    }

    private static bool IsInLostZone(int id) => Cluster.Image.Cluster.Broker(id)!.Rack == "b";

    private static int[] PeersOf(int id) => [.. ProbeGroups.Of(Cluster.Image.Cluster).PeersOf(id).Select(peer => peer.Id)];

    private static ClusterImage Fence(Func<int, bool> isFenced)
    {
        ClusterImage all = Cluster.Image.Cluster;
        var fenced = Ids.Where(isFenced).ToDictionary(id => id, id => all.Brokers[id] with { Fenced = true });
        return all with { Brokers = all.Brokers.SetItems(fenced) };
    }
}
