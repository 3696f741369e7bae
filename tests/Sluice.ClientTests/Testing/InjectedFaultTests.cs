using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Testing;

/// <summary>What a test can do to the network, the disks and the leaders of a cluster with three brokers.</summary>
public sealed class InjectedFaultTests : IAsyncLifetime
{
    private const string Topic = "orders";

    /// <summary>Only guards against hanging.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private TestCluster _cluster = null!;
    private KafkaClient _client = null!;
    private TestBroker _leader = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(static options => options.Topic(Topic).Brokers = 3, Token);
        _client = _cluster.CreateClient(static config => config.ClientId = "shop");
        await SendAsync("first");
        _leader = await _cluster.Topic(Topic).GetLeaderAsync(cancellationToken: Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_isolated_leader_is_replaced_and_no_record_is_lost_or_repeated()
    {
        await _cluster.Network.IsolateAsync(_leader);
        Task sending = SendAsync("second");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(45), Token);
        await _cluster.Network.HealAsync();
        await AdvanceUntilAsync(sending);

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(10), Token);
        Assert.NotSame(_leader, await _cluster.Topic(Topic).GetLeaderAsync(cancellationToken: Token));
        Assert.Equal(["first", "second"], (await _cluster.Topic(Topic).ReadAsync<string>(Token)).Select(static one => one.Value));
    }

    [Fact]
    public async Task A_request_waits_while_its_broker_is_cut_off_from_clients()
    {
        await _cluster.Network.CutOffClientsAsync(_leader);
        Task sending = SendAsync("second");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Token);
        Assert.False(sending.IsCompleted);
        Assert.Single(await _cluster.Topic(Topic).ReadAsync<string>(Token));

        await _cluster.Network.HealAsync();
        await sending;
    }

    [Fact]
    public async Task Clients_connect_again_after_their_connections_were_reset()
    {
        int connections = _cluster.Faults.Count(ApiKey.ApiVersions);
        await _cluster.Network.ResetConnectionsAsync();
        await SendAsync("second");
        Assert.True(_cluster.Faults.Count(ApiKey.ApiVersions) > connections);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [Trait("Category", "Slow")]
    public async Task The_leadership_can_be_moved_to_any_broker(short replicas)
    {
        await _client.Admin.CreateTopicAsync("moved", 1, replicas, cancellationToken: Token);
        await _client.ProduceAsync("moved", "kept", Token);
        TestTopic topic = _cluster.Topic("moved");
        TestBroker next = _cluster.Brokers[(await topic.GetLeaderAsync(cancellationToken: Token)).Id % 3];

        await topic.MoveLeaderAsync(next, timeout: Patience, cancellationToken: Token);

        Assert.Same(next, await topic.GetLeaderAsync(cancellationToken: Token));
        Assert.Single(await topic.ReadAsync<string>(Token));
    }

    [Fact]
    public async Task Another_node_becomes_the_controller_when_the_active_one_is_killed()
    {
        TestBroker controller = await _cluster.GetControllerAsync(Token);
        await controller.KillAsync();
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(45), Token);
        Assert.NotSame(controller, await _cluster.GetControllerAsync(Token));
    }

    [Fact]
    public async Task A_delayed_request_waits_for_the_clock_of_the_cluster()
    {
        _cluster.Faults.On(ApiKey.Produce).ToBroker(_leader.Id).FromClient("shop").Delay(TimeSpan.FromSeconds(5));
        long start = _cluster.Time.GetTimestamp();
        await AdvanceUntilAsync(SendAsync("second"));
        Assert.True(_cluster.Time.GetElapsedTime(start) >= TimeSpan.FromSeconds(5));
    }

    [Fact]
    public async Task Rules_for_other_brokers_and_other_clients_do_nothing()
    {
        _cluster.Faults.On(ApiKey.Produce).ToBroker((_leader.Id % 3) + 1).FailWith(ErrorCode.InvalidRecord);
        _cluster.Faults.On(ApiKey.Produce).FromClient("billing").FailWith(ErrorCode.InvalidRecord);
        await SendAsync("second");
    }

    [Fact]
    public async Task A_slow_disk_lets_the_clock_advance()
    {
        _leader.Disk.Latency = TimeSpan.FromSeconds(1);
        long start = _cluster.Time.GetTimestamp();
        await SendAsync("second");
        _leader.Disk.Latency = TimeSpan.Zero;
        Assert.True(_cluster.Time.GetElapsedTime(start) >= TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task Another_broker_takes_the_records_when_the_disk_of_the_leader_is_full()
    {
        _leader.Disk.IsFull = true;
        await AdvanceUntilAsync(SendAsync(new string('x', 100_000)));
        Assert.NotSame(_leader, await _cluster.Topic(Topic).GetLeaderAsync(cancellationToken: Token));
    }

    [Fact]
    public async Task The_dump_shows_brokers_partitions_and_offsets()
    {
        await _client.Admin.AlterGroupOffsetsAsync("shipping", [new TopicPartitionOffset(Topic, 0, 1)], Token);
        Assert.Equal(1, Assert.Single(await _cluster.Group("shipping").GetCommittedAsync(Token)).Offset.Value);
        string dump = await _cluster.DumpAsync(Patience, Token);
        Assert.Contains($"the leader {_leader.Id}, and ends at offset 1", dump, StringComparison.Ordinal);
        Assert.Contains("orders-0 is committed up to offset 1", dump, StringComparison.Ordinal);

        foreach (TestBroker broker in _cluster.Brokers) await broker.KillAsync();
        Assert.Contains("Broker 3 is down", await _cluster.DumpAsync(Patience, Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_start_of_a_share_group_counts_as_its_committed_offset()
    {
        await _client.Admin.AlterShareGroupOffsetsAsync("mailers", [new TopicPartitionOffset(Topic, 0, 1)], Token);
        Assert.Equal(1, Assert.Single(await _cluster.Group("mailers").GetCommittedAsync(Token)).Offset.Value);
        Assert.Contains("orders-0 is committed up to offset 1", await _cluster.DumpAsync(Patience, Token), StringComparison.Ordinal);
    }

    private Task<DeliveryResult> SendAsync(string value) => _client.ProduceAsync(Topic, value, Token).AsTask();

    private async Task AdvanceUntilAsync(Task work)
    {
        while (!work.IsCompleted) await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        await work;
    }
}
