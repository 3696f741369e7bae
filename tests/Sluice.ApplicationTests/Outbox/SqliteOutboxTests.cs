using System.Data.Common;
using Microsoft.Data.Sqlite;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

public sealed class SqliteOutboxTests : OutboxTests, IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("sluice-outbox-");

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
        await shop.ExecuteAsync(shop.Options.GetSchemaScript());
        await shop.CommitAsync("a1");

        Assert.Equal(["a1"], await shop.DrainAsync());
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private protected override Task<Shop> OpenAsync()
    {
        DbDataSource file = SqliteFactory.Instance.CreateDataSource($"Data Source={_folder}/shop.db;Pooling=false;Default Timeout=600");
        return Shop.OpenAsync(options => options.UseSqlite(file));
    }
}
