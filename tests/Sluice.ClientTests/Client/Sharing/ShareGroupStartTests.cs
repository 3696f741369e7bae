using Microsoft.Extensions.Logging;
using Sluice.Administration;
using Sluice.Protocol;
using Sluice.TestKit;
using Xunit;
using Settings = System.Collections.Generic.IReadOnlyDictionary<string, Sluice.ConfigValue>;

namespace Sluice.Tests.Client.Sharing;

/// <summary>
/// What a share consumer of the topics a and b does before it joins the group g. The first word of a row says what the group is, and the
/// others say how the cluster differs from one that has both topics, and allows everything.
/// </summary>
public sealed class ShareGroupStartTests : IDisposable
{
    private const string Delayed = "The consumer can't set the start of g yet", Unknown = "g has not read b before";

    private readonly RecordedLog _log = new(LogLevel.Warning);
    private readonly CancellationTokenSource _stop = new();
    private readonly List<string> _steps = [];
    private readonly HashSet<string> _known = [];
    private readonly ShareGroupStart _start;
    private string[] _facts = [];

    public ShareGroupStartTests()
    {
        IAdminClient ofMissedJobs = Stub.Of<IAdminClient>((_, _) => Note("look for missed jobs", Stub.List<ShareGroupOffset>()));
        _start = new(Stub.Of<IAdminClient>(Answer), "g", new(ofMissedJobs, "g", TimeProvider.System, _log), _log);
    }

    public void Dispose()
    {
        _log.Dispose();
        _stop.Dispose();
    }

    [Theory]
    [InlineData("new", "set earliest, start a at 3, start b at 3, join", null)]
    [InlineData("new start-is-set", "join", null)]
    [InlineData("new no-a no-b", "set earliest, join", null)]
    [InlineData("new may-not-set", "start a at 3, start b at 3, join", null)]
    [InlineData("new may-not-set other-is-quicker", "join", null)]
    [InlineData("new may-not-set no-a no-b", "wait", null)]
    [InlineData("new may-not-see no-b", "start a at 3, join", Unknown)]
    [InlineData("new settings-load", "wait", Delayed)]
    [InlineData("stable knows-a knows-b", "join", null)]
    [InlineData("stable knows-a", "set earliest, join", null)]
    [InlineData("empty knows-a knows-b", "look for missed jobs, join", null)]
    [InlineData("loading", "wait", Delayed)]
    [InlineData("forbidden", "join", null)]
    [InlineData("classic", "join", null)]
    public async Task A_consumer_joins_once_its_group_would_skip_no_job_or_nothing_can_be_done(string facts, string steps, string? logged)
    {
        Assert.Equal(steps, await ArrangeAsync(facts));
        Assert.Equal(logged is null ? [] : [logged], _log.Lines.Select(line => line[..(logged?.Length ?? 0)]));
    }

    [Theory]
    [InlineData("stable knows-a may-not-set", "group \"g\" would skip the jobs that \"b\"")]
    [InlineData("new may-not-read", "group \"g\".*Grant Read for the topic \"a\"")]
    public async Task A_consumer_that_lacks_a_permission_says_which(string facts, string message) =>
        Assert.Matches(message, (await Assert.ThrowsAsync<KafkaException>(() => ArrangeAsync(facts))).Message);

    [Fact]
    public async Task A_group_whose_creation_has_failed_halfway_counts_as_new_until_it_has_its_offsets()
    {
        Assert.Equal("wait", await ArrangeAsync("new may-not-set offsets-load"));
        Assert.Equal("start a at 3, start b at 3, join", await ArrangeAsync("stable may-not-set"));
        Assert.Equal("join", await ArrangeAsync("stable may-not-set"));
    }

    private async Task<string> ArrangeAsync(string facts)
    {
        _facts = facts.Split(' ');
        _known.UnionWith(from fact in _facts where fact is "knows-a" or "knows-b" select fact[^1..]);
        _steps.Clear();
        _steps.Add(await _start.TryArrangeAsync(["a", "b"], report: null!, _stop.Token) ? "join" : "wait");
        return string.Join(", ", _steps);
    }

    private Task Note(string step, Task result)
    {
        _steps.Add(step);
        return result;
    }

    private Error? If(string fact, ErrorCode code) =>
        _facts.Contains(fact) ? new(code, "", "", IsRetriable: code == ErrorCode.CoordinatorLoadInProgress) : null;

    private Task Answer(string call, object?[] arguments)
    {
        const ErrorCode Loading = ErrorCode.CoordinatorLoadInProgress, Forbidden = ErrorCode.GroupAuthorizationFailed;
        Assert.Equal(_stop.Token, arguments[^1]);
        switch (call)
        {
            case nameof(IAdminClient.DescribeGroupsAsync):
                GroupKind kind = _facts[0] == "classic" ? GroupKind.Classic : GroupKind.Share;
                GroupDescription group = new("g", kind, _facts[0] == "empty" ? GroupState.Empty : GroupState.Stable, 1, []);
                Error? ofGroup = If("new", ErrorCode.GroupIdNotFound) ?? If("loading", Loading) ?? If("forbidden", Forbidden);
                return Stub.List(new AdminResult<string, GroupDescription>("g", group, ofGroup));
            case nameof(IAdminClient.DescribeNamedConfigsAsync):
                ConfigOrigin origin = _facts.Contains("start-is-set") ? ConfigOrigin.Group : ConfigOrigin.Default;
                Dictionary<string, ConfigValue> settings = new() { ["share.auto.offset.reset"] = new("latest", origin) };
                return Stub.List(new AdminResult<ConfigTarget, Settings>(
                    ConfigTarget.Group("g"), settings, If("may-not-see", Forbidden) ?? If("settings-load", Loading)));
            case nameof(IAdminClient.AlterConfigAsync):
                if (If("may-not-set", Forbidden) is { } refusal) throw new KafkaException(refusal);
                return Note(arguments[2] is true ? "validate" : "set earliest", Task.CompletedTask);
            case nameof(IAdminClient.ListShareGroupOffsetsAsync):
                return Stub.List(_known.Select(static topic => new ShareGroupOffset(new(topic, 0), 3, 0)));
            case nameof(IAdminClient.DescribeTopicsAsync):
                return Stub.List(((IEnumerable<string>)arguments[0]!).Select(topic => new AdminResult<string, TopicDescription>(
                    topic, new(topic, default, false, [new(0, 1, [1], [1])]), If($"no-{topic}", ErrorCode.UnknownTopicOrPartition))));
            case nameof(IAdminClient.ListOffsetsAsync):
                return Stub.List(((IEnumerable<TopicPartition>)arguments[0]!)
                    .Select(static id => new AdminResult<TopicPartition, PartitionOffset>(id, new(3, null, -1))));
            default:
                return Stub.List(((IEnumerable<TopicPartitionOffset>)arguments[1]!).Select(Start));
        }

        AdminResult<TopicPartition> Start(TopicPartitionOffset start)
        {
            Error? error = If("may-not-read", ErrorCode.TopicAuthorizationFailed) ?? If("offsets-load", Loading);
            if (error is null) _known.Add(start.Topic);
            error ??= If("other-is-quicker", ErrorCode.NonEmptyGroup);
            if (error is null) _steps.Add($"start {start.Topic} at {start.Offset.Value}");
            return new(start.TopicPartition, error);
        }
    }
}
