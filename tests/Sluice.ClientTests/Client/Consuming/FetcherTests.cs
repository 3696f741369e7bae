using System.Collections.Concurrent;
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

/// <summary>Where the first fetch goes, and what the log says. The partition begins at offset 3 in epoch 6, and ends at offset 8.</summary>
public sealed class FetcherTests : IDisposable
{
    private const string Replaced = "The topic of t-0 was deleted and created again", Missed = "misses the offsets 2 to 2,";

    private static readonly TopicPartition Id = new("t", 0);

    private readonly FakeBroker _broker = new(("t", 1));
    private readonly RecordedLog _log = new(LogLevel.Warning);
    private readonly Assignment _assignment = new(1 << 20);
    private readonly ConcurrentQueue<ListOffsetsResponsePartition> _firstAnswers = [];

    public FetcherTests()
    {
        _broker.On<FetchRequest>(ApiKey.Fetch, static _ => new FetchResponse { ThrottleTimeMs = 60_000 });
        _broker.On<ListOffsetsRequest>(ApiKey.ListOffsets, request =>
        {
            bool isForStart = request.Topics[0].Partitions[0].Timestamp == OffsetReset.Beginning;
            if (!_firstAnswers.TryDequeue(out var answer)) answer = new() { Offset = isForStart ? 3 : 8, LeaderEpoch = 6 };
            return new ListOffsetsResponse { Topics = [new() { Name = "t", Partitions = [answer] }] };
        });
    }

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData(false, null, 8, -1, null)]
    [InlineData(false, 4, 4, 2, null)]
    [InlineData(true, null, 3, 6, Replaced)]
    [InlineData(true, 4, 3, 6, Replaced)]
    [InlineData(true, 7, 7, 2, null)]
    public async Task A_topic_that_was_created_again_is_read_from_its_beginning_unless_an_offset_was_committed_for_it(
        bool isNewTopic, int? committed, long offset, int epoch, string? logged)
    {
        var partition = new AssignedPartition(Id, Offset.Stored) { StaleCommits = isNewTopic ? (4, 5) : null };

        await RunAsync(partition, AutoOffsetReset.Latest, committed);

        Assert.Equal((offset, epoch), (partition.FetchOffset, partition.LastEpoch));
        AssertLogged(logged);
    }

    [Fact]
    public async Task A_consumer_that_may_not_choose_a_start_fails_also_in_a_topic_that_was_created_again()
    {
        var partition = new AssignedPartition(Id, Offset.Stored) { StaleCommits = (4, 5) };

        Assert.IsType<KafkaException>(await RunAsync(partition, AutoOffsetReset.None), exactMatch: false);
        Assert.Equal(-1, partition.FetchOffset);
        AssertLogged(null);
    }

    [Theory]
    [InlineData(null, 2, 1, 3, 1, Missed)]
    [InlineData(null, 3, 1, 8, 2, "ends before offset 3.")]
    [InlineData(null, 9, 3, 8, 2, null)]
    [InlineData(AutoOffsetReset.Earliest, 9, 4, 3, 1, "ends before offset 9.")]
    [InlineData(AutoOffsetReset.Latest, 9, 3, 8, 1, null)]
    public async Task A_refused_offset_is_a_loss_if_it_lies_before_the_start_and_otherwise_counts_as_none(
        AutoOffsetReset? reset, long refused, int resets, long offset, int lookups, string? logged)
    {
        var partition = new AssignedPartition(Id, refused) { Resets = resets };
        partition.Reset(reset == AutoOffsetReset.Latest ? OffsetReset.End : OffsetReset.Beginning);

        await RunAsync(partition, reset);

        Assert.Equal((offset, lookups), (partition.FetchOffset, _broker.Requests.OfType<ListOffsetsRequest>().Count()));
        AssertLogged(logged);
    }

    [Fact]
    public async Task An_answer_with_an_error_or_without_an_offset_tells_of_no_loss()
    {
        _firstAnswers.Enqueue(new() { ErrorCode = (short)ErrorCode.OffsetNotAvailable, Offset = 99 });
        _firstAnswers.Enqueue(new() { Offset = -1 });
        _firstAnswers.Enqueue(new() { Offset = 0 });
        var partition = new AssignedPartition(Id, 9) { Resets = 1 };
        partition.Reset(OffsetReset.Beginning);

        await RunAsync(partition, AutoOffsetReset.Earliest);

        Assert.Equal(0, partition.FetchOffset);
        AssertLogged("ends before offset 9.");
    }

    private void AssertLogged(string? part)
    {
        if (part is null) Assert.Empty(_log.Lines);
        else Assert.Contains(part, Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    /// <summary>Runs until the first fetch, or until the application would get an exception, which is returned.</summary>
    private async Task<Exception?> RunAsync(AssignedPartition partition, AutoOffsetReset? reset, long? committed = null)
    {
        var settings = new ConsumerSettings
        {
            BootstrapServers = [new BrokerAddress("broker", 1)], AutoOffsetReset = reset,
            RetryBackoff = TimeSpan.FromMilliseconds(1), RetryBackoffMax = TimeSpan.FromMilliseconds(1),
        };
        Dictionary<TopicPartition, TopicPartitionOffset> offsets = [];
        if (committed is { } offset) offsets[Id] = new("t", 0, offset, LeaderEpoch: 2);
        var runtime = new ClientRuntime(settings, TimeProvider.System, _log, _broker.DialAsync);
        await using var connections = new BrokerConnections(runtime);
        using var metadata = new ClusterMetadata(runtime, connections);
        _assignment.Change(all => all[Id] = partition);
        await using var fetcher = new Fetcher(
            settings, runtime, metadata, _assignment,
            (_, _) => Task.FromResult<IReadOnlyDictionary<TopicPartition, TopicPartitionOffset>>(offsets));
        Exception? failure = null;
        await GroupFixture.UntilAsync(
            () => (failure = Record.Exception(_assignment.ThrowIfFailed)) is not null || _broker.Requests.OfType<FetchRequest>().Any());
        return failure;
    }
}
