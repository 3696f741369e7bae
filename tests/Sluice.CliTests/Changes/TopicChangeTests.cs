using Sluice.Operations.Changes;
using Sluice.Operations.DeadLetters;
using Sluice.Operations.Reporting;
using Sluice.Operations.Resetting;
using Xunit;

namespace Sluice.CliTests.Changes;

/// <summary>The changes of topics and groups that the commands and the console share, if the cluster moves on after their plan.</summary>
public sealed class TopicChangeTests : ChangeRig
{
    private static readonly TopicPartition First = new("t", 0), Second = new("t", 1);

    [Fact]
    public async Task Records_are_deleted_only_in_the_topic_that_was_seen_and_only_if_each_partition_can_be_cut()
    {
        await WriteAsync(new ProducerRecord<string?, string?>("t", null, "a") { Partition = 0 });
        TopicDescription topic = await DescribeAsync();
        TopicDescription led = topic with { Partitions = [topic.Partitions[0], topic.Partitions[1] with { Leader = null }] };

        Assert.Equal(ExitCode.Unreachable, (await RefuseAsync("partition 1 has no leader", () => PlanAsync(led, 1, 0))).Code);
        await RefuseAsync("partition 1 ends at 0, before 1", () => PlanAsync(topic, 1, 1));
        await RefuseAsync("all schemas", () => PlanAsync(topic with { Name = "_schemas" }, 0));
        await RefuseAsync("its own state", () => PlanAsync(topic with { IsInternal = true }, 0));
        Assert.Equal([new(First)], (await ApplyAsync(await PlanAsync(led, 1))).Results.Select(Plain));

        RecordDeletion late = await PlanAsync(topic, 0);
        await ReplaceAsync();
        await RefuseAsync("Another topic has got the name", late.ApplyAsync);
        Assert.Empty(Warnings);

        async Task<RecordDeletion> PlanAsync(TopicDescription seen, params long[] cuts)
        {
            RecordDeletion deletion = await RecordDeletion.BeginAsync(Context, seen);
            await deletion.PlanAsync(cuts.Index().ToDictionary());
            return deletion;
        }
    }

    [Fact]
    public async Task A_topic_that_has_got_the_name_of_a_chosen_one_is_not_deleted()
    {
        foreach (string name in (string[])["early", "late", "unseen"]) await Kafka.Admin.CreateTopicAsync(name, 1);
        Dictionary<string, string> seen =
            new() { ["t"] = $"{(await DescribeAsync()).Id}", ["early"] = $"{(await ReplaceAsync("early")).Id}" };
        TopicDeletion deletion = await TopicDeletion.PlanAsync(Context, ["gone", "early", "t", "late", "unseen"], seen);
        await ReplaceAsync("late");

        await ApplyAsync(deletion);

        Assert.Equal(
            "gone UnknownTopicOrPartition, early InconsistentTopicId, t , unseen , late InconsistentTopicId",
            string.Join(", ", deletion.Results.Select(static one => $"{one.Item} {one.Error?.Code}")));
        Assert.Equal(["early", "late"], (await Kafka.Admin.DescribeAllTopicsAsync()).Select(static one => one.Name).Order());
    }

    [Fact]
    public async Task A_new_topic_is_told_of_a_deleted_namesake_with_records_until_that_is_purged()
    {
        await Kafka.Admin.CreateTopicAsync("empty", 1);
        await WriteAsync(new ProducerRecord<string?, string?>("t", null, "a"));
        TopicDescription old = await DescribeAsync();
        await ApplyAsync(await TopicDeletion.PlanAsync(Context, [old, await DescribeAsync("empty")]));
        while (!(await Kafka.Admin.ListDeletedTopicsAsync()).Topics.Any(static one => one.SizeBytes > 0))
            await Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        var creation = new TopicCreation(Context, ["t", "t"], partitions: null, replicas: null, []);

        await creation.ValidateAsync();
        await creation.WarnOfNamesakesAsync();
        await (await ApplyAsync(new TopicCreation(Context, ["empty"], 3, 1, []))).WarnOfNamesakesAsync();
        await ApplyAsync(new TopicPurging(Context, [old.Id]));
        await (await ApplyAsync(creation)).WarnOfNamesakesAsync();

        Assert.Matches("(?s)^An earlier topic of this name has records.*'sluice topic restore t'", Assert.Single(Warnings));
        Assert.Equal(1, Assert.Single(creation.Results).EnsureSuccess().Partitions);
        Assert.Equal(3, (await DescribeAsync("empty")).Partitions.Count);
    }

    [Fact]
    public async Task No_topic_grows_unless_all_can_and_only_compacted_ones_need_consent()
    {
        await Kafka.Admin.CreateTopicAsync("table", 1, configs: new Dictionary<string, string> { ["cleanup.policy"] = "compact,delete" });
        TopicDescription[] topics = [await DescribeAsync("table"), await DescribeAsync()];

        await Assert.ThrowsAsync<KafkaException>(() => TopicGrowth.PlanAsync(Context, topics, 2, []));
        TopicGrowth together = await TopicGrowth.PlanAsync(Context, topics, 3, [ConfigChange.Set("cleanup.policy", "compact")]);
        TopicGrowth alone = await TopicGrowth.PlanAsync(
            Context, topics, 3, [ConfigChange.Set("cleanup.policy", "delete"), ConfigChange.Set("message.format", "compact")]);

        Assert.Equal(["table", "t"], together.Compacted);
        Assert.Equal(["table"], alone.Compacted);
        Assert.All((await ApplyAsync(alone)).Results, static one => Assert.Null(one.Error));
        Assert.Equal([3, 3], (await Kafka.Admin.DescribeAllTopicsAsync()).Select(static one => one.Partitions.Count));
    }

    [Fact]
    public async Task A_plan_of_settings_changes_nothing_and_names_its_first_risk()
    {
        ConfigTarget target = ConfigTarget.Topic("t");
        ConfigChange[] changes = [ConfigChange.Set("retention.bytes", "5000000"), ConfigChange.Set("retention.ms", "3600000")];

        SettingChange change = await SettingChange.PlanAsync(Context, target, changes, await Kafka.Admin.DescribeConfigAsync(target));
        await SettleAsync();

        Assert.Equal("With this change of retention.bytes, records of the topic \"t\" may be deleted sooner.", change.Risk);
        Assert.Equal("-1", (await Kafka.Admin.DescribeConfigAsync(target))["retention.bytes"].Value);
        await ApplyAsync(change);
        Assert.Equal("5000000", (await Kafka.Admin.DescribeConfigAsync(target))["retention.bytes"].Value);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task A_reset_creates_its_group_but_moves_none_that_has_moved_since_the_plan(bool isShare)
    {
        var change = OffsetChange.Plan(Context, new GroupMoves("g", isShare, [new(Second, From: null, To: 0)]));

        Assert.Equal([new(Second)], (await ApplyAsync(change)).Results.Select(Plain));
        await RefuseAsync("has moved since the preview", change.ApplyAsync);
        Assert.Equal([new("g")], (await ApplyAsync(GroupDeletion.Plan(Context, ["g"]))).Results.Select(Plain));
    }

    [Fact]
    public async Task Only_the_transaction_that_was_seen_is_aborted_and_only_once()
    {
        await using var producer = Kafka.CreateProducer<string, string>(new() { TransactionalId = "id", TransactionTimeoutMs = 900_000 });
        await (await producer.BeginTransactionAsync()).ProduceAsync(new("t", "key", "value"));
        long start = (await Kafka.Admin.DescribeTransactionsAsync(["id"]))[0].EnsureSuccess().StartTime!.Value.ToUnixTimeMilliseconds();

        await RefuseAsync("has ended meanwhile", () => TransactionAbort.PlanAsync(Context, "id", start - 1));
        await ApplyAsync(await TransactionAbort.PlanAsync(Context, "id", start));
        await RefuseAsync("has ended meanwhile", () => TransactionAbort.PlanAsync(Context, "id", start));
    }

    [Fact]
    public async Task The_letters_of_a_share_group_are_counted_with_what_replays_have_noted()
    {
        await WriteAsync(Enumerable.Repeat(new ProducerRecord<string?, string?>("t", null, "a") { Partition = 0 }, 3));
        await Kafka.Admin.AlterConfigAsync(ConfigTarget.Group("g"), [ConfigChange.Set(GroupLetters.TopicSetting, "t")]);
        TopicDescription topic = await DescribeAsync();
        await ReplayProgress.SaveAsync(Context.Admin, topic, [new(First, 0, 1, 3, [])], "test", Stop.Token);

        GroupLetters letters = await GroupLetters.ReadAsync(Context.Admin, "g", SluiceProgram.Patience, Stop.Token);

        Assert.Equal(("t", null, 2), (letters.Topic, letters.Warning, (await letters.CountAsync(Context.Admin, Stop.Token)).Waiting));
        Assert.Equal(1, Assert.Single(await ReplayProgress.ReadAsync(Context.Admin, "t", [(0, 0, 3)], Stop.Token)).Next);
    }

    private static AdminResult<T> Plain<T>(AdminResult<T> result) => new(result.Item, result.Error);
}
