using System.Data.Common;
using Microsoft.Data.Sqlite;
using Npgsql;
using Samples;

namespace Sluice.SampleTests;

/// <summary>What a sample has left in the log and in its database, read without its help.</summary>
internal sealed class Evidence(string broker, string directory, string? postgres = null)
{
    public async Task<List<Logged<T>>> ReadAsync<T>(string topic)
    {
        await using var kafka = new KafkaClient(broker);
        using var limit = new CancellationTokenSource(Eventually.Patience);
        return await kafka.ReadLogAsync<T>(topic)
            .Select(static record => new Logged<T>(record.Partition, record.Offset, record.Key!, record.Value!)).ToListAsync(limit.Token);
    }

    public async Task<List<T>> QueryAsync<T>(string sql, Func<DbDataReader, T> readRow)
    {
        await using DbConnection connection = postgres is null
            ? new SqliteConnection($"Data Source={Path.Combine(directory, "sample.db")};Pooling=false")
            : new NpgsqlConnection($"{postgres};Pooling=false");
        await connection.OpenAsync();
        return await connection.QueryAsync(sql, readRow);
    }
}

/// <summary>A record with a key and a value.</summary>
internal sealed record Logged<T>(int Partition, long Offset, string Key, T Value);
