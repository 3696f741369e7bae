using Sluice.Mirroring;
using Sluice.Protocol;
using Sluice.Protocol.Records;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Mirroring;

public sealed class MirrorTests : MirrorPair
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Offsets_are_kept_around_deleted_and_aborted_records_and_survive_a_crash_of_the_target()
    {
        await WriteAsync(Old, "abc");
        await WriteAsync(Old, "x", commits: false);
        await WriteAsync(Old, "d", commits: true);
        await Admin(Old).DeleteRecordsAsync([new(Topic, 0, 1)], Token);
        await CommitAsync(Old, "billing", 5);

        Mirror(Old, New);

        await New.Brokers[0].KillAsync();
        await New.Brokers[0].StartAsync(Token);
        Assert.Equal("b1 c2 d5", await ReadAsync(New));
        Assert.Equal(5, await FindPositionAsync(New, "billing"));
        Mirror(Old, New);
        Assert.Equal((1, 7), (await FindAsync(New, OffsetSpec.Earliest), await FindAsync(New, OffsetSpec.Latest)));
    }

    [Fact]
    public async Task A_position_in_an_added_partition_replaces_the_start_that_the_target_has_given_the_group()
    {
        await WriteAsync(Old, "abc");
        await CommitAsync(Old, "billing", 2);
        Mirror(Old, New);
        await Admin(Old).CreatePartitionsAsync(Topic, 2, cancellationToken: Token);
        await using (KafkaClient kafka = Old.CreateClient())
            await kafka.CreateProducer<string, string>().ProduceAsync(new(Topic, null, "d") { Partition = 1 }, Token);
        await Admin(Old).AlterGroupOffsetsAsync("billing", [new(Topic, 1, 1)], Token);

        Mirror(Old, New);

        Assert.Equal(1, Assert.Single(await Admin(New).ListGroupOffsetsAsync("billing", [new(Topic, 1)], Token)).Offset.Value);
    }

    [Theory]
    [InlineData("--topics ord*", 6), InlineData("--groups a,b", 6)]
    [InlineData("--exclude-topics orders,b", 2), InlineData("--exclude-topics x{1,2}", 0)]
    public void A_pattern_that_matches_nothing_is_reported(string flags, int exitCode) =>
        Assert.Contains(NameFilter.Example, Mirror(Old, New, flags, exitCode).Error, StringComparison.Ordinal);

    [Theory]
    [InlineData("", false), InlineData("--topics .*", false), InlineData("--topics orders|__amazon_msk_canary", true)]
    [Trait("Category", "Slow")]
    public async Task A_topic_of_a_provider_is_copied_only_if_it_is_spelled_out(string flags, bool isCopied)
    {
        await Admin(Old).CreateTopicAsync("__amazon_msk_canary", 1, cancellationToken: Token);

        ProgramResult result = Mirror(Old, New, flags);

        Assert.Equal(isCopied, (await Admin(New).ListTopicsAsync(false, Token)).Contains("__amazon_msk_canary"));
        Assert.Equal(!isCopied, result.Error.Contains("belongs to Amazon MSK", StringComparison.Ordinal));
    }

    [Fact]
    public void A_source_that_shows_no_topics_is_reported() =>
        Assert.Contains("The source has no topics", Mirror(New, Old).Error, StringComparison.Ordinal);

    [Fact]
    public void The_address_of_a_context_wins_over_that_of_a_file()
    {
        using var home = new TemporaryDirectory();
        File.WriteAllText(home["login"], $"bootstrap.servers={New.BootstrapServers}");

        Assert.Equal(0, Run($"context create old -b {Old.BootstrapServers}"));
        Assert.Equal(0, Run($"mirror --from old --from-config {home["login"]} --to {New.BootstrapServers} --until-caught-up"));

        int Run(string line) =>
            new RunningCommand(line.Split(' '), null, new Dictionary<string, string> { ["XDG_CONFIG_HOME"] = home.Path }).Wait().ExitCode;
    }

    [Fact]
    public async Task A_log_may_start_behind_more_offsets_than_a_segment_has()
    {
        var side = new MirrorSide(Old.CreateClient(), "source", TimeProvider.System);
        await side.RefreshAsync();
        byte[] gaps = [.. CopiedBatches.CreateGap(0, 2_000_000_000), .. CopiedBatches.CreateGap(2_000_000_000, 2_000_000_000)];
        await side.ProduceAsync([(new(Topic, 0), gaps)], CopiedBatches.Acks);
        await WriteAsync(Old, "a");
        await Admin(Old).DeleteRecordsAsync([new(Topic, 0, 4_000_000_000)], Token);

        Mirror(Old, New);

        Assert.Equal("a4000000000", await ReadAsync(New));
    }

    [Theory]
    [InlineData(false, "a0 b1 c3")]
    [InlineData(true, "a0 b1 c2")]
    [Trait("Category", "Slow")]
    public async Task Lost_responses_and_lost_notes_repeat_nothing(bool isApache, string expected)
    {
        if (isApache) PoseAsApache(New);
        await WriteAsync(Old, "ab", commits: true);
        New.Faults.On(ApiKey.Produce).ForTopic(Topic).DropConnection(DropPoint.AfterProcessing);
        Mirror(Old, New);
        await ForgetProgressAsync(New);
        await WriteAsync(Old, "c");

        Mirror(Old, New);

        Assert.Equal(expected, await ReadAsync(New));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public async Task The_late_request_of_another_mirror_repeats_nothing(bool isApache)
    {
        if (isApache) PoseAsApache(New);
        await WriteAsync(Old, "ab");
        FaultGate gate = New.Faults.On(ApiKey.Produce).ForTopic(Topic).Hold();
        var zombie = new RunningCommand($"{Command(Old, New)} --until-caught-up".Split(' '));
        await gate.Entered;
        await WriteAsync(Old, "c");
        Mirror(Old, New);

        gate.Release();

        Assert.Equal(0, zombie.Wait().ExitCode);
        Assert.Equal("a0 b1 c2", await ReadAsync(New));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_way_back_copies_only_what_is_new_and_translates_positions_exactly_and_can_be_turned_again()
    {
        await WriteAsync(Old, "ab", commits: true);
        foreach (string group in (string[])["moved", "stayed", "rewound"]) await CommitAsync(Old, group, 1);
        Mirror(Old, New);
        await ForgetProgressAsync(New);
        await WriteAsync(New, "x", commits: false);
        await WriteAsync(New, "cde", commits: true);
        await Task.WhenAll(CommitAsync(New, "moved", 7), CommitAsync(Old, "stayed", 2), CommitAsync(New, "rewound", 0));
        PoseAsApache(Old);

        Mirror(New, Old);

        Assert.Equal("a0 b1 c3 d4 e5", await ReadAsync(Old));
        Assert.Equal(5, await FindPositionAsync(Old, "moved"));
        Assert.Equal((2, 0), (await FindPositionAsync(Old, "stayed"), await FindPositionAsync(Old, "rewound")));
        await WriteAsync(Old, "fg");
        await CommitAsync(Old, "moved", 7);
        Mirror(Old, New);
        Assert.Equal(("a0 b1 c5 d6 e7 f9 g10", 10), (await ReadAsync(New), await FindPositionAsync(New, "moved")));
    }

    [Theory]
    [InlineData(true, "a record at offset 0 that the source lacks")]
    [InlineData(false, "has records already")]
    [Trait("Category", "Slow")]
    public async Task Records_of_others_stop_a_topic_until_the_user_lets_the_mirror_append(bool wasMirrored, string message)
    {
        if (wasMirrored) Mirror(Old, New);
        else await Admin(New).CreateTopicAsync(Topic, 1, cancellationToken: Token);
        await WriteAsync(New, "x");
        await WriteAsync(Old, "ab");
        await CommitAsync(Old, "billing", 1);

        Assert.Contains(message, Mirror(Old, New, exitCode: 6).Error, StringComparison.Ordinal);
        Assert.Equal("x0", await ReadAsync(New));

        Mirror(Old, New, "--append");
        Assert.Equal(("x0 a1 b2", 2), (await ReadAsync(New), await FindPositionAsync(New, "billing")));
    }

    [Fact]
    public async Task A_source_that_was_created_again_is_copied_only_after_the_old_copy_was_deleted()
    {
        await WriteAsync(Old, "a");
        Mirror(Old, New);
        await Admin(Old).DeleteTopicAsync(Topic, Token);
        await Admin(Old).CreateTopicAsync(Topic, 1, cancellationToken: Token);
        await WriteAsync(Old, "xy");

        Assert.Contains("created again", Mirror(Old, New, exitCode: 6).Error, StringComparison.Ordinal);

        await Admin(New).DeleteTopicAsync(Topic, Token);
        WaitFor(async () => !(await Admin(New).ListTopicsAsync(false, Token)).Contains(Topic));
        Mirror(Old, New);
        Assert.Equal("x0 y1", await ReadAsync(New));
    }

    [Fact]
    public async Task A_source_that_has_lost_its_end_is_noticed_although_it_has_grown_again()
    {
        await StopFlushingAsync(Old);
        await WriteAsync(Old, "a");
        Mirror(Old, New);
        await Old.Brokers[0].CutPowerAsync();
        await Old.Brokers[0].StartAsync(Token);
        await WriteAsync(Old, "xy");

        Assert.Contains("truncated", Mirror(Old, New, exitCode: 6).Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Records_that_were_deleted_before_their_copy_are_reported_and_the_rest_keeps_its_offsets()
    {
        Mirror(Old, New);
        await WriteAsync(Old, "abc");
        await Admin(Old).DeleteRecordsAsync([new(Topic, 0, 2)], Token);

        Assert.Contains("offsets 0 to 1", Mirror(Old, New, exitCode: 6).Error, StringComparison.Ordinal);
        Assert.Equal("c2", await ReadAsync(New));
    }

    [Fact]
    public async Task Only_groups_that_do_not_work_on_the_target_follow_the_source()
    {
        string[] groups = ["idle", "committing", "joined"];
        await WriteAsync(Old, "abc");
        foreach (string group in groups) await CommitAsync(Old, group, 1);
        Mirror(Old, New);
        await CommitAsync(New, "committing", 2);
        await using var member = New.CreateClient().CreateConsumer<string, string>(new() { GroupId = "joined", EnableAutoCommit = false });
        member.Subscribe(Topic);
        await using var records = member.ConsumeAsync(Token).GetAsyncEnumerator(Token);
        await records.MoveNextAsync();
        foreach (string group in groups) await CommitAsync(Old, group, 3);

        Mirror(Old, New);

        Assert.Equal("3 2 1", string.Join(' ', await Task.WhenAll(groups.Select(group => FindPositionAsync(New, group)))));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_running_mirror_follows_new_topics_partitions_settings_and_share_groups()
    {
        (IAdminClient source, IAdminClient target) = (Admin(Old), Admin(New));
        var mirror = new RunningCommand($"{Command(Old, New)} --exclude-topics priv.*".Split(' '));
        WaitFor(async () => (await target.ListTopicsAsync(false, Token)).Contains(Topic));

        await WriteAsync(Old, "ab");
        await source.CreateTopicsAsync([new("private"), new("later")], false, Token);
        await source.CreatePartitionsAsync(Topic, 2, cancellationToken: Token);
        await source.AlterConfigAsync(ConfigTarget.Topic(Topic), [ConfigChange.Set("segment.ms", "77777")], false, Token);
        await source.AlterShareGroupOffsetsAsync("workers", [new(Topic, 0, 1)], Token);

        WaitFor(async () => (await target.DescribeTopicAsync(Topic, Token)).Partitions.Count == 2);
        WaitFor(async () => (await target.DescribeConfigAsync(ConfigTarget.Topic(Topic), Token))["segment.ms"].Value == "77777");
        WaitFor(async () => await target.ListShareGroupOffsetsAsync("workers", Token) is [{ Start.Value: 1 }]);
        mirror.Stop();
        Assert.Equal(["later", Topic], (await target.ListTopicsAsync(false, Token)).Except([MirrorNotes.Topic]).Order());
    }
}
