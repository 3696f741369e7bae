using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

[Trait("Category", "Slow")]
public sealed class PostgresOutboxTests(PostgresFixture postgres) : ProviderOutboxTests, IClassFixture<PostgresFixture>
{
    private protected override string ConnectionString => $"{postgres.Require().ConnectionString};Timeout=600;Command Timeout=600";

    [Fact]
    public async Task An_import_of_20000_keys_needs_no_lock_for_each_and_still_follows_open_transactions()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        DbTransaction open = await shop.BeginAsync();
        await shop.Outbox.AddAsync(open, "orders", "0", "first");
        await using var context = new Warehouse((await Warehouse.ConfigureAsync(shop, ConnectionString, retries: false)).Options);
        Warehouse.Item item = context.Add(new Warehouse.Item()).Entity;
        for (int i = 0; i < 20_000; i++) context.AddEvent(item, "orders", $"{i}", $"{i}");
        Task import = context.SaveChangesAsync();
        await Until.TrueAsync(async () => import.IsCompleted || await IsAnyoneWaitingAsync(shop));
        await shop.Outbox.AddAsync(open, "orders", "0", "second");
        await open.CommitAsync();
        await import;

        string[] stored = await ReadTableAsync(shop);
        Assert.Equal(["first", "second", .. Enumerable.Range(0, 20_000).Select(i => $"{i}")], stored);
    }

    [Fact]
    public async Task A_transaction_that_adds_its_keys_bit_by_bit_stops_locking_them_too()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        DbTransaction import = await shop.BeginAsync();
        foreach (int[] keys in Enumerable.Range(0, 5000).Chunk(250))
            await shop.Outbox.AddAllAsync(import, keys.Select(key => OutboxEvent.Create("orders", $"{key}", "imported")));
        await shop.Outbox.AddAsync(import, "orders", "a", "a1");
        Assert.InRange((long)(await shop.ExecuteAsync("select count(*) from pg_locks where locktype = 'advisory'"))!, 1, 3700);
        Task later = shop.CommitAsync("a2");
        await Until.TrueAsync(async () => later.IsCompleted || await IsAnyoneWaitingAsync(shop));
        await shop.Outbox.AddAsync(import, "orders", "a", "a1 again");
        await import.CommitAsync();
        await later;

        Assert.Equal(["a1", "a1 again", "a2"], (await ReadTableAsync(shop))[5000..]);
    }

    [Fact]
    public async Task A_thousand_events_take_one_command()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        StoredEvent[] events = [.. Enumerable.Range(0, 1000).Select(i => new StoredEvent("orders", [1], new byte[1024], [], i))];

        Assert.Single(shop.Options.Dialect.InsertEvents(await shop.BeginAsync(), shop.Options, events));
    }

    private protected override async Task<bool> IsAnyoneWaitingAsync(Shop shop) =>
        await shop.ExecuteAsync("select 1 from pg_locks where not granted") is 1;

    private protected override Task KillDatabaseAsync() => postgres.Require().KillAsync();

    private protected override async Task StartDatabaseAsync(Shop shop)
    {
        await postgres.Require().StartAsync();
        ((NpgsqlDataSource)shop.Options.Database).Clear();
        NpgsqlConnection.ClearAllPools();
    }

    private protected override Task<Shop> OpenAsync()
    {
        var database = NpgsqlDataSource.Create(ConnectionString);
        return Shop.OpenAsync(options => options.UsePostgreSql(database));
    }
}
