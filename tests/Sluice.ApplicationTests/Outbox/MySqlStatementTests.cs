using System.Data.Common;
using Microsoft.Data.Sqlite;
using Sluice.Outbox;
using Xunit;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>The statements for MySQL that need no server, because SQLite understands them too.</summary>
public sealed class MySqlStatementTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_deletion_is_committed_and_hits_the_events_that_have_both_the_number_and_the_time()
    {
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync(Token);
        await connection.CreateCommand(
            "create table t_outbox (sequence, added_ms); insert into t_outbox values (1, 7), (2, 7), (3, 7), (4, 7)").RunAsync(Token);

        await new MySqlDialect().DeleteEventsAsync(connection, "t", [(1, 7), (2, 6), (4, 7)], Token);

        await using DbCommand left = connection.CreateCommand("select group_concat(sequence) from t_outbox");
        Assert.Equal("2,3", await left.ExecuteScalarAsync(Token));
    }
}
