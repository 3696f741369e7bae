using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>What an application keeps when a transaction is aborted, and when its services are disposed.</summary>
public sealed class ClientStateTests : TestHost
{
    [Fact]
    public async Task Services_that_are_disposed_without_await_deliver_their_records_and_leave_their_groups()
    {
        TestCluster cluster = await UseClusterAsync();
        var services = new ServiceCollection();
        services.AddSluice().AddProducer<string, string>(configure: static config => config.LingerMs = 3_600_000)
            .AddProducer<string, string>("once", static config => config.TransactionalId = "t")
            .AddConsumer<string, string>(configure: static config => config.GroupId = "g").Services.UseTestCluster(cluster);
        using (ServiceProvider provider = services.BuildServiceProvider())
        {
            _ = (provider.GetRequiredService<IAdminClient>(), provider.GetRequiredKeyedService<IProducer<string, string>>("once"));
            IConsumer<string, string> consumer = provider.GetRequiredService<IConsumer<string, string>>();
            consumer.Subscribe("orders");
            while (consumer.Assignment.Count == 0) await consumer.ConsumeOneAsync(TimeSpan.FromMilliseconds(20), Token);
            await provider.GetRequiredService<IProducer<string, string>>().EnqueueAsync("orders", null, "x", cancellationToken: Token);
        }
        Assert.Single(await cluster.Topic("orders").ReadAsync<string>(Token));
        Assert.Empty((await cluster.CreateClient().Admin.DescribeGroupAsync("g", Token)).Members);
    }

    [Theory]
    [InlineData(ApiKey.TxnOffsetCommit, ErrorCode.IllegalGeneration)]
    [InlineData(ApiKey.EndTxn, ErrorCode.TransactionAbortable)]
    [Trait("Category", "Slow")]
    public async Task A_counter_in_memory_is_rolled_back_with_its_transaction(ApiKey api, ErrorCode code)
    {
        TestCluster cluster = await UseClusterAsync();
        Builder.AddSluice();
        await Kafka.ProduceAsync("orders", "x", Token);
        cluster.Faults.On(api).FailWith(code);
        await using var processor =
            Kafka.CreateTransactionalProcessor<string, string, string, string>(new() { GroupId = "g" }, new() { TransactionalId = "t" });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        (int total, int calls) = (0, 0);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => processor.RunAsync(
            "orders",
            async (batch, transaction, _) =>
            {
                foreach (int step in (int[])[1, 10])
                {
                    int before = total;
                    transaction.OnAborted(async () => total = before);
                    total += step * batch.Count;
                }
                if (++calls == 2) await stop.CancelAsync();
            },
            stop.Token));

        Assert.Equal(11, total);
    }

    [Fact]
    public async Task A_rollback_waits_until_an_unknown_outcome_has_turned_out_to_be_an_abort()
    {
        TestCluster cluster = await UseClusterAsync();
        Builder.AddSluice();
        IProducer<string, string> producer = Kafka.CreateProducer<string, string>(new() { TransactionalId = "t" });
        ITransaction<string, string> transaction = await producer.BeginTransactionAsync(Token);
        int rollbacks = 0;
        transaction.OnAborted(async () => rollbacks++);
        await transaction.ProduceAsync("orders", null, "x", null, Token);
        FaultGate gate = cluster.Faults.On(ApiKey.EndTxn).Hold();
        using var impatience = new CancellationTokenSource();
        Task commit = transaction.CommitAsync(impatience.Token);
        await gate.Entered;
        await impatience.CancelAsync();
        await Assert.ThrowsAsync<TransactionOutcomeUnknownException>(() => commit);
        await transaction.DisposeAsync();
        Assert.Equal(0, rollbacks);

        cluster.Faults.On(ApiKey.EndTxn).FailWith(ErrorCode.InvalidTxnState);
        gate.Release();
        await using ITransaction<string, string> next = await producer.BeginTransactionAsync(Token);
        Assert.Equal(1, rollbacks);
    }
}
