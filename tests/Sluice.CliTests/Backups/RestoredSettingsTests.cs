using Sluice.Backups;
using Sluice.Cli.Startup;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.CliTests.Backups;

/// <summary>Which settings a restore sets, and which it names. Lists of settings have blanks between them.</summary>
public sealed class RestoredSettingsTests
{
    [Theory]
    [InlineData("retention.ms=-1", "", "log.retention.ms=-1")]
    [InlineData("retention.ms=-1", "log.retention.hours=-1", "")]
    [InlineData("retention.ms=604800000", "", "")]
    [InlineData("retention.ms=604800000", "log.retention.hours=1", "log.retention.ms=604800000")]
    [InlineData("retention.bytes=-1", "log.retention.bytes=5", "log.retention.bytes=-1")]
    [InlineData("cleanup.policy=compact", "", "log.cleanup.policy=compact")]
    [InlineData("max.message.bytes=9000000 min.insync.replicas=2", "", "message.max.bytes=9000000 min.insync.replicas=2")]
    [InlineData("segment.bytes=14 unknown=1", "", "")]
    public void What_the_new_file_would_change_is_set_for_all_brokers(string saved, string file, string expected) =>
        Assert.Equal(expected, ListSet(new RestoredSettings(new(Know(saved), []), CreateNode(file))));

    [Fact]
    public void A_controller_that_cannot_see_the_brokers_sets_the_retention_in_any_case()
    {
        var saved = new SavedSettings(Parse("retention.ms=604800000 retention.bytes=7 preallocate=false"), []);

        string set = ListSet(new RestoredSettings(saved, CreateNode("")) { KnowsBrokers = false });

        Assert.Equal(["log.retention.bytes=7", "log.retention.ms=604800000"], set.Split(' ').Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Each_default_of_topics_can_be_set_for_all_brokers() => Assert.All(
        SettingsSurvey.Inheritable, static setting => Assert.True(ConfigChangeValidation.CanChange(setting.Synonyms[0], false)));

    [Fact]
    public void A_new_file_that_turns_flushing_off_is_pointed_out()
    {
        var saved = new SavedSettings(Know(""), Parse("sluice.log.flush.before.ack=true"));
        var settings = new RestoredSettings(saved, CreateNode("sluice.log.flush.before.ack=false"));

        Assert.Contains("sluice.log.flush.before.ack=true", Assert.Single(settings.ListWarnings()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_setting_that_only_files_can_have_is_named()
    {
        var settings = new RestoredSettings(new(Know(""), Parse("offsets.retention.minutes=99999 num.partitions=1")), CreateNode(""));

        Assert.Contains("offsets.retention.minutes=99999", Assert.Single(settings.ListWarnings()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true, "log.retention.ms=-1")]
    [InlineData("log.retention.bytes=5", true, "log.retention.ms=-1 log.retention.bytes=-1")]
    [InlineData("log.retention.bytes=0", true, "log.retention.ms=-1 log.retention.bytes=-1")]
    [InlineData("log.retention.hours=-1", true, "")]
    [InlineData("log.retention.hours=-1", false, "log.retention.ms=-1 log.retention.bytes=-1")]
    public void A_limit_that_the_backup_does_not_know_is_lifted(string file, bool knowsBrokers, string expected)
    {
        var settings = new RestoredSettings(null, CreateNode(file)) { KnowsBrokers = knowsBrokers };

        Assert.Equal((expected, expected != ""), (ListSet(settings), settings.ListWarnings().Any()));
    }

    [Theory]
    [InlineData("", "retention.ms=5", null)]
    [InlineData("", "sluice.retention.from.arrival=false retention.ms=5", 5L)]
    [InlineData("", "sluice.retention.from.arrival=false retention.ms=0", 0L)]
    [InlineData("retention.ms=7", "sluice.retention.from.arrival=false", 7L)]
    [InlineData("retention.ms=-1", "sluice.retention.from.arrival=false", null)]
    [InlineData("cleanup.policy=compact", "sluice.retention.from.arrival=false", null)]
    public void A_topic_that_goes_by_timestamps_has_the_retention_of_the_old_cluster(string saved, string topic, long? expected) =>
        Assert.Equal(expected, new RestoredSettings(new(Know(saved), []), CreateNode("", topic)).FindMaxAgeByTimestampMs("orders"));

    [Theory]
    [InlineData("retention.ms", "5", "-1", "-1"), InlineData("retention.bytes", "70", "8", "70")]
    [InlineData("compression.type", "lz4", "zstd", "lz4")]
    public void Where_brokers_differ_the_backup_keeps_most_and_says_so(string name, string first, string second, string expected)
    {
        List<string> warnings = [];

        Assert.Equal(expected, SettingsSurvey.Merge([new() { [name] = first }, new() { [name] = second }], warnings.Add)[name]);
        Assert.Single(warnings);
    }

    [Fact]
    public void The_minimum_that_the_cluster_had_is_not_replaced_by_the_lower_one_of_a_topic()
    {
        var loader = new MetadataLoader();
        var minimum = new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Broker, ResourceName = "", Name = "min.insync.replicas", Value = "2",
        };
        loader.LoadSnapshot([MetadataRecord.V0(minimum)], Provenance.None);
        var node = new BrokerConfigLayers(loader.Image.Configs, nodeId: -1, Parse(""));

        string set = ListSet(new RestoredSettings(new(Know("min.insync.replicas=1 cleanup.policy=compact"), []), node));

        Assert.Equal("log.cleanup.policy=compact", set);
    }

    private static Dictionary<string, string> Parse(string settings) => settings.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Select(static one => one.Split('=')).ToDictionary(static one => one[0], static one => one[1]);

    /// <summary>A backup that has settings knows the limits of retention.</summary>
    private static Dictionary<string, string> Know(string settings) =>
        Parse(settings).UnionBy(Parse("retention.ms=604800000 retention.bytes=-1"), static one => one.Key).ToDictionary();

    private static string ListSet(RestoredSettings settings) => string.Join(' ', settings.CreateRecords()
        .Select(static record => (ConfigRecord)record.Message).Select(static one => $"{one.Name}={one.Value}"));

    private static BrokerConfigLayers CreateNode(string file, string topic = "")
    {
        IEnumerable<MetadataRecord> own = Parse(topic).Select(static one => MetadataRecord.V0(new ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = "orders", Name = one.Key, Value = one.Value,
        }));
        var loader = new MetadataLoader();
        loader.LoadSnapshot([MetadataRecord.V0(new TopicRecord { Name = "orders", TopicId = new Uuid(7, 7) }), .. own], Provenance.None);
        return new BrokerConfigLayers(loader.Image.Configs, nodeId: -1, Parse(file));
    }
}
