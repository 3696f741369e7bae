using Microsoft.Data.Sqlite;
using Sluice.Outbox;
using Xunit;
using static Sluice.ApplicationTests.Outbox.RuleTests;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>Several events are added all or none, whatever the driver offers.</summary>
public sealed class SavepointTests
{
    private readonly OutboxOptions _options =
        new OutboxOptions().UseSqlite(SqliteFactory.Instance.CreateDataSource("Data Source=:memory:"));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("ta1", true, "", "insert", null)]
    [InlineData("ta1 ta2", false, "", "insert insert", null)]
    [InlineData("ta1 ta2", true, "", "save insert insert release", null)]
    [InlineData("ta1 ta2", true, "save", "save", "save")]
    [InlineData("ta1 ta2", true, "insert", "save insert rollback", "insert")]
    [InlineData("ta1 ta2", true, "release", "save insert insert release rollback", "release")]
    [InlineData("ta1 ta2", true, "insert rollback", "save insert rollback", "insert")]
    public async Task Several_commands_get_a_savepoint_if_the_driver_has_them_and_the_first_failure_is_reported(
        string events, bool hasSavepoints, string failing, string calls, string? reported)
    {
        using var transaction = new PlayedTransaction(hasSavepoints, failing);
        _options.Use(_options.Database, new OwnDialect());

        string? failure = await transaction.RunAsync(played => new EventTable(_options).InsertAsync(played, Parse(events), Token));

        Assert.Equal((calls, reported), (transaction.Calls, failure));
    }

    [Fact]
    public void A_canceled_caller_neither_sets_nor_releases_a_savepoint()
    {
        using var transaction = new PlayedTransaction(hasSavepoints: true, failing: "");
        var savepoint = new Savepoint(transaction, sql: null);
        var canceled = new CancellationToken(canceled: true);

        Assert.Equal((true, true), (savepoint.SetAsync(canceled).IsCanceled, savepoint.ReleaseAsync(canceled).IsCanceled));
        Assert.Empty(transaction.Calls);
    }

    [Theory]
    [InlineData("", "savepoint insert insert release")]
    [InlineData("insert", "savepoint insert rollback")]
    public async Task Plain_SQL_stands_in_for_a_driver_without_savepoints(string failing, string calls)
    {
        using var transaction = new PlayedTransaction(hasSavepoints: false, failing);

        await transaction.RunAsync(played => new EventTable(_options).InsertAsync(played, Parse("ta1 ta2"), Token));

        Assert.Equal(calls, transaction.Calls);
    }
}
