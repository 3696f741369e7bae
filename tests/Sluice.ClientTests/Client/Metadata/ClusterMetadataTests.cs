using System.Collections.Frozen;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Metadata;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Client.Consuming.Groups;
using Xunit;

namespace Sluice.Tests.Client.Metadata;

public sealed class ClusterMetadataTests : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly FakeBroker _broker = new(("t", 1));
    private readonly FakeBroker _old = new();
    private readonly List<string> _dialed = [];
    private readonly ClientRuntime _runtime;
    private readonly BrokerConnections _connections;
    private readonly ClusterMetadata _metadata;

    public ClusterMetadataTests()
    {
        _old.Limit(ApiKey.Metadata, -1);
        var settings = new ClientSettings
        {
            BootstrapServers = [new BrokerAddress("old", 1), new BrokerAddress("broker", 1)],
            RetryBackoff = TimeSpan.FromMilliseconds(1), RetryBackoffMax = TimeSpan.FromMilliseconds(1),
            ReconnectBackoff = TimeSpan.FromMilliseconds(1), ReconnectBackoffMax = TimeSpan.FromMilliseconds(1),
        };
        _runtime = new ClientRuntime(settings, TimeProvider.System, NullLoggerFactory.Instance, DialAsync);
        _connections = new BrokerConnections(_runtime);
        _metadata = new ClusterMetadata(_runtime, _connections);
    }

    public async ValueTask DisposeAsync()
    {
        _metadata.Dispose();
        await _connections.DisposeAsync();
    }

    [Fact]
    public async Task A_broker_that_lacks_an_API_is_passed_over()
    {
        Assert.Single((await _metadata.FindTopicAsync("t", Patience, null, CancellationToken.None)).Partitions);
        Assert.Equal(["old", "broker"], _dialed);
    }

    [Fact]
    public async Task Only_the_first_requests_follow_one_another_without_a_pause()
    {
        ClientSettings settings = _runtime.Settings with { RetryBackoff = TimeSpan.FromDays(1), RetryBackoffMax = TimeSpan.FromDays(1) };
        using var metadata = new ClusterMetadata(
            new ClientRuntime(settings, TimeProvider.System, NullLoggerFactory.Instance, DialAsync), _connections);
        for (int i = 0; i < ClusterMetadata.RequestsOfStart; i++) await metadata.RefreshAsync("t").WaitAsync(Patience);
        Task later = metadata.RefreshAsync("t");
        for (int i = 0; i < 10; i++) await _metadata.RefreshAsync("t");
        Assert.False(later.IsCompleted);
    }

    [Fact]
    public async Task Only_some_of_many_lost_brokers_are_tried()
    {
        var lost = new ClusterView
        {
            Brokers = Enumerable.Range(1, 1000).ToFrozenDictionary(static id => id, static id => new BrokerAddress("lost", id)),
        };
        var any = new AnyBroker(_runtime, _connections);
        await any.RequestAsync(lost, static (_, _) => Task.FromResult(true), CancellationToken.None);
        Assert.InRange(_dialed.Count(static host => host == "lost"), 1, AnyBroker.MaxKnown);
    }

    [Fact]
    public async Task A_topic_can_be_used_as_soon_as_its_error_is_gone()
    {
        ErrorCode error = ErrorCode.TopicAuthorizationFailed;
        _broker.On<MetadataRequest>(ApiKey.Metadata, _ => Describe(error));
        KafkaException thrown = await Assert.ThrowsAsync<KafkaException>(FindAsync);
        Assert.Equal(error, thrown.Error.Code);
        error = ErrorCode.None;
        await FindAsync();
    }

    [Fact]
    public async Task What_a_broker_says_twice_is_in_the_response_once()
    {
        _broker.On<MetadataRequest>(ApiKey.Metadata, static _ =>
        {
            MetadataResponse response = Describe(ErrorCode.None);
            response.Brokers.AddRange(response.Brokers);
            response.Topics.AddRange(response.Topics);
            return response;
        });
        await FindAsync();
        MetadataResponse all = await _metadata.RequestAsync(null, createsTopics: false, CancellationToken.None);
        Assert.Equal((1, 1), (all.Brokers.Count, all.Topics.Count));
    }

    [Fact]
    public async Task A_call_that_waits_for_a_topic_hears_of_the_disposal()
    {
        _broker.On<MetadataRequest>(ApiKey.Metadata, static _ => new MetadataResponse());
        Task<TopicView> call = FindAsync();
        _metadata.Dispose();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => call.WaitAsync(Patience));
        _metadata.Dispose();
        _metadata.RefreshInBackground("t");
    }

    [Fact]
    public async Task A_call_without_time_lets_a_later_one_succeed_if_that_takes_what_is_known()
    {
        await Assert.ThrowsAnyAsync<KafkaException>(() => FindNowAsync(mayBeOld: true));
        await _metadata.RefreshAsync();
        Assert.Single((await FindNowAsync(mayBeOld: true)).Partitions);
        await Assert.ThrowsAnyAsync<KafkaException>(() => FindNowAsync(mayBeOld: false));

        async Task<TopicView> FindNowAsync(bool mayBeOld) =>
            await _metadata.FindTopicAsync("t", TimeSpan.Zero, _ => mayBeOld, CancellationToken.None);
    }

    [Theory]
    [InlineData("a b", "", "a b")]
    [InlineData("", "a b", "")]
    [InlineData("a", "b", "a")]
    [InlineData("a", "a b", "a")]
    public async Task A_broker_may_create_only_the_topics_for_which_a_writer_has_asked(string written, string read, string creatable)
    {
        const short Unknown = (short)ErrorCode.UnknownTopicOrPartition;
        _broker.On<MetadataRequest>(ApiKey.Metadata, static request => new MetadataResponse
        {
            Brokers = [new() { NodeId = 1, Host = "broker", Port = 1 }],
            Topics = [.. request.Topics!.Select(static one => new MetadataResponseTopic { Name = one.Name, ErrorCode = Unknown })],
        });

        _metadata.LookUpInBackground(read.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        await _metadata.RefreshAsync(written.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(creatable, ListCreatable());

        _broker.Requests.Clear();
        await _metadata.RefreshAsync(["a"], createsTopics: false);
        Assert.Equal("", ListCreatable());

        string ListCreatable() => string.Join(
            ' ',
            from request in _broker.Requests.OfType<MetadataRequest>()
            where request.AllowAutoTopicCreation
            from topic in request.Topics!
            orderby topic.Name
            select topic.Name);
    }

    [Fact]
    public async Task The_topics_of_a_request_that_has_failed_are_in_the_next_one_and_may_still_be_created()
    {
        _broker.On<MetadataRequest>(ApiKey.Metadata, static _ => throw new IOException("The broker hangs up."));
        await Assert.ThrowsAnyAsync<KafkaException>(() => _metadata.RefreshAsync("t"));
        _broker.On<MetadataRequest>(ApiKey.Metadata, _broker.Describe);

        await _metadata.RefreshAsync();

        MetadataRequest last = _broker.Requests.OfType<MetadataRequest>().Last();
        Assert.Equal(("t", true), (Assert.Single(last.Topics!).Name, last.AllowAutoTopicCreation));
    }

    [Fact]
    public async Task A_request_for_no_topic_or_about_a_late_leader_may_create_nothing()
    {
        var role = new ReplicaRole(_metadata, new("late", 1), [new("t", 0)]) { IsRepeatable = true };

        await _metadata.RefreshAsync();

        Assert.True(await role.IsReplacedAsync(CancellationToken.None));
        Assert.Equal([false, false], _broker.Requests.OfType<MetadataRequest>().Select(static one => one.AllowAutoTopicCreation));
    }

    private static MetadataResponse Describe(ErrorCode error) => new()
    {
        Brokers = [new MetadataResponseBroker { NodeId = 1, Host = "broker", Port = 1 }],
        Topics =
        [
            new MetadataResponseTopic
            {
                Name = "t",
                ErrorCode = (short)error,
                Partitions = error == ErrorCode.None ? [new MetadataResponsePartition { LeaderId = 1 }] : [],
            },
        ],
    };

    private async Task<TopicView> FindAsync() => await _metadata.FindTopicAsync("t", Patience, null, CancellationToken.None);

    private ValueTask<Stream> DialAsync(string host, int port, CancellationToken cancellationToken)
    {
        _dialed.Add(host);
        return host switch
        {
            "broker" => _broker.DialAsync(host, port, cancellationToken),
            "old" => _old.DialAsync(host, port, cancellationToken),
            _ => throw new IOException("There is no such host."),
        };
    }
}
