using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Sluice.ApplicationTests.Outbox;

/// <summary>A database of SQLite that tells the test of each new connection.</summary>
internal sealed class WatchedSource(string connectionString, Action onConnect) : DbDataSource
{
    public override string ConnectionString => connectionString;

    protected override DbConnection CreateDbConnection()
    {
        onConnect();
        return new SqliteConnection(connectionString);
    }
}
