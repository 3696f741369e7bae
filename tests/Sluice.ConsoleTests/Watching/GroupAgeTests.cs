using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Protocol;
using Sluice.Testing;
using Sluice.WebConsole.Watching;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

/// <summary>The group "billing" reads the topic "orders", whose records were all written before the watch began.</summary>
public sealed class GroupAgeTests : IAsyncDisposable
{
    private readonly StillClock _clock = new() { Now = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds()) };
    private TestCluster _cluster = null!;
    private KafkaClient _kafka = null!;
    private ClusterWatch _watch = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _watch.DisposeAsync();
        await _kafka.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_one_old_record_among_600_partitions_is_found_at_the_first_look()
    {
        await StartAsync(600);
        await WriteAsync(Enumerable.Range(0, 600).Select(id => Record(id, minutes: id == 417 ? 360 : 1)));
        await CommitAsync(600, offset: 0);

        Assert.Equal((360, Accuracy.Exact), await LookAsync());
    }

    /// <summary>The limits are the counts from when a request asked for the age of only one partition.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Refreshes_take_no_more_requests_than_a_sample_of_eight_partitions_did()
    {
        await StartAsync(600);
        for (int round = 0; round < 2; round++) await WriteAsync(Enumerable.Range(0, 600).Select(id => Record(id, minutes: 1)));
        await CommitAsync(600, offset: 0);

        int first = await CountRequestsAsync(), standing = await CountRequestsAsync();
        await CommitAsync(600, offset: 1);
        int moving = await CountRequestsAsync();

        Assert.True(first <= 28 && standing <= 24 && moving <= 24, $"The refreshes took {first}, {standing} and {moving} requests.");

        async Task<int> CountRequestsAsync()
        {
            int before = CountAll();
            _watch.OnChanged();
            await _watch.GetAsync(Token);
            return CountAll() - before;
        }

        int CountAll() => Enum.GetValues<ApiKey>().Sum(api => _cluster.Faults.Count(api));
    }

    [Fact]
    public async Task An_age_is_a_lower_bound_until_all_large_batches_have_been_read()
    {
        await StartAsync(20);
        await WriteAsync(Enumerable.Range(0, 20).Select(id => Record(id, minutes: id == 19 ? 360 : 1, bytes: 400_000)));
        await CommitAsync(20, offset: 0);

        Assert.Equal(Accuracy.AtLeast, (await LookAsync()).Accuracy);
        Assert.Equal(8, _cluster.Faults.Count(ApiKey.Fetch));
        Assert.Equal(Accuracy.AtLeast, (await LookAsync()).Accuracy);
        Assert.Equal((360, Accuracy.Exact), await LookAsync());
    }

    [Fact]
    public async Task A_group_that_moves_has_its_oldest_partition_read_again()
    {
        await StartAsync(12);
        foreach (int oldest in new[] { 360, 300 })
            await WriteAsync(Enumerable.Range(0, 12).Select(id => Record(id, minutes: id == 11 ? oldest : 1)));
        await CommitAsync(12, offset: 0);
        await LookAsync();

        await CommitAsync(12, offset: 1);

        Assert.Equal((300, Accuracy.Exact), await LookAsync());
        Assert.Equal(4, _watch.Latest.Groups["billing"].Positions.Count(static one => one.GetAge(0).Accuracy == Accuracy.AtMost));
    }

    [Fact]
    public async Task The_age_is_that_of_the_oldest_record_that_waits_in_a_backfilled_batch()
    {
        await StartAsync(1);
        int[] ages = [90, 20, 53, 15];
        await WriteAsync(ages.Select(minutes => Record(0, minutes)), CompressionType.Gzip);
        await CommitAsync(1, offset: 1);

        Assert.Equal((53, Accuracy.Exact), await LookAsync());
    }

    [Fact]
    public async Task A_transaction_marker_is_no_waiting_record()
    {
        await StartAsync(1);
        await using var producer = _kafka.CreateProducer<string, string>(new ProducerConfig { TransactionalId = "shop" });
        ITransaction<string, string> transaction = await producer.BeginTransactionAsync(Token);
        await transaction.ProduceAsync(Record(0, minutes: 5), Token);
        await transaction.CommitAsync(Token);
        await CommitAsync(1, offset: 1);
        _clock.Now += TimeSpan.FromHours(1);
        while ((await _kafka.Admin.DescribeGroupLagAsync("billing", Token)).Partitions[0].Records == 0) await Task.Yield();

        Assert.Equal((0, Accuracy.Exact), await LookAsync());
        Assert.Equal((0, Accuracy.Exact), await LookAsync());
        Assert.Equal(1, _cluster.Faults.Count(ApiKey.Fetch));
    }

    [Fact]
    public async Task The_age_follows_a_group_that_goes_back_or_catches_up_and_a_log_that_is_trimmed()
    {
        await StartAsync(1);
        foreach (int minutes in (int[])[30, 20, 10]) await WriteAsync([Record(0, minutes)]);

        foreach ((long offset, int minutes) in ((long, int)[])[(2, 10), (3, 0), (1, 20), (0, 30)])
        {
            await CommitAsync(1, offset);
            Assert.Equal((minutes, Accuracy.Exact), await LookAsync());
        }
        await _kafka.Admin.DeleteRecordsAsync([new("orders", 0, 2)], Token);
        Assert.Equal((10, Accuracy.Exact), await LookAsync());
        await _kafka.Admin.DeleteRecordsAsync([new("orders", 0, 3)], Token);
        Assert.Equal((0, Accuracy.Exact), await LookAsync());

        Assert.Equal(4, _cluster.Faults.Count(ApiKey.Fetch));
    }

    [Fact]
    public async Task A_record_that_the_user_may_not_read_leaves_its_age_unknown_with_a_note()
    {
        await StartAsync(1);
        await WriteAsync([Record(0, minutes: 5)]);
        await CommitAsync(1, offset: 0);
        _cluster.Faults.On(ApiKey.Fetch).Times(int.MaxValue).FailWith(ErrorCode.TopicAuthorizationFailed);

        Assert.Null((await LookAsync()).Minutes);

        Assert.Contains("the age of all waiting records", Assert.Single(_watch.Latest.Freshness.Notes), StringComparison.Ordinal);
        Assert.Equal(1, _cluster.Faults.Count(ApiKey.Fetch));
    }

    [Fact]
    public async Task A_batch_that_missed_its_share_of_a_response_is_asked_for_again_and_no_other()
    {
        await StartAsync(4);
        await WriteAsync(Enumerable.Range(0, 4).Select(id => Record(id, minutes: id + 1, bytes: 10_000)));
        await CommitAsync(4, offset: 0);

        Assert.Equal(((4, Accuracy.Exact), 2), (await LookAsync(), _cluster.Faults.Count(ApiKey.Fetch)));
    }

    private async Task StartAsync(int partitions)
    {
        _cluster = await TestCluster.StartAsync(options => options.Topic("orders", partitions), Token);
        _kafka = _cluster.CreateClient();
        _watch = new ClusterWatch(_kafka, _clock, NullLogger.Instance);
    }

    private ProducerRecord<string, string> Record(int partition, int minutes, int bytes = 10) =>
        new("orders", "key", new string('x', bytes)) { Partition = partition, Timestamp = _clock.Now.AddMinutes(-minutes) };

    /// <summary>The records of a partition form one batch, because they linger until the flush.</summary>
    private async Task WriteAsync(IEnumerable<ProducerRecord<string, string>> records, CompressionType compression = CompressionType.None)
    {
        var config = new ProducerConfig { LingerMs = 10_000, CompressionType = compression };
        await using var producer = _kafka.CreateProducer<string, string>(config);
        foreach (ProducerRecord<string, string> record in records) await producer.EnqueueAsync(record, cancellationToken: Token);
        await producer.FlushAsync(Token);
    }

    private async Task CommitAsync(int partitions, long offset) => await _kafka.Admin.AlterGroupOffsetsAsync(
        "billing", Enumerable.Range(0, partitions).Select(id => new TopicPartitionOffset("orders", id, offset)), Token);

    private async Task<(double? Minutes, Accuracy Accuracy)> LookAsync()
    {
        _watch.OnChanged();
        GroupRow group = Assert.Single((await _watch.GetAsync(Token)).GroupRows);
        return (group.LagSeconds / 60, group.LagSecondsAccuracy);
    }
}
