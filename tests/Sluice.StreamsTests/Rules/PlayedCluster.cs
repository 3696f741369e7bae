using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Hosting;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Streams;
using Sluice.Streams.Runtime;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>The topics and the offsets that a version of the application <c>app</c> finds at its start.</summary>
/// <remarks>
/// <c>in=ab,c</c> is a topic with two partitions, which are written as for <see cref="PlayedLeader"/>. The transaction of the record
/// <c>o</c> is still open. The offsets are written as for <see cref="PlayedGroup"/>.
/// </remarks>
internal sealed class PlayedCluster : IAsyncDisposable
{
    private readonly PlayedLeader _leader = new("");
    private readonly HashSet<string> _calls = [];

    public PlayedCluster(string topics, string offsets)
    {
        foreach (string[] topic in topics.Split(' ').Select(word => word.Split('='))) _leader.SetTopic(topic[0], topic[1].Split(','));
        Group = new PlayedGroup(_leader.Broker, offsets);
    }

    public PlayedGroup Group { get; }

    public string? DeniedTopic { get; init; }

    public StreamsOptions Options { get; } = new() { CheckPartitioner = false };

    /// <summary>The kinds of requests that have asked for more than topics, their settings, and a list of the group's offsets.</summary>
    public string Inquiries => string.Join(' ', _calls.Select(call => call[..^"Async".Length])
        .Except(["DescribeTopics", "DescribeConfig", "EnsureTopic", "ListGroupOffsets"])
        .Concat(_leader.Broker.Requests.Any(request => request is FetchRequest) ? ["Fetch"] : []).Order(StringComparer.Ordinal));

    public StreamsContext CreateContext(Action<StreamsBuilder> define)
    {
        ServiceProvider services = new ServiceCollection().BuildServiceProvider();
        var builder = new StreamsBuilder("app", SerdeRegistry.Default, services);
        define(builder);
        var host = Stub.Of<ISluiceHost>((_, _) => true);
        return new(builder.Build(), Options, _leader.Client, host, services, TimeProvider.System, NullLogger.Instance)
        {
            Admin = Stub.Of<IAdminClient>(Answer),
        };
    }

    /// <summary>Returns the message with which the start is refused, or an empty text. A refusal must leave nothing behind.</summary>
    public async Task<string> StartAsync(string version)
    {
        using var limit = new CancellationTokenSource(SluiceProgram.Patience);
        var topics = new InternalTopics(CreateContext(AppVersions.Versions[version]));

        Exception? failure = await Record.ExceptionAsync(() => topics.VerifyAsync(limit.Token));

        Assert.DoesNotContain(_leader.Broker.Requests, request =>
            request is OffsetCommitRequest or MetadataRequest { AllowAutoTopicCreation: true, Topics.Count: > 0 });
        if (failure is null) return "";
        Assert.True(failure is StreamsFailedException or KafkaException { IsRetriable: true }, $"{failure}");
        Assert.DoesNotContain(nameof(IAdminClient.EnsureTopicAsync), _calls);
        return failure.Message;
    }

    public ValueTask DisposeAsync() => _leader.DisposeAsync();

    private object Answer(string call, object?[] arguments)
    {
        _calls.Add(call);
        switch (call)
        {
            case nameof(IAdminClient.DescribeTopicsAsync):
                return Stub.List(((IEnumerable<string>)arguments[0]!).Select(Describe));
            case nameof(IAdminClient.DescribeConfigAsync):
                return Task.FromResult<IReadOnlyDictionary<string, ConfigValue>>(new Dictionary<string, ConfigValue>());
            case nameof(IAdminClient.EnsureTopicAsync):
                _leader.SetTopic((string)arguments[0]!, [.. Enumerable.Repeat("", (int)arguments[1]!)]);
                return Task.FromResult(true);
            case nameof(IAdminClient.ListTopicsAsync):
                return Stub.List<string>(_leader.Topics.Keys);
            case nameof(IAdminClient.ListOffsetsAsync):
                return Stub.List(
                    from id in (IEnumerable<TopicPartition>)arguments[0]!
                    let log = _leader.Topics[id.Topic][id.Partition]
                    let offset = FindOffset(log, (OffsetSpec)arguments[1]!, (IsolationLevel)arguments[2]!)
                    select new AdminResult<TopicPartition, PartitionOffset>(id, new(offset, null, 0)));
            default:
                return Group.Answer(call);
        }

        static int FindOffset(string log, OffsetSpec at, IsolationLevel level) => at.Equals(OffsetSpec.Earliest)
            ? log.Length - log.TrimStart('.').Length
            : (level == IsolationLevel.ReadCommitted ? log.Split('o')[0] : log).Length;
    }

    private AdminResult<string, TopicDescription> Describe(string topic) => _leader.Topics.TryGetValue(topic, out string[]? logs)
        ? new(topic, new(topic, default, false, [.. logs.Select((_, number) => new PartitionDescription(number, 1, [1], [1]))]))
        : new(topic, null, new(topic == DeniedTopic ? ErrorCode.TopicAuthorizationFailed : ErrorCode.UnknownTopicOrPartition, "", ""));
}
