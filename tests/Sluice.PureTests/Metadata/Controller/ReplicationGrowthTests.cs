using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Xunit;

namespace Sluice.Tests.Metadata.ControllerRules;

public sealed class ReplicationGrowthTests
{
    [Theory]
    [InlineData(true, 1, 1)]
    [InlineData(true, 2, 2)]
    [InlineData(true, 5, 3)]
    [InlineData(false, 5, 1)]
    public void New_topics_without_a_factor_and_internal_ones_get_a_replica_for_each_broker_up_to_three(bool grows, int brokers, int factor)
    {
        ControllerHarness harness = Harness(grows, brokers);

        Assert.Equal(factor, harness.Create("default", replicas: -1).ReplicationFactor);
        Assert.Equal(factor, harness.Create("__consumer_offsets", replicas: 1).ReplicationFactor);
        Assert.Equal(1, harness.Create("explicit", replicas: 1).ReplicationFactor);
    }

    [Theory]
    [InlineData(true, 2, 1)]
    [InlineData(true, 3, 2)]
    [InlineData(false, 3, 1)]
    public void The_minimum_becomes_two_with_the_third_broker(bool grows, int brokers, int minimum)
    {
        ControllerHarness harness = Harness(grows, brokers);

        harness.Append(ReplicationGrowth.Advance(harness.Controller.View));

        Assert.Equal(minimum, harness.Controller.View.MinInSyncReplicas("any"));
    }

    [Theory]
    [InlineData(1, false, 2)]
    [InlineData(2, false, 1)]
    [InlineData(2, true, 2)]
    [InlineData(3, false, 2)]
    public void The_minimum_waits_for_topics_that_would_then_need_both_their_replicas(short replicas, bool hasOwnMinimum, int minimum)
    {
        ControllerHarness harness = Harness(grows: true, brokers: 3);
        harness.Create("old", 1, replicas, hasOwnMinimum ? [(ConfigRecords.MinInSyncReplicas, "1")] : []);

        harness.Append(ReplicationGrowth.Advance(harness.Controller.View));

        Assert.Equal(minimum, harness.Controller.View.MinInSyncReplicas("any"));
    }

    [Fact]
    public void A_fenced_broker_counts_for_new_topics_only_if_it_has_replicas()
    {
        ControllerHarness harness = Harness(grows: true, brokers: 3);
        int[] ids = [.. harness.Image.Cluster.Brokers.Keys];
        harness.Assign("old", [ids[0], ids[1]]);

        harness.Heartbeat(ids[1], fence: true);
        harness.Heartbeat(ids[2], fence: true);

        Assert.Equal(2, harness.Create("new", replicas: -1).ReplicationFactor);
    }

    [Fact]
    public void A_minimum_that_an_operator_lowers_afterwards_stays()
    {
        ControllerHarness harness = Harness(grows: true, brokers: 3);
        harness.Append(ReplicationGrowth.Advance(harness.Controller.View));

        harness.Append([ConfigRecords.Change(ConfigResource.ClusterDefault, ConfigRecords.MinInSyncReplicas, "1")]);
        harness.FailOver();

        Assert.Empty(ReplicationGrowth.Advance(harness.Controller.View));
    }

    private static ControllerHarness Harness(bool grows, int brokers) =>
        new ControllerHarness(new Dictionary<string, string> { [ReplicationGrowth.EnableSetting] = grows ? "true" : "false" })
            .WithBrokers(brokers);
}
