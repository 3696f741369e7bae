using Sluice.Protocol;
using Sluice.Streams;
using Sluice.Testing;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

public sealed class ExactlyOnceTests : ShopFixture
{
    [Theory]
    [InlineData(ApiKey.Produce, ErrorCode.InvalidProducerEpoch)]
    [InlineData(ApiKey.TxnOffsetCommit, ErrorCode.IllegalGeneration)]
    [InlineData(ApiKey.EndTxn, ErrorCode.InvalidTxnState)]
    [Trait("Category", "Slow")]
    public async Task After_an_abort_state_outputs_and_counters_have_each_record_once(ApiKey api, ErrorCode error)
    {
        await SendAsync(A, "x");
        Instance shop = await StartAsync(Count);
        await shop.IdleAsync();

        Cluster.Faults.On(api).FailWith(error);
        await SendAsync(A, "x", "x");
        await shop.IdleAsync();

        Assert.Equal((3, 3, 1), (await shop.CountAsync(A), shop.Status.Processed, shop.Status.Aborts));
        Assert.Equal("1 2 3", await ReadOutputAsync<long>());
    }

    [Theory]
    [InlineData(DropPoint.BeforeProcessing, 2)]
    [InlineData(DropPoint.AfterProcessing, 2)]
    [InlineData(DropPoint.BeforeProcessing, 0)]
    [InlineData(DropPoint.AfterProcessing, 0)]
    [Trait("Category", "Slow")]
    public async Task A_commit_whose_outcome_is_unknown_counts_once_either_way(DropPoint lost, short transactionVersion)
    {
        Dictionary<string, short> features = new() { ["transaction.version"] = transactionVersion };
        await Kafka.Admin.UpdateFeaturesAsync(features, FeatureChange.SafeDowngrade, cancellationToken: Token);
        Instance shop = await StartAsync(Count);
        await shop.IdleAsync();

        Cluster.Faults.On(ApiKey.EndTxn).DropConnection(lost);
        Cluster.Faults.On(ApiKey.EndTxn).FailWith(ErrorCode.ProducerFenced);
        await SendAsync(A, "x");
        await shop.IdleAsync();
        await SendAsync(A, "x");
        await shop.IdleAsync();

        Assert.IsType<TransactionOutcomeUnknownException>(shop.Status.LastError);
        Assert.Equal("1 2", await ReadOutputAsync<long>());
    }

    [Fact]
    public async Task Queries_see_no_open_transaction_and_the_next_owner_waits_for_its_outcome()
    {
        Instance old = await StartAsync(Count);
        await old.IdleAsync();
        FaultGate commit = Cluster.Faults.On(ApiKey.EndTxn).Hold();
        await SendAsync(A, "x");
        await commit.Entered;
        Assert.False(await old.Counts.ContainsKeyAsync(A, Token));

        await Cluster.Group("shop").RemoveMembersAsync(Token);
        Instance next = await StartAsync(Count, "two");
        await SendAsync(D, "x");
        await UntilAsync(() => next.Status.Processed > 0); // The other task doesn't wait.
        Assert.Equal(StreamsState.Restoring, next.Status.State);
        Assert.True((await Assert.ThrowsAsync<StateUnavailableException>(() => next.CountAsync(A))).Location!.IsLocal);

        Task stopping = old.StopAsync();
        commit.Release();
        await stopping;
        await SendAsync(A, "x");
        await next.IdleAsync();
        Assert.Equal("1 1 2", await ReadOutputAsync<long>());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_zombie_cannot_commit_what_only_a_timer_has_caused()
    {
        TaskCompletionSource entered = new(TaskCreationOptions.RunContinuationsAsynchronously), woken = new();
        await SendAsync(A, "x");
        Instance zombie = await StartAsync(Remind, configure: options => options.CommitInterval = TimeSpan.Zero);
        await zombie.IdleAsync();
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(5), Token);
        await entered.Task.WaitAsync(Patience, Token);

        await Cluster.Group("shop").RemoveMembersAsync(Token);
        await (await StartAsync(Remind, "two")).IdleAsync();
        long commits = zombie.Status.Commits;
        woken.SetResult();
        await UntilAsync(() => zombie.Status.Aborts > 0 || zombie.Status.Commits > commits);
        await zombie.IdleAsync();

        Assert.Equal("ring", await ReadOutputAsync<string>());

        void Remind(StreamsBuilder streams) => streams.From<string, string>("in")
            .Process("reminders", (string _, KeyContext<string, long, string> key) => { key.ClockTimer = key.Now.AddSeconds(5); })
            .OnTimer(async key =>
            {
                if (entered.TrySetResult()) await woken.Task;
                key.Emit("ring");
            })
            .To("out");
    }

    [Fact]
    public async Task No_transaction_is_open_while_a_slow_handler_runs()
    {
        TaskCompletionSource entered = new(TaskCreationOptions.RunContinuationsAsynchronously), woken = new();
        await SendAsync(A, "quick", "slow");
        Instance shop = await StartAsync(streams => streams.From<string, string>("in")
            .Process("counts", async (string value, KeyState<long> count) =>
            {
                count.Value++;
                if (value == "slow" && entered.TrySetResult()) await woken.Task;
            })
            .To("out"));
        await entered.Task.WaitAsync(Patience, Token);

        var transactions = await Kafka.Admin.ListTransactionsAsync(cancellationToken: Token);
        Assert.NotEqual(TransactionalIdState.Ongoing, Assert.Single(transactions).State);
        woken.SetResult();
        await shop.IdleAsync();
        Assert.Equal("1 2", await ReadOutputAsync<long>());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Aborted_input_is_not_counted_and_leaves_no_lag()
    {
        await SendAsync(A, "x");
        await using var producer = Kafka.CreateProducer<string, string>(new ProducerConfig { TransactionalId = "upstream" });
        await using (var aborted = await producer.BeginTransactionAsync(Token)) await aborted.ProduceAsync("in", A, "x", null, Token);
        Instance shop = await StartAsync(Count, configure: options => options.Consumer.IsolationLevel = IsolationLevel.ReadUncommitted);

        await Cluster.Group("shop").WaitForLagAsync(0, Patience, Token);
        await shop.IdleAsync();
        Assert.Equal(1, await shop.CountAsync(A));
    }

    [Fact]
    public async Task Stream_time_outlasts_a_restart_without_local_files()
    {
        DateTimeOffset start = DateTimeOffset.FromUnixTimeSeconds((Cluster.Time.GetUtcNow().ToUnixTimeSeconds() / 10 * 10) - 100);
        await SendAsync([At(1), At(2), At(12)]);
        Instance first = await StartAsync(CountInWindows);
        await first.IdleAsync();
        await first.StopAsync();

        await SendAsync([At(3), At(13)]);
        Instance second = await StartAsync(CountInWindows, "two");
        await second.IdleAsync();

        Assert.Equal(1, second.Status.Dropped["late"]);
        AssertLogged("offset 3 of in in the step counts, because it is late");
        var open = KeyValuePair.Create(new Windowed<string>(A, start.AddSeconds(10), start.AddSeconds(20)), 2L);
        Assert.Equal([open], await second.Counts.GetWindowsAsync(A, start.AddSeconds(5), null, Token).ToListAsync(Token));
        Assert.Equal([open], await second.Counts.ScanWindowsAsync(null, start.AddSeconds(5), null, Token).ToListAsync(Token));
        Assert.Equal("2", await ReadOutputAsync<long>());

        ProducerRecord<string, string> At(int second) => new("in", A, "x") { Timestamp = start.AddSeconds(second) };

        static void CountInWindows(StreamsBuilder streams) => streams.From<string, string>("in").GroupByKey()
            .Window(TimeWindows.Tumbling(TimeSpan.FromSeconds(10), grace: TimeSpan.FromSeconds(2))).Count("counts")
            .WhenClosed().SelectKey((key, _) => key.Key).To("out");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_join_takes_the_backlogs_of_its_inputs_in_the_order_of_time()
    {
        const int Records = 6000; // more than an input's buffer holds
        await Kafka.Admin.CreateTopicAsync("prices", 2, cancellationToken: Token);
        DateTimeOffset start = Cluster.Time.GetUtcNow().AddMinutes(-1);
        await SendAsync(Enumerable.Range(0, 2 * Records).Select(i =>
            new ProducerRecord<string, string>(i % 2 == 0 ? "prices" : "in", A, $"{i / 2}") { Timestamp = start.AddMilliseconds(i) }));

        Instance shop = await StartAsync(streams => streams.From<string, string>("in").Join(streams.Table<string, string>("prices"))
            .Where(pair => pair.Left == pair.Right).GroupByKey().Count("counts"));
        await shop.IdleAsync();

        Assert.Equal(Records, await shop.CountAsync(A));
    }
}
