using Sluice.Cli.Engines.Membership;
using Xunit;

namespace Sluice.CliTests.Membership;

/// <summary>Whether node 1 may stop, or leave for good.</summary>
public sealed class LeavingTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);

    [Fact]
    public void A_node_of_a_sound_cluster_may_stop_and_leave()
    {
        NodeFacts node = Node(voters: 3, Partition([1, 2, 3], [1, 2, 3]));

        Assert.Empty(StopRisk.Find(node));
        Assert.Null(RemovalRules.FindObstacle(node));
    }

    [Fact]
    public void A_node_must_wait_for_a_replica_that_is_behind() =>
        Assert.Equal([("too-few-in-sync", false)], Risks(Node(voters: 3, Partition([1, 2, 3], [1, 2]))));

    [Fact]
    public void The_replica_that_is_behind_may_stop_unless_its_partition_waits_for_it()
    {
        Assert.Empty(Risks(Node(voters: 3, Partition([1, 2, 3], [2, 3]))));
        Assert.Equal([("too-few-in-sync", false)], Risks(Node(voters: 3, Partition([1, 2, 3], [2]))));
    }

    [Fact]
    public void A_node_that_has_just_died_does_not_count_although_the_metadata_has_it_in_sync() => Assert.Equal(
        [("quorum", false), ("too-few-in-sync", false)],
        Risks(Node(voters: 3, Partition([1, 2, 3], [1, 2, 3])) with { SilentBrokers = [3], SilentVoters = [3] }));

    [Fact]
    public void A_sick_node_does_not_count_although_it_responds_and_is_in_sync() => Assert.Equal(
        [("too-few-in-sync", false)], Risks(Node(voters: 3, Partition([1, 2, 3], [1, 2, 3])) with { SickBrokers = [3] }));

    [Fact]
    public void Waiting_does_not_help_a_single_replica_or_a_quorum_of_two() =>
        Assert.Equal([("quorum", true), ("no-spare-replica", true)], Risks(Node(voters: 2, Partition([1], [1]))));

    [Theory]
    [InlineData(1, new int[0], false)]
    [InlineData(2, new int[0], true)]
    [InlineData(3, new[] { 1 }, true)]
    [InlineData(3, new[] { 3 }, false)]
    [InlineData(5, new[] { 3 }, true)]
    [InlineData(5, new[] { 3, 4 }, false)]
    public void A_controller_leaves_only_if_most_of_the_others_run(int voters, int[] silent, bool mayLeave) =>
        Assert.Equal(mayLeave, RemovalRules.FindObstacle(Node(voters) with { SilentVoters = silent }) is null);

    [Fact]
    public void A_node_stays_while_one_of_its_partitions_has_no_leader() =>
        Assert.Contains("no leader: a-0", RemovalRules.FindObstacle(Node(voters: 3, Partition([1, 2], []))), StringComparison.Ordinal);

    [Fact]
    public void No_replicas_are_moved_while_a_possible_target_is_silent() =>
        Assert.Contains("node 4", RemovalRules.FindObstacle(Node(voters: 3) with { SilentBrokers = [4] }), StringComparison.Ordinal);

    [Fact]
    public void A_node_that_nobody_can_reach_may_leave_unless_it_leads()
    {
        Assert.Null(RemovalRules.FindObstacle(Node(voters: 0) with { SilentBrokers = [1] }));
        Assert.Null(RemovalRules.FindObstacle(Node(voters: 0, Partition([1, 2], [2])) with { SilentBrokers = [1] }));
        Assert.NotNull(RemovalRules.FindObstacle(Node(voters: 0, Partition([1, 2], [1, 2])) with { SilentBrokers = [1] }));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(60, false)]
    public void A_node_that_nobody_can_reach_counts_as_running_while_it_fetches_metadata(int secondsAgo, bool isRunning)
    {
        QuorumNode leader = new(2, new Uuid(1, 1), LogEndOffset: 10) { LastCaughtUp = Now };
        QuorumNode observer = new(1, new Uuid(1, 1), LogEndOffset: 10) { LastFetch = Now.AddSeconds(-secondsAgo) };

        NodeFacts node = Node(voters: 0) with { SilentBrokers = [1], Quorum = new(2, 1, 10, [leader], [observer]) };

        Assert.Equal(isRunning, node.IsRunning);
    }

    [Fact]
    public void A_voter_is_there_only_if_it_fetches_again_and_has_what_was_committed()
    {
        MetadataQuorum before = Node(voters: 4).Quorum;
        QuorumNode[] later = [.. before.Voters.Select(static voter => voter with { LastFetch = Now.AddSeconds(1) })];

        MetadataQuorum after = before with { Voters = [later[0], later[1], before.Voters[2], later[3] with { LogEndOffset = 9 }] };

        Assert.Equal([3, 4], RollCall.FindSilentVoters(before, after));
    }

    private static (string, bool)[] Risks(NodeFacts node) => [.. StopRisk.Find(node).Select(static risk => (risk.Kind, risk.IsLasting))];

    private static HeldPartition Partition(int[] replicas, int[] inSync) =>
        new(new("a", 0), new PartitionDescription(0, inSync is [var leader, ..] ? leader : null, replicas, inSync), MinInSync: 2);

    private static NodeFacts Node(int voters, params HeldPartition[] partitions)
    {
        var brokers = from id in Enumerable.Range(1, 4) select new BrokerDescription(id, "host", id, null, IsFenced: false);
        var quorum = from id in Enumerable.Range(1, voters)
                     select new QuorumNode(id, new Uuid(1, 1), LogEndOffset: 10) { LastFetch = Now, LastCaughtUp = Now };
        return new NodeFacts(1, new("cluster", 1, [.. brokers]), new(Math.Min(2, voters), 1, 10, [.. quorum], []), partitions);
    }
}
