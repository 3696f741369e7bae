using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

public sealed class TransactionalProcessorTests : ClusterTest
{
    private const string Output = "invoices";

    [Theory]
    [InlineData(GroupProtocol.Classic, ApiKey.TxnOffsetCommit, ErrorCode.IllegalGeneration)]
    [InlineData(GroupProtocol.Consumer, ApiKey.Produce, ErrorCode.TransactionAbortable)]
    [Trait("Category", "Slow")]
    public async Task An_aborted_batch_comes_again(GroupProtocol protocol, ApiKey api, ErrorCode code)
    {
        await WriteAsync("a", "b");
        Cluster.Faults.On(api).FailWith(code);
        await CopyAsync(Create("t", protocol), batches: 2);
        Assert.Equal(["a", "b"], await ReadOutputAsync());
    }

    [Fact]
    public async Task A_commit_by_the_function_is_refused_and_the_next_run_gets_the_batch()
    {
        await WriteAsync("a");
        var processor = Create("t");
        await Assert.ThrowsAsync<InvalidOperationException>(() => processor.RunAsync(
            Topic,
            static async (_, transaction, token) =>
            {
                await transaction.ProduceAsync(Output, null, "without offsets", null, token);
                await transaction.CommitAsync(token);
            },
            Token));
        await CopyAsync(processor);
        Assert.Equal(["a"], await ReadOutputAsync());
    }

    [Fact]
    public async Task Offsets_can_not_be_committed_outside_of_the_transaction()
    {
        await WriteAsync("a");
        var processor = Create("t");
        Exception? failure = await Record.ExceptionAsync(() => processor.RunAsync(
            Topic,
            static async (batch, _, token) =>
            {
                await batch.CommitAsync(token);
                throw new IOException();
            },
            Token));
        Assert.Empty(await Cluster.Group("g").GetCommittedAsync(Token));
        Assert.IsType<InvalidOperationException>(failure);
        await CopyAsync(processor);
        Assert.Equal(["a"], await ReadOutputAsync());
    }

    [Theory, InlineData(false), InlineData(true)]
    [Trait("Category", "Slow")]
    public async Task A_stop_while_a_record_is_under_way_ends_the_run_as_canceled(bool addsMore)
    {
        await WriteAsync("a");
        var processor = Create("t");
        FaultGate gate = Cluster.Faults.On(ApiKey.Produce).Hold();
        using var stop = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => processor.RunAsync(
            Topic,
            async (_, transaction, token) =>
            {
                Task producing = transaction.ProduceAsync(Output, null, "stopped", null, token).AsTask();
                await gate.Entered;
                await stop.CancelAsync();
                gate.Release();
                if (addsMore) await transaction.EnqueueAsync(Output, null, "more", token);
                await producing;
            },
            stop.Token));
        await CopyAsync(processor);
        Assert.Equal(["a"], await ReadOutputAsync());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_batch_whose_commit_was_unknown_for_a_while_does_not_come_again()
    {
        await WriteAsync("a");
        Cluster.Faults.On(ApiKey.EndTxn).Times(int.MaxValue).FailWith(ErrorCode.CoordinatorLoadInProgress);
        Task copying = CopyAsync(Create("t"), batches: 2);
        while (Cluster.Faults.Count(ApiKey.EndTxn) == 0 && !copying.IsCompleted) await Task.Delay(1, Token);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(70), Token);
        Cluster.Faults.Clear();
        await WriteAsync("b");
        await copying;
        Assert.Equal(["a", "b"], await ReadOutputAsync());
    }

    [Theory, InlineData(GroupProtocol.Classic), InlineData(GroupProtocol.Consumer)]
    public async Task A_processor_that_has_lost_its_partitions_commits_nothing(GroupProtocol protocol)
    {
        await WriteAsync("a");
        await CopyAsync(Create("slow", protocol), meanwhile: async () =>
        {
            await Cluster.Group("g").RemoveMembersAsync(Token);
            await CopyAsync(Create("fast", protocol));
        });
        Assert.Equal(["a"], await ReadOutputAsync());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_batch_that_always_takes_too_long_ends_the_run_and_is_not_lost()
    {
        await WriteAsync("a");
        var processor = Kafka.CreateTransactionalProcessor<string, string, string, string>(
            new() { GroupId = "g" }, new() { TransactionalId = "t", TransactionTimeoutMs = 1000 });
        int attempts = 0;
        var failure = await Assert.ThrowsAsync<KafkaException>(() => processor.RunAsync(
            Topic,
            async (_, transaction, token) =>
            {
                Assert.InRange(++attempts, 1, 10);
                await transaction.ProduceAsync(Output, null, "slow", null, token);
                await Cluster.AdvanceAsync(TimeSpan.FromSeconds(15), token);
                await transaction.ProduceAsync(Output, null, "late", null, token);
            },
            Token));
        Assert.Equal(("SLU2027", false), (failure.Error.Id, failure.IsRetriable));
        Assert.Contains("transaction.timeout.ms", failure.InnerException!.Message, StringComparison.Ordinal);

        await processor.DisposeAsync();
        await CopyAsync(Create("t"));
        Assert.Equal(["a"], await ReadOutputAsync());
    }

    [Fact]
    public async Task Aborted_input_is_left_out_and_markers_leave_no_lag()
    {
        var producer = Kafka.CreateProducer<string, string>(new() { TransactionalId = "source" });
        foreach (string value in (string[])["aborted", "committed"])
        {
            await using var transaction = await producer.BeginTransactionAsync(Token);
            await transaction.ProduceAsync(Topic, null, value, null, Token);
            if (value == "committed") await transaction.CommitAsync(Token);
        }
        await CopyAsync(Create("t"));
        Assert.Equal(["committed"], await ReadOutputAsync());
        Assert.Equal(4, Assert.Single(await Cluster.Group("g").GetCommittedAsync(Token)).Offset.Value);

        var plain = Kafka.CreateConsumer<string, string>(
            new() { GroupId = "plain", EnableAutoCommit = false, AutoOffsetReset = AutoOffsetReset.Earliest });
        plain.Subscribe(Topic);
        await (await plain.ConsumeBatchesAsync(null, Token).FirstAsync(Token)).CommitAsync(Token);
        Assert.Equal(4, Assert.Single(await Cluster.Group("plain").GetCommittedAsync(Token)).Offset.Value);
    }

    [Fact]
    public async Task A_misspelled_topic_is_not_created_and_ends_the_run()
    {
        var processor = Kafka.CreateTransactionalProcessor<string, string, string, string>(
            new() { GroupId = "g", DefaultApiTimeoutMs = 300 }, new() { TransactionalId = "t" });
        KafkaException failure = await Assert.ThrowsAnyAsync<KafkaException>(
            () => processor.RunAsync("odrers", static (_, _, _) => default, Token).WaitAsync(Patience, Token));
        Assert.Equal("SLU2004", failure.Error.Id);
    }

    /// <summary>Copies, and is told to stop during the last of the batches.</summary>
    private static async Task CopyAsync(
        ITransactionalProcessor<string, string, string, string> processor, int batches = 1, Func<Task>? meanwhile = null)
    {
        using var stop = new CancellationTokenSource(Patience);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => processor.RunAsync(
            Topic,
            async (batch, transaction, token) =>
            {
                batches--;
                foreach (var record in batch) await transaction.EnqueueAsync(Output, null, record.Value, token);
                if (meanwhile is not null) await meanwhile();
                if (batches == 0) await stop.CancelAsync();
            },
            stop.Token));
    }

    private ITransactionalProcessor<string, string, string, string> Create(string id, GroupProtocol protocol = GroupProtocol.Consumer) =>
        Kafka.CreateTransactionalProcessor<string, string, string, string>(
            new() { GroupId = "g", GroupProtocol = protocol }, new() { TransactionalId = id, TransactionTimeoutMs = 600_000 });

    private async Task<List<string?>> ReadOutputAsync() =>
        [.. (await Cluster.Topic(Output).ReadAsync<string>(Token)).Select(static one => one.Value)];
}
