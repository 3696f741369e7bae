using Sluice.Coordination.Groups;
using Sluice.Coordination.Offsets;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Coordination;

/// <summary>Where groups start in the partitions that are added to a topic of two partitions.</summary>
public sealed class AddedPartitionTests
{
    private readonly GroupFixture _shard = new();

    public AddedPartitionTests()
    {
        _shard.Cluster.Settings = new GroupSettings { ReadsAddedPartitions = true };
        _shard.SetTopic("orders", 2);
    }

    [Fact]
    public void A_group_with_offsets_starts_at_zero_only_in_the_added_partitions()
    {
        _shard.Commit("g", "orders", 0, 5);
        Grow(4);
        _shard.Advance(0);

        Assert.Equal([5, -1, 0, 0], ListStored("g"));
    }

    [Fact]
    public void A_subscribed_group_needs_no_commit_before()
    {
        new TestConsumer(_shard, "g", "m").Join("orders");
        new TestConsumer(_shard, "other", "m").Join("bills");
        Grow(3);
        _shard.Advance(0);

        Assert.Equal([-1, -1, 0, -1], ListStored("g"));
        Assert.Equal([-1, -1, -1, -1], ListStored("other"));
    }

    [Fact]
    public void A_group_whose_subscription_cannot_be_read_gets_no_offsets()
    {
        _shard.FormGroup(1);
        Grow(3);
        _shard.Advance(0);

        Assert.Empty(_shard.Shard.Offsets.Groups);
    }

    [Fact]
    public void A_member_that_hears_of_the_partition_before_its_coordinator_starts_at_zero()
    {
        new TestConsumer(_shard, "g", "m").Join("orders");

        Assert.Equal(0, _shard.Fetch("g", "orders", 2));
        Assert.Equal(-1, _shard.Fetch("g", "orders", 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_start_counts_while_it_cannot_be_written(bool lacksMemory)
    {
        _shard.Commit("g", "orders", 0, 5);
        (_shard.IsMemoryUsedUp, _shard.WriteError) = (lacksMemory, lacksMemory ? ErrorCode.None : ErrorCode.CoordinatorNotAvailable);
        Grow(3);
        _shard.Advance(1_000);
        Assert.Equal([5, -1, -1, -1], ListStored("g"));
        Assert.Equal(0, _shard.Fetch("g", "orders", 2));

        (_shard.IsMemoryUsedUp, _shard.WriteError) = (false, ErrorCode.None);
        _shard.Advance(10_000);
        Assert.Equal([5, -1, 0, -1], ListStored("g"));
    }

    [Fact]
    public void The_next_coordinator_writes_the_start_if_the_previous_one_has_not()
    {
        _shard.Commit("g", "orders", 0, 5);
        Grow(3);
        _shard.Reload();
        _shard.Advance(0);

        Assert.Equal([5, -1, 0, -1], ListStored("g"));
    }

    [Fact]
    public void A_coordinator_that_has_not_seen_the_topic_grow_learns_it_from_the_offsets()
    {
        _shard.Commit("g", "orders", 0, 5);

        GrowUnseen(4);

        Assert.Equal([5, -1, 0, 0], ListStored("g"));
    }

    [Fact]
    public void A_coordinator_that_has_not_seen_the_topic_grow_learns_it_from_the_assignment()
    {
        new TestConsumer(_shard, "g", "m").Join("orders").Confirm();

        GrowUnseen(3);

        Assert.Equal([-1, -1, 0, -1], ListStored("g"));
    }

    [Fact]
    public void A_loaded_assignment_does_not_count_for_a_later_group_of_the_same_name()
    {
        TestConsumer member = new TestConsumer(_shard, "g", "m").Join("orders").Confirm();
        GrowUnseen(3);
        member.Leave();
        _shard.Advance(2 * _shard.Cluster.Settings.OffsetsRetentionMs);
        Assert.Empty(_shard.Shard.Groups);

        new TestConsumer(_shard, "g", "later").Join("orders");

        Assert.Equal(-1, _shard.Fetch("g", "orders", 2));
    }

    [Fact]
    public void A_loaded_group_that_leaves_without_a_commit_before_the_topic_grows_chooses_its_own_start()
    {
        TestConsumer member = new TestConsumer(_shard, "g", "m").Join("orders").Confirm();
        _shard.Reload();
        member.Leave();

        Grow(3);

        Assert.Equal(-1, _shard.Fetch("g", "orders", 2));
    }

    [Fact]
    public void A_commit_before_the_start_is_written_does_not_hide_the_partition_from_the_next_coordinator()
    {
        _shard.Commit("g", "orders", 0, 5);
        _shard.IsMemoryUsedUp = true;
        Grow(3);
        _shard.Commit("g", "orders", 0, 6);
        _shard.IsMemoryUsedUp = false;

        _shard.Reload();
        _shard.Advance(0);

        Assert.Equal([6, -1, 0, -1], ListStored("g"));
    }

    [Fact]
    public void A_later_group_chooses_its_own_start_also_with_the_next_coordinator()
    {
        Grow(3);
        _shard.Advance(1);
        _shard.Commit("g", "orders", 0, 5);
        Assert.Equal(-1, _shard.Fetch("g", "orders", 2));

        _shard.Reload();
        _shard.Advance(0);
        Assert.Equal(-1, _shard.Fetch("g", "orders", 2));
    }

    [Fact]
    public void The_start_replaces_neither_a_commit_nor_the_offset_of_an_open_transaction()
    {
        _shard.Commit("g", "orders", 0, 5);
        Grow(4);
        _shard.Commit("g", "orders", 2, 7);
        _shard.WriteInTransaction(producerId: 1, "g", "orders", 3, 9);
        _shard.Advance(0);
        _shard.Shard.OnTransactionEnded(1, isCommitted: true);

        Assert.Equal([5, -1, 7, 9], ListStored("g"));
    }

    [Fact]
    public void The_start_does_not_keep_an_idle_group_alive()
    {
        long retentionMs = _shard.Cluster.Settings.OffsetsRetentionMs;
        _shard.Commit("g", "orders", 0, 5);
        _shard.Advance(retentionMs / 2);
        Grow(3);
        _shard.Advance(retentionMs * 3 / 4);

        Assert.Empty(_shard.Shard.Groups);
    }

    [Fact]
    public void Many_starts_are_written_although_batches_must_be_small()
    {
        _shard.Cluster.Settings = _shard.Cluster.Settings with { MaxMessageBytes = 1_000 };
        _shard.MaxBytes = 1_000;
        _shard.Commit("g", "orders", 0, 5);
        Grow(500);
        _shard.Advance(0);

        Assert.Equal(499, ListStored("g", partitions: 500).Count(static offset => offset >= 0));
    }

    [Theory]
    [InlineData("stable", 0)]
    [InlineData("rebalancing", -1)]
    [InlineData("other protocol", -1)]
    [InlineData("negative partition", -1)]
    public void The_assignment_of_a_classic_group_counts_only_while_it_is_complete(string state, long start)
    {
        JoinGroupRequest join = ClassicCalls.JoinRequest("", protocols: "range");
        join.ProtocolType = state == "other protocol" ? "connect" : ConsumerProtocol.Type;
        join.Protocols[0].Metadata = Convert.FromHexString("0000" + "00000001" + "0006" + "6F7264657273" + "FFFFFFFF");
        var joined = _shard.Join(join, version: 3);
        _shard.Advance(5_000);
        string partition = state == "negative partition" ? "FFFFFFFF" : "00000000";
        byte[] assignment = Convert.FromHexString("0000" + "00000001" + "0006" + "6F7264657273" + "00000001" + partition + "FFFFFFFF");
        string member = joined.Response.MemberId;
        var sync = new SyncGroupRequest { GroupId = ClassicCalls.Group, GenerationId = 1, MemberId = member };
        sync.Assignments.Add(new() { MemberId = member, Assignment = assignment });
        if (state != "rebalancing") _shard.Sync(sync);
        Assert.Equal(state == "other protocol" ? -1 : 0, _shard.Fetch(ClassicCalls.Group, "orders", 2));

        _shard.Reload();
        Assert.Equal(start, _shard.Fetch(ClassicCalls.Group, "orders", 1));
        _shard.Advance(0);

        Assert.Equal([-1, start, -1, -1], ListStored(ClassicCalls.Group));
    }

    [Fact]
    public void A_start_has_no_leader_epoch_and_says_that_the_group_knows_its_partition()
    {
        new TestConsumer(_shard, "g", "m").Join("orders");
        _shard.Commit("g", "orders", 0, 5);
        _shard.Advance(7);
        Assert.Equal(-1, _shard.Fetch("g", ("orders", 2)).Topics[0].Partitions[0].CommittedLeaderEpoch);

        Grow(3);
        _shard.Advance(0);

        Assert.Equal(
            new CommittedOffset(2, 0, -1, "", _shard.NowMs, -1, _shard.IdOf("orders")) { KnownPartitions = 3 }, FindStored("g", 2));
    }

    [Fact]
    public void The_start_of_a_group_that_has_left_gets_the_time_of_its_last_commit()
    {
        _shard.Commit("g", "orders", 1, 5);
        _shard.Advance(7);
        _shard.Commit("g", "orders", 0, 5);
        _shard.Advance(7);

        Grow(3);
        _shard.Advance(0);

        Assert.Equal(_shard.NowMs - 7, FindStored("g", 2).CommitTimestampMs);
    }

    [Fact]
    public void What_a_group_knew_of_a_deleted_topic_does_not_count_for_its_successor()
    {
        var offsets = new TopicOffsets("orders");
        offsets.Set(new CommittedOffset(0, 5, -1, "", 0, -1, new Uuid(1, 1)) { KnownPartitions = 1 });
        offsets.Set(new CommittedOffset(1, 5, -1, "", 0, -1, new Uuid(2, 2)));

        Assert.Equal((1, null), (offsets.FindKnownPartitions(new Uuid(1, 1)), offsets.FindKnownPartitions(new Uuid(2, 2))));
    }

    [Fact]
    public void An_offset_from_Kafka_4_0_does_not_say_how_many_partitions_its_group_knew()
    {
        var offsets = new TopicOffsets("orders");
        offsets.Set(new CommittedOffset(0, 5, -1, "", 0, -1, TopicId: default));

        Assert.Null(offsets.FindKnownPartitions(topicId: default));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_group_that_subscribes_after_the_increase_chooses_its_own_start(bool isReloaded)
    {
        Grow(3);
        if (isReloaded) _shard.Reload();
        else _shard.Advance(0);

        new TestConsumer(_shard, "g", "m").Join("orders");

        Assert.Equal(-1, _shard.Fetch("g", "orders", 2));
    }

    [Fact]
    public void Without_the_setting_no_group_gets_a_start()
    {
        new TestConsumer(_shard, "g", "m").Join("orders").Confirm();
        _shard.Commit("h", "orders", 0, 5);
        _shard.Cluster.Settings = new GroupSettings();
        Assert.Equal(-1, _shard.Fetch("g", "orders", 2));

        GrowUnseen(3);

        Assert.Equal((-1, -1), (_shard.Fetch("g", "orders", 2), _shard.Fetch("h", "orders", 2)));
    }

    [Theory]
    [InlineData(1_911, 21, 3)]
    [InlineData(1_911, 22, 4)]
    [InlineData(1, 20, 20)]
    public void The_starts_share_as_few_batches_as_fit(int maxBytes, int added, int batches)
    {
        _shard.Cluster.Settings = _shard.Cluster.Settings with { MaxMessageBytes = maxBytes };
        _shard.Commit("group", "orders", 0, 5);
        int before = _shard.BatchCount;

        Grow(2 + added);
        _shard.Advance(0);

        Assert.Equal(batches, _shard.BatchCount - before);
    }

    [Fact]
    public void A_coordinator_that_is_told_which_topics_were_deleted_also_notices_added_partitions()
    {
        _shard.SetTopic("bills", 1);
        _shard.Commit("g", "orders", 0, 5);
        _shard.Commit("g", "bills", 0, 5);
        long changes = _shard.Shard.ClusterChange;
        _shard.Cluster.SetTopic("orders", 3);
        _shard.Cluster.DeleteTopic("bills");

        _shard.Run(static (shard, decision) => shard.OnClusterChanged(["bills"], decision));
        _shard.Advance(0);

        Assert.Equal([5, -1, 0, -1], ListStored("g"));
        Assert.True(_shard.Shard.Offsets.TryFind("g", out GroupOffsets? offsets));
        Assert.Equal((false, changes + 1), (offsets.TryFind("bills", 0, out _), _shard.Shard.ClusterChange));
    }

    private void Grow(int partitions) => _shard.SetTopic("orders", partitions);

    /// <summary>The topic grows while the groups have no coordinator. The next one doesn't know that.</summary>
    private void GrowUnseen(int partitions)
    {
        Uuid id = _shard.Cluster.FindTopic("orders")!.Id;
        _shard.Cluster.DeleteTopic("orders");
        _shard.Cluster.SetTopic("orders", partitions, id);
        _shard.Reload();
        _shard.Advance(0);
    }

    /// <summary>A request for all offsets of a group shows only those that are written.</summary>
    private long[] ListStored(string group, int partitions = 4)
    {
        Dictionary<int, long> stored = _shard.Fetch(new OffsetFetchRequestGroup { GroupId = group, Topics = null }).Topics
            .SelectMany(static topic => topic.Partitions).ToDictionary(static one => one.PartitionIndex, static one => one.CommittedOffset);
        return [.. Enumerable.Range(0, partitions).Select(partition => stored.GetValueOrDefault(partition, -1))];
    }

    private CommittedOffset FindStored(string group, int partition) =>
        _shard.Shard.Offsets.TryFind(group, out GroupOffsets? all) && all.TryFind("orders", partition, out var offset) ? offset : default;
}
