using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>An event shares the fate of the changes in a transaction of Entity Framework Core.</summary>
public sealed class EntityFrameworkTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("sluice-outbox-");

    private string ConnectionString => $"Data Source={_folder}/shop.db;Pooling=false;Default Timeout=600";

    [Fact]
    public async Task Only_the_attempt_of_an_execution_strategy_that_commits_publishes()
    {
        await using Shop shop = await OpenAsync();
        await using var orders = new Orders(ConnectionString);
        int attempts = 0;
        await orders.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            orders.ChangeTracker.Clear();
            await using IDbContextTransaction transaction = await orders.Database.BeginTransactionAsync();
            Order order = orders.Add(new Order(++attempts)).Entity;
            await orders.SaveChangesAsync();
            await shop.Outbox.AddAsync(transaction.GetDbTransaction(), "orders", "a", $"placed {order.Id}");
            if (attempts < 3) throw new TimeoutException();
            await transaction.CommitAsync();
        });

        Assert.Equal(["placed 3"], await shop.DrainAsync());
        Assert.Equal(3, (await orders.Set<Order>().SingleAsync()).Id);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_rollback_to_a_savepoint_takes_back_only_the_later_events()
    {
        await using Shop shop = await OpenAsync();
        await using var orders = new Orders(ConnectionString);
        await using IDbContextTransaction transaction = await orders.Database.BeginTransactionAsync();
        await shop.Outbox.AddAsync(transaction.GetDbTransaction(), "orders", "a", "kept");
        await transaction.CreateSavepointAsync("mine");
        await shop.Outbox.AddAsync(transaction.GetDbTransaction(), "orders", "a", "undone");
        await transaction.RollbackToSavepointAsync("mine");
        await transaction.CommitAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(() => shop.Outbox.AddAsync(transaction.GetDbTransaction(), "orders", "a", "b"));
        Assert.Equal(["kept"], await shop.DrainAsync());
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private async Task<Shop> OpenAsync()
    {
        await using (var orders = new Orders(ConnectionString)) await orders.Database.EnsureCreatedAsync();
        Shop shop = await Shop.OpenAsync(options => options.UseSqlite(SqliteFactory.Instance.CreateDataSource(ConnectionString)));
        await shop.StartAsync();
        return shop;
    }

    private sealed record Order(int Id);

    private sealed class Orders(string connectionString) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseSqlite(connectionString, sqlite => sqlite.ExecutionStrategy(dependencies => new Retries(dependencies)));

        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.Entity<Order>();
    }

    private sealed class Retries(ExecutionStrategyDependencies dependencies) : ExecutionStrategy(dependencies, 5, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }
}
