using Sluice.Administration;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Tests.Client.Consuming.Groups;
using Xunit;

namespace Sluice.Tests.Client.Administration;

/// <summary>What a broker gets for the options of an admin call, and what the call makes of its refusal.</summary>
public sealed class AdminRequestContentTests : IAsyncDisposable
{
    private readonly FakeBroker _broker = new(("t", 1));
    private readonly KafkaClient _kafka;

    public AdminRequestContentTests() =>
        _kafka = new(new ClientConfig { BootstrapServers = "broker:1" }, new KafkaClientOptions { Dial = _broker.DialAsync });

    public ValueTask DisposeAsync() => _kafka.DisposeAsync();

    [Theory]
    [InlineData(null, "", -1, null)]
    [InlineData(-5, null, -1, null)]
    [InlineData(2000, "a.*", 2000, "a.*")]
    public async Task Transactions_are_filtered_only_by_an_age_and_a_pattern_that_say_something(
        int? olderThanMs, string? pattern, long sentMs, string? sentPattern)
    {
        _broker.On<ListTransactionsRequest>(ApiKey.ListTransactions, static _ => new ListTransactionsResponse());

        await _kafka.Admin.ListTransactionsAsync(
            new() { OlderThan = olderThanMs is { } ms ? TimeSpan.FromMilliseconds(ms) : null, IdPattern = pattern });

        ListTransactionsRequest request = Assert.Single(_broker.Requests.OfType<ListTransactionsRequest>());
        Assert.Equal((sentMs, sentPattern), (request.DurationFilter, request.TransactionalIdPattern));
    }

    [Fact]
    public async Task A_broker_that_refuses_to_list_its_transactions_has_its_own_error()
    {
        const ErrorCode Refusal = ErrorCode.ClusterAuthorizationFailed;
        _broker.On<ListTransactionsRequest>(
            ApiKey.ListTransactions, static _ => new ListTransactionsResponse { ErrorCode = (short)Refusal });

        var result = Assert.Single(await ((AdminClient)_kafka.Admin).ListTransactionsByBrokerAsync(new(), CancellationToken.None));

        Assert.Equal((1, Refusal), (result.Item, result.Error?.Code));
    }

    [Theory]
    [InlineData(9, 7000, 7000)]
    [InlineData(4, null, -1)]
    public async Task Offsets_are_committed_with_their_own_retention_or_with_none(short highestVersion, int? retentionMs, long sentMs)
    {
        _broker.Limit(ApiKey.OffsetCommit, highestVersion);
        _broker.On<OffsetCommitRequest>(
            ApiKey.OffsetCommit, static _ => new OffsetCommitResponse { Topics = [new() { Name = "t", Partitions = [new()] }] });

        await (retentionMs is { } ms
            ? _kafka.Admin.KeepGroupOffsetsAsync("g", [new("t", 0, 5)], TimeSpan.FromMilliseconds(ms))
            : _kafka.Admin.AlterGroupOffsetsAsync("g", [new("t", 0, 5)]));

        Assert.Equal(sentMs, Assert.Single(_broker.Requests.OfType<OffsetCommitRequest>()).RetentionTimeMs);
    }

    [Fact]
    public async Task Each_known_broker_is_asked_to_time_its_flushes()
    {
        _broker.On<DescribeLogDirsRequest>(ApiKey.DescribeLogDirs, static request =>
            new DescribeLogDirsResponse { Flushes = request.TimesFlushes ? [new() { LogDir = "data", MedianMicros = 70 }] : [] });

        var results = await _kafka.Admin.TimeFlushesAsync([1, 9]);

        Assert.Equal(new FlushTiming("data", TimeSpan.FromMicroseconds(70)), Assert.Single(results[0].EnsureSuccess()));
        Assert.False(results[1].IsSuccess);
    }
}
