using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Consuming;
using Sluice.Consuming.Groups;
using Sluice.Metadata;
using Xunit;

namespace Sluice.Tests.Client.Consuming.Groups;

/// <summary>A consumer in the group g of a broker in memory. All pauses are short, and no test depends on them.</summary>
internal sealed class GroupFixture : IAsyncDisposable
{
    private readonly ClientRuntime _runtime;
    private readonly BrokerConnections _connections;
    private readonly ClusterMetadata _metadata;
    private readonly GroupCoordinator _coordinator;
    private readonly ConsumerSettings _settings;
    private IGroupMembership? _membership;

    public GroupFixture(FakeBroker broker, Func<ConsumerSettings, ConsumerSettings>? change = null, TimeProvider? time = null)
    {
        var settings = new ConsumerSettings
        {
            BootstrapServers = [new BrokerAddress("broker", 1)],
            GroupProtocol = GroupProtocol.Classic,
            HeartbeatInterval = TimeSpan.FromMilliseconds(5),
            RetryBackoff = TimeSpan.FromMilliseconds(1),
            RetryBackoffMax = TimeSpan.FromMilliseconds(5),
            ReconnectBackoff = TimeSpan.FromMilliseconds(1),
        };
        _settings = change?.Invoke(settings) ?? settings;
        _runtime = new ClientRuntime(_settings, time ?? TimeProvider.System, NullLoggerFactory.Instance, broker.DialAsync);
        _connections = new BrokerConnections(_runtime);
        _metadata = new ClusterMetadata(_runtime, _connections);
        _coordinator = new GroupCoordinator(_runtime, _metadata, _connections, "g");
        Consumer = new FakeConsumer(_runtime);
        Offsets = new GroupOffsets(_coordinator, _settings);
    }

    public FakeConsumer Consumer { get; }

    public GroupOffsets Offsets { get; }

    public IGroupMembership Membership => _membership!;

    /// <summary>Starts to keep the consumer in the group.</summary>
    public void Join(params string[] topics) => Join(new GroupSubscription(topics));

    public void Join(GroupSubscription subscription) =>
        _membership = GroupMemberships.Create(_settings, _runtime, _metadata, _connections, _coordinator, Consumer, subscription);

    public GroupTopics CreateTopics(SeenTopics seen) =>
        new(_runtime, _settings, _metadata, _connections, _coordinator.Retries) { Seen = seen };

    public Task CommitAsync(
        Func<ConsumerGroupMetadata> findMember, IReadOnlyCollection<TopicPartitionOffset> offsets, CancellationToken cancellationToken) =>
        Offsets.CommitAsync(findMember, () => offsets, static _ => { }, cancellationToken);

    /// <summary>Waits until something has happened in the background.</summary>
    public static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(10));
        while (!condition()) await Task.Delay(1, limit.Token);
    }

    /// <summary>Waits until the consumer has been told something, such as <c>assign t-0</c>, as the last of so many changes.</summary>
    public Task UntilAsync(int count, string last) => UntilAsync(() => Consumer.Events.ElementAtOrDefault(count - 1) == last);

    public async ValueTask DisposeAsync()
    {
        if (_membership is not null) await _membership.DisposeAsync();
        await _coordinator.DisposeAsync();
        _metadata.Dispose();
        await _connections.DisposeAsync();
    }
}
