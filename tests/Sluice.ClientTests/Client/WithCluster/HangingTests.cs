using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

/// <summary>No setting, callback or response makes a consumer hang, spin, or fail in silence.</summary>
public sealed class HangingTests : ClusterTest
{
    [Fact]
    public async Task A_loop_that_is_left_while_it_waits_keeps_others_out_and_loses_no_record()
    {
        await using IConsumer<string, string> consumer = Kafka.CreateConsumer<string, string>(new() { GroupId = "g" });
        consumer.Assign(new TopicPartitionOffset(Topic, 0, Offset.Beginning));
        await using var records = consumer.ConsumeAsync(Token).GetAsyncEnumerator(Token);
        ValueTask<bool> next = records.MoveNextAsync();
        await records.DisposeAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(() => consumer.ConsumeOneAsync(TimeSpan.Zero, Token).AsTask());
        await WriteAsync("a");
        await next;
        await consumer.CommitAsync(Token);
        Assert.Equal("a", await ReadOneAsync(consumer));
    }

    [Fact]
    public async Task Intervals_of_zero_stop_neither_the_commits_nor_the_closing()
    {
        await WriteAsync("a");
        var config = new ConsumerConfig
        {
            GroupId = "g", GroupProtocol = GroupProtocol.Classic, MetadataMaxAgeMs = 0, AutoCommitIntervalMs = 0,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        };
        await using IConsumer<string, string> consumer = Kafka.CreateConsumer<string, string>(config);
        consumer.Subscribe(Topic);
        consumer.StoreOffset((await consumer.ConsumeOneAsync(Patience, Token))!.Value);
        await Cluster.Group("g").WaitForLagAsync(0, Patience, Token);
    }

    [Fact]
    public async Task An_unexpected_failure_while_joining_ends_the_loop()
    {
        await using IConsumer<string, string> consumer = Kafka.CreateConsumer<string, string>(new() { GroupId = new string('g', 40_000) });
        consumer.Subscribe(Topic);
        await Assert.ThrowsAsync<KafkaException>(() => ReadOneAsync(consumer));
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task Closing_gives_up_a_callback_that_never_ends(GroupProtocol protocol)
    {
        var called = new TaskCompletionSource<CancellationToken>();
        IConsumer<string, string> consumer = Kafka.CreateConsumer<string, string>(new() { GroupId = "g", GroupProtocol = protocol }, new()
        {
            OnAssigned = async (_, _, token) =>
            {
                called.SetResult(token);
                await new TaskCompletionSource().Task;
            },
        });
        consumer.Subscribe(Topic);
        Task reading = ReadOneAsync(consumer);
        CancellationToken ofCallback = await called.Task;
        Task closing = consumer.CloseAsync(Token);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(61), Token);
        await closing.WaitAsync(Patience, Token);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => reading);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Delay(Patience, ofCallback));
    }

    [Theory]
    [InlineData(ApiKey.ConsumerGroupHeartbeat, ErrorCode.FencedMemberEpoch)]
    [InlineData(ApiKey.Fetch, ErrorCode.OffsetOutOfRange)]
    [Trait("Category", "Slow")]
    public async Task A_refusal_that_comes_again_and_again_is_not_tried_without_a_pause(ApiKey api, ErrorCode error)
    {
        const int Attempts = 6;
        await WriteAsync("a");
        Cluster.Faults.On(api).Times(Attempts).FailWith(error);
        var config = new ConsumerConfig { GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest, RetryBackoffMs = 300 };
        config.RetryBackoffMaxMs = config.RetryBackoffMs;
        await using IConsumer<string, string> consumer = Kafka.CreateConsumer<string, string>(config);
        consumer.Subscribe(Topic);
        long start = Cluster.Time.GetTimestamp();
        await ReadOneAsync(consumer);
        Assert.InRange(Cluster.Time.GetElapsedTime(start), TimeSpan.FromSeconds(1), TimeSpan.MaxValue);
    }
}
