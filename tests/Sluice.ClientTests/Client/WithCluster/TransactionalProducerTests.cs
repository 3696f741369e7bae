using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

public sealed class TransactionalProducerTests : ClusterTest
{
    [Theory, InlineData(1), InlineData(2)]
    public async Task Only_committed_records_and_offsets_count(short version)
    {
        var producer = await CreateAsync(version);
        await CommitAsync(producer, "first");
        await using (var aborted = await BeginAsync(producer, "aborted"))
            await aborted.SendOffsetsAsync([new(Topic, 0, 7)], new("g"), Token);
        await CommitAsync(producer, "second");

        Assert.Equal(["first", "second"], await ReadAllAsync());
        Assert.Equal(3, (await Cluster.Topic(Topic).ReadAsync<string>(IsolationLevel.ReadUncommitted, Token)).Count);
        Assert.Empty(await Cluster.Group("g").GetCommittedAsync(Token));
        Assert.Equal(version == 1, Cluster.Faults.Count(ApiKey.AddPartitionsToTxn, Topic) > 0);
        Assert.Equal(version == 1, Cluster.Faults.Count(ApiKey.AddOffsetsToTxn) > 0);
    }

    [Theory]
    [InlineData(1, ApiKey.Produce, ErrorCode.InvalidRecord, false)]
    [InlineData(2, ApiKey.Produce, ErrorCode.OutOfOrderSequenceNumber, true)]
    [InlineData(1, ApiKey.AddPartitionsToTxn, ErrorCode.TopicAuthorizationFailed, false)]
    [InlineData(1, ApiKey.AddOffsetsToTxn, ErrorCode.GroupAuthorizationFailed, false)]
    [InlineData(2, ApiKey.TxnOffsetCommit, ErrorCode.IllegalGeneration, true)]
    [InlineData(2, ApiKey.EndTxn, ErrorCode.TransactionAbortable, true)]
    [Trait("Category", "Slow")]
    public async Task A_failure_that_nobody_awaits_aborts_and_the_producer_goes_on(short version, ApiKey api, ErrorCode code, bool retry)
    {
        var producer = await CreateAsync(version);
        await CommitAsync(producer, "before");
        Cluster.Faults.On(api).FailWith(code);
        var transaction = await producer.BeginTransactionAsync(Token);
        await transaction.EnqueueAsync(Topic, null, "lost", Token);
        Task offsets = transaction.SendOffsetsAsync([new(Topic, 0, 7)], new("g"), Token);

        var failure = await Assert.ThrowsAsync<TransactionAbortedException>(() => transaction.CommitAsync(Token));
        await Record.ExceptionAsync(() => offsets);
        Assert.Equal((code, retry), (failure.Error.Code, failure.IsRetriable));
        await CommitAsync(producer, "after");
        Assert.Equal(["before", "after"], await ReadAllAsync());
    }

    [Fact]
    public async Task A_record_that_was_refused_at_once_prevents_the_commit()
    {
        var transaction = await BeginAsync(await CreateAsync(), "half");
        await Assert.ThrowsAsync<TransactionAbortedException>(() => transaction.EnqueueAsync(Topic, "", new('x', 2 << 20), Token).AsTask());
        await Assert.ThrowsAsync<TransactionAbortedException>(() => transaction.CommitAsync(Token));
        Assert.Empty(await ReadAllAsync());
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_record_that_waits_for_its_topic_shares_the_end_of_its_transaction(bool commits)
    {
        var producer = await CreateAsync();
        var transaction = await producer.BeginTransactionAsync(Token);
        FaultGate gate = Cluster.Faults.On(ApiKey.Metadata).Hold();
        Task waiting = transaction.EnqueueAsync(Topic, null, "waiting", Token).AsTask();
        await gate.Entered;
        Task ending = commits ? transaction.CommitAsync(Token) : transaction.AbortAsync(Token);
        if (!commits) await Assert.ThrowsAsync<TransactionAbortedException>(() => waiting);
        gate.Release();
        await ending;
        await CommitAsync(producer, "next");
        Assert.Equal(commits ? ["waiting", "next"] : ["next"], await ReadAllAsync());
    }

    [Theory, InlineData(1), InlineData(2)]
    public async Task A_successor_fences_the_producer_and_is_not_disturbed(short version)
    {
        var old = await CreateAsync(version);
        var zombie = await BeginAsync(old, "zombie");
        var successor = await BeginAsync(await CreateAsync(version), "successor");

        await Assert.ThrowsAsync<ProducerFencedException>(() => zombie.CommitAsync(Token));
        await Assert.ThrowsAsync<ProducerFencedException>(() => BeginAsync(old, "again"));
        await successor.CommitAsync(Token);
        Assert.Equal(["successor"], await ReadAllAsync());
    }

    [Theory, InlineData(1), InlineData(2)]
    public async Task After_a_repeated_commit_the_next_transaction_has_another_epoch(short version)
    {
        var producer = await CreateAsync(version);
        Cluster.Faults.On(ApiKey.EndTxn).DropConnection(DropPoint.AfterProcessing);
        await CommitAsync(producer, "once");
        int inits = Cluster.Faults.Count(ApiKey.InitProducerId);
        await CommitAsync(producer, "next");
        Assert.Equal(version == 1, Cluster.Faults.Count(ApiKey.InitProducerId) > inits);
        Assert.Equal(["once", "next"], await ReadAllAsync());
    }

    [Theory, InlineData(ApiKey.Produce), InlineData(ApiKey.EndTxn)]
    public async Task A_canceled_commit_says_whether_it_may_have_happened(ApiKey held)
    {
        var transaction = await (await CreateAsync()).BeginTransactionAsync(Token);
        FaultGate gate = Cluster.Faults.On(held).Hold();
        await transaction.EnqueueAsync(Topic, null, "paid", Token);
        using var stop = new CancellationTokenSource();
        Task commit = transaction.CommitAsync(stop.Token);
        await gate.Entered;
        await stop.CancelAsync();
        Exception? first = await Record.ExceptionAsync(() => commit);
        gate.Release();
        Exception? second = await Record.ExceptionAsync(() => transaction.CommitAsync(Token));

        bool isLate = held == ApiKey.EndTxn;
        Assert.IsType(isLate ? typeof(TransactionOutcomeUnknownException) : typeof(OperationCanceledException), first);
        Assert.Equal(isLate ? null : typeof(TransactionAbortedException), second?.GetType());
        Assert.Equal(isLate ? 1 : 0, (await ReadAllAsync()).Count);
    }

    [Fact]
    public async Task Fencing_after_a_lost_response_does_not_claim_an_abort()
    {
        var transaction = await BeginAsync(await CreateAsync(), "paid");
        Cluster.Faults.On(ApiKey.EndTxn).DropConnection(DropPoint.AfterProcessing);
        Cluster.Faults.On(ApiKey.EndTxn).FailWith(ErrorCode.ProducerFenced);
        Assert.True((await Assert.ThrowsAsync<TransactionOutcomeUnknownException>(() => transaction.CommitAsync(Token))).IsFatal);
        Assert.Equal(["paid"], await ReadAllAsync());
    }

    [Fact]
    public async Task A_transaction_that_has_timed_out_can_be_repeated()
    {
        var producer = await CreateAsync();
        var slow = await BeginAsync(producer, "slow");
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(75), Token);
        Assert.True((await Assert.ThrowsAsync<TransactionAbortedException>(() => slow.CommitAsync(Token))).IsRetriable);
        await CommitAsync(producer, "fast");
        Assert.Equal(["fast"], await ReadAllAsync());
    }

    [Fact]
    public async Task A_missing_coordinator_is_not_blamed_on_the_network()
    {
        var producer = await CreateAsync();
        Cluster.Faults.On(ApiKey.FindCoordinator).Times(int.MaxValue).FailWith(ErrorCode.CoordinatorNotAvailable);
        Task beginning = BeginAsync(producer, "never");
        while (!beginning.IsCompleted) await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Token);
        Assert.Equal(ErrorCode.CoordinatorNotAvailable, (await Assert.ThrowsAsync<KafkaException>(() => beginning)).Error.Code);
    }

    [Fact]
    public async Task The_producer_follows_the_transaction_version_of_the_cluster()
    {
        var producer = Kafka.CreateProducer<string, string>(new() { TransactionalId = "t", MetadataMaxAgeMs = 0 });
        foreach (short version in (short[])[1, 2, 1])
        {
            await SetVersionAsync(version);
            int added = Cluster.Faults.Count(ApiKey.AddPartitionsToTxn);
            await CommitAsync(producer, $"{version}");
            Assert.Equal(version == 1, Cluster.Faults.Count(ApiKey.AddPartitionsToTxn) > added);
        }
        Assert.Equal(["1", "2", "1"], await ReadAllAsync());
    }

    [Fact]
    public async Task Records_get_only_into_the_open_transaction_and_disposing_the_producer_aborts_it()
    {
        var producer = await CreateAsync();
        var ended = await BeginAsync(producer, "ended");
        await ended.CommitAsync(Token);
        await BeginAsync(producer, "open");

        await Assert.ThrowsAsync<InvalidOperationException>(() => ended.EnqueueAsync(Topic, null, "late", Token).AsTask());
        await Assert.ThrowsAsync<InvalidOperationException>(() => ended.AbortAsync(Token));
        await Assert.ThrowsAsync<InvalidOperationException>(() => BeginAsync(producer, "second"));
        Assert.Throws<InvalidOperationException>(() => producer.TryEnqueue(new(Topic, null, "outside")));
        await ended.CommitAsync(Token);
        await producer.DisposeAsync();
        await WriteAsync("plain");
        Assert.Equal(["ended", "plain"], await ReadAllAsync());
    }

    private static async Task<ITransaction<string, string>> BeginAsync(IProducer<string, string> producer, string value)
    {
        var transaction = await producer.BeginTransactionAsync(Token);
        await transaction.ProduceAsync(Topic, null, value, null, Token);
        return transaction;
    }

    private static async Task CommitAsync(IProducer<string, string> producer, string value) =>
        await (await BeginAsync(producer, value)).CommitAsync(Token);

    private async Task<IProducer<string, string>> CreateAsync(short version = 2)
    {
        await SetVersionAsync(version);
        return Kafka.CreateProducer<string, string>(new() { TransactionalId = "t" });
    }

    private Task SetVersionAsync(short version) => Kafka.Admin.UpdateFeaturesAsync(
        new Dictionary<string, short> { ["transaction.version"] = version },
        version == 2 ? FeatureChange.Upgrade : FeatureChange.SafeDowngrade,
        cancellationToken: Token);
}
