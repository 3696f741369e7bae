using Sluice.Hosting;
using Sluice.Protocol;
using Sluice.Streams.Runtime;
using Xunit;
using Settings = System.Collections.Generic.IReadOnlyDictionary<string, Sluice.ConfigValue>;

namespace Sluice.StreamsTests.Rules;

/// <summary>
/// What an application does to its topics for dead letters and for dropped records. Its input has two partitions, and all topics have the
/// brokers' retention.
/// </summary>
public sealed class FailureTopicTests
{
    private const string Created = "2 1 cleanup.policy=delete flush.ms=1 retention.ms=-1";

    private readonly PlayedTask _task = new();
    private readonly List<string> _calls = [];
    private ErrorCode? _answer;
    private bool _mayCreate = true;

    private StreamsContext Context => _task.Context with { Admin = Stub.Of<IAdminClient>(Answer), Host = Stub.Of<ISluiceHost>(Answer) };

    [Theory]
    [InlineData(null, true, true, "change in.app.DLT retention.ms=-1")]
    [InlineData(null, false, true, "")]
    [InlineData(null, true, false, "")]
    [InlineData(ErrorCode.UnknownTopicOrPartition, true, true, $"create in.app.DLT {Created}")]
    [InlineData(ErrorCode.UnknownTopicOrPartition, false, true, "refuse")]
    [InlineData(ErrorCode.UnknownTopicOrPartition, true, false, "refuse")]
    [InlineData(ErrorCode.TopicAuthorizationFailed, true, true, "refuse")]
    public async Task A_dead_letter_topic_is_created_or_kept_from_expiring_only_if_the_host_and_the_application_allow_that(
        ErrorCode? answer, bool ofHost, bool ofApplication, string calls)
    {
        (_answer, _mayCreate, Context.Options.DeadLetter.AutoCreate) = (answer, ofHost, ofApplication);

        Assert.Equal($"reserve in.app.DLT {calls}".Trim(), await RunAsync(DeadLetters.EnsureTopicAsync(Context, "in", default)));
    }

    [Theory]
    [InlineData(null, "")]
    [InlineData(ErrorCode.UnknownTopicOrPartition, $"create app-dropped-records {Created}")]
    [InlineData(ErrorCode.LeaderNotAvailable, "refuse")]
    public async Task The_topic_for_dropped_records_is_created_like_the_input(ErrorCode? answer, string calls)
    {
        _answer = answer;

        Assert.Equal($"reserve app-dropped-records {calls}".Trim(), await RunAsync(DroppedRecords.EnsureTopicAsync(Context, default)));
    }

    private async Task<string> RunAsync(Task work)
    {
        if (await Record.ExceptionAsync(() => work) is { } failure) _calls.Add(failure is KafkaException ? "refuse" : $"{failure}");
        return string.Join(' ', _calls);
    }

    private object? Answer(string call, object?[] arguments)
    {
        Settings settings = new Dictionary<string, ConfigValue>
        {
            ["retention.ms"] = new("7", ConfigOrigin.Default),
            ["flush.ms"] = new("1", ConfigOrigin.Topic),
        };
        switch (arguments)
        {
            case []:
                return _mayCreate;
            case [string reserved]:
                _calls.Add($"reserve {reserved}");
                return null;
            case ["in", _]:
                return Task.FromResult(new TopicDescription("in", default, false, [new(0, 1, [1], [1]), new(1, 1, [1], [1])]));
            case [IEnumerable<string> names, _]:
                Error? error = _answer is { } code ? new(code, "", "") : null;
                return Stub.List(new AdminResult<string, TopicDescription>(names.Single(), new(names.Single(), default, false, []), error));
            case [IEnumerable<ConfigTarget> targets, ..]:
                return Stub.List(targets.Select(target => new AdminResult<ConfigTarget, Settings>(target, settings)));
            case [ConfigTarget topic, IEnumerable<ConfigChange> changes, false, _]:
                _calls.AddRange(changes.Select(change => $"change {topic.Name} {change.Name}={change.Value}"));
                return Task.CompletedTask;
            default:
                var configs = ((IEnumerable<KeyValuePair<string, string>>)arguments[3]!).Select(one => $"{one.Key}={one.Value}");
                _calls.Add($"create {string.Join(' ', arguments[..3])} {string.Join(' ', configs.Order())}");
                return Task.FromResult(true);
        }
    }
}
