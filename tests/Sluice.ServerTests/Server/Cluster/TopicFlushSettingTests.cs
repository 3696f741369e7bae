using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A topic decides whether its acknowledgements wait for a flush, and otherwise its node does.</summary>
public sealed class TopicFlushSettingTests
{
    private const string OfTopic = "sluice.flush.before.ack";
    private const string OfNode = "sluice.log.flush.before.ack";

    [Theory]
    [InlineData(null, null, true)]
    [InlineData(null, "false", false)]
    [InlineData("false", null, false)]
    [InlineData("false", "true", true)]
    public void The_topic_overrides_the_node_and_both_describe_what_is_in_force(string? ofNode, string? ofTopic, bool flushes)
    {
        SteppedNode node = SteppedNode.Running(1, ofNode is null ? null : SteppedOptions.With((OfNode, ofNode)));
        SteppedClient client = node.Connect();
        client.CreateTopic("t", 1, ofTopic is null ? [] : [(OfTopic, ofTopic)]);
        Assert.Equal(ofNode ?? "true", Describe(client, resourceType: 4, "1", OfNode));
        Assert.Equal(flushes ? "true" : "false", Describe(client, resourceType: 2, "t", OfTopic));

        Produce(client, "a");
        node.Crash(CrashPolicies.LoseUnsynced);
        node.Start();

        Assert.Equal(flushes ? 1 : 0, node.Connect().ReadAll("t").Count);
    }

    [Fact]
    public void A_topic_that_has_opted_out_only_writes_its_segment()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic("t", 1, (OfTopic, "false"));
        var flushes = new NthOperationFault(DiskOperationKind.Flush, nth: 0, fault: default);
        node.Disk.Faults = flushes;

        Produce(client, "a");
        Produce(client, "b");
        node.RunUntilIdle();

        Assert.Equal(0, flushes.Seen);
        Assert.DoesNotContain(
            node.Disk.List($"{node.Settings.Disk.LogDirs[0]}/t-0"), static file => file.Name.Contains("journal", StringComparison.Ordinal));
    }

    [Fact]
    public void A_start_flushes_what_it_recovers_only_for_the_topics_that_promise_flushes()
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient client = node.Connect();
        client.CreateTopic("always");
        client.CreateTopic("counted", 1, (OfTopic, "false"), ("flush.messages", "5"));
        client.CreateTopic("never", 1, (OfTopic, "false"));
        node.Kill();

        node.Start();

        Assert.Equal(
            ["always", "counted"],
            node.Node!.View.Topics.Topics.Where(static one => one[0]!.Log!.Opening.FlushesRecovered).Select(static one => one.Name)
                .Order());
    }

    [Fact]
    public void An_internal_topic_refuses_the_setting()
    {
        SteppedClient client = SteppedNode.Running(1, SteppedOptions.With(SteppedTransactions.Settings())).Connect();
        client.FindCoordinator("g");
        var created = new CreateTopicsRequestTopic { Name = "__transaction_state", NumPartitions = 1, ReplicationFactor = 1 };
        created.Configs.Add(new() { Name = OfTopic, Value = "false" });

        Assert.Equal(ErrorCode.InvalidConfig, client.AlterTopic("__consumer_offsets", (OfTopic, "false")));
        var response = client.Call<CreateTopicsResponse>(ApiKey.CreateTopics, 7, new CreateTopicsRequest { Topics = [created] });
        Assert.Contains(OfNode, response.Topics[0].ErrorMessage, StringComparison.Ordinal);
    }

    [Fact]
    [TakesEffect(OfTopic)]
    public void Opting_in_flushes_the_earlier_records_of_all_replicas_and_hides_none()
    {
        (SteppedCluster cluster, SteppedClient client) = StartReplicated((OfTopic, "false"));
        Produce(client, "a");
        Assert.All(Replicas(cluster), static replica => Assert.Equal(0, replica.Log!.RecoveryPoint));
        HoldFlushes(cluster, true);

        Alter(cluster, client, flushes: null);
        Assert.Single(client.ReadAll("t"));
        Assert.Equal(ErrorCode.RequestTimedOut, (ErrorCode)client.Produce("t", 0, Batches.Of("b")).ErrorCode);
        Assert.Single(client.ReadAll("t"));

        HoldFlushes(cluster, false);
        Assert.True(cluster.RunUntil(() => Replicas(cluster).All(static one => one.Log is { RecoveryPoint: 2, HighWatermark: 2 })));
    }

    [Fact]
    public void Opting_in_needs_no_further_record_to_flush_the_earlier_ones()
    {
        (SteppedCluster cluster, SteppedClient client) = StartReplicated((OfTopic, "false"));
        Produce(client, "a");

        Alter(cluster, client, flushes: "true");

        Assert.True(cluster.RunUntil(() => Replicas(cluster).All(static replica => replica.Log!.RecoveryPoint == 1), maxMs: 1_000));
    }

    [Fact]
    public void After_opting_out_neither_the_leader_nor_a_follower_waits_for_its_disk()
    {
        (SteppedCluster cluster, SteppedClient client) = StartReplicated();
        Produce(client, "a");

        Alter(cluster, client, flushes: "false");
        HoldFlushes(cluster, true);
        Produce(client, "b");

        Assert.Equal(2, client.ReadAll("t").Count);
    }

    [Fact]
    public void Opting_out_shows_the_records_that_only_waited_for_a_flush()
    {
        SteppedCluster cluster = ClusterFixture.Run(size: 1);
        SteppedClient client = cluster.Members[0].Connect();
        client.CreateTopic("t");
        HoldFlushes(cluster, true);
        Assert.Equal(ErrorCode.RequestTimedOut, (ErrorCode)client.Produce("t", 0, Batches.Of("a")).ErrorCode);
        Assert.Empty(client.ReadAll("t"));

        Alter(cluster, client, flushes: "false");

        Assert.Single(client.ReadAll("t"));
    }

    private static (SteppedCluster Cluster, SteppedClient OfLeader) StartReplicated(params (string, string)[] configs)
    {
        SteppedCluster cluster = ClusterFixture.Run();
        cluster.Members[0].Connect().CreateTopic("t", 1, replicas: 3, configs);
        Assert.True(cluster.RunUntil(() => cluster.Members.All(static member => Replica(member) is not null)));
        return (cluster, cluster.Members.Single(static member => Replica(member)!.Leader is not null).Connect());
    }

    private static Partition? Replica(SteppedMember member) => member.Broker!.View.Topics.Find("t")?[0];

    private static IEnumerable<Partition> Replicas(SteppedCluster cluster) => cluster.Members.Select(static member => Replica(member)!);

    private static void HoldFlushes(SteppedCluster cluster, bool holds)
    {
        foreach (SteppedMember member in cluster.Members)
            member.Process!.Held = holds ? static lane => lane.StartsWith("flusher", StringComparison.Ordinal) : null;
    }

    private static void Alter(SteppedCluster cluster, SteppedClient client, string? flushes)
    {
        Assert.Equal(ErrorCode.None, client.AlterTopic("t", (OfTopic, flushes)));
        Assert.True(cluster.RunUntil(() => Replicas(cluster).All(replica => replica.FlushBeforeAck == (flushes != "false"))));
    }

    private static void Produce(SteppedClient client, string value) =>
        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("t", 0, Batches.Of(value)).ErrorCode);

    private static string? Describe(SteppedClient client, sbyte resourceType, string resource, string name)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = resourceType, ResourceName = resource, ConfigurationKeys = [name] }],
        };
        return client.Call<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, request).Results[0].Configs.Single().Value;
    }
}
