using Sluice.Administration;
using Sluice.Protocol;
using Sluice.Requesting;
using Sluice.TestKit;
using Xunit;
using Settings = System.Collections.Generic.IReadOnlyDictionary<string, Sluice.ConfigValue>;

namespace Sluice.Tests.Client.Administration;

/// <summary>What a new topic takes from its source, which has two partitions of three replicas. One is just being moved.</summary>
public sealed class TopicInheritanceTests
{
    private const string Hourly = "retention.ms=3600000 segment.ms=3600000";

    private readonly Dictionary<string, ConfigValue> _settings = new()
    {
        ["min.insync.replicas"] = new("2", ConfigOrigin.Topic),
        ["flush.ms"] = new("1", ConfigOrigin.Default),
        ["max.message.bytes"] = new("1000", ConfigOrigin.Default),
    };

    private readonly TopicDescription _source = new("source", default, false, [new(0, 1, [1, 2, 3, 4], [1]), new(1, 1, [1, 2, 3], [1])]);
    private string _created = "";
    private ErrorCode? _ofSettings;
    private ErrorCode? _ofCreation;

    private IAdminClient Admin => Stub.Of<IAdminClient>(Answer);

    [Theory]
    [InlineData(-1, -1, null, "2 3 max.message.bytes=66536 min.insync.replicas=2 own=1")]
    [InlineData(1, 1, null, "1 1 max.message.bytes=66536 own=1")]
    [InlineData(0, 0, ErrorCode.TopicAuthorizationFailed, "2 3 own=1")]
    [InlineData(0, 0, ErrorCode.RequestTimedOut, "")]
    public async Task A_topic_takes_what_its_caller_leaves_open(int partitions, short replicas, ErrorCode? ofSettings, string created)
    {
        _ofSettings = ofSettings;
        var own = new NewTopic("new", partitions, replicas) { Configs = new Dictionary<string, string> { ["own"] = "1" } };

        Exception? failure = await Record.ExceptionAsync(() => Admin.EnsureLikeAsync(own, "source", default));

        Assert.Equal((created, created == ""), (_created, failure is KafkaException));
    }

    [Fact]
    public void The_room_for_headers_ends_at_the_highest_size_limit()
    {
        _settings["max.message.bytes"] = new("2147483000", ConfigOrigin.Topic);

        Assert.Equal("2147483647", TopicInheritance.DeriveSettings(_settings)["max.message.bytes"]);
        Assert.Equal(-1, TopicInheritance.CountReplicas(_source with { Partitions = [] }));
    }

    [Theory]
    [InlineData("source", null, null, $"1 3 cleanup.policy=delete min.insync.replicas=2 {Hourly}")]
    [InlineData("source", ErrorCode.TopicAuthorizationFailed, null, $"1 3 cleanup.policy=delete {Hourly}")]
    [InlineData("source", ErrorCode.UnsupportedVersion, ErrorCode.TopicAlreadyExists, $"1 3 cleanup.policy=delete {Hourly}")]
    [InlineData("missing", null, null, $"1 -1 cleanup.policy=delete {Hourly}")]
    public async Task A_reply_topic_has_one_partition_and_what_is_known_of_the_durability_of_its_source(
        string source, ErrorCode? ofSettings, ErrorCode? ofCreation, string created)
    {
        (_ofSettings, _ofCreation) = (ofSettings, ofCreation);

        Assert.Equal((1, created), (await ReplyTopics.EnsureAsync(Admin, "new", source, mayCreate: true, default), _created));
    }

    [Fact]
    public async Task A_reply_topic_that_exists_or_may_not_be_created_is_only_counted_and_a_refusal_is_thrown()
    {
        Assert.Equal(2, await ReplyTopics.EnsureAsync(Admin, "source", "other", mayCreate: true, default));
        Assert.Equal((0, ""), (await ReplyTopics.EnsureAsync(Admin, "new", "source", mayCreate: false, default), _created));

        _ofCreation = ErrorCode.PolicyViolation;
        await Assert.ThrowsAsync<KafkaException>(() => ReplyTopics.EnsureAsync(Admin, "new", "source", mayCreate: true, default));
    }

    private static Error? Explain(ErrorCode? code) => code is { } known ? new(known, "", "") : null;

    private void Note(object? partitions, object? replicas, object? configs) => _created = $"{partitions} {replicas} " + string.Join(
        ' ', ((IEnumerable<KeyValuePair<string, string>>)configs!).Select(static one => $"{one.Key}={one.Value}").Order());

    private object Answer(string call, object?[] arguments)
    {
        switch (arguments)
        {
            case ["source", _]:
                return Task.FromResult(_source);
            case [IEnumerable<string> names, _]:
                ErrorCode? missing = names.Single() == "source" ? null : ErrorCode.UnknownTopicOrPartition;
                return Stub.List(new AdminResult<string, TopicDescription>(names.Single(), _source, Explain(missing)));
            case [IEnumerable<ConfigTarget> targets, _]:
                if (_ofSettings == ErrorCode.UnsupportedVersion) throw new KafkaException(Explain(_ofSettings)!);
                return Stub.List(new AdminResult<ConfigTarget, Settings>(targets.Single(), _settings, Explain(_ofSettings)));
            case [IEnumerable<NewTopic> topics, false, _]:
                Note(topics.Single().Partitions, topics.Single().ReplicationFactor, topics.Single().Configs);
                return Stub.List(new AdminResult<string, CreatedTopic>("new", null, Explain(_ofCreation)));
            default:
                Note(arguments[1], arguments[2], arguments[3]);
                return Task.FromResult(true);
        }
    }
}
