using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Outbox;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

public sealed class HostClockTests : TestHost
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly TaskCompletionSource _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ListenerStatus Status => Get<IListenerRegistry>().Listeners[0].Status;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public async Task A_retry_that_takes_real_time_does_not_time_out_in_an_advance(bool blocksItsThread)
    {
        TestCluster cluster = await UseClusterAsync(configure: static options => options.MaxWaitForWork = Limit);
        Builder.AddSluice();
        int calls = 0;
        App.MapTopic("orders", async (string _, CancellationToken token) =>
        {
            if (++calls == 1) throw new IOException("The mail server is away.");
            if (blocksItsThread) Thread.Sleep(500);
            else await Task.Delay(500, token);
        }).WithRetry(inPlace: 1, TimeSpan.FromMinutes(1)).Configure(static options => options.HandlerTimeout = TimeSpan.FromSeconds(20));
        await StartWithOrderAsync();
        await cluster.WaitUntilIdleAsync(Limit, Token);

        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2), Token);

        Assert.Equal((1, 1), (Status.Processed, Status.Failed));
    }

    [Theory]
    [InlineData("the clock", 1, 0)]
    [InlineData("its timeout", 0, 1)]
    [InlineData("the test", 0, 0)]
    [Trait("Category", "Slow")]
    public async Task The_clock_continues_and_says_why_if_a_handler_waits_for(string awaited, long processed, long failed)
    {
        TestCluster cluster = await UseClusterAsync(configure: static options => options.MaxWaitForWork = TimeSpan.FromMilliseconds(50));
        Builder.AddSluice();
        App.MapTopic("orders", async (string order, CancellationToken token) =>
        {
            Task wait = awaited switch
            {
                "the clock" => Task.Delay(TimeSpan.FromSeconds(20), cluster.Time, token),
                "its timeout" => _gate.Task.WaitAsync(token),
                _ => _gate.Task,
            };
            See(order);
            await wait;
        }).Configure(options => options.HandlerTimeout = awaited == "its timeout" ? TimeSpan.FromSeconds(20) : Limit);
        await StartWithOrderAsync();
        await SeenAsync(1);

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(21), Token);

        await Until.TrueAsync(() => (Status.Processed, Status.Failed) == (processed, failed));
        Assert.Single(Warnings, static line => line.Contains("for the listener orders, which is still running", StringComparison.Ordinal));
        _gate.SetResult();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_clock_waits_only_once_for_a_listener_whose_handler_awaits_a_delay()
    {
        TestCluster cluster = await UseClusterAsync(configure: static options => options.MaxWaitForWork = TimeSpan.FromSeconds(1));
        Builder.AddSluice();
        App.MapTopic("orders", (string order, CancellationToken token) =>
        {
            Task delay = Task.Delay(TimeSpan.FromSeconds(10), cluster.Time, token);
            See(order);
            return delay;
        });
        await App.StartAsync(Token);

        for (int i = 0; i < 4; i++)
        {
            await Kafka.ProduceAsync("orders", "shoes", cancellationToken: Token);
            await SeenAsync(1);
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(11), Token);
        }

        // A stalled machine can cause another warning, but not one in each advance.
        Assert.InRange(Warnings.Count(static line => line.Contains("waited 1 s for the listener", StringComparison.Ordinal)), 0, 2);
        await Until.TrueAsync(() => Status.Processed == 4);
    }

    [Fact]
    public async Task A_wait_for_an_application_that_stays_busy_names_the_busy_part()
    {
        TestCluster cluster = await UseClusterAsync();
        Builder.AddSluice();
        App.MapTopic("orders", (string _) => _gate.Task);
        await StartWithOrderAsync();

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => cluster.WaitUntilIdleAsync(TimeSpan.FromMilliseconds(200), Token));

        Assert.Contains("the listener orders", timeout.Message, StringComparison.Ordinal);
        _gate.SetResult();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Events_of_the_outbox_have_the_time_of_the_cluster_and_are_all_handled_when_the_application_is_idle()
    {
        TestCluster cluster = await UseClusterAsync();
        await cluster.AdvanceAsync(TimeSpan.FromHours(1), Token);
        using var folder = new TemporaryDirectory();
        await using DbDataSource database = SqliteFactory.Instance.CreateDataSource($"Data Source={folder.Path}/shop.db;Pooling=false");
        Builder.AddSluice().AddOutbox(options => options.UseSqlite(database));
        App.MapTopic("orders", (string order) => order.Length < 3 ? AddAsync(order + "+") : Task.CompletedTask);
        await App.StartAsync(Token);
        long beforeMs = cluster.Time.GetUtcNow().ToUnixTimeMilliseconds() - 100; // The database's clock can be coarser.

        await AddAsync("a");
        await cluster.WaitUntilIdleAsync(Limit, Token);

        Assert.Equal(3, Status.Processed);
        Assert.All(await cluster.Topic("orders").ReadAsync<string>(Token), order =>
        {
            Assert.InRange(order.Timestamp.UnixMilliseconds, beforeMs, cluster.Time.GetUtcNow().ToUnixTimeMilliseconds());
            Assert.Null(order.Headers.GetString("sluice-test-skipped-ms"));
        });
        await App.StopAsync(Token);

        async Task AddAsync(string order)
        {
            await using DbConnection connection = await database.OpenConnectionAsync(Token);
            await using DbTransaction transaction = await connection.BeginTransactionAsync(Token);
            await Get<IOutbox>().AddAsync(transaction, "orders", "alice", order, cancellationToken: Token);
            await transaction.CommitAsync(Token);
        }
    }

    private async Task StartWithOrderAsync()
    {
        await App.StartAsync(Token);
        await Kafka.ProduceAsync("orders", "shoes", cancellationToken: Token);
    }
}
