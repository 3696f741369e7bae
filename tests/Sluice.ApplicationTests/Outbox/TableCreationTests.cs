using System.Data.Common;
using Microsoft.Data.Sqlite;
using Sluice.ApplicationTests.Hosts;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

public sealed class TableCreationTests : IDisposable
{
    private readonly SqliteConnection _connection = new($"Data Source={Guid.NewGuid()};Mode=Memory;Cache=Shared");
    private readonly OutboxOptions _options = new() { RetryInterval = TimeSpan.FromMilliseconds(10) };
    private readonly LogLines _log = new();
    private int _connections;

    public TableCreationTests()
    {
        _connection.Open();
        _options.UseSqlite(new WatchedSource(_connection.ConnectionString, () => _connections++));
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("starting", false)]
    [InlineData("other starting", true)]
    [InlineData("starting started", true)]
    [InlineData("starting status", true)]
    [InlineData("starting inbox", true)]
    [InlineData("starting event", true)]
    [InlineData("starting rollback", false)]
    [InlineData("starting rollback started", true)]
    [InlineData("started drop started inbox", false)]
    [InlineData("script starting drop inbox", false)]
    [InlineData("off other starting started inbox", false)]
    public async Task An_empty_database_gets_its_tables_once_at_their_first_use_or_after_the_start(string steps, bool hasTables)
    {
        _options.CreateTables = !steps.StartsWith("off", StringComparison.Ordinal);
        var tables = new TableCreation(_options, _log);
        var writer = new OutboxWriter(_options, SerdeRegistry.Default, static () => { }, _log) { Tables = tables };

        foreach (string step in steps.Split(' '))
        {
            if (step == "other") Query("create table orders (id)");
            if (step == "script") Query(_options.GetSchemaScript());
            if (step == "drop") Query("drop table sluice_relay");
            if (step == "starting") await tables.StartingAsync(Token);
            if (step == "started") await tables.StartedAsync(Token);
            if (step == "status") await writer.GetStatusAsync(Token);
            if (step is not ("inbox" or "event" or "rollback")) continue;
            using DbTransaction transaction = _connection.BeginTransaction();
            await Record.ExceptionAsync(() => step == "event"
                ? writer.AddAsync(transaction, "orders", "k", "v", null, Token)
                : new Inbox(_options) { Tables = tables }.TryAddAsync(transaction, "billing", "id", Token));
            if (step != "rollback") await transaction.CommitAsync(Token);
        }

        Assert.Equal(hasTables, Query(_options.Dialect.FindTables("sluice")) is not null);
    }

    [Fact]
    public async Task Tables_that_exist_are_found_without_waiting_for_the_transactions_of_other_instances()
    {
        Query(_options.GetSchemaScript());
        using DbTransaction open = _connection.BeginTransaction();

        Assert.True(await Schema.CreateAsync(_options, sparesEmptyDatabase: false, Token));
    }

    [Fact]
    public async Task The_start_fails_at_the_eighth_attempt_and_logs_ever_fewer_of_those_before()
    {
        Query("create view sluice_outbox as select 1");

        await Assert.ThrowsAsync<InvalidOperationException>(() => new TableCreation(_options, _log).StartedAsync(Token));

        Assert.Equal(["attempt 1", "attempt 2", "attempt 4"], _log.All.Select(static line => line.Split('(', ')')[1]));
        Assert.Equal(8, _connections);
    }

    public void Dispose() => _connection.Dispose();

    private object? Query(string sql)
    {
        using DbCommand command = _connection.CreateCommand(sql);
        return command.ExecuteScalar();
    }
}
