using Sluice.Metadata.Acls;
using Sluice.Metadata.Controller;
using Sluice.Metadata.DeletedTopics;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.Scheduling;

/// <summary>
/// The cluster has the schedule topic "later" with the target "due", and the ordinary topics "a", "b" and "secret", all with two
/// partitions. The sender may not write to "secret". In settings, "to=" stands for the target, and a name without a value is removed.
/// </summary>
public sealed class ScheduleRulesTests
{
    private const string Stored = "cleanup.policy=delete retention.bytes=-1 retention.ms=-1";
    private const string Paused = $"{Stored} {ScheduleSettings.Delay}=0";

    private readonly ControllerHarness _cluster = new(new Dictionary<string, string>
    {
        ["sluice.registry.topic"] = "schemas",
        ["remote.log.storage.system.enable"] = "true",
        ["log.retention.bytes"] = "1000",
    });

    public ScheduleRulesTests()
    {
        Register(1, deliversRecords: true);
        foreach (string topic in (string[])["due", "a", "b", "secret", "schemas", "_schemas", "__consumer_offsets"]) Create(topic, "");
        _cluster.Create("wide", partitions: 3);
        Assert.False(Create("later", "to=due").IsFailure);
    }

    public static TheoryData<string, string> WrongSettings => new()
    {
        { "to=missing", "Create the target first" },
        { "to=due,b", "must name one topic" },
        { "to=later", "is a schedule topic itself, with the target due" },
        { "to=__consumer_offsets", "is an internal topic" },
        { "to=__cluster_metadata", "is an internal topic" },
        { "to=schemas", "belongs to the schema registry" },
        { "to=_schemas", "belongs to the schema registry" },
        { "to=wide", "has 2 partition(s), but its target wide has 3" },
        { "to=secret", "needs the permission Write on its target secret" },
        { "to=due retention.ms=0", "can't have retention.ms=0" },
        { "to=due retention.bytes=0", "can't have retention.bytes=0" },
        { "to=due cleanup.policy=compact", "can't have cleanup.policy=compact" },
        { "to=due cleanup.policy=delete,compact", "can't have cleanup.policy=delete,compact" },
        { "to=due remote.storage.enable=true", "can't have remote.storage.enable=true" },
        { "sluice.schedule.taget=due", "Did you mean sluice.schedule.target?" },
    };

    [Theory]
    [MemberData(nameof(WrongSettings))]
    public void Every_request_refuses_settings_that_cannot_work(string settings, string reason)
    {
        ApiError[] errors =
        [
            Create("new", settings), Create("new", settings, validateOnly: true), Alter("a", settings),
            Alter("a", settings, validateOnly: true), Replace("a", settings),
        ];

        ErrorCode code = settings == "to=secret" ? ErrorCode.TopicAuthorizationFailed : ErrorCode.InvalidConfig;
        Assert.All(errors, error => Assert.Equal(code, error.Code));
        Assert.All(errors, error => Assert.Contains(reason, error.Message, StringComparison.Ordinal));
        Assert.Equal("", SettingsOf("a"));
        Assert.Null(_cluster.Image.Topics.Find("new"));
    }

    [Theory]
    [InlineData("a", "to=a", "can't be its own target")]
    [InlineData("due", "to=a", "it is the target of later")]
    [InlineData("schemas", "to=a", "belongs to the schema registry")]
    [InlineData("__consumer_offsets", "to=a", "is an internal topic")]
    [InlineData("later", "to=secret", "needs the permission Write")]
    [InlineData("later", "to=wide", "its target wide has 3")]
    [InlineData("later", "retention.ms=1000", "can't have retention.ms=1000")]
    [InlineData("later", "retention.ms", "must keep its setting retention.ms=-1")]
    [InlineData("later", "retention.bytes", "must keep its setting retention.bytes=-1")]
    [InlineData("later", "cleanup.policy", "must keep its setting cleanup.policy=delete")]
    public void A_change_of_an_existing_topic_is_refused(string topic, string settings, string reason) =>
        Assert.Contains(reason, Alter(topic, settings).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("", "to=due")]
    [InlineData("retention.ms=1000 retention.bytes=5", "to=due")]
    [InlineData("cleanup.policy=compact", "to=due cleanup.policy")]
    [InlineData("cleanup.policy=compact", "to=due cleanup.policy=delete retention.ms=-1")]
    public void A_target_brings_the_settings_that_keep_pending_records(string before, string change)
    {
        Alter("a", before);

        Assert.False(Alter("a", change).IsFailure);

        Assert.Equal($"{Stored} to=due", SettingsOf("a"));
        Assert.Equal($"{Stored} to=due", SettingsOf("later"));
    }

    [Fact]
    public void A_compacted_topic_does_not_become_a_schedule_topic_by_a_target_alone()
    {
        Alter("a", "cleanup.policy=compact");

        Assert.Contains("can't have cleanup.policy=compact", Alter("a", "to=due").Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "to", Paused)]
    [InlineData(false, "to=", $"{Paused} to=")]
    [InlineData(true, "", Paused)]
    [InlineData(true, "to=due", $"{Stored} to=due")]
    [InlineData(true, "to=a", $"{Stored} to=a")]
    public void Neither_a_pause_nor_replacing_all_settings_ends_the_unlimited_retention(bool replaces, string change, string left)
    {
        Assert.False((replaces ? Replace("later", change) : Alter("later", change)).IsFailure);

        Assert.Equal(left, SettingsOf("later"));
    }

    [Fact]
    public void A_schedule_topic_gets_no_more_partitions_even_while_it_is_paused_but_only_once_it_is_an_ordinary_topic_again()
    {
        Assert.Equal(ErrorCode.InvalidPartitions, Grow("later"));

        Alter("later", "to");
        Assert.Equal(ErrorCode.InvalidPartitions, Grow("later"));

        Alter("later", ScheduleSettings.Delay);
        Assert.Equal(ErrorCode.None, Grow("later"));
    }

    [Fact]
    public void A_paused_schedule_topic_may_get_a_finite_retention()
    {
        Alter("later", "to");

        Assert.False(Alter("later", "retention.ms=1000").IsFailure);
    }

    [Fact]
    public void Only_a_paused_schedule_topic_can_get_a_target_that_has_grown()
    {
        Grow("due");
        Alter("later", "to");

        Assert.True(Alter("a", "to=due").IsFailure);
        Assert.False(Alter("later", "to=due").IsFailure);
    }

    [Fact]
    public void Other_settings_can_be_changed_after_the_target_has_grown_or_was_deleted()
    {
        Assert.Equal(ErrorCode.None, Grow("due"));
        Assert.False(Alter("later", "sluice.schedule.delay.ms=1").IsFailure);

        Delete("due");

        Assert.False(Replace("later", "to=due sluice.schedule.delay.ms=2").IsFailure);
        Assert.Contains("it is the target of later", Create("due", "to=a").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void One_request_creates_a_schedule_topic_and_its_target_in_any_order()
    {
        var request = new CreateTopicsRequest { Topics = [NewTopic("x", "to=y"), NewTopic("y", ""), NewTopic("z", "to=x")] };

        CreateTopicsResponse response = _cluster.Do(_cluster.Controller.Topics.Create(request, _cluster.Random));

        Assert.Equal(
            [("x", ErrorCode.None), ("y", ErrorCode.None), ("z", ErrorCode.InvalidConfig)],
            response.Topics.Select(static topic => (topic.Name, (ErrorCode)topic.ErrorCode)));
    }

    [Theory]
    [InlineData("a", "to=b", "b", "to=due")]
    [InlineData("b", "to=due", "a", "to=b")]
    public void One_request_cannot_make_a_chain_of_schedule_topics(string first, string ofFirst, string second, string ofSecond)
    {
        var request = new IncrementalAlterConfigsRequest { Resources = [Change(first, ofFirst), Change(second, ofSecond)] };

        IncrementalAlterConfigsResponse response = _cluster.Do(_cluster.Controller.Configs.Alter(request));

        Assert.Equal([ErrorCode.None, ErrorCode.InvalidConfig], response.Responses.Select(static one => (ErrorCode)one.ErrorCode));
    }

    [Fact]
    public void A_node_that_would_ignore_the_target_prevents_only_new_targets()
    {
        Register(2, deliversRecords: false);

        Assert.Contains("while node 2 is registered", Alter("a", "to=due").Message, StringComparison.Ordinal);
        Assert.False(Alter("later", "sluice.schedule.delay.ms=1").IsFailure);
        Assert.False(Alter("later", "to").IsFailure);
    }

    /// <summary>No broker has reported the logs, so a restore that passes the rules has to wait for them.</summary>
    [Theory]
    [InlineData("nothing", PartitionRestore.NotYet)]
    [InlineData("target deleted", PartitionRestore.NotYet)]
    [InlineData("target grown", PartitionRestore.NotYet)]
    [InlineData("target scheduled", ErrorCode.InvalidConfig)]
    [InlineData("permission lost", ErrorCode.TopicAuthorizationFailed)]
    public void A_deleted_schedule_topic_is_restored_by_the_same_rules_but_needs_no_matching_target(string meanwhile, ErrorCode expected)
    {
        Uuid id = Delete("later");
        if (meanwhile == "target deleted") Delete("due");
        if (meanwhile == "target grown") Grow("due");
        if (meanwhile == "target scheduled") Alter("due", "to=a");
        var rights = new KeptTopicRights(
            "User:a", (operation, topic) => (operation, topic, meanwhile) != (AclOperation.Write, "due", "permission lost"), _ => true);

        var result = _cluster.Controller.KeptTopics.Decide(new() { RestoreId = id }, rights, null, _cluster.Now, _cluster.NextOffset);

        Assert.Equal(expected, (ErrorCode)result.Response.Responses[0].ErrorCode);
    }

    private static bool MayWrite(string topic) => topic != "secret";

    private static IEnumerable<(string Name, string? Value)> Parse(string settings) =>
        from setting in settings.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        let parts = setting.Split('=')
        select (parts[0] == "to" ? ScheduleSettings.Target : parts[0], parts.ElementAtOrDefault(1));

    private static CreateTopicsRequestTopic NewTopic(string name, string settings) => new()
    {
        Name = name,
        NumPartitions = 2,
        ReplicationFactor = 1,
        Configs = [.. Parse(settings).Select(static one => new CreateTopicsRequestConfig { Name = one.Name, Value = one.Value })],
    };

    private static IncrementalAlterConfigsRequestResource Change(string topic, string settings) => new()
    {
        ResourceType = (sbyte)ConfigResourceType.Topic,
        ResourceName = topic,
        Configs =
        [
            .. from one in Parse(settings)
               let operation = one.Value is null ? ConfigOperation.Delete : ConfigOperation.Set
               select new IncrementalAlterConfigsRequestConfig { Name = one.Name, Value = one.Value, ConfigOperation = (sbyte)operation },
        ],
    };

    private void Register(int id, bool deliversRecords)
    {
        BrokerRegistrationRequest request = _cluster.Registration(id);
        request.Features.Add(new() { Name = KeptTopicsImage.Feature });
        if (deliversRecords) request.Features.Add(new() { Name = ScheduleSettings.Feature });
        _cluster.Do(_cluster.Controller.Brokers.Register(request, 4, _cluster.NextOffset, _cluster.Now));
        _cluster.Heartbeat(id);
    }

    private ApiError Create(string topic, string settings, bool validateOnly = false)
    {
        var request = new CreateTopicsRequest { Topics = [NewTopic(topic, settings)], ValidateOnly = validateOnly };
        var result = _cluster.Do(_cluster.Controller.Topics.Create(request, _cluster.Random, null, MayWrite)).Topics[0];
        return new((ErrorCode)result.ErrorCode, result.ErrorMessage);
    }

    private ApiError Alter(string topic, string settings, bool validateOnly = false)
    {
        var request = new IncrementalAlterConfigsRequest { Resources = [Change(topic, settings)], ValidateOnly = validateOnly };
        var result = _cluster.Do(_cluster.Controller.Configs.Alter(request, isDirect: false, MayWrite)).Responses[0];
        return new((ErrorCode)result.ErrorCode, result.ErrorMessage);
    }

    private ApiError Replace(string topic, string settings)
    {
        var resource = new AlterConfigsRequestResource { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = topic };
        resource.Configs = [.. Parse(settings).Select(static one => new AlterConfigsRequestConfig { Name = one.Name, Value = one.Value })];
        var result = _cluster.Do(_cluster.Controller.Configs.Replace(new() { Resources = [resource] }, false, MayWrite)).Responses[0];
        return new((ErrorCode)result.ErrorCode, result.ErrorMessage);
    }

    private ErrorCode Grow(string topic)
    {
        var request = new CreatePartitionsRequest { Topics = [new() { Name = topic, Count = 3, Assignments = null }] };
        return (ErrorCode)_cluster.Do(_cluster.Controller.Topics.CreatePartitions(request, _cluster.Random)).Results[0].ErrorCode;
    }

    private Uuid Delete(string topic)
    {
        Uuid id = _cluster.Image.Topics.Find(topic)!.Id;
        var removal = new RemoveTopicRecord { TopicId = id, KeptUntilMs = 9, DeletedAtMs = 1, DeletedBy = "User:a" };
        _cluster.Append([MetadataRecord.V0(removal)]);
        return id;
    }

    private string SettingsOf(string topic) => string.Join(
        ' ',
        from setting in _cluster.Image.Configs.Of(ConfigResource.Topic(topic))
        select $"{(setting.Key == ScheduleSettings.Target ? "to" : setting.Key)}={setting.Value}");
}
