using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using OpenTelemetry;
using OpenTelemetry.Trace;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>The outbox beside the other services of a host. Its database can't be opened until somebody has created its folder.</summary>
public sealed class HostedOutboxTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_hosted_service_can_create_the_database(bool isBeforeOutbox)
    {
        await using Shop shop = await OpenAsync(static () => { });
        await shop.StartAsync(extend: builder =>
        {
            var creator = new Starter(() => Task.Run(CreateDatabase));
            builder.Services.Insert(isBeforeOutbox ? 0 : builder.Services.Count, ServiceDescriptor.Singleton<IHostedService>(creator));
            if (isBeforeOutbox) builder.Services.AddSingleton<IHostedService>(new Starter(() => shop.CommitAsync("a1")));
        });
        if (!isBeforeOutbox) await shop.CommitAsync("a1");

        Assert.Equal(["a1"], await shop.DrainAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_hosted_service_can_call_EnsureCreated_and_save_an_event_at_once(bool isBeforeOutbox)
    {
        CreateDatabase();
        await using Shop shop = await OpenAsync(static () => { });
        await shop.StartAsync(extend: builder => builder.Services.Insert(
            isBeforeOutbox ? 0 : builder.Services.Count, ServiceDescriptor.Singleton<IHostedService>(new Starter(SaveAsync))));

        Assert.Equal(["placed"], await shop.DrainAsync());

        async Task SaveAsync()
        {
            await using var warehouse = new Warehouse(
                new DbContextOptionsBuilder<Warehouse>().UseSqlite(shop.Options.Database.ConnectionString).UseOutbox(shop.Outbox).Options);
            Assert.True(await warehouse.Database.EnsureCreatedAsync());
            await using (DbTransaction undone = await shop.BeginAsync()) await shop.Outbox.AddAsync(undone, "orders", "a", "undone");
            warehouse.AddEvent(warehouse.Add(new Warehouse.Item()).Entity, "orders", "a", "placed");
            await warehouse.SaveChangesAsync();
        }
    }

    [Fact]
    public async Task The_start_waits_for_a_database_that_is_created_in_the_background()
    {
        int attempts = 0;
        await using Shop shop = await OpenAsync(() =>
        {
            if (++attempts == 5) CreateDatabase();
        });
        await shop.StartAsync();

        Assert.Equal(0, (await shop.Outbox.GetStatusAsync()).Pending);
    }

    [Fact]
    public async Task The_start_fails_if_nobody_creates_the_database()
    {
        await using Shop shop = await OpenAsync(static () => { });

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.StartAsync());
        Assert.StartsWith("SLU5205", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_idle_outbox_makes_no_traces(bool samplesAll)
    {
        using var driver = new ActivitySource($"driver-{Guid.NewGuid()}");
        using var ended = new EndedSpans();
        using TracerProvider tracing = Sdk.CreateTracerProviderBuilder().AddSource(driver.Name).AddProcessor(ended)
            .SetSampler(samplesAll ? new AlwaysOnSampler() : new ParentBasedSampler(new AlwaysOnSampler())).Build();
        int queries = 0;
        CreateDatabase();
        await using Shop shop = await OpenAsync(() => driver.StartActivity($"query {Interlocked.Increment(ref queries)}")?.Dispose());
        await shop.StartAsync();
        await Until.TrueAsync(() => Volatile.Read(ref queries) > 10);

        Assert.Equal(["query 1", "query 3"], ended.Names); // It has found the database empty, and then created the tables.
    }

    [Fact]
    public async Task The_in_memory_provider_is_refused_with_advice_for_tests()
    {
        var options = new OutboxOptions();
        options.UseSqlite(SqliteFactory.Instance.CreateDataSource("Data Source=:memory:"));
        await using var warehouse = new Warehouse(new DbContextOptionsBuilder<Warehouse>().UseInMemoryDatabase(_folder.Path)
            .UseOutbox(new OutboxWriter(options, SerdeRegistry.Default, () => { }, NullLogger.Instance)).Options);
        warehouse.AddEvent(warehouse.Add(new Warehouse.Item()).Entity, "orders", "k", "added");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => warehouse.SaveChangesAsync());
        Assert.Matches("^SLU5215 .*In tests, use SQLite", refusal.Message);
    }

    public void Dispose() => _folder.Dispose();

    private void CreateDatabase() => Directory.CreateDirectory(_folder["data"]);

    private Task<Shop> OpenAsync(Action onConnect) =>
        Shop.OpenAsync(options => options.UseSqlite(new WatchedSource($"Data Source={_folder["data"]}/shop.db;Pooling=false", onConnect)));

    private sealed class EndedSpans : BaseProcessor<Activity>
    {
        public ConcurrentQueue<string> Names { get; } = [];

        public override void OnEnd(Activity data) => Names.Enqueue(data.DisplayName);
    }

    private sealed class Starter(Func<Task> start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
