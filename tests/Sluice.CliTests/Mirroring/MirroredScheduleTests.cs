using Sluice.Mirroring;
using Sluice.Operations.Reporting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;
using static Sluice.CliTests.ScheduledLetters;

namespace Sluice.CliTests.Mirroring;

/// <summary>The pending records of a schedule topic move with the mirror, and each is delivered once.</summary>
[Trait("Category", "Slow")]
public sealed class MirroredScheduleTests : MirrorPair
{
    private const int Steps = 12;

    private DateTimeOffset Now => Old.Time.GetUtcNow();

    [Fact]
    public async Task A_standby_delivers_nothing_until_it_gets_a_target_and_is_not_written_to_afterwards()
    {
        DateTimeOffset dueAt = Now.AddMinutes(10);
        await Old.CreateScheduleAsync();
        await Old.ScheduleAsync("ab", dueAt);
        await Old.CancelAsync("b");

        ProgramResult standby = Mirror(Old, New, "--no-configs");

        Assert.Contains($"unset --topic later {TargetSetting} -b {Old.BootstrapServers}", standby.Error, StringComparison.Ordinal);
        Assert.Equal(("", "-1"), (await New.ReadDeliveredAsync(dueAt), await GetAsync(New, Schedule, "retention.ms")));
        await New.SetTargetAsync(Topic);
        Assert.Equal("a", await New.ReadDeliveredAsync(dueAt));
        ProgramResult refused = Mirror(Old, New, "--topics later", ExitCode.PartlyDone);
        Assert.Contains("both clusters would deliver", refused.Error, StringComparison.Ordinal);
        Assert.Equal(Topic, await GetAsync(New, Schedule, TargetSetting));
    }

    [Fact]
    public async Task A_standby_drops_its_old_records_if_the_paused_source_has_trimmed_the_notes_of_their_delivery()
    {
        DateTimeOffset dueAt = Now.AddMinutes(10);
        await Old.CreateScheduleAsync();
        await Old.ScheduleAsync("z", dueAt);
        await Old.ScheduleAsync("abcdefgh", Now.AddMinutes(1));
        Mirror(Old, New);
        await Old.ReadDeliveredAsync(Now.AddMinutes(1));
        await Old.AdvanceUntilTrimmedAsync();
        await Old.SetTargetAsync(null);

        ProgramResult last = Mirror(Old, New);

        Assert.DoesNotContain("warning", last.Error, StringComparison.Ordinal);
        Assert.Contains($"{TargetSetting}=TOPIC -b {New.BootstrapServers}", last.Error, StringComparison.Ordinal);
        Assert.Equal(await Old.FindScheduleOffsetAsync(OffsetSpec.Earliest), await New.FindScheduleOffsetAsync(OffsetSpec.Earliest));
        await New.SetTargetAsync(Topic);
        Assert.Equal("abcdefghz", await New.ReadDeliveredAsync(dueAt));
    }

    [Fact]
    public async Task The_copy_of_a_topic_that_has_grown_and_then_become_a_schedule_topic_gets_the_new_partitions()
    {
        await Admin(Old).CreateTopicAsync(Schedule, 1, cancellationToken: Token);
        Mirror(Old, New);
        await Admin(Old).CreatePartitionsAsync(Schedule, 2, cancellationToken: Token);
        await Admin(Old).CreateTopicAsync("wide", 2, cancellationToken: Token);
        await Old.SetTargetAsync("wide");

        Mirror(Old, New);

        Assert.Equal(2, (await Admin(New).DescribeTopicAsync(Schedule, cancellationToken: Token)).Partitions.Count);
        Assert.Equal("0", await GetAsync(New, Schedule, "sluice.schedule.delay.ms"));
    }

    [Fact]
    public async Task A_copy_that_is_a_schedule_topic_already_and_lacks_partitions_is_stopped_with_advice()
    {
        await Admin(Old).CreateTopicAsync(Schedule, 2, cancellationToken: Token);
        await Admin(Old).CreateTopicAsync("wide", 2, cancellationToken: Token);
        await Old.SetTargetAsync("wide");
        await Admin(New).CreateTopicAsync(Schedule, 1, cancellationToken: Token);
        await Admin(New).AlterConfigAsync(ConfigTarget.Topic(Schedule), [ConfigChange.Set("sluice.schedule.delay.ms", "0")], false, Token);

        ProgramResult result = Mirror(Old, New, "", ExitCode.PartlyDone);

        Assert.Contains("2 on the source and 1 on the target", result.Error, StringComparison.Ordinal);
        Assert.Contains("Delete the topic on the target", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task A_schedule_topic_is_not_copied_to_other_offsets(bool isApache)
    {
        await Old.CreateScheduleAsync();
        await Old.ScheduleAsync("a", Now.AddHours(1));
        await Admin(New).CreateTopicAsync(Schedule, 1, cancellationToken: Token);
        if (isApache) PoseAsApache(New);
        else await New.Client.ProduceAsync(Schedule, "other", Token);

        ProgramResult result = Mirror(Old, New, "--append", ExitCode.PartlyDone);

        Assert.Contains("must keep their offsets", result.Error, StringComparison.Ordinal);
        Assert.Equal(isApache ? 0 : 1, await New.FindScheduleOffsetAsync(OffsetSpec.Latest));
    }

    [Theory]
    [InlineData(0), InlineData(1)]
    public async Task Each_record_is_delivered_once_through_trimming_interruptions_and_moves_in_both_directions(int seed)
    {
        var random = new Random(seed);
        (TestCluster source, TestCluster standby) = (Old, New);
        DateTimeOffset lastDueAt = Now.AddMinutes(20);
        (string expected, char next) = ("", 'A');
        await source.CreateScheduleAsync();
        Mirror(source, standby);
        for (int step = 0; step < Steps; step++)
        {
            // Of each three letters, the first is due at once, the second at the very end, and the third is cancelled.
            (char soon, char late, char cancelled) = (next++, next++, next++);
            await source.ScheduleAsync($"{soon}", source.Time.GetUtcNow());
            await source.ScheduleAsync($"{late}{cancelled}", lastDueAt);
            if (random.Next(3) == 0) await InterruptAsync(source, standby, random);
            await source.CancelAsync($"{cancelled}");
            expected += $"{soon}{late}";
            if (random.Next(3) == 0)
            {
                await source.WasteSpaceAsync();
                await source.AdvanceAsync(TimeSpan.FromSeconds(random.Next(60, 200)), Token);
            }
            if (step % 4 != 3) continue;
            await source.SetTargetAsync(null);
            Mirror(source, standby);
            await standby.SetTargetAsync(Topic);
            (source, standby) = (standby, source);
        }

        Assert.Equal(expected, await source.ReadDeliveredAsync(lastDueAt));
    }

    [Theory]
    [InlineData("topic copy later other", ExitCode.Failed, "would repeat deliveries")]
    [InlineData("topic copy later plain", ExitCode.Ok, "Don't make the copy a schedule topic.")]
    [InlineData("topic export later --raw", ExitCode.Ok, "Don't import the file into a schedule topic.")]
    [InlineData("topic trim later --before end --dry-run", ExitCode.Ok, "will never be delivered")]
    public async Task Other_tools_say_what_becomes_of_pending_records(string command, int exitCode, string text)
    {
        await Old.CreateScheduleAsync();
        await Old.ScheduleAsync("a", Now.AddHours(1));
        var settings = new Dictionary<string, string> { [TargetSetting] = Topic };
        await Admin(Old).CreateTopicAsync("other", 1, configs: settings, cancellationToken: Token);

        ProgramResult result = RunningCommand.Run($"{command} -b {Old.BootstrapServers}");

        Assert.True(result.ExitCode == exitCode && result.Error.Contains(text, StringComparison.Ordinal), result.ToString());
    }

    /// <summary>A write loses its connection. Then an earlier note is put back, as if the mirror had been killed.</summary>
    private static async Task InterruptAsync(TestCluster source, TestCluster standby, Random random)
    {
        Mirror(source, standby);
        var note = (await standby.Topic(MirrorNotes.Topic).ReadAsync<string>(Token))
            .Last(static one => one.Key!.EndsWith("/later/0", StringComparison.Ordinal));
        await source.CancelAsync("?");
        standby.Faults.On(ApiKey.Produce).ForTopic(Schedule).DropConnection(random.GetItems(Enum.GetValues<DropPoint>(), 1)[0]);
        Assert.DoesNotContain("originals", Mirror(source, standby).Error, StringComparison.Ordinal);
        standby.Faults.Clear();
        await WriteNoteAsync(standby, note.Key!, note.Value!);
    }
}
