using System.Data.Common;
using System.Diagnostics.Metrics;
using Microsoft.Data.Sqlite;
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
        await RunAsync(_options.Database, "update sluice_relay set owner = 'earlier/1/r'");
        await Until.TrueAsync(() => Guard.Conflict is null);
        await service.StopAsync(Token);

        Assert.StartsWith("SLU5217 The relay production/1/r", Assert.Single(_log.All), StringComparison.Ordinal);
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

    private DbDataSource Open(string name) =>
        SqliteFactory.Instance.CreateDataSource($"Data Source={_folder[name]};Pooling=false;Default Timeout=600");

    private async Task PrepareAsync()
    {
        _cluster = await TestCluster.StartAsync(cancellationToken: Token);
        _kafka = _cluster.CreateClient();
        _options.Cluster = new ClusterGuard(_options, new(_kafka), "laptop:9092");
        await RunAsync(_options.Database, _options.GetSchemaScript());
    }

    private OutboxService CreateService() => new(
        _options, () => null!, new(TimeSpan.FromHours(1)), new(_options, Stub.Of<IMeterFactory>((_, _) => _meter)), _log);
}
