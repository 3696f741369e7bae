using System.Data.Common;
using System.Text;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>A save stores its changes and their events, or neither. No relay runs, so the events stay in their table.</summary>
public sealed class SaveChangesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("sluice-outbox-");
    private readonly OutboxOptions _options = new();
    private readonly FailingCommits _commits = new();
    private readonly DomainEvents _raised = new();
    private readonly OutboxWarnings _warnings = new();
    private readonly Store _store;

    public SaveChangesTests()
    {
        _options.UseSqlite(SqliteFactory.Instance.CreateDataSource(ConnectionString));
        _store = new Store(CreateOptions());
        _store.Database.EnsureCreated();
        _store.Database.ExecuteSqlRaw(_options.GetSchemaScript());
    }

    public static TheoryData<bool> SyncAndAsync => [false, true];

    private string ConnectionString => $"Data Source={_folder}/shop.db;Pooling=false;Default Timeout=600";

    [Theory]
    [MemberData(nameof(SyncAndAsync))]
    public async Task A_plain_save_stores_each_event_once_with_generated_ids(bool isAsync)
    {
        Order order = Place("tea");
        await SaveAsync(isAsync);
        _store.AddEvent(order, "orders", "k", "nothing changed");
        await SaveAsync(isAsync);
        _store.Remove(order);
        _store.AddEvent(order, "orders", "k", "removed");
        await SaveAsync(isAsync);
        await SaveAsync(isAsync);

        await AssertStoredAsync([], ["1 tea", "nothing changed", "removed"]);
        Assert.Equal(AutoTransactionBehavior.WhenNeeded, _store.Database.AutoTransactionBehavior);
    }

    [Theory]
    [MemberData(nameof(SyncAndAsync))]
    public async Task An_execution_strategy_repeats_changes_and_events_together(bool isAsync)
    {
        _commits.Left = 2;
        Place("tea");
        await SaveAsync(isAsync);

        Assert.Equal(0, _commits.Left);
        await AssertStoredAsync(["tea"], ["1 tea"]);
    }

    [Theory]
    [MemberData(nameof(SyncAndAsync))]
    public async Task After_a_failed_save_the_events_wait_with_their_changes(bool isAsync)
    {
        Order order = Place(null!);
        await Assert.ThrowsAsync<DbUpdateException>(() => SaveAsync(isAsync));
        await InTransactionAsync(() => Task.CompletedTask);
        await InTransactionAsync(() => Assert.ThrowsAsync<DbUpdateException>(() => SaveAsync(isAsync)));
        await AssertStoredAsync([], []);
        order.Product = "tea";
        await SaveAsync(isAsync);

        await AssertStoredAsync(["tea"], ["1 tea"]);
    }

    [Fact]
    public async Task A_save_that_finds_a_conflict_stores_no_event()
    {
        Order missing = _store.Update(new Order { Id = 7, Product = "tea" }).Entity;
        _store.AddEvent(missing, "orders", "k", "changed");
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => _store.SaveChangesAsync());
        await InTransactionAsync(() => Task.CompletedTask);

        await AssertStoredAsync([], []);
    }

    [Theory]
    [InlineData(false, false, "other")]
    [InlineData(true, true, "second")]
    [InlineData(true, false, "first")]
    public async Task After_a_conflict_an_event_is_forgotten_with_the_change_that_a_reload_has_undone(
        bool changesAgain, bool addsAgain, string expected)
    {
        Order order = _store.Add(new Order { Product = "tea" }).Entity;
        await _store.SaveChangesAsync();
        await _store.Database.ExecuteSqlRawAsync("""update "Order" set Product = 'milk'""");
        order.Product = "rum";
        _store.AddEvent(order, "orders", "k", "first");
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => _store.SaveChangesAsync());
        await _store.Entry(order).ReloadAsync();
        if (changesAgain) order.Product = "rum";
        else _store.AddEvent(_store.Attach(new Order { Id = 9, Product = "tea" }).Entity, "orders", "k", "other");
        if (addsAgain) _store.AddEvent(order, "orders", "k", "second");
        await _store.SaveChangesAsync();

        await AssertStoredAsync([order.Product], [expected]);
        Assert.Equal(expected == "first" ? 0 : 1, _warnings.Lines.Count);
    }

    [Theory]
    [InlineData("change again", "first")]
    [InlineData("add again", "second")]
    [InlineData("undo the rest", null)]
    [InlineData("detach", null)]
    public async Task The_rest_of_a_failed_save_is_refused_until_the_application_has_decided_on_its_event(string remedy, string? expected)
    {
        Order order = await ChangeOutdatedOrderAsync();
        Line line = _store.Add(new Line()).Entity;
        _store.AddEvent(order, "orders", "k", "first");
        await ConflictAndReloadAsync(order);
        for (int attempt = 0; attempt < 2; attempt++)
            Assert.Matches("^SLU5211 .*Order.*Line", (await Assert.ThrowsAsync<InvalidOperationException>(() => SaveAsync(true))).Message);
        Assert.Empty(_store.Set<Line>());

        if (remedy == "change again") order.Product = "rum";
        if (remedy == "add again") _store.AddEvent(order, "orders", "k", "second");
        if (remedy == "undo the rest") _store.Remove(line);
        if (remedy == "detach") _store.Entry(order).State = EntityState.Detached;
        await _store.SaveChangesAsync();

        await AssertStoredAsync([order.Product], expected is null ? [] : [expected]);
        Assert.Equal(remedy == "undo the rest" ? 0 : 1, await _store.Set<Line>().CountAsync());
        Assert.Equal(expected == "first" ? 0 : 1, _warnings.Lines.Count);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task Events_of_a_later_interceptor_are_forgotten_with_their_change_too(bool hadEvents, bool triesAgain)
    {
        Order order = await ChangeOutdatedOrderAsync();
        if (hadEvents) _store.AddEvent(order, "orders", "k", "first");
        else _raised.Waiting.Enqueue((order, "first"));
        await ConflictAndReloadAsync(order);
        if (triesAgain)
        {
            order.Product = "rum";
            _raised.Waiting.Enqueue((order, "second"));
        }
        await _store.SaveChangesAsync();

        await AssertStoredAsync([order.Product], triesAgain ? ["second"] : []);
    }

    [Fact]
    public async Task Changes_are_not_committed_without_an_event_that_cannot_be_stored()
    {
        _store.AddEvent(Place("tea"), "no topic", "k", "lost");
        await Assert.ThrowsAsync<ArgumentException>(() => _store.SaveChangesAsync());
        await InTransactionAsync(() => Assert.ThrowsAsync<ArgumentException>(() => _store.SaveChangesAsync()));
        Assert.True(_store.ChangeTracker.HasChanges());
        _store.ChangeTracker.Clear();
        Place("milk");
        await InTransactionAsync(() => _store.SaveChangesAsync());

        await AssertStoredAsync(["milk"], ["1 milk"]);
    }

    [Fact]
    public async Task Events_share_the_fate_of_the_transaction_of_the_application()
    {
        _commits.Left = 1;
        await InTransactionAsync(async () =>
        {
            _store.ChangeTracker.Clear();
            Place("tea");
            _store.SaveChanges();
            await _store.Database.CurrentTransaction!.CreateSavepointAsync("mine");
            Place("undone");
            await _store.SaveChangesAsync();
            await _store.Database.CurrentTransaction.RollbackToSavepointAsync("mine");
        });

        await AssertStoredAsync(["tea"], ["1 tea"]);
    }

    [Fact]
    public async Task Events_are_repeated_with_changes_that_were_not_accepted()
    {
        _commits.Left = 1;
        Order order = Place("tea");
        await InTransactionAsync(() => _store.SaveChangesAsync(acceptAllChangesOnSuccess: false));
        _store.ChangeTracker.AcceptAllChanges();
        order.Product = "milk";
        await _store.SaveChangesAsync();

        await AssertStoredAsync(["milk"], ["1 tea"]);
    }

    [Fact]
    public async Task Events_are_forgotten_with_their_entities()
    {
        Order order = Place("tea");
        _store.ChangeTracker.Clear();
        _store.Add(order);
        _store.Remove(Place("milk"));
        await _store.SaveChangesAsync();
        var pool = new PooledDbContextFactory<Store>(CreateOptions(), poolSize: 1);
        using (Store first = pool.CreateDbContext()) first.AddEvent(first.Attach(order).Entity, "orders", "k", "never saved");
        using Store second = pool.CreateDbContext();
        second.AddEvent(second.Attach(order).Entity, "orders", "k", "saved");
        await second.SaveChangesAsync();

        await AssertStoredAsync(["tea"], ["saved"]);
        Assert.Equal(3, _warnings.Lines.Count);
        Assert.All(_warnings.Lines, line => Assert.Matches("^SLU5212 .*Order.*orders", line));
    }

    [Fact]
    public void An_event_that_no_save_would_store_is_refused()
    {
        using var plain = new Store(new DbContextOptionsBuilder<Store>().UseSqlite(ConnectionString).Options);
        Order order = plain.Add(new Order { Product = "tea" }).Entity;
        Assert.Contains("UseOutbox", Refusal(() => plain.AddEvent(order, "orders", "k", "v")), StringComparison.Ordinal);
        Assert.Contains("track", Refusal(() => _store.AddEvent(order, "orders", "k", "v")), StringComparison.Ordinal);
        Place("tea");
        using var scope = new System.Transactions.TransactionScope();
        Assert.StartsWith("SLU5210", Refusal(() => _store.SaveChanges()), StringComparison.Ordinal);

        static string Refusal(Action call) => Assert.Throws<InvalidOperationException>(call).Message;
    }

    public void Dispose()
    {
        _store.Dispose();
        _warnings.Dispose();
        _folder.Delete(recursive: true);
    }

    private DbContextOptions<Store> CreateOptions() => new DbContextOptionsBuilder<Store>()
        .UseSqlite(ConnectionString, sqlite => sqlite.ExecutionStrategy(dependencies => new Retries(dependencies)))
        .UseOutbox(new OutboxWriter(_options, SerdeRegistry.Default, () => { }, NullLogger.Instance))
        .AddInterceptors(_commits, _raised).UseLoggerFactory(_warnings).Options;

    private async Task<Order> ChangeOutdatedOrderAsync()
    {
        await _store.Database.ExecuteSqlRawAsync("""insert into "Order" (Id, Product) values (1, 'milk')""");
        Order order = _store.Attach(new Order { Id = 1, Product = "tea" }).Entity;
        order.Product = "rum";
        return order;
    }

    private async Task ConflictAndReloadAsync(Order order)
    {
        await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() => _store.SaveChangesAsync());
        await _store.Entry(order).ReloadAsync();
    }

    private Order Place(string product)
    {
        Order order = _store.Add(new Order { Product = product }).Entity;
        _store.AddEvent(order, "orders", () => (order.Id, $"{order.Id} {order.Product}"));
        return order;
    }

    private async Task SaveAsync(bool isAsync) => _ = isAsync ? await _store.SaveChangesAsync() : _store.SaveChanges();

    private Task InTransactionAsync(Func<Task> work) => _store.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
    {
        await using IDbContextTransaction transaction = await _store.Database.BeginTransactionAsync();
        await work();
        await transaction.CommitAsync();
    });

    private async Task AssertStoredAsync(string[] products, string[] events)
    {
        await using DbConnection connection = await _options.Database.OpenConnectionAsync();
        List<StoredEvent> stored = await new EventTable(_options).ReadNewAsync(connection, 9, default);
        Assert.Equal(events, stored.Select(one => Encoding.UTF8.GetString(one.Value!)));
        Assert.Equal(products, await _store.Set<Order>().Select(order => order.Product).ToArrayAsync());
    }

    private sealed class Order
    {
        public int Id { get; set; }

        public required string Product { get; set; }
    }

    private sealed class Line
    {
        public int Id { get; set; }
    }

    private sealed class Store(DbContextOptions<Store> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Order>().Property(order => order.Product).IsConcurrencyToken();
            modelBuilder.Entity<Line>();
        }
    }

    /// <summary>It comes after the interceptor of the outbox, which therefore has not seen these events when a save begins.</summary>
    private sealed class DomainEvents : SaveChangesInterceptor
    {
        public Queue<(Order Order, string Text)> Waiting { get; } = [];

        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        {
            while (Waiting.TryDequeue(out var raised)) eventData.Context!.AddEvent(raised.Order, "orders", "k", raised.Text);
            return new(result);
        }
    }

    private sealed class OutboxWarnings : ILoggerFactory, ILogger
    {
        public List<string> Lines { get; } = [];

        public ILogger CreateLogger(string categoryName) => categoryName == "Sluice.Outbox" ? this : NullLogger.Instance;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public void Log<T>(LogLevel logLevel, EventId eventId, T state, Exception? exception, Func<T, Exception?, string> formatter) =>
            Lines.Add(formatter(state, exception));

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose() => Lines.Clear();
    }

    private sealed class Retries(ExecutionStrategyDependencies dependencies) : ExecutionStrategy(dependencies, 5, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => exception is TimeoutException;
    }

    /// <summary>It comes after the interceptor of the outbox, so a commit fails when the events are already inserted.</summary>
    private sealed class FailingCommits : DbTransactionInterceptor
    {
        public int Left { get; set; }

        public override InterceptionResult TransactionCommitting(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
        {
            if (Left == 0) return result;
            Left--;
            throw new TimeoutException();
        }

        public override ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken) =>
            new(TransactionCommitting(transaction, eventData, result));
    }
}
