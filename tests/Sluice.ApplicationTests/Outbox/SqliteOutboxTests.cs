using System.Buffers;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Outbox;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

public sealed class SqliteOutboxTests : OutboxTests, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("sluice-outbox-");

    private string ConnectionString => $"Data Source={_folder}/shop.db;Pooling=false;Default Timeout=600";

    [Fact]
    public void Wrong_settings_are_reported_together()
    {
        var options = new OutboxOptions { TablePrefix = "x; drop", BatchSize = 0 };

        ConfigException failure = Assert.Throws<ConfigException>(options.GetSchemaScript);
        Assert.Equal(["Database", "TablePrefix", "BatchSize"], failure.Problems.Select(problem => problem.Key));
    }

    [Fact]
    public async Task The_relay_waits_for_a_migration_that_creates_the_tables()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.CreateTables = false);
        Assert.NotNull((await shop.CheckHealthAsync()).Exception);
        Assert.Contains("sluice", (await shop.CheckHealthAsync()).Tags);
        await shop.ExecuteAsync(shop.Options.GetSchemaScript());
        await shop.CommitAsync("a1");

        Assert.Equal(["a1"], await shop.DrainAsync());
    }

    [Fact]
    public async Task A_host_that_gets_the_lease_at_its_start_does_not_renew_it_at_once()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(options => options.RunRelay = false);
        await shop.CommitAsync("a1");
        await shop.ExecuteAsync($"""
            create table renewals (owner text);
            create trigger count_renewals after update on {shop.Prefix}_relay begin insert into renewals values (new.owner); end
            """);

        IHost relay = await shop.StartAsync();
        Assert.Equal(["a1"], await shop.DrainAsync());
        await relay.StopAsync();

        Assert.Equal(0L, await shop.ExecuteAsync("select count(*) from renewals"));
    }

    [Fact]
    public async Task Clients_that_share_a_database_publish_to_their_own_clusters()
    {
        await using TestCluster other = await TestCluster.StartAsync(options => options.Topic("orders"));
        await using Shop shop = await OpenAsync();
        IHost host = await shop.StartAsync(options => options.TablePrefix = new OutboxOptions().TablePrefix, builder =>
            builder.AddKeyedSluice("EU-west").AddOutbox(UseFile).Services.UseTestCluster(other, "EU-west"));
        var keyed = host.Services.GetRequiredKeyedService<IOutbox>("EU-west");
        DbTransaction transaction = await shop.BeginAsync();
        await shop.Outbox.AddAsync(transaction, "orders", "a", "here");
        await keyed.AddAsync(transaction, "orders", "a", "there");
        await transaction.CommitAsync();

        Assert.Equal(["here"], await shop.DrainAsync());
        Assert.Equal("there", Assert.Single(await other.Topic("orders").WaitForAsync<string>(1, Shop.Patience)).Value);
    }

    [Fact]
    public async Task The_relay_writes_its_cluster_and_its_addresses_into_the_lease_and_replaces_its_earlier_name()
    {
        await using Shop shop = await OpenAsync();
        IHost host = await shop.StartAsync(options => options.RunRelay = false);
        await host.StopAsync(); // so that no loop sees the guard change
        await using KafkaClient kafka = shop.Cluster.CreateClient();
        var expected = new ClusterGuard(shop.Options, new(kafka), shop.Cluster.CreateClientConfig().BootstrapServers!);
        Assert.Equal(expected.Self.Addresses, shop.Options.Cluster!.Self.Addresses);
        shop.Options.Cluster = expected;
        var lease = new RelayLease(shop.Options, NullLogger.Instance);
        await lease.RenewAsync(default);

        await kafka.PingAsync();
        await lease.RenewAsync(default);

        Assert.True(lease.IsHeld);
        Assert.Null(expected.FindConflict(expected.Self with { ClusterId = "replaced" }));
        Assert.Equal(kafka.Status.ClusterId, (await new EventTable(shop.Options).FindRelayAsync(default)).Relay!.ClusterId);
    }

    [Theory]
    [InlineData(true, 0, false)]
    [InlineData(false, 3600, false)]
    [InlineData(false, 0, true)]
    public async Task The_lease_of_another_cluster_is_taken_only_after_a_pause_without_events(bool hasEvent, int leaseSeconds, bool isTaken)
    {
        await using Shop shop = await OpenAsync();
        IHost host = await shop.StartAsync(options => options.RunRelay = false);
        if (hasEvent) await shop.CommitAsync("a1");
        await shop.CreateLease().RenewAsync(default);
        await host.StopAsync();
        await shop.ExecuteAsync($"update {shop.Prefix}_relay set owner = 'production/1/r|other|addresses'");
        await using KafkaClient kafka = shop.Cluster.CreateClient();
        ClusterGuard guard = shop.Options.Cluster = new(shop.Options, new(kafka), "laptop:9092");
        await guard.ReadLeaseAsync(default);
        shop.Options.LeaseDuration = TimeSpan.FromSeconds(leaseSeconds);

        await shop.ExecuteAsync($"delete from {shop.Prefix}_relay"); // as in a deploy
        await guard.ReadLeaseAsync(default);

        Assert.Equal(isTaken, await new RelayLease(shop.Options, NullLogger.Instance).RenewAsync(default));
    }

    [Fact]
    public async Task A_serde_for_bytes_is_applied_once_and_only_to_bytes()
    {
        await using Shop shop = await OpenAsync();
        await shop.StartAsync(extend: builder => builder.AddSluice().AddSerde(new Envelope()));
        DbTransaction transaction = await shop.BeginAsync();
        await shop.Outbox.AddAsync(transaction, "orders", "a", "text");
        await shop.Outbox.AddAsync(transaction, "orders", "a", "bytes"u8.ToArray());
        await transaction.CommitAsync();

        Assert.Equal(["text", "#bytes"], await shop.DrainAsync());
    }

    [Fact]
    public async Task A_locked_database_does_not_outlast_the_time_for_the_stop()
    {
        await using Shop shop = await OpenAsync();
        var host = await shop.StartAsync();
        await shop.CommitAsync("a1");
        await shop.DrainAsync();
        await using DbTransaction writer = await shop.BeginAsync();
        using var time = new CancellationTokenSource(TimeSpan.FromSeconds(1));

        await Task.Run(() => host.StopAsync(time.Token)).WaitAsync(Shop.Patience / 2);
    }

    [Fact]
    public async Task A_listener_finds_the_handler_for_an_event_whose_type_nobody_has_named()
    {
        await using Shop shop = await OpenAsync();
        var handled = new TaskCompletionSource<Paid>(TaskCreationOptions.RunContinuationsAsynchronously);
        await shop.StartAsync(map: host =>
            host.MapEvents("orders", events => events.On((Paid paid) => handled.SetResult(paid)).IgnoreOthers()).WithGroup("billing"));
        DbTransaction transaction = await shop.BeginAsync();
        await shop.Outbox.AddAsync(transaction, "orders", "a", "text");
        await shop.Outbox.AddAsync(transaction, "orders", "a", new Paid(1), new Headers().Add("event-type", "chosen"));
        await shop.Outbox.AddAsync(transaction, "orders", "a", new Paid(2), new Headers().Add("ce_type", "chosen"));
        await shop.Outbox.AddAsync<string, object>(transaction, "orders", "a", new Paid(3));
        await transaction.CommitAsync();

        Assert.Equal(new Paid(3), await handled.Task.WaitAsync(Shop.Patience));
        Assert.Equal(
            [null, "chosen", null, "Paid"],
            (await shop.Cluster.Topic("orders").ReadAsync<string>()).Select(record => record.Headers.GetString("event-type")));
    }

    [Fact]
    public async Task An_application_can_bring_its_own_dialect()
    {
        await using Shop shop = await Shop.OpenAsync(options => options.Use(OpenFile(), new OwnDialect()));
        var inbox = (await shop.StartAsync()).Services.GetRequiredService<IInbox>();
        await shop.CommitAsync("a1", "a2");
        Assert.Equal(["a1", "a2"], await shop.DrainAsync());

        await using DbTransaction transaction = await shop.BeginAsync();
        bool[] areNew = await inbox.TryAddAllAsync(transaction, "billing", ["1", "2", "1"]);
        Assert.Equal([true, true, false], areNew);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Changes_and_events_agree_whichever_step_of_a_unit_of_work_fails()
    {
        await using Shop shop = await OpenAsync();
        await new UnitsOfWork(shop, ConnectionString).CheckAsync(usualSeeds: 8);
    }

    public void Dispose()
    {
        try
        {
            _folder.Delete(recursive: true);
        }
        catch (IOException) when (OperatingSystem.IsWindows())
        {
            // A relay that has missed the time for its stop still has the file open.
        }
    }

    private protected override Task<Shop> OpenAsync() => Shop.OpenAsync(UseFile);

    private void UseFile(OutboxOptions options) => options.UseSqlite(OpenFile());

    private DbDataSource OpenFile() => SqliteFactory.Instance.CreateDataSource(ConnectionString);

    internal sealed record Paid(int Order);

    private sealed class Envelope : ISerde<byte[]>
    {
        public void Serialize(byte[] data, IBufferWriter<byte> writer, SerializationContext context) => writer.Write([(byte)'#', .. data]);

        public byte[] Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) => data[1..].ToArray();
    }
}
