using Sluice.Metadata.Configs;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.Configs;

public sealed class ConfigDescriberTests
{
    [Fact]
    public void A_topic_lists_the_sources_of_a_value_in_their_order()
    {
        BrokerConfigLayers layers = Layers([("1", "log.retention.ms", "3600000"), ("", "log.retention.ms", "7200000")]);
        ConfigEntry entry = Topic(layers, "retention.ms");
        Assert.Equal(("3600000", ConfigSource.DynamicBroker), (entry.Value, entry.Source));
        Assert.Equal(
            [
                new ConfigSynonym("log.retention.ms", "3600000", ConfigSource.DynamicBroker),
                new ConfigSynonym("log.retention.ms", "7200000", ConfigSource.DynamicDefaultBroker),
                new ConfigSynonym("log.retention.hours", "168", ConfigSource.Default),
            ],
            entry.Synonyms);
    }

    [Fact]
    public void A_value_in_another_unit_is_converted_and_shows_no_synonyms()
    {
        ConfigEntry entry = Topic(Layers([], ("log.retention.hours", "2")), "retention.ms");
        Assert.Equal(("7200000", ConfigSource.Default), (entry.Value, entry.Source));
        Assert.Empty(entry.Synonyms);
    }

    [Fact]
    public void The_setting_of_a_topic_wins_over_those_of_the_broker()
    {
        BrokerConfigLayers layers = Layers([("topic", "retention.bytes", "5000")]);
        ConfigEntry entry = Topic(layers, "retention.bytes");
        Assert.Equal(("5000", ConfigSource.Topic), (entry.Value, entry.Source));
        Assert.Equal(
            [new ConfigSynonym("retention.bytes", "5000", ConfigSource.Topic),
                new ConfigSynonym("log.retention.bytes", "-1", ConfigSource.Default)],
            entry.Synonyms);
    }

    [Fact]
    public void Every_listed_topic_setting_is_described()
    {
        List<ConfigEntry> entries = ConfigDescriber.Topic("t", Layers([]), null);
        Assert.Equal(37, entries.Count);
        Assert.All(entries, entry => Assert.False(entry.IsReadOnly));
        Assert.Empty(Topic(Layers([]), "segment.ms").Synonyms);
        Assert.Equal("604800000", Topic(Layers([]), "segment.ms").Value);
    }

    [Fact]
    public void A_broker_shows_all_of_its_settings_and_unknown_ones_as_sensitive()
    {
        BrokerConfigLayers layers =
            Layers([("1", "later.key", "1")], ("nosuch.key", "1"), ("node.id", "1"), ("ssl.key.password", "secret"));
        Dictionary<string, ConfigEntry> entries = ConfigDescriber.Broker(layers, null).ToDictionary(entry => entry.Name);
        Assert.Equal(351 + 2, entries.Count);
        ConfigEntry unknown = entries["nosuch.key"];
        Assert.Equal((null, SettingType.Unknown, true, true), (unknown.Value, unknown.Type, unknown.IsReadOnly, unknown.IsSensitive));
        Assert.Equal([new ConfigSynonym("later.key", null, ConfigSource.DynamicBroker)], entries["later.key"].Synonyms);
        Assert.Equal(("1", ConfigSource.StaticBroker), (entries["broker.id"].Value, entries["broker.id"].Source));
        Assert.Equal((null, true), (entries["ssl.key.password"].Value, entries["ssl.key.password"].IsSensitive));
        Assert.Empty(entries["log.roll.ms"].Synonyms);
        Assert.Equal([new ConfigSynonym("node.id", "1", ConfigSource.StaticBroker)], entries["node.id"].Synonyms);
    }

    [Fact]
    public void The_default_of_all_brokers_shows_only_what_was_set() =>
        Assert.Equal("log.retention.ms", Assert.Single(ConfigDescriber.ClusterDefault(Layers([("", "log.retention.ms", "1")]), null)).Name);

    [Fact]
    public void An_unknown_group_has_the_default_settings()
    {
        List<ConfigEntry> entries = ConfigDescriber.Group("g", Layers([], ("group.consumer.session.timeout.ms", "50000")), null);
        Assert.Equal(21, entries.Count);
        ConfigEntry session = entries.Single(entry => entry.Name == "consumer.session.timeout.ms");
        Assert.Equal(("50000", ConfigSource.StaticBroker), (session.Value, session.Source));
        ConfigEntry reset = entries.Single(entry => entry.Name == "share.auto.offset.reset");
        Assert.Equal([new ConfigSynonym("share.auto.offset.reset", "latest", ConfigSource.Default)], reset.Synonyms);
    }

    [Fact]
    public void A_long_list_is_parsed_only_once()
    {
        const string name = "leader.replication.throttled.replicas";
        string value = string.Join(',', Enumerable.Range(0, 4_000).Select(i => $"{i}:1")) + ",0:1";
        BrokerConfigLayers layers = Layers([("topic", name, value)]);
        string? first = Topic(layers, name).Value;
        Assert.Equal(value[..^4], first);
        Assert.Same(first, Topic(layers, name).Value);
    }

    [Fact]
    public void The_default_of_a_cluster_shows_a_password_as_sensitive_and_a_minimum_as_somebody_has_set_it()
    {
        BrokerConfigLayers layers = Layers([("", "min.insync.replicas", "3"), ("", "ssl.keystore.password", "secret")]);

        Assert.Equal(
            [("3", ConfigSource.DynamicDefaultBroker, false, false), (null, ConfigSource.DynamicDefaultBroker, false, true)],
            ConfigDescriber.ClusterDefault(layers, null).Select(static one => (one.Value, one.Source, one.IsReadOnly, one.IsSensitive)));
    }

    [Fact]
    public void Of_the_internal_settings_of_a_group_only_those_of_Sluice_are_shown_and_only_on_request()
    {
        HashSet<string> names =
            [.. SettingCatalog.Instance.All(SettingScope.Group).Where(static one => one.IsInternal).Select(static one => one.Name)];

        Assert.DoesNotContain(ConfigDescriber.Group("g", Layers([]), null), one => names.Contains(one.Name));
        Assert.Equal(
            names.Where(static name => name.StartsWith("sluice.", StringComparison.Ordinal)),
            ConfigDescriber.Group("g", Layers([]), names).Select(static one => one.Name));
    }

    [Theory]
    [InlineData("t", false)]
    [InlineData("__consumer_offsets", true)]
    public void Only_the_node_decides_whether_an_internal_topic_is_flushed_before_acknowledgements(string topic, bool isOn)
    {
        BrokerConfigLayers layers = Layers([("topic", FlushSetting.OfTopic, "false")], (FlushSetting.OfNode, "true"));
        var config = new TopicOrGroupConfig(SettingScope.Topic, layers.Configs.Of(ConfigResource.Topic("t")), layers);

        Assert.Equal(isOn, FlushSetting.IsOn(topic, config));
    }

    [Fact]
    public void The_file_of_a_cluster_that_began_small_states_no_factor_and_no_minimum() => Assert.Equal(
        new StatedReplication(0, 0, FixedReplication.Provisional),
        StatedReplication.Read(Layers([], (ReplicationGrowth.EnableSetting, "true"), ("default.replication.factor", "1"))));

    private static ConfigEntry Topic(BrokerConfigLayers layers, string name) =>
        Assert.Single(ConfigDescriber.Topic("t", layers, new HashSet<string> { name }));

    // The resource "topic" is the topic t, "" stands for all brokers, and others are ids of brokers.
    private static BrokerConfigLayers Layers(
        (string Resource, string Name, string Value)[] dynamic, params (string Name, string Value)[] statics)
    {
        var delta = new MetadataDelta(MetadataImage.Empty);
        foreach ((string resource, string name, string value) in dynamic)
            delta.Replay(new ConfigRecord
            {
                ResourceType = resource == "topic" ? (sbyte)2 : (sbyte)4,
                ResourceName = resource == "topic" ? "t" : resource,
                Name = name,
                Value = value,
            });
        return new BrokerConfigLayers(delta.Build(Provenance.None).Configs, 1, statics.ToDictionary(s => s.Name, s => s.Value));
    }
}
