using Sluice.Metadata.Configs;
using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Metadata.Configs;

public sealed class TopicOrGroupConfigTests
{
    [Fact]
    public void A_topic_inherits_the_settings_of_the_broker_in_milliseconds()
    {
        TopicOrGroupConfig topic = TopicOrGroupConfig.OfTopic("t", Layers(
            [], ("log.retention.hours", "2"), ("log.roll.hours", "3"), ("log.roll.ms", "7"), ("log.cleanup.policy", "compact")));
        Assert.Equal(7_200_000, topic.Long("retention.ms"));
        Assert.Equal(7, topic.Long("segment.ms"));
        Assert.Equal(["compact"], topic.List("cleanup.policy"));
        Assert.Equal(long.MaxValue, topic.Long("flush.ms"));
        Assert.Equal(1, topic.Long("min.insync.replicas"));
    }

    [Theory]
    [InlineData("retention.ms", " -1")]
    [InlineData("retention.ms", "\t-1\n")]
    public void Spaces_around_a_value_are_ignored(string name, string value)
    {
        BrokerConfigLayers layers = Layers(
            [("t", name, value), ("t", "cleanup.policy", " compact , delete "), ("t", "message.timestamp.type", " LogAppendTime")]);
        LogSettings log = new TopicLogSettings(layers).Of("t");
        Assert.Equal((-1, true, true, true), (log.RetentionMs, log.IsCompact, log.IsDelete, log.IsLogAppendTime));
        Assert.Equal("-1", Assert.Single(ConfigDescriber.Topic("t", layers, new HashSet<string> { name })).Value);
    }

    [Fact]
    public void Only_characters_that_Java_trims_are_trimmed() =>
        Assert.NotNull(SettingCatalog.Instance.Find(SettingScope.Topic, "retention.ms")!.Check("\u00a0-1"));

    [Fact]
    public void An_invalid_value_in_the_metadata_never_takes_effect()
    {
        BrokerConfigLayers layers = Layers([("", "log.retention.ms", "0"), ("1", "log.segment.bytes", "x")], ("log.retention.ms", "5000"));
        LogSettings log = new TopicLogSettings(layers).Of("t");
        Assert.Equal((5000, 1 << 30), (log.RetentionMs, log.SegmentBytes));
    }

    [Fact]
    public void A_stored_setting_that_cannot_be_changed_at_run_time_has_no_effect()
    {
        BrokerConfigLayers layers = Layers(
            [("", "log.retention.minutes", "1"), ("1", "num.partitions", "7"), ("", "listeners", "PLAINTEXT://:1")]);

        Assert.Equal(604_800_000, new TopicLogSettings(layers).Of("t").RetentionMs);
        Assert.Equal(1, layers.Long("num.partitions"));
        Assert.Empty(layers.SetNames());
        Assert.Equal(["listeners", "log.retention.minutes", "num.partitions"], layers.IgnoredNames.Order());
    }

    // The resource "" stands for all brokers, "1" for a broker, and "t" for a topic.
    private static BrokerConfigLayers Layers(
        (string Resource, string Name, string Value)[] dynamic, params (string Name, string Value)[] file)
    {
        var delta = new MetadataDelta(MetadataImage.Empty);
        foreach ((string resource, string name, string value) in dynamic)
        {
            sbyte type = (sbyte)(resource == "t" ? ConfigResourceType.Topic : ConfigResourceType.Broker);
            delta.Replay(new ConfigRecord { ResourceType = type, ResourceName = resource, Name = name, Value = value });
        }
        return new BrokerConfigLayers(delta.Build(Provenance.None).Configs, 1, file.ToDictionary(s => s.Name, s => s.Value));
    }
}
