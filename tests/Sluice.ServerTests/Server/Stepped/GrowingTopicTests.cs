using System.Collections.Immutable;
using Sluice.Coordination.Shards;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Replicas;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>A partition is added to a topic that groups read. The settings only fit the offsets topic to a single node.</summary>
public sealed class GrowingTopicTests
{
    private static readonly (string, string)[] OneNode = [("offsets.topic.replication.factor", "1"), ("offsets.topic.num.partitions", "1")];

    [Fact]
    public void A_group_that_reads_the_topic_starts_at_zero_also_after_a_restart_and_a_later_group_does_not()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(OneNode));
        SteppedClient client = Prepare(node);

        AddPartition(client);
        client.Produce("t", 1, Batches.Of("first"));
        node.RunFor(1_000);
        Assert.Equal(ErrorCode.None, client.CommitOffset("later", "t", 0, 0));
        node.Kill();
        node.Start();
        client = node.Connect();
        node.RunFor(1_000);

        Assert.Equal((ErrorCode.None, 0), client.FetchOffset("g", "t", 1));
        Assert.Equal((ErrorCode.None, -1), client.FetchOffset("later", "t", 1));
    }

    [Fact]
    public void A_classic_member_that_has_committed_nothing_starts_at_zero()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(OneNode));
        SteppedClient client = Prepare(node);
        var subscription = new WireWriter();
        subscription.WriteInt16(0);
        new ConsumerProtocolSubscription { Topics = ["t"] }.Write(subscription, 0);
        var join = new JoinGroupRequest
        {
            GroupId = "running", ProtocolType = "consumer", SessionTimeoutMs = 30_000, RebalanceTimeoutMs = 30_000,
            Protocols = [new() { Name = "range", Metadata = subscription.Written.ToArray() }],
        };
        Assert.Equal(0, client.Call<JoinGroupResponse>(ApiKey.JoinGroup, 3, join).ErrorCode);

        AddPartition(client);

        Assert.Equal((ErrorCode.None, 0), client.FetchOffset("running", "t", 1));
        Assert.Equal((ErrorCode.None, -1), client.FetchOffset("running", "t", 0));
    }

    [Fact]
    public void A_group_starts_at_zero_in_a_partition_that_was_added_while_its_coordinator_was_down()
    {
        SteppedCluster cluster = ClusterFixture.Run(settings: OneNode);
        SteppedClient admin = cluster.Members[0].Connect();
        admin.CreateTopic("t");
        admin.FindCoordinator("g");
        cluster.Scheduler.RunFor(3_000);
        SteppedMember coordinator = cluster.Members[admin.Metadata("__consumer_offsets").Partitions[0].LeaderId - 1];
        Assert.Equal(ErrorCode.None, coordinator.Connect().CommitOffset("g", "t", 0, 0));

        coordinator.Kill();
        cluster.Scheduler.RunFor(30_000);
        AddPartition(cluster.Members.First(member => member != coordinator).Connect());
        coordinator.Start();
        cluster.Scheduler.RunFor(30_000);

        Assert.Equal((ErrorCode.None, 0), coordinator.Connect().FetchOffset("g", "t", 1));
    }

    [Fact]
    public void A_setting_leaves_the_start_to_the_consumers()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With([.. OneNode, ("sluice.group.read.added.partitions", "false")]));
        SteppedClient client = Prepare(node);

        AddPartition(client);

        Assert.Equal((ErrorCode.None, -1), client.FetchOffset("g", "t", 1));
    }

    [Fact]
    public void Only_the_newest_ten_thousand_increases_are_remembered_and_no_other_change()
    {
        var topic = new Uuid(9, 9);
        ImmutableList<PartitionIncrease> known = [.. Enumerable.Range(0, 10_000).Select(static i => new PartitionIncrease(default, 1, i))];
        MetadataImage image = MetadataImage.Empty;
        IMessage[][] changes =
        [
            [new TopicRecord { Name = "t", TopicId = topic }, Partition(0)], [Partition(1), Partition(2)],
            [new PartitionChangeRecord { TopicId = topic, PartitionId = 0, Leader = -1 }],
        ];

        foreach (IMessage[] records in changes)
        {
            var delta = new MetadataDelta(image);
            Array.ForEach(records, record => delta.Replay(record));
            image = delta.Build(new Provenance(77, 0, 0));
            known = RecentIncreases.Follow(known, delta.Before, image, delta.Topics);
        }

        Assert.Equal((10_000, 1, new PartitionIncrease(topic, From: 1, Version: 77)), (known.Count, known[0].Version, known[^1]));

        PartitionRecord Partition(int index) => new() { TopicId = topic, PartitionId = index, Replicas = [1], Isr = [1], Leader = 1 };
    }

    private static SteppedClient Prepare(SteppedNode node)
    {
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        client.FindCoordinator("g");
        Assert.Equal(ErrorCode.None, client.CommitOffset("g", "t", 0, 0));
        return client;
    }

    private static void AddPartition(SteppedClient client)
    {
        var request = new CreatePartitionsRequest { Topics = [new() { Name = "t", Count = 2, Assignments = null }], TimeoutMs = 1000 };
        Assert.Equal(0, client.Call<CreatePartitionsResponse>(ApiKey.CreatePartitions, 3, request).Results[0].ErrorCode);
        client.Settle();
    }
}
