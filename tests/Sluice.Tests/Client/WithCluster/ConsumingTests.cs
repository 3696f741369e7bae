using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

public sealed class ConsumingTests : ClusterTest
{
    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_commit_while_closing_leaves_out_the_record_with_which_the_loop_has_failed(GroupProtocol protocol)
    {
        await WriteAsync("good", "bad", "later");
        IConsumer<string, string> consumer = Create(
            protocol, new() { OnRevoked = static async (self, _, token) => await self.CommitAsync(token) });
        consumer.Subscribe(Topic);
        await foreach (ConsumeResult<string, string> record in consumer.ConsumeAsync(Token))
        {
            if (record.Value == "bad") break;
        }
        await consumer.CloseAsync(Token);
        Assert.Equal(1, await FindCommittedAsync());
    }

    [Fact]
    public async Task A_record_that_is_committed_while_the_consumer_closes_stays_committed()
    {
        await WriteAsync("first", "second");
        IConsumer<string, string> consumer = Create(GroupProtocol.Consumer);
        consumer.Subscribe(Topic);
        ConsumeResult<string, string> record = (await consumer.ConsumeOneAsync(Patience, Token))!.Value;
        FaultGate gate = Cluster.Faults.On(ApiKey.OffsetCommit).Hold();
        Task commit = consumer.CommitAsync(record, Token);
        await gate.Entered;
        Task closing = consumer.CloseAsync(Token);
        gate.Release();
        await Task.WhenAll(commit, closing);
        Assert.Equal(1, await FindCommittedAsync());
    }

    [Fact]
    public async Task A_stored_offset_is_committed_although_no_further_record_was_asked_for()
    {
        await WriteAsync("first", "second");
        IConsumer<string, string> consumer = Create(GroupProtocol.Consumer);
        consumer.Subscribe(Topic);
        consumer.StoreOffset((await consumer.ConsumeOneAsync(Patience, Token))!.Value);
        await consumer.CloseAsync(Token);
        Assert.Equal(1, await FindCommittedAsync());
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_pattern_selects_the_topics_that_match(GroupProtocol protocol)
    {
        await Kafka.Admin.CreateTopicAsync("invoices", 1, cancellationToken: Token);
        await WriteAsync("paid");
        await using IConsumer<string, string> consumer = Create(protocol);
        consumer.SubscribePattern("ord.*");
        Assert.Equal("paid", await ReadOneAsync(consumer));
        Assert.Equal([Partition], consumer.Assignment);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task After_unsubscribing_the_loop_revokes_the_partitions(GroupProtocol protocol)
    {
        await WriteAsync("paid");
        var revoked = new List<TopicPartition>();
        await using IConsumer<string, string> consumer = Create(protocol, new()
        {
            OnRevoked = (_, partitions, _) =>
            {
                revoked.AddRange(partitions);
                return default;
            },
        });
        consumer.Subscribe(Topic);
        await ReadOneAsync(consumer);
        consumer.Unsubscribe();
        while (consumer.Assignment.Count > 0) await consumer.ConsumeOneAsync(TimeSpan.FromMilliseconds(10), Token);
        Assert.Equal([Partition], revoked);
        Assert.Equal(1, await FindCommittedAsync());
    }

    private IConsumer<string, string> Create(GroupProtocol protocol, ConsumerOptions<string, string>? options = null) =>
        Kafka.CreateConsumer(
            new ConsumerConfig { GroupId = "g", GroupProtocol = protocol, AutoOffsetReset = AutoOffsetReset.Earliest }, options);

    private async Task<long> FindCommittedAsync() => Assert.Single(await Kafka.Admin.ListGroupOffsetsAsync("g", null, Token)).Offset.Value;
}
