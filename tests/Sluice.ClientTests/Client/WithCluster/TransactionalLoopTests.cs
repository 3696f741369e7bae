using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

/// <summary>The application connects a consumer and a transactional producer itself.</summary>
public sealed class TransactionalLoopTests : ClusterTest
{
    private const string Output = "invoices";

    [Fact]
    public async Task The_next_owner_of_a_partition_waits_for_pending_offsets_with_any_isolation_level()
    {
        await WriteAsync("a", "b");
        var transaction = await CreateProducer().BeginTransactionAsync(Token);
        await transaction.SendOffsetsAsync([new(Topic, 0, 1)], new("g"), Token);
        Task<string?> reading = ReadOneAsync(CreateConsumer());
        while (Cluster.Faults.Count(ApiKey.OffsetFetch) < 2 && !reading.IsCompleted) await Task.Delay(1, Token);
        await transaction.CommitAsync(Token);
        Assert.Equal("b", await reading);
    }

    [Theory, InlineData(true), InlineData(false)]
    [Trait("Category", "Slow")]
    public async Task A_batch_that_comes_again_after_an_unknown_commit_is_written_once(bool isCommitted)
    {
        await WriteAsync("a", "b");
        var (consumer, producer) = (CreateConsumer(), CreateProducer());
        FaultGate gate = Cluster.Faults.On(ApiKey.EndTxn).Hold();
        using var impatience = new CancellationTokenSource();
        Task copying = CopyAsync(consumer, producer, impatience.Token);
        await gate.Entered;
        await impatience.CancelAsync();
        await Assert.ThrowsAsync<TransactionOutcomeUnknownException>(() => copying);
        if (!isCommitted) await Cluster.AdvanceAsync(TimeSpan.FromSeconds(75), Token);
        gate.Release();

        while (await Record.ExceptionAsync(() => CopyAsync(consumer, producer, Token)) is { } failure)
            Assert.True(Assert.IsType<TransactionAbortedException>(failure).IsRetriable);
        Assert.Equal(["a", "b"], (await Cluster.Topic(Output).ReadAsync<string>(Token)).Select(static one => one.Value));
    }

    private static async Task CopyAsync(IConsumer<string, string> consumer, IProducer<string, string> producer, CancellationToken limit)
    {
        await foreach (var batch in consumer.ConsumeBatchesAsync(new() { MaxRecords = 1 }, Token))
        {
            await using var transaction = await producer.BeginTransactionAsync(Token);
            await transaction.EnqueueAsync(Output, null, batch[0].Value, Token);
            await transaction.SendOffsetsAsync(batch, Token);
            await transaction.CommitAsync(limit);
            if (batch[0].Value == "b") return;
        }
    }

    private IProducer<string, string> CreateProducer() => Kafka.CreateProducer<string, string>(new() { TransactionalId = "t" });

    private IConsumer<string, string> CreateConsumer()
    {
        var consumer = Kafka.CreateConsumer<string, string>(
            new() { GroupId = "g", EnableAutoCommit = false, AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Subscribe(Topic);
        return consumer;
    }
}
