using System.Data.Common;

namespace Samples;

/// <summary>Runs a statement in the connection's open transaction, if it has one. The values are named @p1, @p2 and so on.</summary>
public static class Sql
{
    /// <summary>Returns the number of rows that the statement has changed.</summary>
    public static async Task<int> ExecuteAsync(this DbConnection connection, string sql, params object[] values)
    {
        await using DbCommand command = CreateCommand(connection, sql, values);
        return await command.ExecuteNonQueryAsync();
    }

    public static async Task<List<T>> QueryAsync<T>(
        this DbConnection connection, string sql, Func<DbDataReader, T> readRow, params object[] values)
    {
        await using DbCommand command = CreateCommand(connection, sql, values);
        await using DbDataReader reader = await command.ExecuteReaderAsync();
        var rows = new List<T>();
        while (await reader.ReadAsync()) rows.Add(readRow(reader));
        return rows;
    }

    private static DbCommand CreateCommand(DbConnection connection, string sql, object[] values)
    {
        DbCommand command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (object value in values)
        {
            DbParameter parameter = command.CreateParameter();
            parameter.ParameterName = $"@p{command.Parameters.Count + 1}";
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }
        return command;
    }
}
