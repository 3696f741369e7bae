using System.Data.Common;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Sluice.ApplicationTests.Hosts;
using Sluice.Outbox;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>How a host learns whose relay has its tables. The client has not reached its cluster yet.</summary>
public sealed class ClusterGuardTests : IAsyncDisposable
{
    private const string Foreign = "production/1/r|other|addresses";

    private readonly TemporaryDirectory _folder = new();
    private readonly Meter _meter = new("test");
    private readonly OutboxOptions _options = new() { RetryInterval = TimeSpan.FromMilliseconds(10) };
    private readonly LogLines _log = new();
    private TestCluster _cluster = null!;
    private KafkaClient _kafka = null!;
    private int _connections;

    public ClusterGuardTests() => _options.UseSqlite(Open("own"));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private ClusterGuard Guard => _options.Cluster!;

    [Theory]
    [InlineData(Foreign, true, false, "to the cluster other, but this host uses brokers at other addresses")]
    [InlineData(Foreign, false, false, "^$")]
    [InlineData(Foreign, false, true, "to the cluster other, but this host uses the cluster ")]
    [InlineData("production/1/r||addresses", true, true, "to brokers at other addresses, .* this host uses the cluster ")]
    [InlineData("earlier/1/r", true, true, "^$")]
    public async Task A_host_that_never_relays_objects_to_a_lease_only_if_it_knows_its_cluster(
        string owner, bool runsRelay, bool knowsCluster, string conflict)
    {
        await PrepareAsync();
        _options.RunRelay = runsRelay;
        if (knowsCluster) await Until.TrueAsync(LearnAsync);

        Assert.Matches(conflict, Guard.FindConflict(LeaseOwner.Parse(owner)) ?? "");

        async Task<bool> LearnAsync()
        {
            await Guard.LearnClusterAsync(Token);
            return Guard.Self.ClusterId != "";
        }
    }

    [Theory]
    [InlineData("a:1,b:2")]
    [InlineData("b:2, a:1")]
    public async Task The_hash_of_the_addresses_is_the_same_in_any_order_and_in_every_release(string addresses)
    {
        await PrepareAsync();

        Assert.Equal("0f4ca0698676b643", new ClusterGuard(_options, new(_kafka), addresses).Self.Addresses);
    }

    [Fact]
    public async Task A_running_host_logs_a_conflict_once_and_notices_its_end()
    {
        await PrepareAsync();
        await LeaseAsync(_options.Database, Foreign);
        _options.RunRelay = false;
        using OutboxService service = CreateService();

        await service.StartedAsync(Token);
        await Until.TrueAsync(() => !_log.All.IsEmpty);
        int connections = _connections;
        await Until.TrueAsync(() => Volatile.Read(ref _connections) > connections + 4); // It has read the lease again.
        await RunAsync(_options.Database, "update sluice_relay set owner = 'earlier/1/r'");
        await Until.TrueAsync(() => Guard.Conflict is null);
        await service.StopAsync(Token);

        Assert.StartsWith("SLU5217 The relay production/1/r", Assert.Single(_log.All), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("update sluice_relay set expires_ms = 0", false, 10, true)]
    [InlineData("update sluice_relay set expires_ms = 0", true, 0, true)]
    [InlineData("update sluice_relay set expires_ms = 0", false, 0, false)]
    [InlineData("update sluice_relay set owner = 'earlier/1/r'", true, 10, false)]
    public async Task A_conflict_outlasts_its_lease_while_the_other_relay_has_events_or_may_only_be_restarting(
        string change, bool hasEvent, int leaseMinutes, bool lasts)
    {
        await PrepareAsync();
        await LeaseAsync(_options.Database, Foreign);
        await using DbConnection connection = await _options.Database.OpenConnectionAsync(Token);
        await using (DbTransaction adding = await connection.BeginTransactionAsync(Token))
        {
            await new EventTable(_options).InsertAsync(adding, RuleTests.Parse("ta1"), Token);
            if (hasEvent) await adding.CommitAsync(Token);
        }
        await Guard.ReadLeaseAsync(Token);
        _options.LeaseDuration = TimeSpan.FromMinutes(leaseMinutes);

        await RunAsync(_options.Database, change);
        await Guard.ReadLeaseAsync(Token);

        HealthCheckResult health = await new OutboxHealthCheck(_options).CheckHealthAsync(new(), Token);
        Assert.Equal((lasts, hasEvent ? 1L : 0L), (health.Status == HealthStatus.Unhealthy, health.Data["pending"]));
        await using DbTransaction transaction = await connection.BeginTransactionAsync(Token);
        var refusal = await Record.ExceptionAsync(async () => await new RelayCheck(_options, _log).RequireRelayAsync(transaction, Token));
        Assert.Matches(lasts ? "^SLU5217" : "^$", refusal?.Message ?? "");
    }

    [Fact]
    public async Task A_relay_with_the_same_addresses_is_trusted_without_asking_the_brokers()
    {
        await PrepareAsync();
        await LeaseAsync(_options.Database, $"peer/1/r|unheard-of|{Guard.Self.Addresses}");

        await Guard.ReadLeaseAsync(Token);

        Assert.Equal((null, null), (Guard.Conflict, _kafka.Status.ClusterId));
    }

    [Fact]
    public async Task A_host_knows_of_a_conflict_before_its_other_services_start()
    {
        await PrepareAsync();
        await LeaseAsync(_options.Database, Foreign);
        using OutboxService service = CreateService();
        var waited = Stopwatch.StartNew();

        await service.StartingAsync(Token);

        Assert.True(Guard.Conflict is not null || waited.Elapsed.TotalSeconds > 4, "The start has not waited until its limit.");
    }

    [Fact]
    public async Task A_host_that_never_relays_finds_out_that_the_same_addresses_lead_to_another_cluster()
    {
        await PrepareAsync();
        await LeaseAsync(_options.Database, $"peer/1/r|other|{Guard.Self.Addresses}");
        _options.RunRelay = false;
        using OutboxService service = CreateService();

        await service.StartedAsync(Token);
        await Until.TrueAsync(() => !_log.All.IsEmpty);
        await service.StopAsync(Token);

        Assert.Contains($"other, but this host uses the cluster {Guard.Self.ClusterId}.", _log.All.Single(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_host_reads_the_lease_once_in_each_retry_interval()
    {
        await PrepareAsync();
        await LeaseAsync(_options.Database, Foreign);
        await _kafka.PingAsync(Token);
        (_options.RunRelay, _options.RetryInterval, _connections) = (false, TimeSpan.FromHours(1), 0);
        using OutboxService service = CreateService();

        await service.StartedAsync(Token);
        await Until.TrueAsync(() => !_log.All.IsEmpty);
        await service.StopAsync(Token);

        Assert.Equal(1, _connections);
    }

    [Fact]
    public async Task The_first_query_for_the_lease_is_no_part_of_the_trace_that_starts_the_host()
    {
        await PrepareAsync();
        Activity? query = null;
        _options.UseSqlite(new WatchedSource(_options.Database.ConnectionString, () => query = Activity.Current));
        using OutboxService service = CreateService();
        using Activity start = new Activity("start") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();

        await service.StartingAsync(Token);
        await Until.TrueAsync(() => query is not null); // On a slow machine, the start doesn't wait for its query.

        Assert.Equal((null, false), (query!.Parent, query.Recorded));
    }

    [Fact]
    public async Task A_relay_keeps_its_lease_row_until_it_has_learned_its_cluster_and_then_does_not_wait_for_itself()
    {
        await PrepareAsync();
        await RunAsync(
            _options.Database,
            "create table ended (owner); create trigger t after delete on sluice_relay begin insert into ended values (old.owner); end");
        _options.LeaseDuration = TimeSpan.FromHours(1);
        var lease = new RelayLease(_options, _log);
        string firstName = $"{Guard.Self}";

        await lease.RenewAsync(Token);
        await lease.RenewAsync(Token);
        await _kafka.PingAsync(Token);
        await lease.RenewAsync(Token);

        await using DbCommand ended = _options.Database.CreateCommand("select group_concat(owner) from ended");
        Assert.Equal(firstName, await ended.ExecuteScalarAsync(Token));
        Assert.Equal((Guard.Self, false), await new EventTable(_options).FindRelayAsync(Token));
    }

    [Fact]
    public async Task A_lease_of_another_cluster_makes_the_host_ask_its_brokers()
    {
        await PrepareAsync();
        await LeaseAsync(_options.Database, Foreign);

        await Guard.ReadLeaseAsync(Token);

        await Until.TrueAsync(() => _kafka.Status.ClusterId is not null);
        Assert.Contains($"this host uses the cluster {_kafka.Status.ClusterId}.", Guard.Conflict, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Foreign, "^SLU5217")]
    [InlineData("earlier/1/r", "^$")]
    [InlineData(null, "^SLU5213")]
    public async Task Events_for_the_tables_of_another_database_need_a_relay_there_that_has_this_cluster(string? owner, string refusal)
    {
        await PrepareAsync();
        DbDataSource tenant = Open("tenant");
        await RunAsync(tenant, _options.GetSchemaScript());
        if (owner is not null) await LeaseAsync(tenant, owner);
        await using DbConnection connection = await tenant.OpenConnectionAsync(Token);
        await using DbTransaction transaction = await connection.BeginTransactionAsync(Token);

        var failure = await Record.ExceptionAsync(async () => await new RelayCheck(_options, _log).RequireRelayAsync(transaction, Token));

        Assert.Matches(refusal, failure?.Message ?? "");
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _meter.Dispose();
        _folder.Dispose();
    }

    private static async Task RunAsync(DbDataSource database, string sql)
    {
        await using DbCommand command = database.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }

    private static Task LeaseAsync(DbDataSource database, string owner) =>
        RunAsync(database, $"insert into sluice_relay (id, owner, renewed_ms, expires_ms) values (1, '{owner}', 0, {long.MaxValue})");

    private WatchedSource Open(string name) =>
        new($"Data Source={_folder[name]};Pooling=false;Default Timeout=600", () => Interlocked.Increment(ref _connections));

    private async Task PrepareAsync()
    {
        _cluster = await TestCluster.StartAsync(cancellationToken: Token);
        _kafka = _cluster.CreateClient();
        _options.Cluster = new ClusterGuard(_options, new(_kafka), "laptop:9092");
        await RunAsync(_options.Database, _options.GetSchemaScript());
    }

    private OutboxService CreateService() => new(
        _options, () => _options.RunRelay ? null! : throw new InvalidOperationException("Only a relay needs a producer."),
        new(TimeSpan.FromHours(1)), new(_options, Stub.Of<IMeterFactory>((_, _) => _meter)), _log);
}
