using Sluice.Replication.Raft;
using Sluice.Server.Settings;
using Sluice.Stepped;
using Sluice.Storage.Disks.Memory;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Quorum;

/// <summary>Three controllers replicate the metadata over a simulated network.</summary>
public sealed class QuorumOverNetworkTests
{
    private const string User = "alice";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_change_reaches_every_controller(bool isDynamic)
    {
        SteppedCluster quorum = Run(isDynamic);

        Change(quorum, 7);

        Assert.True(quorum.RunUntil(() => quorum.Members.All(one => QuotaChange.Read(one.Metadata!.Image, User) == 7)));
        Assert.Equal(isDynamic ? 1 : 0, quorum.Members[2].Metadata!.KRaftVersion);
    }

    [Fact]
    public void The_next_leader_has_what_the_killed_one_acknowledged()
    {
        SteppedCluster quorum = Run();
        SteppedMember old = quorum.Leader!;
        Change(quorum, 7);

        old.Kill();

        Assert.True(quorum.RunUntil(() => quorum.Leader is not null));
        Assert.Equal(7, QuotaChange.Read(quorum.Leader!.Metadata!.Image, User));
    }

    [Fact]
    public void A_power_cut_takes_no_vote_of_a_controller_that_has_no_records_yet()
    {
        var quorum = new SteppedCluster(3, seed: 1);
        foreach (SteppedMember controller in quorum.Members) controller.Start();
        SteppedMember voter = quorum.Members[0];
        Assert.True(quorum.RunUntil(() => voter.Metadata!.Node.Epoch > 0 && voter.Metadata.Node.Log.EndOffset == 0));

        voter.Crash(CrashPolicies.LoseUnsynced);
        voter.Start();

        Assert.Equal(1, voter.Metadata!.Node.Epoch);
    }

    [Fact]
    public void A_leader_that_stops_hands_over_without_a_timeout()
    {
        SteppedCluster quorum = Run();
        SteppedMember old = quorum.Leader!;
        long begunMs = quorum.NowMs;

        old.BeginStop();

        Assert.True(quorum.RunUntil(() => old.HasStopped && quorum.Leader is { } next && next != old));
        Assert.InRange(quorum.NowMs - begunMs, 0, 999); // the election timeout is at least a second
    }

    [Fact]
    public void A_leader_that_hears_nobody_steps_down()
    {
        SteppedCluster quorum = Run();
        SteppedMember old = quorum.Leader!;
        foreach (SteppedMember other in quorum.Members) quorum.Links.Cut(other.Host, old.Host);

        Assert.True(quorum.RunUntil(() => old.Metadata!.Node.Role != RaftRoleKind.Leader && quorum.Leader is not null));

        Assert.NotEqual(old, quorum.Leader);
    }

    [Fact]
    public void A_controller_that_is_alone_says_who_is_missing()
    {
        var quorum = new SteppedCluster(3, seed: 1);
        quorum.Members[0].Start();

        Assert.True(quorum.RunUntil(() => quorum.Log.Lines.Any()));

        string warning = Assert.Single(quorum.Log.Lines);
        Assert.StartsWith("This node knows no active controller", warning, StringComparison.Ordinal);
        Assert.Contains("2 of the 3 controllers must run, reach one another, and have the cluster id ", warning, StringComparison.Ordinal);
        Assert.Contains("Are the addresses in controller.quorum.voters right?", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_controller_that_was_away_for_long_copies_a_snapshot()
    {
        SteppedCluster quorum = Run(more:
        [
            ("metadata.log.max.record.bytes.between.snapshots", "1000"), ("metadata.max.retention.bytes", "2000"),
            ("internal.metadata.log.segment.bytes", "1000"),
        ]);
        SteppedMember away = quorum.Members.First(one => one != quorum.Leader);
        long end = away.Metadata!.Node.Log.EndOffset;
        away.Kill();
        for (int i = 1; i <= 100; i++) Change(quorum, i);
        Assert.True(quorum.RunUntil(() => quorum.Leader?.Metadata!.Node.Log.StartOffset > end, maxMs: 200_000));

        away.Start();

        Assert.True(quorum.RunUntil(() => QuotaChange.Read(away.Metadata!.Image, User) == 100));
        Assert.True(away.Metadata!.Node.Log.StartOffset > end);
    }

    /// <summary>A broker that waits for the silent leader again may lose its session with the next one.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public void Brokers_soon_find_the_successor_of_a_leader_that_is_silent(bool isDynamic)
    {
        SteppedCluster cluster = ClusterFixture.Run(12, static id => id <= 3 ? ProcessRoles.Controller : ProcessRoles.Broker, isDynamic);
        SteppedMember old = cluster.Leader!;
        foreach (SteppedMember other in cluster.Members)
        {
            cluster.Links.Cut(other.Host, old.Host);
            cluster.Links.Cut(old.Host, other.Host);
        }

        Assert.True(cluster.RunUntil(() => cluster.Leader is { } next && next != old));

        int leader = cluster.Leader!.Id;
        Assert.True(cluster.RunUntil(() => cluster.Members.All(one => one == old || one.Metadata!.LeaderId == leader), maxMs: 600));
    }

    [Theory]
    [InlineData(false, -3)] // in the records of the last batch
    [InlineData(true, -3)]
    [InlineData(false, 16)] // in the header of the first
    public void A_controller_that_needs_a_damaged_batch_of_the_leader_gets_a_snapshot(bool isDynamic, int position)
    {
        const string Segment = "/data/__cluster_metadata-0/00000000000000000000.log";
        SteppedCluster quorum = Run(isDynamic);
        SteppedMember leader = quorum.Leader!;
        SteppedMember late = quorum.Members.First(one => one != leader);
        late.Kill();
        if (position >= 0)
        {
            late.ReplaceDisk();

            // Without an index entry behind a damaged header, the leader can't read its own new records, and stops.
            while (leader.Disk.Find(Segment)!.Value.Length < 6_000) Change(quorum, 1 + leader.Metadata!.Node.Log.EndOffset);
        }
        Change(quorum, 7);
        leader.Disk.FlipBit(Segment, position >= 0 ? position : leader.Disk.Find(Segment)!.Value.Length + position, 2);

        late.Start();

        Assert.True(quorum.RunUntil(() => QuotaChange.Read(late.Metadata!.Image, User) == 7));
        leader.Kill();
        leader.Start();
        Assert.True(quorum.RunUntil(() => quorum.Leader is not null));
        Change(quorum, 8);
        Assert.True(quorum.RunUntil(() => quorum.Members.All(one => QuotaChange.Read(one.Metadata!.Image, User) == 8)));
    }

    private static SteppedCluster Run(bool isDynamic = false, IReadOnlyList<(string, string)>? more = null)
    {
        var quorum = new SteppedCluster(3, seed: 1, isDynamic, more);
        foreach (SteppedMember controller in quorum.Members) controller.Start();
        Assert.True(quorum.RunUntil(() => quorum.Leader is not null));
        return quorum;
    }

    private static void Change(SteppedCluster quorum, double value)
    {
        var change = new QuotaChange(User, value);
        Assert.True(quorum.Leader!.Metadata!.TrySubmit(change));
        Assert.True(quorum.RunUntil(() => change.Error is not null));
        Assert.Equal(ErrorCode.None, change.Error);
    }
}
