using Sluice.Metadata.Configs;
using Sluice.Metadata.Controller;
using Sluice.Metadata.Images;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.ControllerRules;

public sealed class ConfigTests
{
    [Theory]
    [InlineData(2, "t", "nope", 0, "1", 40, "Unknown topic config name: nope")]
    [InlineData(2, "t", "retention.ms", 0, "abc", 40, "Invalid value abc for configuration retention.ms: Not a number of type LONG")]
    [InlineData(2, "t", "retention.ms", 2, "1", 40, "Can't APPEND to key retention.ms because its type is not LIST.")]
    [InlineData(2, "t", "retention.ms", 0, null, 42, "Null value not supported for : retention.ms")]
    [InlineData(2, "no", "retention.ms", 0, "1", 3, "The topic 'no' does not exist.")]
    [InlineData(2, "", "retention.ms", 0, "1", 42, "Default topic resources are not allowed.")]
    [InlineData(2, "t", "retention.ms", 9, "1", -1, null)]
    [InlineData(2, "t", "nope", 1, null, 0, null)]
    [InlineData(4, "", "listeners", 0, "x", 42,
        "Cannot update these configs at default cluster level, broker id must be specified: [listeners]")]
    [InlineData(4, "1", "node.id", 0, "5", 42, "Cannot update these configs dynamically: [node.id]")]
    [InlineData(4, "1", "node.id", 1, null, 0, null)]
    [InlineData(4, "", "log.retention.hours", 1, null, 0, null)]
    [InlineData(4, "1", "ssl.keystore.location", 0, "x", 42,
        "These security configs can be dynamically updated only per-listener using the listener prefix: [ssl.keystore.location]")]
    [InlineData(4, "abc", "log.cleaner.threads", 0, "2", 42, "Node id must be an integer, but it is: abc")]
    [InlineData(4, "1", "nosuch.key", 0, "1", 0, null)]
    [InlineData(4, "", "log.retention.ms", 0, "abc", 42, "Invalid value abc for configuration log.retention.ms: Not a number of type LONG")]
    [InlineData(4, "1", "min.insync.replicas", 0, "1", 40, "Broker-level min.insync.replicas cannot be altered while ELR is enabled.")]
    [InlineData(4, "", "min.insync.replicas", 1, null, 40, "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")]
    [InlineData(32, "g", "consumer.session.timeout.ms", 0, "1", 40,
        "consumer.session.timeout.ms must be greater than or equal to group.consumer.min.session.timeout.ms, but they are 1 and 45000. "
        + "consumer.session.timeout.ms must be in the range 45000 to 60000 inclusive.")]
    [InlineData(32, "g", "streams.assignor.name", 0, "x", 40,
        "streams.assignor.name 'x' is not a registered task assignor. Registered assignors are: [sticky].")]
    [InlineData(32, "g", "streams.rack.aware.assignment.tags", 0, "a, a", 40,
        "streams.rack.aware.assignment.tags must not contain duplicate tag keys.")]
    [InlineData(32, "g", "streams.num.standby.replicas", 0, "3", 40,
        "streams.num.standby.replicas must be less than or equal to group.streams.max.standby.replicas, but they are 3 and 2. "
        + "streams.num.standby.replicas must be less than or equal to 2.")]
    [InlineData(32, "g", "nope", 0, "1", 40, "Unknown group config name: nope")]
    [InlineData(32, "", "share.isolation.level", 0, "read_committed", 42, "Default group resources are not allowed.")]
    [InlineData(16, "m", "interval.ms", 0, "5", 42, "Invalid value 5 for configuration interval.ms: Value must be at least 100")]
    [InlineData(16, "m", "match", 0, "client_id=[", 40, "Invalid value client_id=[ for configuration match: It must be a list of "
        + "up to 20 [selector]=[regex], where the selector is one of client_instance_id, client_id, client_software_name, "
        + "client_software_version, client_source_address, client_source_port, and the regex has up to 500 characters, and no look-around "
        + "or back-references")]
    [InlineData(4, "", "log.retention.ms", 0, "0", 42,
        "Invalid value 0 for configuration log.retention.ms: Value must be at least 1, or -1 for no limit")]
    [InlineData(4, "1", "log.roll.ms", 0, "-1", 42, "Invalid value -1 for configuration log.roll.ms: Value must be at least 1")]
    [InlineData(4, "", "log.retention.ms", 0, "-1", 0, null)]
    [InlineData(4, "", "log.cleaner.dedupe.buffer.size", 0, "5", 42,
        "log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.")]
    [InlineData(4, "1", "cordoned.log.dirs", 2, "/nope", 42,
        "cordoned.log.dirs names directories that are not in log.dirs: /nope")]
    [InlineData(4, "", "max.connections", 0, "0", 42, "Invalid value 0 for configuration max.connections: nobody could connect any more")]
    [InlineData(4, "1", "listener.name.plaintext.max.connection.creation.rate", 0, "0", 42,
        "Invalid value 0 for configuration listener.name.plaintext.max.connection.creation.rate: nobody could connect any more")]
    [InlineData(4, "", "max.connections.per.ip", 0, "0", 42,
        "Invalid value 0 for configuration max.connections.per.ip: nobody could connect any more")]
    [InlineData(4, "", "max.connections", 0, "1", 0, null)]
    [InlineData(64, "x", "a", 0, "b", 42, "Unknown resource type 64")]
    public void Changes_get_the_same_responses_as_from_Kafka(
        sbyte type, string resource, string name, sbyte operation, string? value, int code, string? message)
    {
        ControllerHarness harness = Harness();
        IncrementalAlterConfigsResponse response = harness.Do(Alter(harness, type, resource, name, operation, value));
        Assert.Equal((code, message), (response.Responses[0].ErrorCode, response.Responses[0].ErrorMessage));
    }

    [Theory]
    [InlineData(16, "metrics")]
    [InlineData(4, "nosuch.key")]
    public void A_value_that_no_record_can_hold_is_refused(sbyte type, string name)
    {
        ControllerHarness harness = Harness();
        IncrementalAlterConfigsResponse fits = harness.Do(Alter(harness, type, "1", name, 0, new string('é', 16_000)));
        Assert.Equal(0, fits.Responses[0].ErrorCode);
        sbyte operation = type == 16 ? (sbyte)ConfigOperation.Append : (sbyte)ConfigOperation.Set;
        ControllerResult<IncrementalAlterConfigsResponse> result =
            Alter(harness, type, "1", name, operation, new string('ü', type == 16 ? 10_000 : 16_384));
        Assert.Equal($"The value of {name} cannot be longer than 32767 bytes.", result.Response.Responses[0].ErrorMessage);
        Assert.Equal((short)ErrorCode.InvalidConfig, result.Response.Responses[0].ErrorCode);
        Assert.Empty(result.Records);
    }

    [Theory]
    [InlineData("message.format.version", "2.8")]
    [InlineData("message.timestamp.difference.max.ms", "1000")]
    [InlineData("message.downconversion.enable", "false")]
    [InlineData("segment.bytes", "1000")]
    public void A_setting_that_only_Kafka_3_accepted_blocks_no_other_change_and_cannot_be_set_again(string name, string value)
    {
        ControllerHarness harness = Harness();
        harness.Append([ConfigRecords.Change(ConfigResource.Topic("t"), name, value)]);

        Assert.Equal(0, harness.Do(Alter(harness, 2, "t", "retention.ms", 0, "5")).Responses[0].ErrorCode);
        Assert.Equal((short)ErrorCode.InvalidConfig, harness.Do(Alter(harness, 2, "t", name, 0, value)).Responses[0].ErrorCode);
        harness.Do(Alter(harness, 2, "t", name, 1, null));
        Assert.Equal(["retention.ms"], harness.Image.Configs.Of(ConfigResource.Topic("t")).Keys);
    }

    [Fact]
    public void Values_can_be_added_to_lists_and_removed()
    {
        ControllerHarness harness = Harness();
        harness.Do(Alter(harness, 2, "t", "cleanup.policy", 2, "compact"));
        Assert.Equal("delete,compact", harness.Image.Configs.Value(ConfigResource.Topic("t"), "cleanup.policy"));
        harness.Do(Alter(harness, 2, "t", "cleanup.policy", 3, "delete,zzz"));
        Assert.Equal("compact", harness.Image.Configs.Value(ConfigResource.Topic("t"), "cleanup.policy"));
        harness.Do(Alter(harness, 2, "t", "cleanup.policy", 1, null));
        Assert.Null(harness.Image.Configs.Value(ConfigResource.Topic("t"), "cleanup.policy"));
    }

    [Fact]
    public void Changing_a_list_of_a_million_items_does_not_compare_each_with_all_others()
    {
        ControllerHarness harness = Harness();
        string items = string.Join(',', Enumerable.Range(0, 1_000_000));
        Assert.Equal((short)ErrorCode.InvalidConfig, harness.Do(Alter(harness, 16, "m", "metrics", 2, items)).Responses[0].ErrorCode);
        Assert.Equal(0, harness.Do(Alter(harness, 16, "m", "metrics", 2, "7,8,7")).Responses[0].ErrorCode);
        Assert.Equal(0, harness.Do(Alter(harness, 16, "m", "metrics", 3, items[4..])).Responses[0].ErrorCode);
        Assert.Equal("", harness.Image.Configs.Value(new ConfigResource(ConfigResourceType.ClientMetrics, "m"), "metrics"));
    }

    [Fact]
    public void Subtracting_removes_one_equal_item_at_a_time()
    {
        ControllerHarness harness = Harness();
        harness.Do(Alter(harness, 16, "m", "metrics", 0, "a,b,a,c,a"));
        harness.Do(Alter(harness, 16, "m", "metrics", 3, "a,c,a"));
        Assert.Equal("b,a", harness.Image.Configs.Value(new ConfigResource(ConfigResourceType.ClientMetrics, "m"), "metrics"));
    }

    [Fact]
    public void A_request_that_updates_a_feature_a_million_times_is_checked_once_for_each()
    {
        ControllerHarness harness = Harness();
        var update = new UpdateFeaturesRequestFeatureUpdate { Feature = "group.version", MaxVersionLevel = 1, UpgradeType = 1 };
        var request = new UpdateFeaturesRequest { FeatureUpdates = [.. Enumerable.Repeat(update, 1_000_000)] };
        Assert.Equal(0, harness.Controller.Configs.UpdateFeatures(request, 2, 1).Response.ErrorCode);
    }

    [Fact]
    public void Unchanged_values_are_recorded_only_for_brokers()
    {
        ControllerHarness harness = Harness();
        harness.Do(Alter(harness, 2, "t", "retention.ms", 0, "5"));
        Assert.Empty(Alter(harness, 2, "t", "retention.ms", 0, "5").Records);
        harness.Do(Alter(harness, 4, "1", "log.retention.ms", 0, "5"));
        Assert.Single(Alter(harness, 4, "1", "log.retention.ms", 0, "5").Records);
    }

    [Fact]
    public void Changing_min_insync_replicas_clears_the_eligible_leader_replicas()
    {
        ControllerHarness harness = Harness();
        ControllerResult<IncrementalAlterConfigsResponse> result = Alter(harness, 2, "t", "min.insync.replicas", 0, "2");
        Assert.Equal("t", Assert.IsType<ClearElrRecord>(result.Records[1].Message).TopicName);
    }

    [Fact]
    public void A_partition_without_a_leader_gets_one_again_after_min_insync_replicas_changed()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        harness.Assign("t", [1]);
        harness.Heartbeat(1, fence: true);
        harness.Do(Alter(harness, 2, "t", "min.insync.replicas", 0, "2"));

        harness.Heartbeat(1);

        Assert.Equal(1, harness.Image.Topics.Partition("t", 0)!.Leader);
    }

    [Fact]
    public void The_id_of_a_broker_has_only_one_spelling()
    {
        ControllerResult<IncrementalAlterConfigsResponse> result = Alter(Harness(), 4, "0001", "log.retention.ms", 0, "60000");
        Assert.Equal(ErrorCode.InvalidRequest, (ErrorCode)result.Response.Responses[0].ErrorCode);
    }

    [Fact]
    public void Deleting_a_setting_that_a_broker_does_not_have_writes_nothing() =>
        Assert.Empty(Alter(Harness(), 4, "1", "log.retention.ms", 1, null).Records);

    [Fact]
    public void AlterConfigs_replaces_all_settings()
    {
        ControllerHarness harness = Harness();
        harness.Do(Alter(harness, 2, "t", "retention.ms", 0, "5"));
        harness.Do(harness.Controller.Configs.Replace(new AlterConfigsRequest
        {
            Resources = [new() { ResourceType = 2, ResourceName = "t", Configs = [new() { Name = "flush.ms", Value = "7" }] }],
        }));
        Assert.Equal(["flush.ms"], harness.Image.Configs.Of(ConfigResource.Topic("t")).Keys);
    }

    [Fact]
    public void A_resource_or_setting_that_is_named_twice_is_refused()
    {
        ControllerHarness harness = Harness();
        var request = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = 2, ResourceName = "t" }, new() { ResourceType = 2, ResourceName = "t" }],
        };
        IncrementalAlterConfigsResponse response = harness.Controller.Configs.Alter(request).Response;
        Assert.All(response.Responses, result => Assert.Equal("Each resource must appear at most once.", result.ErrorMessage));
        request.Resources.RemoveAt(1);
        request.Resources[0].Configs = [new() { Name = "flush.ms", Value = "1" }, new() { Name = "flush.ms", Value = "1" }];
        Assert.Equal("Error due to duplicate config keys", harness.Controller.Configs.Alter(request).Response.Responses[0].ErrorMessage);
    }

    [Theory]
    [InlineData("metadata.version", 99, 1,
        "Invalid update version 99 for feature metadata.version. Local controller 1 only supports versions 7-33")]
    [InlineData("metadata.version", 29, 2,
        "Unsupported metadata.version downgrade from 30 to 29. Refusing to perform the requested downgrade because it might delete "
        + "metadata information.")]
    [InlineData("metadata.version", 29, 3,
        "Unsupported metadata.version downgrade from 30 to 29. Unsafe metadata downgrade is not supported in this version.")]
    [InlineData("nope", 1, 1, "Invalid update version 1 for feature nope. Local controller 1 does not support this feature.")]
    [InlineData("group.version", 0, 1,
        "Invalid update version 0 for feature group.version. Can't downgrade the version of this feature without setting the upgrade "
        + "type to either safe or unsafe downgrade.")]
    [InlineData("transaction.version", -1, 2,
        "Invalid update version -1 for feature transaction.version. A feature version cannot be less than 0.")]
    [InlineData("transaction.version", 1, 7,
        "Invalid update version 1 for feature transaction.version. The controller does not support the given upgrade type.")]
    [InlineData("kraft.version", 0, 2, "Invalid update version 0 for feature kraft.version. Can't downgrade the version of this feature.")]
    public void Invalid_feature_updates_are_refused_with_the_messages_of_Kafka(string feature, short level, sbyte kind, string reason)
    {
        UpdateFeaturesResponse response = Update(Harness(), feature, level, kind).Response;
        Assert.Equal((short)ErrorCode.InvalidUpdateVersion, response.ErrorCode);
        Assert.Equal($"The update failed for all features since the following feature had an error: {reason}", response.ErrorMessage);
    }

    [Fact]
    public void A_feature_level_that_a_broker_does_not_support_is_refused()
    {
        var harness = new ControllerHarness(metadataVersion: 25, elr: false);
        BrokerRegistrationRequest old = harness.Registration(1);
        old.Features[0].MaxSupportedVersion = 26;
        harness.Do(harness.Controller.Brokers.Register(old, 4, harness.NextOffset, harness.Now));
        Assert.Contains("Broker 1 only supports versions 7-26", Update(harness, "metadata.version", 30, 1).Response.ErrorMessage,
            StringComparison.Ordinal);
        harness.Do(Update(harness, "metadata.version", 26, 1));
        Assert.Equal(26, harness.Image.Features.MetadataVersion);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_downgrade_to_a_higher_level_is_refused(sbyte kind)
    {
        var harness = new ControllerHarness(metadataVersion: 25, elr: false);
        Assert.EndsWith("Invalid update version 26 for feature metadata.version. Can't downgrade to a newer version.",
            Update(harness, "metadata.version", 26, kind).Response.ErrorMessage, StringComparison.Ordinal);
    }

    [Fact]
    public void A_feature_at_level_0_is_not_listed()
    {
        ControllerHarness harness = Harness();
        harness.Do(Update(harness, "group.version", 0, 2));
        Assert.Equal(0, harness.Image.Features.Level("group.version"));
        Assert.DoesNotContain("group.version", harness.Image.Features.Levels.Keys);
    }

    [Fact]
    public void Eligible_leader_replicas_bring_a_minimum_for_the_cluster_that_counts_as_set()
    {
        var harness = new ControllerHarness(elr: false);
        harness.Do(Update(harness, "group.version", 1, 1));
        Assert.Null(MinimumDecisions.Stored(harness.Controller.View, ConfigResource.ClusterDefault));

        harness.Do(Update(harness, FeaturesImage.EligibleLeaderReplicasName, 1, 1));

        Assert.Equal("1", MinimumDecisions.Stored(harness.Controller.View, ConfigResource.ClusterDefault));
    }

    [Fact]
    public void An_internal_topic_refuses_its_own_setting_for_flushes_when_it_is_created_and_later()
    {
        ControllerHarness harness = Harness();

        short atCreation = harness.Create("__consumer_offsets", 1, 1, (FlushSetting.OfTopic, "false")).ErrorCode;
        harness.Create("__consumer_offsets");
        short later = Alter(harness, 2, "__consumer_offsets", FlushSetting.OfTopic, 0, "false").Response.Responses[0].ErrorCode;

        Assert.Equal((ErrorCode.InvalidConfig, ErrorCode.InvalidConfig), ((ErrorCode)atCreation, (ErrorCode)later));
    }

    private static ControllerResult<UpdateFeaturesResponse> Update(ControllerHarness harness, string feature, short level, sbyte kind) =>
        harness.Controller.Configs.UpdateFeatures(
            new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = feature, MaxVersionLevel = level, UpgradeType = kind }] },
            2, 1);

    private static ControllerHarness Harness()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(1);
        harness.Create("t");
        return harness;
    }

    private static ControllerResult<IncrementalAlterConfigsResponse> Alter(
        ControllerHarness harness, sbyte type, string resource, string name, sbyte operation, string? value) =>
        harness.Controller.Configs.Alter(new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = type,
                    ResourceName = resource,
                    Configs = [new() { Name = name, ConfigOperation = operation, Value = value }],
                },
            ],
        });
}
