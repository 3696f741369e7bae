using Npgsql;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

[Trait("Category", "Slow")]
public sealed class PostgresOutboxTests(PostgresFixture postgres) : ServerOutboxTests, IClassFixture<PostgresFixture>
{
    private protected override async Task<bool> IsAnyoneWaitingAsync(Shop shop) =>
        await shop.ExecuteAsync("select 1 from pg_locks where not granted") is 1;

    private protected override Task KillDatabaseAsync() => postgres.Require().KillAsync();

    private protected override async Task StartDatabaseAsync(Shop shop)
    {
        await postgres.Require().StartAsync();
        ((NpgsqlDataSource)shop.Options.Database).Clear();
    }

    private protected override Task<Shop> OpenAsync()
    {
        var database = NpgsqlDataSource.Create($"{postgres.Require().ConnectionString};Timeout=600;Command Timeout=600");
        return Shop.OpenAsync(options => options.UsePostgreSql(database));
    }
}
