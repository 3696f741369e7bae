using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

[Trait("Category", "Slow")]
public sealed class MySqlOutboxTests(MariaDbFixture mariaDb) : ProviderOutboxTests, IClassFixture<MariaDbFixture>
{
    private protected override string ConnectionString =>
        $"{mariaDb.Require().ConnectionString};Connection Timeout=600;Default Command Timeout=600";

    [Fact]
    public async Task The_victim_of_a_deadlock_cannot_add_what_would_commit_by_itself()
    {
        await using Shop shop = await OpenAsync();
        var inbox = (await shop.StartAsync()).Services.GetRequiredService<IInbox>();
        DbTransaction[] both = [await shop.BeginAsync(), await shop.BeginAsync()];
        await shop.Outbox.AddAsync(both[0], "orders", "a", "0");
        await shop.Outbox.AddAsync(both[1], "orders", "b", "1");
        Exception?[] failures = await Task.WhenAll(
            Record.ExceptionAsync(() => shop.Outbox.AddAsync(both[0], "orders", "b", "0")).AsTask(),
            Record.ExceptionAsync(() => shop.Outbox.AddAsync(both[1], "orders", "a", "1")).AsTask());
        int winner = Array.IndexOf(failures, null), victim = 1 - winner;
        await both[winner].CommitAsync();

        Assert.True(Assert.IsType<MySqlException>(failures[victim]).IsTransient);
        await Assert.ThrowsAsync<InvalidOperationException>(() => shop.Outbox.AddAsync(both[victim], "orders", "a", "undone"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => inbox.TryAddAsync(both[victim], "billing", "1"));
        Assert.Equal([$"{winner}", $"{winner}"], await shop.DrainAsync());
    }

    [Fact]
    public async Task Nothing_can_be_added_after_a_statement_that_commits_implicitly()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync();
        DbTransaction transaction = await shop.BeginAsync();
        await shop.Outbox.AddAsync(transaction, "orders", "a", "committed");
        await transaction.CreateCommand($"create table {shop.Prefix}_mine (id integer)").RunAsync(default);
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.Outbox.AddAsync(transaction, "orders", "a", "undone"));
        await transaction.RollbackAsync();

        Assert.StartsWith("SLU5206", failure.Message, StringComparison.Ordinal);
        Assert.Equal(["committed"], await shop.DrainAsync());
    }

    [Fact]
    public async Task A_large_batch_neither_waits_for_an_open_transaction_nor_shows_its_event()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        await using DbTransaction open = await (await shop.ConnectAsync()).BeginTransactionAsync(System.Data.IsolationLevel.Serializable);
        await shop.Outbox.AddAsync(open, "orders", "a", "undone");
        await shop.CommitAsync([.. Enumerable.Repeat("b", 1000)]);
        var table = new EventTable(shop.Options);
        DbConnection relay = await shop.ConnectAsync();
        List<StoredEvent> events = await table.ReadNewAsync(relay, 2000, default);
        await table.MarkFailedAsync(relay, events, new("없음 😀", BlocksTopic: false), default);

        Assert.Equal(1000, events.Count);
        Assert.Equal("없음 😀", (await shop.Outbox.GetStatusAsync()).Error);
        await table.DeleteAsync(relay, events, default);
        Assert.Equal(0, (await shop.Outbox.GetStatusAsync()).Pending);
    }

    [Fact]
    public async Task A_failed_topic_does_not_hold_back_one_that_differs_in_case()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        await shop.CommitToAsync("Orders", "a1");
        await shop.ExecuteAsync($"update {shop.Prefix}_outbox set failed_ms = 1, error = 'missing', blocks_topic = true");
        await shop.CommitAsync("a2");

        Assert.Equal("orders", Assert.Single(await new EventTable(shop.Options).ReadNewAsync(await shop.ConnectAsync(), 9, default)).Topic);
    }

    [Fact]
    public async Task The_relay_commits_on_connections_without_autocommit()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        await shop.CommitAsync("a1");
        DbConnection relay = await shop.ConnectAsync();
        await relay.CreateCommand("set autocommit = 0").RunAsync(default);
        var table = new EventTable(shop.Options);
        await table.DeleteAsync(relay, await table.ReadNewAsync(relay, 9, default), default);

        Assert.Equal(0, (await shop.Outbox.GetStatusAsync()).Pending);
    }

    [Fact]
    public async Task What_the_server_cannot_hold_is_refused_and_not_cut()
    {
        await using Shop shop = await OpenAsync();
        var inbox = (await shop.StartAsync(options => options.MaxEventBytes = 9_000_000)).Services.GetRequiredService<IInbox>();
        DbTransaction transaction = await shop.BeginAsync();
        await Assert.ThrowsAsync<ArgumentException>(() => inbox.TryAddAsync(transaction, "billing", new string('가', 501)));
        await Assert.ThrowsAsync<ArgumentException>(() => inbox.TryAddAsync(transaction, new string('a', 1501), "1"));
        await shop.Outbox.AddAsync(transaction, "orders", "a", "undone");
        await Assert.ThrowsAsync<MySqlException>(() => shop.Outbox.AddAsync(transaction, "orders", "a", new byte[5_000_000]));

        Assert.Empty(await shop.DrainAsync());
    }

    [Fact]
    public async Task Keys_have_the_locks_that_earlier_releases_take()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        await shop.CommitAsync([.. "abcdefgh".Select(key => $"{key}")]);
        List<StoredEvent> events = await new EventTable(shop.Options).ReadNewAsync(await shop.ConnectAsync(), 9, default);

        Assert.Contains(events, stored => stored.KeyHash < 0);
        Assert.Equal(
            string.Join(',', events.Select(stored => stored.KeyHash & 0x3FFFFF).Order()),
            await shop.ExecuteAsync($"select group_concat(id order by id) from {shop.Prefix}_locks"));
    }

    private protected override async Task<bool> IsAnyoneWaitingAsync(Shop shop) => await shop.ExecuteAsync(
        "select 1 from information_schema.innodb_metrics where name = 'lock_row_lock_current_waits' and count > 0") is not null;

    private protected override Task KillDatabaseAsync() => mariaDb.Require().KillAsync();

    private protected override Task StartDatabaseAsync(Shop shop) => mariaDb.Require().StartAsync();

    private protected override Task<Shop> OpenAsync()
    {
        var database = new MySqlDataSource(ConnectionString);
        return Shop.OpenAsync(options => options.UseMySql(database));
    }
}
