using Sluice.Metadata.Configs;
using Sluice.Mirroring.Rules;
using Sluice.Operations.Settings;
using Xunit;

namespace Sluice.CliTests.Mirroring.Rules;

/// <summary>The table's decisions about settings. A star marks a default of the brokers.</summary>
public sealed class SettingsPlanTests
{
    private const string None = "9223372036854775807";
    private const string Lead = TopicSettings.MaxLead;
    private const string Age = TopicSettings.MaxAge;
    private const string Difference = TopicSettings.MaxDifference;
    private const string Kafka4 = $"*{Lead}=3600000 *{Age}={None}";
    private const string Deleting = "*cleanup.policy=delete *retention.ms=9 *retention.bytes=-1";
    private const string Compacted = "cleanup.policy=compact *retention.ms=9 *retention.bytes=-1";

    private static readonly TopicFacts Usual = new("t", 3, 3, CopiesSettings: true);

    [Theory]
    [InlineData("*delete.retention.ms=-1", "*delete.retention.ms=5", "delete.retention.ms=3153600000000", false)]
    [InlineData("delete.retention.ms=3153600000000", "*delete.retention.ms=-1", "", false)]
    [InlineData("*retention.bytes=-2", "*retention.bytes=5", "retention.bytes=-1", false)]
    [InlineData("*retention.ms=infinite", "*retention.ms=5", "retention.ms=-1", true)]
    [InlineData("cleanup.policy=none", "*cleanup.policy=delete", "cleanup.policy=", false)]
    [InlineData("*cleanup.policy=archive", "*cleanup.policy=delete", "cleanup.policy=", true)]
    [InlineData("cleanup.policy=delete,compact", "cleanup.policy=compact,delete", "", false)]
    [InlineData("*message.timestamp.type=Wall", "*message.timestamp.type=LogAppendTime", "message.timestamp.type=CreateTime", true)]
    [InlineData($"*{Difference}={None}", Kafka4, $"{Lead}={None}", false)]
    [InlineData($"*{Lead}={None} *{Age}={None} {Difference}=7", Kafka4, $"{Lead}=7 {Age}=7", false)]
    [InlineData($"{Lead}=7 {Age}=8", $"*{Difference}={None}", "", true)]
    [InlineData($"{Lead}=7 {Age}=8", $"{Difference}=5", $"{Difference}=8", false)]
    [InlineData($"{Lead}=7 {Age}=7", $"{Difference}=7", "", false)]
    [InlineData($"{Difference}=7", $"*{Difference}={None}", $"{Difference}=7", false)]
    [InlineData($"{Lead}={None} *{Age}={None}", $"*{Difference}={None}", "", false)]
    [InlineData("", Kafka4, $"{Lead}={None}", false)]
    [InlineData(Kafka4, Kafka4, "", false)]
    [InlineData("remote.storage.enable=true", "*remote.storage.enable=false", "", true)]
    [InlineData("*redpanda.storage.mode=cloud", "", "", true), InlineData("redpanda.storage.mode=local", "", "", false)]
    [InlineData("compression.type=none", "*compression.type=gzip", "compression.type=producer", false)]
    [InlineData("*confluent.tier.enable=true", "remote.storage.enable=true", "", false)]
    [InlineData("redpanda.remote.write=false *redpanda.remote.delete=true message.format.version=2.8", "", "", false)]
    [InlineData("redpanda.value.schema.id.validation=true", "", "", true)]
    [InlineData("new.setting=1", "", "", true), InlineData("new.setting=1", "*new.setting=0", "new.setting=1", false)]
    [InlineData("sluice.schedule.target=a", "", "sluice.schedule.delay.ms=0", true)]
    [InlineData("sluice.schedule.delay.ms=7", "sluice.schedule.delay.ms=5", "sluice.schedule.delay.ms=7", false)]
    [InlineData("", "sluice.schedule.delay.ms=5", "sluice.schedule.delay.ms=0", false)]
    [InlineData("", "sluice.schedule.target=a sluice.schedule.delay.ms=0", "", false)]
    public void Values_are_copied_translated_or_skipped(string source, string target, string changes, bool warns)
    {
        var plan = new SettingsPlan(Parse(source), Parse(target), Usual);

        Assert.Equal((changes, warns, null), (Show(plan), plan.Differences.Count > 0, plan.Refusal));
    }

    [Theory]
    [InlineData(true, true, false, "cleanup.policy=compact"), InlineData(false, true, false, "cleanup.policy=compact")]
    [InlineData(true, false, false, "cleanup.policy=compact"), InlineData(false, false, false, null)]
    [InlineData(true, false, true, "retention.ms=-1 retention.bytes=-1"), InlineData(false, false, true, null)]
    public void A_compacted_topic_never_arrives_as_one_that_deletes_by_age(bool copies, bool isNew, bool hasOriginals, string? changes)
    {
        TopicFacts facts = Usual with { CopiesSettings = copies, IsNew = isNew, HasOriginals = hasOriginals };

        var plan = new SettingsPlan(Parse(Compacted), Parse(Deleting), facts);

        Assert.Equal(changes, plan.Refusal is null ? Show(plan) : null);
    }

    [Theory]
    [InlineData("retention.ms=9", "*retention.ms=5", true), InlineData("retention.ms=5", "*retention.ms=9", false)]
    [InlineData(Compacted, Deleting, true), InlineData("cleanup.policy=delete", "cleanup.policy=compact", true)]
    [InlineData("*min.compaction.lag.ms=9", "*min.compaction.lag.ms=0", false)]
    [InlineData("*cleanup.policy=compact *min.compaction.lag.ms=9", "*cleanup.policy=compact *min.compaction.lag.ms=0", true)]
    [InlineData("*message.timestamp.type=CreateTime", "*message.timestamp.type=LogAppendTime", true)]
    public void A_rejected_setting_stops_the_topic_only_if_the_target_would_lose_records(string source, string target, bool isRefused)
    {
        var plan = new SettingsPlan(Parse(source), Parse(target), Usual);

        plan.Settle(new([], [.. plan.Changes.Select(static change => (change, "No."))]));

        Assert.Equal((isRefused, !isRefused), (plan.Refusal is not null, plan.Differences.Count > 0));
    }

    [Theory]
    [InlineData("app-counts-repartition", "-1", true), InlineData("app-counts-repartition", "9", false), InlineData("t", "-1", false)]
    public void A_repartition_topic_without_retention_is_reported(string topic, string retention, bool warns)
    {
        TopicSettings settings = Parse($"cleanup.policy=delete retention.ms={retention}");

        Assert.Equal(warns, new SettingsPlan(settings, settings, Usual with { Name = topic }).Differences.Count > 0);
    }

    [Theory]
    [InlineData("redpanda.storage.mode=tiered", true), InlineData("redpanda.cloud_topic.enabled=true", true)]
    [InlineData("*redpanda.storage.mode=unset *redpanda.remote.write=false", false)]
    public void Each_storage_mode_of_Redpanda_with_an_object_store_counts_as_tiered(string settings, bool isTiered) =>
        Assert.Equal(isTiered, Parse(settings).IsTiered);

    [Fact]
    public void A_schedule_topic_gets_its_delay_and_its_retention_even_if_no_settings_are_to_be_copied()
    {
        TopicSettings source = Parse("sluice.schedule.delay.ms=7 retention.ms=-1 segment.ms=5");

        var plan = new SettingsPlan(source, Parse("*retention.ms=9 *segment.ms=9"), Usual with { CopiesSettings = false });

        Assert.Equal("retention.ms=-1 sluice.schedule.delay.ms=7", Show(plan));
    }

    [Fact]
    public void A_schedule_topic_is_not_copied_to_a_cluster_that_knows_no_schedules()
    {
        var plan = new SettingsPlan(Parse("sluice.schedule.target=a"), Parse(""), Usual);

        plan.Settle(new([], [(Assert.Single(plan.Changes), "Unknown topic config name")]));

        Assert.Contains("can't deliver scheduled records", plan.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_target_that_hides_its_defaults_is_not_taken_to_have_the_old_message_format_of_the_source() =>
        Assert.False(Parse("*message.format.version=0.10.2-IV0").GuessDefaults().HasOldFormat);

    [Fact]
    public void Every_documented_topic_setting_has_a_row_of_its_own() => Assert.DoesNotContain(
        SettingNames.ListDocumented(SettingScope.Topic), static setting => MirrorTable.FindSetting(setting.Name).Names == "*");

    /// <summary>The source keeps records for 100 ms by their timestamps. A timestamp of -1 is none.</summary>
    [Theory]
    [InlineData("retention.ms=10", 10, false), InlineData("retention.ms=10", 11, true), InlineData("retention.ms=10", 100, true)]
    [InlineData("retention.ms=10", 101, false), InlineData("retention.ms=100", 100, false)]
    [InlineData("retention.ms=10 sluice.retention.from.arrival=true", 50, false)]
    [InlineData("retention.ms=10 message.timestamp.type=LogAppendTime", 50, false)]
    public void A_record_expires_early_only_at_an_age_at_which_the_source_keeps_it(string target, long ageMs, bool stops)
    {
        EarlyExpiry? expiry = EarlyExpiry.Find(Parse("cleanup.policy=delete retention.ms=100"), Parse($"cleanup.policy=delete {target}"));

        expiry?.Check(7, largestTimestampMs: -1, nowMs: ageMs);
        Assert.All([0L, 5000L], time => Assert.Equal(stops, Record.Exception(() => expiry?.Check(7, time, time + ageMs)) is not null));
        Assert.Equal(target == "retention.ms=10", expiry is not null);
    }

    private static string Show(SettingsPlan plan) => string.Join(' ', plan.Changes.Select(static one => $"{one.Name}={one.Value}"));

    private static TopicSettings Parse(string text) => new(
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static one => one.Split('=')).ToDictionary(
            static pair => pair[0].TrimStart('*'),
            static pair => new ConfigValue(pair[1], pair[0][0] == '*' ? ConfigOrigin.Default : ConfigOrigin.Topic)));
}
