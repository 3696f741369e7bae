using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Client.Administration;
using Sluice.Tests.Client.Hostile;
using Xunit;

namespace Sluice.Tests.Client.Connections;

[Collection(nameof(Alone))]
public class BrokerConnectionsTests
{
    private static readonly BrokerAddress Address = new("broker", 9092);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private readonly VirtualClock _clock = new();

    /// <summary>Brokers that respond only to the question for their versions, and then close the connection.</summary>
    private readonly ScriptedBrokers _closing = new(static (_, _) => null);

    [Theory]
    [InlineData("", 9092)] // the resolver takes an empty name for this computer
    [InlineData(" ", 9092)]
    [InlineData("broker", -1)]
    [InlineData("broker", 0)]
    [InlineData("broker", 65_536)]
    public async Task Nobody_connects_to_an_impossible_address(string host, int port)
    {
        int dialed = 0;
        await using BrokerConnections connections = Create((_, _, _) =>
        {
            dialed++;
            return new ValueTask<Stream>(new ServerEnd());
        });
        await Assert.ThrowsAsync<KafkaException>(() => GetAsync(connections, new BrokerAddress(host, port)));
        Assert.Equal(0, dialed);
    }

    [Fact]
    public async Task What_the_resolver_throws_is_a_failure_to_connect()
    {
        await using BrokerConnections connections = Create(static (_, _, _) => throw new PlatformNotSupportedException());
        KafkaException thrown = await Assert.ThrowsAsync<KafkaException>(() => GetAsync(connections, Address));
        Assert.True(thrown.IsRetriable);
    }

    [Fact]
    public async Task A_broker_that_closes_every_connection_is_asked_less_and_less()
    {
        await using BrokerConnections connections = Create(_closing.DialAsync);
        long start = _clock.GetTimestamp();
        Task requests = RequestAgainAndAgainAsync(connections, 20);
        await _clock.RunUntilEndAsync(requests, 1000);
        await requests;
        Assert.InRange(_clock.GetElapsedTime(start), TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task Everybody_who_waits_for_a_connection_hears_of_its_failure_at_once()
    {
        int dialed = 0;
        var failure = new TaskCompletionSource<Stream>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using BrokerConnections connections = Create((_, _, _) =>
        {
            dialed++;
            return new ValueTask<Stream>(failure.Task);
        });
        Task[] calls = [.. Enumerable.Range(0, 50).Select(_ => GetAsync(connections, Address))];
        failure.SetException(new IOException("There is no route."));
        foreach (Task call in calls) await Assert.ThrowsAsync<KafkaException>(() => call.WaitAsync(Patience));
        Assert.Equal(1, dialed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Invented_addresses_do_not_take_all_sockets()
    {
        await using BrokerConnections connections = Create(_closing.DialAsync);
        for (int port = 1; port <= BrokerConnections.MaxBrokers + 50; port++)
        {
            await GetAsync(connections, new BrokerAddress("broker", port));
            _clock.Advance(TimeSpan.FromMilliseconds(1));
        }
        Assert.InRange(connections.OpenCount, 1, BrokerConnections.MaxBrokers + 1);
        Assert.True((await GetAsync(connections, new BrokerAddress("broker", 1))).IsOpen);
    }

    [Fact]
    public async Task Disposal_ends_a_connection_that_is_being_opened()
    {
        BrokerConnections connections = Create(static (_, _, _) => new ValueTask<Stream>(new ServerEnd()));
        Task opening = GetAsync(connections, Address);
        await connections.DisposeAsync().AsTask().WaitAsync(Patience);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => opening.WaitAsync(Patience));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => GetAsync(connections, Address));
    }

    private static async Task RequestAgainAndAgainAsync(BrokerConnections connections, int count)
    {
        for (int i = 0; i < count; i++)
        {
            BrokerConnection connection = await GetAsync(connections, Address);
            KafkaException thrown = await Assert.ThrowsAsync<KafkaException>(() => connection.RequestAsync<MetadataResponse>(
                ApiKey.Metadata, new MetadataRequest(), "test", TimeSpan.FromSeconds(30), CancellationToken.None));
            Assert.Equal(ErrorCode.NetworkException, thrown.Error.Code);
        }
    }

    private static async Task<BrokerConnection> GetAsync(BrokerConnections connections, BrokerAddress address) =>
        await connections.GetAsync(address, CancellationToken.None);

    private BrokerConnections Create(Dialer dial) =>
        new(new ClientRuntime(new ClientSettings(), _clock, NullLoggerFactory.Instance, dial));
}
