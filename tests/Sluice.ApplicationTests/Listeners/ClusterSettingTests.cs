using Sluice.Hosting.Listeners;
using Sluice.Protocol;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>What a listener concludes from the settings of its topics and its group, which <see cref="PlayedConfigs"/> has.</summary>
public sealed class ClusterSettingTests
{
    private const string Target = "sluice.schedule.target", Denied = nameof(ErrorCode.TopicAuthorizationFailed);

    private readonly PlayedConfigs _configs = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", "")]
    [InlineData("retention.ms=5 retention.bytes~-1 flush.ms~1", "")]
    [InlineData("retention.bytes~9 min.insync.replicas=2", " min.insync.replicas=2 retention.bytes=-1")]
    public void A_new_failure_topic_is_as_durable_as_its_source_and_has_none_of_its_limits(string source, string inherited) => Assert.Equal(
        $"cleanup.policy=delete{inherited} retention.ms=-1", Show(FailureTopicSettings.Derive(PlayedConfigs.Parse(source))));

    [Theory]
    [InlineData("retention.ms~604800000", "-1 31536000000 7776000000 2592000000 1209600000")]
    [InlineData("retention.ms=2592000000", "2592000000 -1 31536000000 7776000000")]
    [InlineData("", "-1 31536000000 7776000000 2592000000 1209600000 604800000")]
    public async Task A_policy_that_forbids_an_unlimited_retention_is_offered_those_above_that_of_the_source(string source, string offered)
    {
        Dictionary<string, ConfigValue> ofSource = PlayedConfigs.Parse(source);
        List<string?> retentions = [];

        await FailureTopicSettings.NegotiateAsync(new() { ["cleanup.policy"] = "delete", ["retention.ms"] = "-1" }, ofSource, configs =>
        {
            retentions.Add(configs.GetValueOrDefault("retention.ms"));
            return Task.FromResult(retentions.Count == 1);
        });

        Assert.Equal(offered.Split(' '), retentions.OfType<string>());
    }

    [Theory]
    [InlineData("retention.ms~7000 retention.bytes~9", null, "retention.ms retention.bytes")]
    [InlineData("retention.ms~-1 retention.bytes~9", null, "retention.bytes")]
    [InlineData("retention.ms=7000 retention.bytes=9", null, "")]
    [InlineData("retention.ms=7000", 0, "")]
    [InlineData("retention.ms=7000", 1, "")]
    [InlineData("retention.ms=7001 retention.bytes=7001", 1, "retention.ms")]
    [InlineData(Denied, null, "")]
    public async Task An_existing_failure_topic_loses_the_limits_that_nobody_has_chosen(string topic, int? delayMs, string lifted)
    {
        (_configs["failed"], _configs["orders"]) = (topic, "retention.ms~7000");
        if (lifted == "") _configs.Failing = ("AlterConfigAsync", ErrorCode.RequestTimedOut);

        Assert.Null(await StopExpiryAsync(delayMs is { } ms ? TimeSpan.FromMilliseconds(ms) : null));

        Assert.Equal(lifted.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => $"failed {name}=-1"), _configs.Changed);
    }

    [Theory]
    [InlineData("AlterConfigAsync", ErrorCode.PolicyViolation, "retention.ms=-1: PolicyViolation")]
    [InlineData("DescribeNamedConfigsAsync", ErrorCode.UnsupportedVersion, null)]
    public async Task A_limit_that_may_not_be_lifted_is_reported_and_a_failure_that_passes_is_thrown(
        string call, ErrorCode refusal, string? reported)
    {
        _configs["failed"] = "retention.ms~7000";
        _configs.Failing = (call, refusal);
        Assert.Equal(reported, await StopExpiryAsync(delay: null));

        _configs.Failing = (call, ErrorCode.RequestTimedOut);
        await Assert.ThrowsAsync<KafkaException>(() => StopExpiryAsync(delay: null));
    }

    [Theory]
    [InlineData("", 5, false, false, false)]
    [InlineData(nameof(ErrorCode.GroupAuthorizationFailed), 5, false, false, true)]
    [InlineData("share.delivery.count.limit~9 share.auto.offset.reset~latest", 9, false, false, false)]
    [InlineData("share.auto.offset.reset=LATEST", 5, false, false, true)]
    [InlineData("share.auto.offset.reset=earliest sluice.share.keep.failed.jobs~true", 5, false, true, false)]
    [InlineData("sluice.share.keep.failed.jobs~true errors.deadletterqueue.topic.name=", 5, false, false, false)]
    [InlineData("sluice.share.keep.failed.jobs=false errors.deadletterqueue.topic.name=dlq", 5, true, true, false)]
    public async Task The_settings_of_a_share_group_say_which_jobs_its_brokers_would_lose(
        string group, int limit, bool hasOwnLetters, bool keepsExhausted, bool mayStartAtEnd)
    {
        _configs["g"] = group;

        ShareGroupSettings settings = await ShareGroupSettings.ReadAsync(_configs.Admin, "g", Token);

        Assert.Equal(new ShareGroupSettings(limit, hasOwnLetters, keepsExhausted, mayStartAtEnd), settings);
    }

    [Fact]
    public async Task A_timeout_is_never_taken_for_a_setting_that_is_absent()
    {
        _configs["g"] = nameof(ErrorCode.RequestTimedOut);
        await Assert.ThrowsAsync<KafkaException>(() => ShareGroupSettings.ReadAsync(_configs.Admin, "g", Token));
        await Assert.ThrowsAsync<KafkaException>(() => TopicSetting.ReadAsync(_configs.Admin, ["g"], Target, Token));

        _configs.Failing = ("DescribeNamedConfigsAsync", ErrorCode.RequestTimedOut);
        await Assert.ThrowsAsync<KafkaException>(() => TopicSetting.ReadAsync(_configs.Admin, ["g"], Target, Token));
        Assert.Empty(await TopicSetting.ReadAsync(_configs.Admin, [], Target, Token));

        _configs.Failing = ("DescribeNamedConfigsAsync", ErrorCode.UnsupportedVersion);
        Assert.Equal([new("g", null)], await TopicSetting.ReadAsync(_configs.Admin, ["g"], Target, Token));
    }

    [Fact]
    public async Task A_pattern_leaves_out_schedule_topics_also_while_they_are_paused_or_only_declared()
    {
        string[] matches = ["plain", "hidden", "later", "paused", "declared", "missing"];
        foreach (string topic in matches[..^1]) _configs[topic] = $"{Target}~ sluice.schedule.delay.ms~0";
        (_configs["hidden"], _configs["later"], _configs["paused"]) = (Denied, $"{Target}=x", $"{Target}= sluice.schedule.delay.ms=0");
        var topics = new KnownScheduleTopics(_configs.Admin, static topic => topic == "declared" ? "x" : null);
        Assert.Equal(["plain", "hidden"], await topics.LeaveOutAsync(matches, Token));

        (_configs["plain"], _configs["later"], _configs["missing"]) = ($"{Target}=x", $"{Target}=", $"{Target}~");

        Assert.Equal(["hidden", "missing"], await topics.LeaveOutAsync(matches, Token));
    }

    [Fact]
    public async Task A_cluster_without_scheduled_delivery_is_asked_once_about_each_topic()
    {
        (_configs["a"], _configs["b"]) = ("", Denied);
        var topics = new KnownScheduleTopics(_configs.Admin, null);

        for (int look = 0; look < 2; look++)
        {
            await topics.RefuseAsync(["a"], Token);
            Assert.Equal(["a", "b"], await topics.LeaveOutAsync(["a", "b"], Token));
        }

        Assert.Equal(["a", "b"], _configs.Asked);
    }

    [Fact]
    public async Task A_named_schedule_topic_is_refused_also_after_it_has_lost_its_target()
    {
        var topics = new KnownScheduleTopics(_configs.Admin, null);
        foreach (string target in (string[])["x", ""])
        {
            _configs["later"] = $"{Target}={target}";

            var refusal = await Assert.ThrowsAsync<KafkaException>(() => topics.RefuseAsync(["missing", "later"], Token));

            Assert.Equal("SLU5113", refusal.Error.Id);
            Assert.Matches("^later is a schedule topic, .* its target x instead", refusal.Error.Reason);
        }
    }

    private static string Show(Dictionary<string, string> configs) =>
        string.Join(' ', configs.Select(static one => $"{one.Key}={one.Value}").Order(StringComparer.Ordinal));

    /// <summary>Returns the settings that were refused with the reason, or null.</summary>
    private async Task<string?> StopExpiryAsync(TimeSpan? delay)
    {
        string? refused = null;
        await FailureTopicSettings.StopExpiryAsync(
            _configs.Admin, "failed", "orders", delay, (settings, reason) => refused = $"{settings}: {reason.Trim(' ', ':')}", Token);
        return refused;
    }
}
