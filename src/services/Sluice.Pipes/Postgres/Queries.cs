using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Npgsql;

namespace Sluice.Pipes.Postgres;

/// <summary>Runs statements whose results are read as PostgreSQL's text, as the slot and <c>COPY</c> deliver theirs.</summary>
internal static class Queries
{
    /// <param name="values">Strings and arrays of strings, for <c>$1</c>, <c>$2</c> and so on.</param>
    public static async Task<List<string?[]>> QueryAsync(
        this NpgsqlConnection connection, string statement, object[] values, CancellationToken cancellation)
    {
#pragma warning disable CA2100 // The callers quote names, and pass values as parameters.
        await using var command = new NpgsqlCommand(statement, connection) { AllResultTypesAreUnknown = true };
#pragma warning restore CA2100
        foreach (object value in values) command.Parameters.Add(new NpgsqlParameter { Value = value });
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation);
        List<string?[]> rows = [];
        while (await reader.ReadAsync(cancellation))
            rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(i => reader.IsDBNull(i) ? null : reader.GetString(i))]);
        return rows;
    }

    /// <summary>Reads each row into an object, whose members have the names of the columns.</summary>
    public static async Task<T[]> QueryAsync<T>(
        this NpgsqlConnection connection, string query, object[] values, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        List<string?[]> rows = await connection.QueryAsync($"SELECT to_json(found) FROM ({query}) found", values, cancellation);
        return [.. rows.Select(row => JsonSerializer.Deserialize(row[0]!, type)!)];
    }

    /// <summary>Reads a whole number. Null counts as 0.</summary>
    public static long ToLong(string? text) => long.Parse(text ?? "0", CultureInfo.InvariantCulture);

    public static string ToText(long number) => number.ToString(CultureInfo.InvariantCulture);
}
