using Npgsql;

namespace Sluice.PipeTests.Support;

/// <summary>A database that one test has for itself.</summary>
public sealed class TestDatabase(PostgresServer server, string name) : IAsyncDisposable
{
    private const string Emptying = """
        SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = current_database() AND NOT active;
        DO $$ DECLARE step text; BEGIN
            FOR step IN SELECT format('DROP PUBLICATION %I', pubname) FROM pg_publication
                UNION ALL SELECT format('DROP SCHEMA %I CASCADE', nspname) FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema)'
                UNION ALL SELECT format('ALTER DATABASE %I RESET ALL', current_database())
            LOOP EXECUTE step; END LOOP;
        END $$;
        CREATE SCHEMA public; GRANT USAGE ON SCHEMA public TO PUBLIC
        """;

    /// <summary>A pooled connection outlives the settings that a test gives its database, so it must not take them.</summary>
    private const string Settings =
        "-c search_path=public -c DateStyle=ISO -c TimeZone=UTC -c IntervalStyle=postgres -c bytea_output=hex -c extra_float_digits=1";

    private static int _count;

    public PostgresServer Server => server;

    public string Name => name;

    /// <summary>A name for the test's role or pipe, because roles and slots belong to the whole server.</summary>
    public string Unique { get; } = $"only{Interlocked.Increment(ref _count)}";

    /// <summary>Is set for a database that later tests use again. Its server never restarts, so its connections are pooled.</summary>
    public Action<string>? OnEmptied { get; init; }

    /// <summary>The value of <c>--database</c> for the superuser.</summary>
    public string Url => UrlFor("postgres");

    public static async Task<TestDatabase> CreateAsync(PostgresServer server)
    {
        string name = $"test{Interlocked.Increment(ref _count)}";
        await new TestDatabase(server, "postgres").ExecuteAsync($"CREATE DATABASE {name} TEMPLATE template0");
        return new TestDatabase(server, name);
    }

    /// <param name="login"><c>USER</c> or <c>USER:PASSWORD</c>.</param>
    public string UrlFor(string login) => $"postgres://{login}@127.0.0.1:{server.Port}/{name}";

    public async Task<NpgsqlConnection> OpenAsync()
    {
        var connection = new NpgsqlConnection(
            $"{server.ConnectionString};Database={name};Pooling={OnEmptied is not null};Timeout=600;Command Timeout=600;Options={Settings}"
            + ";Server Compatibility Mode=NoTypeLoading");
        await connection.OpenAsync();
        return connection;
    }

    /// <summary>Runs one or several statements.</summary>
    public async Task ExecuteAsync(string sql)
    {
        await using NpgsqlConnection connection = await OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>Returns the rows as <c>psql -At</c> prints them: PostgreSQL's own text, "|" between columns, and NULL for null.</summary>
    public async Task<string[]> QueryAsync(string sql)
    {
        await using NpgsqlConnection connection = await OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection) { AllResultTypesAreUnknown = true };
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync();
        List<string> rows = [];
        while (await reader.ReadAsync()) rows.Add(string.Join('|', Enumerable.Range(0, reader.FieldCount).Select(ReadCell)));
        return [.. rows];

        string ReadCell(int column) => reader.IsDBNull(column) ? "NULL" : reader.GetString(column);
    }

    /// <summary>Ends the sessions of the pipes, as a restart of the server would.</summary>
    public Task CutOffPipesAsync() => ExecuteAsync(
        $"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '{name}' AND application_name LIKE 'sluice-pipe.%'");

    public async ValueTask DisposeAsync()
    {
        if (OnEmptied is null) return;
        await ExecuteAsync(Emptying);
        OnEmptied(name);
    }
}
