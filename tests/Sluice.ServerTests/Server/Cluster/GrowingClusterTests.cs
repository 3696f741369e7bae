using Microsoft.Extensions.Logging;
using Sluice.Metadata;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

public sealed class GrowingClusterTests
{
    private const string Done = "sluice.replication.growth.done";
    private const string Minimum = "min.insync.replicas";

    [Fact]
    [TakesEffect(Done)]
    public void The_controller_raises_the_minimum_once_and_again_only_if_its_note_is_removed()
    {
        var cluster = new SteppedCluster(
            3, seed: 1, properties: [(ReplicationGrowth.EnableSetting, "true"), (Minimum, "1")],
            rolesOf: static _ => ProcessRoles.Broker | ProcessRoles.Controller);
        foreach (SteppedMember member in cluster.Members) member.Start();
        ClusterFixture.WaitForBrokers(cluster);
        SteppedMember controller = cluster.Leader!;
        Assert.True(cluster.RunUntil(IsRaised));

        Assert.Equal(ErrorCode.None, controller.Connect().AlterBrokers((Minimum, "1")));
        Assert.False(cluster.RunUntil(IsRaised, maxMs: 3000));

        Assert.Equal(ErrorCode.None, controller.Connect().AlterBrokers((Done, null)));
        Assert.True(cluster.RunUntil(IsRaised));

        bool IsRaised() => controller.Metadata!.Image.Configs.Value(ConfigResource.ClusterDefault, Minimum) == "02";
    }

    [Fact]
    public void With_default_settings_a_topic_gets_three_replicas_and_no_write_is_acknowledged_by_one()
    {
        SteppedCluster cluster = ClusterFixture.Run(4, static id => id == 4 ? ProcessRoles.Controller : ProcessRoles.Broker);
        SteppedClient client = cluster.Members[0].Connect();
        client.Metadata("t");
        Assert.True(cluster.RunUntil(() => Find(cluster, "t") is { Isr.Length: 3 }));
        Assert.Equal("3", Describe(client, ConfigResource.Broker(1), "default.replication.factor"));
        Assert.Equal("2", Describe(client, ConfigResource.Topic("t"), Minimum));

        cluster.Members[1].Kill();
        cluster.Members[2].Kill();
        Assert.True(cluster.RunUntil(() => Find(cluster, "t") is { Isr: [1], Leader: 1 }));
        client.Settle();

        Assert.Equal(ErrorCode.NotEnoughReplicas, (ErrorCode)client.Produce("t", 0, Batches.Of("a")).ErrorCode);
    }

    [Fact]
    [TakesEffect(ReplicationGrowth.ExcludeSetting)]
    public void The_offsets_of_a_cluster_that_began_with_one_node_get_three_replicas_once_they_are_not_excluded()
    {
        var cluster = new SteppedCluster(
            3, seed: 1, properties: [(ReplicationGrowth.EnableSetting, "true"), ("offsets.topic.replication.factor", "1")],
            rolesOf: static id => id == 1 ? ClusterFixture.Combined : ProcessRoles.Broker);
        cluster.Members[0].Start();
        ClusterFixture.WaitForBrokers(cluster);
        SteppedClient client = cluster.Members[0].Connect();
        client.FindCoordinator("g");
        Assert.Equal(ErrorCode.None, client.AlterBrokers((ReplicationGrowth.ExcludeSetting, InternalTopics.Offsets)));

        cluster.Log.Level = LogLevel.Information;
        cluster.Members[1].Start();
        cluster.Members[2].Start();
        Assert.False(cluster.RunUntil(HasGrown, maxMs: 25_000));

        Assert.Equal(ErrorCode.None, client.AlterBrokers((ReplicationGrowth.ExcludeSetting, null)));
        Assert.True(cluster.RunUntil(HasGrown));
        Assert.Equal(
            [$"Balancing: There are more brokers now, so replicas are added to {InternalTopics.Offsets}. "],
            cluster.Log.Lines.Where(static line => line.Contains("more brokers now", StringComparison.Ordinal)).Distinct());

        bool HasGrown() => Find(cluster, InternalTopics.Offsets) is { Isr.Length: 3, IsReassigning: false };
    }

    [Fact]
    public void A_factor_in_the_files_of_the_brokers_holds_under_a_dedicated_controller()
    {
        var cluster = new SteppedCluster(4, seed: 1, rolesOf: static id => id == 4 ? ProcessRoles.Controller : ProcessRoles.Broker);
        foreach (SteppedMember member in cluster.Members)
        {
            if (member.IsBroker) member.Configure(("default.replication.factor", "1"), (Minimum, "1"));
            member.Start();
        }
        ClusterFixture.WaitForBrokers(cluster);
        SteppedClient client = cluster.Members[0].Connect();

        client.CreateTopic("t", partitions: 1, replicas: -1);

        Assert.True(cluster.RunUntil(() => Find(cluster, "t") is not null));
        Assert.Single(Find(cluster, "t")!.Replicas);
        Assert.Equal("1", Describe(client, ConfigResource.Topic("t"), Minimum));
    }

    private static PartitionImage? Find(SteppedCluster cluster, string topic) =>
        cluster.Members[0].Metadata!.Image.Topics.Partition(topic, 0);

    private static string? Describe(SteppedClient client, ConfigResource resource, string name)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name, ConfigurationKeys = [name] }],
        };
        client.Settle();
        return client.Call<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, request).Results[0].Configs[0].Value;
    }
}
