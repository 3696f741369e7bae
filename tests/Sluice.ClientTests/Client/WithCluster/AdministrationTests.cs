using Sluice.Protocol;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

public sealed class AdministrationTests : ClusterTest
{
    private IAdminClient Admin => Kafka.Admin;

    [Fact]
    public async Task Dead_letters_stay_in_a_new_topic_and_in_one_that_has_no_retention_of_its_own()
    {
        foreach (string topic in (string[])["dlq.new", "dlq.old"])
        {
            if (topic == "dlq.old") await Admin.CreateTopicAsync(topic, 1, cancellationToken: Token);
            await Admin.EnableDeadLettersAsync("g", topic, cancellationToken: Token);
            await WaitUntilAsync(
                async () => (await Admin.DescribeConfigAsync(ConfigTarget.Topic(topic), Token))["retention.ms"].Value == "-1");
        }
    }

    [Fact]
    public async Task A_setting_of_a_topic_can_be_changed_and_reset()
    {
        var target = ConfigTarget.Topic(Topic);
        await Admin.AlterConfigAsync(target, [ConfigChange.Append("cleanup.policy", "compact")], cancellationToken: Token);
        await WaitForAsync("delete,compact");
        await Admin.AlterConfigAsync(target, [ConfigChange.Reset("cleanup.policy")], cancellationToken: Token);
        await WaitForAsync("delete");
        Assert.Contains(target, await Admin.ListConfigTargetsAsync(ConfigTargetType.Topic, Token));

        // The broker learns of a change a moment after the controller has confirmed it.
        Task WaitForAsync(string policy) =>
            WaitUntilAsync(async () => (await Admin.DescribeConfigAsync(target, Token))["cleanup.policy"].Value == policy);
    }

    [Fact]
    public async Task A_wrong_setting_is_refused_with_the_reason_of_the_broker()
    {
        KafkaException thrown = await Assert.ThrowsAnyAsync<KafkaException>(
            () => Admin.AlterConfigAsync(ConfigTarget.Topic(Topic), [ConfigChange.Set("retention.ms", "soon")], cancellationToken: Token));
        Assert.Equal(ErrorCode.InvalidConfig, thrown.Error.Code);
        Assert.Contains("retention.ms", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deleted_records_are_gone()
    {
        await WriteAsync("a", "b", "c");
        PartitionOffset start = (await Admin.DeleteRecordsAsync([new TopicPartitionOffset(Topic, 0, 2)], Token))[0].EnsureSuccess();
        Assert.Equal(2, start.Offset.Value);
        Assert.Equal(["c"], await ReadAllAsync());
    }

    [Fact]
    public async Task The_producers_of_a_partition_are_described()
    {
        await WriteAsync("a", "b");
        Assert.Equal(1, Assert.Single((await Admin.DescribeProducersAsync([Partition], Token))[0].EnsureSuccess()).LastSequence);
    }

    [Fact]
    public async Task The_offsets_of_a_group_can_be_set_reset_and_deleted()
    {
        await WriteAsync("a", "b", "c");
        (await Admin.AlterGroupOffsetsAsync("g", [new TopicPartitionOffset(Topic, 0, 1)], Token))[0].EnsureSuccess();
        OffsetResetPlan plan = await Admin.PlanOffsetResetAsync("g", [Topic], StartFrom.End, Token);
        Assert.Equal([(Partition, (Offset)1, (Offset)3)], plan.Changes);
        await plan.ApplyAsync(Token);
        Assert.Equal(3, Assert.Single(await Admin.ListGroupOffsetsAsync("g", null, Token)).Offset.Value);
        (await Admin.DeleteGroupOffsetsAsync("g", [Partition], Token))[0].EnsureSuccess();
        Assert.Empty(await Admin.ListGroupOffsetsAsync("g", null, Token));
    }

    [Fact]
    public async Task The_quorum_and_the_features_are_described()
    {
        MetadataQuorum quorum = await Admin.DescribeMetadataQuorumAsync(Token);
        Assert.Equal((1, 1), (quorum.LeaderId, quorum.Voters.Count));
        FeatureLevels levels = (await Admin.DescribeFeaturesAsync(Token)).Features["metadata.version"];
        Assert.InRange(levels.Current, levels.Lowest, levels.Highest);
        Assert.Empty(await Admin.ListPartitionReassignmentsAsync(null, Token));
    }

    [Fact]
    public async Task A_feature_is_lowered_only_if_that_is_asked_for()
    {
        var levels = new Dictionary<string, short> { ["group.version"] = 0 };
        await Assert.ThrowsAnyAsync<KafkaException>(() => Admin.UpdateFeaturesAsync(levels, cancellationToken: Token));
        await Admin.UpdateFeaturesAsync(levels, FeatureChange.SafeDowngrade, cancellationToken: Token);
        await WaitUntilAsync(async () => (await Admin.DescribeFeaturesAsync(Token)).Features["group.version"].Current == 0);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_static_member_that_does_not_come_back_can_be_removed(GroupProtocol protocol)
    {
        await WriteAsync("a");
        var config = new ConsumerConfig
        {
            GroupId = "g", GroupInstanceId = "first", GroupProtocol = protocol, AutoOffsetReset = AutoOffsetReset.Earliest,
        };
        await using (IConsumer<string, string> consumer = Kafka.CreateConsumer<string, string>(config))
        {
            consumer.Subscribe(Topic);
            await ReadOneAsync(consumer);
        }
        GroupMember member = Assert.Single((await Admin.DescribeGroupAsync("g", Token)).Members);

        (await Admin.RemoveGroupMembersAsync("g", [member], Token))[0].EnsureSuccess();

        Assert.Empty((await Admin.DescribeGroupAsync("g", Token)).Members);
        Assert.Equal("SLU4014", (await Admin.RemoveGroupMembersAsync("g", [member], Token))[0].Error?.Id);
    }

    private static async Task WaitUntilAsync(Func<Task<bool>> condition)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (!await condition()) Assert.True(TimeProvider.System.GetElapsedTime(start) < Patience, "The change never arrived.");
    }
}
