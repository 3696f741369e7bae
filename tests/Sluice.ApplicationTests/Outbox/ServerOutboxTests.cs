using System.Data.Common;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>What must hold with every database that has several writers at once.</summary>
public abstract class ServerOutboxTests : OutboxTests
{
    [Fact]
    public async Task A_writer_waits_for_an_open_transaction_with_its_key_before_it_takes_a_number()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        DbTransaction first = await shop.BeginAsync();
        await shop.Outbox.AddAsync(first, "orders", "a", "a1");
        Task second = shop.CommitAsync("a3");
        await Until.TrueAsync(async () => second.IsCompleted || await IsAnyoneWaitingAsync(shop));
        await shop.Outbox.AddAsync(first, "orders", "a", "a2");
        await first.CommitAsync();
        await second;
        await shop.StartAsync();

        Assert.Equal(["a1", "a2", "a3"], await shop.DrainAsync());
    }

    [Fact]
    public async Task A_long_transaction_holds_up_neither_other_keys_nor_a_start_and_is_not_overlooked()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync();
        DbTransaction slow = await shop.BeginAsync();
        await shop.Outbox.AddAsync(slow, "orders", "a", "a1");
        await shop.StartAsync();
        await shop.CommitAsync("b1");
        Assert.Equal(["b1"], await shop.DrainAsync());
        await slow.CommitAsync();

        Assert.Equal(["b1", "a1"], await shop.DrainAsync());
    }

    [Fact]
    public async Task Instances_can_create_the_tables_at_the_same_time()
    {
        await using Shop shop = await OpenAsync();
        await Task.WhenAll(shop.StartAsync(), shop.StartAsync(), shop.StartAsync());
        await shop.CommitAsync("a1");

        Assert.Equal(["a1"], await shop.DrainAsync());
    }

    [Fact]
    public async Task Events_are_sent_again_if_the_database_is_killed_before_they_are_deleted()
    {
        await using Shop shop = await OpenAsync();
        FaultGate sending = shop.Cluster.Faults.On(ApiKey.Produce).Times(1).Hold();
        await shop.StartAsync();
        await shop.CommitAsync("a1", "a2");
        await sending.Entered;
        await KillDatabaseAsync();
        HealthStatus meanwhile = (await shop.CheckHealthAsync()).Status;
        sending.Release();
        await StartDatabaseAsync(shop);

        Assert.Equal(HealthStatus.Unhealthy, meanwhile);
        Assert.Equal(["a1", "a2", "a1", "a2"], await shop.DrainAsync());
    }

    private protected abstract Task<bool> IsAnyoneWaitingAsync(Shop shop);

    private protected abstract Task KillDatabaseAsync();

    private protected abstract Task StartDatabaseAsync(Shop shop);
}
