using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>What must hold on each server for which the tests have a provider of Entity Framework Core.</summary>
public abstract class ProviderOutboxTests : ServerOutboxTests
{
    private protected abstract string ConnectionString { get; }

    [Fact]
    public async Task Changes_and_events_agree_whichever_step_of_a_unit_of_work_fails()
    {
        await using Shop shop = await OpenAsync();
        await new UnitsOfWork(shop, ConnectionString).CheckAsync(usualSeeds: 5);
    }

    [Fact]
    public async Task Saves_with_the_same_keys_in_any_order_do_not_deadlock()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync();
        DbContextOptions<Warehouse> options = (await Warehouse.ConfigureAsync(shop, ConnectionString, retries: false)).Options;
        await Task.WhenAll(Enumerable.Range(0, 8).Select(caller => Task.Run(async () =>
        {
            var random = new Random(caller);
            for (int unit = 0; unit < 8; unit++)
            {
                await using var context = new Warehouse(options);
                await using var transaction = unit % 2 == 0 ? null : await context.Database.BeginTransactionAsync();
                Warehouse.Item item = context.Add(new Warehouse.Item()).Entity;
                for (int line = 0; line < 4; line++) context.AddEvent(item, "orders", $"product {random.Next(8)}", "ordered");
                await context.SaveChangesAsync();
                if (transaction is not null) await transaction.CommitAsync();
            }
        })));

        Assert.Equal(256, (await shop.DrainAsync()).Length);
    }

    [Fact]
    public async Task A_batch_waits_for_an_open_transaction_with_one_of_its_keys_before_it_takes_any_number()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        DbTransaction first = await shop.BeginAsync(), second = await shop.BeginAsync();
        await shop.Outbox.AddAsync(first, "orders", "a", "a1");
        var keyless = OutboxEvent.Create<string, string>("orders", null, "-");
        Task adding = shop.Outbox.AddAllAsync(second, [Event("b1"), Event("a3"), keyless, Event("a4")]);
        await Until.TrueAsync(async () => adding.IsCompleted || await IsAnyoneWaitingAsync(shop));
        await shop.Outbox.AddAsync(first, "orders", "a", "a2");
        await first.CommitAsync();
        await adding;
        await second.CommitAsync();

        Assert.Equal(["a1", "a2", "b1", "a3", "-", "a4"], await ReadTableAsync(shop));
    }

    [Fact]
    public async Task A_batch_of_several_commands_is_stored_whole_or_not_at_all()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        await StatementFaults.PrepareAsync(shop);
        OutboxEvent[] many = [.. Enumerable.Range(0, 2001).Select(i => Event($"a{i}"))];
        DbTransaction transaction = await shop.BeginAsync();
        await Assert.ThrowsAnyAsync<DbException>(() =>
            shop.Outbox.AddAllAsync(transaction, [.. many, OutboxEvent.Create("orders", new string('k', 99), "refused")]));
        await shop.Outbox.AddAllAsync(transaction, many);
        await transaction.CommitAsync();

        Assert.Equal(Enumerable.Range(0, 2001).Select(i => $"a{i}"), await ReadTableAsync(shop));
    }

    [Fact]
    public async Task The_tables_can_be_in_a_schema()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        if (shop.Options.Dialect is MySqlDialect) await shop.ExecuteAsync("create database `Billing-eu`");
        await shop.StartAsync(options => options.Schema = "Billing-eu");
        var inbox = (await shop.StartAsync(options => options.Schema = "Billing-eu")).Services.GetRequiredService<IInbox>();
        await shop.ExecuteAsync(shop.Options.GetSchemaScript());
        DbTransaction transaction = await shop.BeginAsync();
        await shop.Outbox.AddAllAsync(transaction, [Event("a1"), Event("a2")]);
        await shop.Outbox.AddAsync(transaction, "orders", "a", "a3");
        Assert.True(await inbox.TryAddAsync(transaction, "billing", "1"));
        await transaction.CommitAsync();

        Assert.Equal(["a1", "a2", "a3"], await shop.DrainAsync());
        Assert.Equal(0L, await shop.ExecuteAsync($"select count(*) from {shop.Prefix}_inbox"));
    }

    [Fact]
    public async Task A_save_in_another_database_is_refused_unless_a_relay_reads_that()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync();
        IOutbox outbox = shop.Outbox;
        await shop.ExecuteAsync("create database tenant");
        string tenant = new DbConnectionStringBuilder { ConnectionString = ConnectionString, ["Database"] = "tenant" }.ConnectionString;
        await using DbDataSource tenants = DbProviderFactories.GetFactory(await shop.ConnectAsync())!.CreateDataSource(tenant);
        await shop.StartAsync(options => options.Use(tenants, options.Dialect).RunRelay = false);
        await using var context = new Warehouse((await Warehouse.ConfigureAsync(shop, tenant, retries: false)).UseOutbox(outbox).Options);
        context.AddEvent(context.Add(new Warehouse.Item()).Entity, "orders", "a", "placed");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => context.SaveChangesAsync());
        Assert.Matches("^SLU5213 .*tenant", refusal.Message);
        Assert.Empty(context.Items);
        await shop.StartAsync(options => options.Use(tenants, options.Dialect));
        await Until.TrueAsync(async () => (await shop.Outbox.GetStatusAsync()).Relay is not null);
        await context.SaveChangesAsync();
        Assert.Equal(["placed"], await shop.DrainAsync());
    }

    [Fact]
    public async Task Other_settings_for_the_same_database_need_no_running_relay()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        shop.Options.RunRelay = true;
        string other = $"{ConnectionString};Application Name=web";
        await using var context = new Warehouse((await Warehouse.ConfigureAsync(shop, other, retries: false)).Options);
        context.AddEvent(context.Add(new Warehouse.Item()).Entity, "orders", "a", "placed");
        await context.SaveChangesAsync();

        Assert.Equal(["placed"], await ReadTableAsync(shop));
    }

    private protected static OutboxEvent Event(string value) => OutboxEvent.Create("orders", value[..1], value);

    private protected static async Task<string[]> ReadTableAsync(Shop shop) =>
    [
        .. (await new EventTable(shop.Options).ReadNewAsync(await shop.ConnectAsync(), 30_000, default))
            .Select(stored => System.Text.Encoding.UTF8.GetString(stored.Value!)),
    ];
}
