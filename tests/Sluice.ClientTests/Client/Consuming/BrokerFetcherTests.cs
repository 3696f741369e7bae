using Microsoft.Extensions.Logging;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Consuming;
using Sluice.Metadata;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Client.Consuming.Groups;
using Xunit;

namespace Sluice.Tests.Client.Consuming;

/// <summary>One fetch at offset 5.</summary>
public sealed class BrokerFetcherTests : IAsyncDisposable
{
    private static readonly TopicPartition Id = new("t", 0);
    private static readonly BrokerAddress Address = new("broker", 1);

    private readonly FakeBroker _broker = new(("t", 1));
    private readonly Assignment _assignment = new(1 << 20);
    private readonly AssignedPartition _partition = new(Id, 5);
    private readonly RecordedLog _log = new(LogLevel.Warning);
    private readonly ClientRuntime _runtime;
    private readonly BrokerConnections _connections;
    private readonly ClusterMetadata _metadata;
    private readonly BrokerFetcher _fetcher;

    public BrokerFetcherTests()
    {
        var settings = new ConsumerSettings { BootstrapServers = [Address] };
        _runtime = new ClientRuntime(settings, TimeProvider.System, _log, _broker.DialAsync);
        _connections = new BrokerConnections(_runtime);
        _metadata = new ClusterMetadata(_runtime, _connections);
        _fetcher = new BrokerFetcher(settings, _runtime, _metadata, _connections, _assignment);
        _assignment.Change(all => all[Id] = _partition);
    }

    public async ValueTask DisposeAsync()
    {
        _log.Dispose();
        _metadata.Dispose();
        await _connections.DisposeAsync();
    }

    [Fact]
    public async Task A_broker_cannot_silence_a_consumer_for_days()
    {
        await FetchAsync(new FetchResponse { ThrottleTimeMs = int.MaxValue });
        Assert.InRange(_fetcher.NotBefore, TimeSpan.Zero, _runtime.Uptime + TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task After_records_that_come_before_the_offset_there_is_a_pause()
    {
        var partition = new FetchResponsePartition { Records = LoopFixture.Build(0, "a", "b") };
        await FetchAsync(new FetchResponse { Responses = [new FetchResponseTopic { Topic = "t", Partitions = [partition] }] });
        Assert.False(_assignment.TryTake(out _));
        Assert.NotEqual(TimeSpan.Zero, _partition.NotBefore);
    }

    [Fact]
    public async Task A_leader_that_is_older_than_the_committed_offset_is_believed_only_after_a_while()
    {
        var partition = new FetchResponsePartition { ErrorCode = (short)ErrorCode.OffsetOutOfRange };
        var response = new FetchResponse { Responses = [new FetchResponseTopic { Topic = "t", Partitions = [partition] }] };
        await FetchAsync(response, lastEpoch: 7);
        Assert.Equal(5, _partition.FetchOffset);
        _partition.DoubtedUntil = TimeSpan.Zero;
        await FetchAsync(response, lastEpoch: 7);
        Assert.Equal((OffsetReset.Beginning, 5, 1), (_partition.SoughtTimestamp, _partition.RefusedOffset, _partition.Resets));
    }

    [Fact]
    public async Task A_preferred_replica_that_is_unknown_is_looked_for()
    {
        var partition = new FetchResponsePartition { PreferredReadReplica = 2 };
        await FetchAsync(new FetchResponse { Responses = [new FetchResponseTopic { Topic = "t", Partitions = [partition] }] });
        Assert.NotEqual(TimeSpan.Zero, _partition.NotBefore);
        await GroupFixture.UntilAsync(() => _broker.Requests.OfType<MetadataRequest>().Any());
    }

    [Theory]
    [InlineData(1, 2, 2, -1)]
    [InlineData(1, 5, 5, 3)]
    [InlineData(1, -1, 5, 3)]
    [InlineData(7, -1, 5, -1)] // a former leader
    public async Task A_broker_whose_fetches_do_not_report_truncation_is_asked_for_it(
        int lastEpoch, long endOfEpoch, long fetchOffset, int checkedBy)
    {
        _broker.Limit(ApiKey.Fetch, 11);
        _broker.On<OffsetForLeaderEpochRequest>(ApiKey.OffsetForLeaderEpoch, _ => new OffsetForLeaderEpochResponse
        {
            Topics = [new() { Topic = "t", Partitions = [new() { EndOffset = endOfEpoch }] }],
        });
        await FetchAsync(new FetchResponse(), lastEpoch);
        Assert.Equal((fetchOffset, checkedBy), (_partition.FetchOffset, _partition.CheckedBy));
    }

    [Fact]
    public async Task A_response_that_leaves_out_an_idle_partition_confirms_its_topic()
    {
        await FetchAsync(new FetchResponse());
        Assert.True(_partition.IsTopicConfirmed);
    }

    [Theory]
    [InlineData(6, 6)]
    [InlineData(0, 0)]
    [InlineData(-1, 9)]
    public async Task A_partition_can_be_read_up_to_its_last_stable_offset_if_the_broker_tells_one(long lastStable, long end)
    {
        var partition = new FetchResponsePartition { HighWatermark = 9, LastStableOffset = lastStable };
        await FetchAsync(new FetchResponse { Responses = [new FetchResponseTopic { Topic = "t", Partitions = [partition] }] });
        Assert.Equal(end, _partition.ReadableEnd);
    }

    [Theory]
    [InlineData(2, "t-0 was truncated. The consumer goes back from offset 5 to 2.")]
    [InlineData(5, null)]
    public async Task A_consumer_forgets_an_epoch_that_has_diverged_and_logs_only_if_it_goes_back(long endOfEpoch, string? logged)
    {
        var partition = new FetchResponsePartition { DivergingEpoch = new() { Epoch = 0, EndOffset = endOfEpoch } };
        await FetchAsync(new FetchResponse { Responses = [new() { Topic = "t", Partitions = [partition] }] }, lastEpoch: 1);
        Assert.Equal((endOfEpoch, -1, logged), (_partition.FetchOffset, _partition.LastEpoch, _log.Lines.SingleOrDefault()));
    }

    private async Task FetchAsync(FetchResponse response, int lastEpoch = -1)
    {
        _broker.On<FetchRequest>(ApiKey.Fetch, _ => response);
        _fetcher.Fetch(Address, [new PlannedFetch(_partition, 5, 3, lastEpoch)], 1 << 20, TestContext.Current.CancellationToken);
        await _fetcher.LastFetch;
    }
}
