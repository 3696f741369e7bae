using Sluice.Cli.Engines.Membership;
using Sluice.Metadata.Images;
using Xunit;

namespace Sluice.CliTests.Membership;

/// <summary>Broker 1 is being drained, and broker 4 was drained before. The first broker of an ISR leads.</summary>
public sealed class DrainRulesTests
{
    private static readonly DemotedBrokers Demoted = new(Sick: [], Drained: [1, 4]);

    [Theory]
    [InlineData(new[] { 1, 2, 3 }, new[] { 2, 3 }, 2, "Released")]
    [InlineData(new[] { 1, 2, 3 }, new[] { 1, 2, 3 }, 2, "Pending")]
    [InlineData(new[] { 1, 2, 3 }, new[] { 2, 1, 3 }, 2, "Pending")]
    [InlineData(new[] { 1, 2, 3 }, new[] { 1, 2 }, 2, "Pending")]
    [InlineData(new[] { 1, 2, 3 }, new[] { 2, 1 }, 2, "NeededInSync")]
    [InlineData(new[] { 1, 2, 4 }, new[] { 2, 1, 4 }, 2, "NeededInSync")]
    [InlineData(new[] { 1, 2 }, new[] { 2, 1 }, 1, "Pending")]
    [InlineData(new[] { 1, 2 }, new[] { 2, 1 }, 3, "NeededInSync")]
    [InlineData(new[] { 1, 2, 3 }, new[] { 1 }, 1, "NoOtherLeader")]
    [InlineData(new[] { 1, 4 }, new[] { 1, 4 }, 2, "NoOtherLeader")]
    [InlineData(new[] { 1 }, new[] { 1 }, 1, "OnlyReplica")]
    public void A_drain_waits_only_for_what_the_controller_can_move(int[] replicas, int[] inSync, int minInSync, string state)
    {
        var partition = new HeldPartition(new("a", 0), new PartitionDescription(0, inSync[0], replicas, inSync), minInSync);

        Assert.Equal(state, DrainRules.Judge(1, partition, Demoted).ToString());
    }

    [Fact]
    public void A_broker_that_is_down_is_still_needed_for_its_single_replicas()
    {
        var offline = new HeldPartition(new("a", 0), new PartitionDescription(0, null, [1], []), 1);

        Assert.Equal(DrainState.OnlyReplica, DrainRules.Judge(1, offline, Demoted));
    }

    [Theory]
    [InlineData(2, false, false)]
    [InlineData(2, true, true)]
    [InlineData(4, false, true)]
    public void A_broker_is_the_last_if_the_other_is_down_or_drained(int other, bool isFenced, bool isLast)
    {
        var cluster = new ClusterDescription("cluster", 1, [new(1, "host", 1, null, false), new(other, "host", 2, null, isFenced)]);

        Assert.Equal(isLast, DrainRules.IsLastBroker(1, cluster, Demoted));
    }
}
