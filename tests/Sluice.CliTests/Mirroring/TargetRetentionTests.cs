using Xunit;

namespace Sluice.CliTests.Mirroring;

public sealed class TargetRetentionTests : MirrorPair
{
    [Theory]
    [InlineData(1, "--append"), InlineData(2, "--keep-partitions")]
    public async Task A_target_with_records_of_its_own_gets_only_the_settings_that_keep_more(int partitions, string flags)
    {
        await Admin(New).CreateTopicAsync(Topic, partitions, cancellationToken: Token);
        await SetAsync(New, Topic, ConfigChange.Set("retention.ms", "-1"), ConfigChange.Set("retention.bytes", "5000000"));
        await SetAsync(Old, Topic, ConfigChange.Set("cleanup.policy", "compact"));
        await using var producer = New.CreateClient().CreateProducer<string, string>();
        await producer.ProduceAllAsync([new ProducerRecord<string, string>(Topic, "key", "x") { Partition = partitions - 1 }], Token);

        Assert.Contains("keeps retention.ms=-1", Mirror(Old, New, flags).Error, StringComparison.Ordinal);

        WaitFor(async () => await GetAsync(New, Topic, "retention.bytes") == "-1");
        Assert.Equal(("-1", "delete"), (await GetAsync(New, Topic, "retention.ms"), await GetAsync(New, Topic, "cleanup.policy")));
    }

    [Fact]
    public async Task An_empty_topic_with_more_partitions_gets_the_policy_of_the_source_and_needs_a_flag_for_its_keys()
    {
        await Admin(New).CreateTopicAsync(Topic, 2, cancellationToken: Token);
        await SetAsync(Old, Topic, ConfigChange.Set("cleanup.policy", "compact"));

        Assert.Contains("--keep-partitions", Mirror(Old, New, exitCode: 6).Error, StringComparison.Ordinal);
        Mirror(Old, New, "--keep-partitions");

        WaitFor(async () => await GetAsync(New, Topic, "cleanup.policy") == "compact");
    }

    [Fact]
    public async Task The_way_back_does_not_shorten_the_retention_of_the_originals()
    {
        await SetAsync(Old, Topic, ConfigChange.Set("retention.ms", "9000000000"));
        await WriteAsync(Old, "a");
        Mirror(Old, New, "--no-configs");

        Mirror(New, Old);

        Assert.Equal("9000000000", await GetAsync(Old, Topic, "retention.ms"));
    }

    [Theory]
    [InlineData(false, 0), InlineData(true, 6)]
    public async Task A_compacted_topic_grows_on_the_target_only_if_all_keys_there_are_copies(bool hasOwnKeys, int exitCode)
    {
        await Admin(New).CreateTopicAsync(Topic, 1, cancellationToken: Token);
        await SetAsync(Old, Topic, ConfigChange.Set("cleanup.policy", "compact"));
        if (hasOwnKeys) await WriteAsync(New, "x");
        await WriteAsync(Old, "a");
        Mirror(Old, New, "--append");
        await Admin(Old).CreatePartitionsAsync(Topic, 2, cancellationToken: Token);
        await Old.WaitForBrokersAsync(Token);

        Mirror(Old, New, "--append", exitCode);

        await New.WaitForBrokersAsync(Token);
        Assert.Equal(hasOwnKeys ? 1 : 2, (await Admin(New).DescribeTopicAsync(Topic, Token)).Partitions.Count);
    }
}
