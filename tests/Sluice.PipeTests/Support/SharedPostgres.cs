using System.Collections.Concurrent;
using System.Diagnostics;
using Xunit;

[assembly: AssemblyFixture(typeof(SharedPostgres))]

namespace Sluice.PipeTests.Support;

/// <summary>One PostgreSQL server for the whole process. It starts when the first test asks for a database.</summary>
public sealed class SharedPostgres : IAsyncDisposable
{
    private const string OwnerFile = "test-process";

    private static readonly Lazy<Task<PostgresServer>> Server = new(() => Task.Run(StartSharedAsync));
    private static readonly ConcurrentQueue<string> FreeDatabases = [];

    /// <summary>Starts a server with the same settings, for a test that kills or configures it. Skips without PostgreSQL.</summary>
    public static async Task<PostgresServer> StartServerAsync()
    {
        if (PostgresServer.Missing is { } reason) Assert.Skip(reason);
        PostgresServer server = await PostgresServer.CreateAsync(
            port: 0, flushes: false, "wal_level=logical", "max_replication_slots=200", "max_wal_senders=50", "autovacuum=off",
            "full_page_writes=off", "shared_buffers=32MB", "dynamic_shared_memory_type=mmap",
            "wal_writer_delay=10ms"); // Each start of a source waits for the WAL writer.

        // Users whose names a test puts in the role "with_password" must log in with one. All others are trusted.
        string rules = Path.Combine(server.Folder, "pg_hba.conf");
        await File.WriteAllTextAsync(rules, "host all +with_password 127.0.0.1/32 scram-sha-256\n" + await File.ReadAllTextAsync(rules));
        await new TestDatabase(server, "postgres").ExecuteAsync("CREATE ROLE with_password; SELECT pg_reload_conf()");
        return server;
    }

    /// <summary>
    /// Returns an empty database, or skips the test if PostgreSQL is not installed. A later test gets the database once it is disposed,
    /// because emptying one costs a fraction of creating one.
    /// </summary>
    public static async Task<TestDatabase> CreateDatabaseAsync()
    {
        if (PostgresServer.Missing is { } reason) Assert.Skip(reason);
        PostgresServer server = await Server.Value;
        if (!FreeDatabases.TryDequeue(out string? name)) name = (await TestDatabase.CreateAsync(server)).Name;
        return new TestDatabase(server, name) { OnEmptied = FreeDatabases.Enqueue };
    }

    public async ValueTask DisposeAsync()
    {
        if (Server.IsValueCreated) await (await Server.Value).DisposeAsync();
    }

    private static async Task<PostgresServer> StartSharedAsync()
    {
        PostgresServer server = await StartServerAsync();
        DeleteOrphans();
        await File.WriteAllTextAsync(Path.Combine(server.Folder, $"{OwnerFile}.{Environment.ProcessId}"), "");
        return server;
    }

    /// <summary>The server of a run that is killed or disposes no fixtures ends with that run, but leaves its folder.</summary>
    private static void DeleteOrphans()
    {
        HashSet<string> running = [.. Process.GetProcesses().Select(static process => $".{process.Id}")];
        foreach (string folder in Directory.GetDirectories(Path.GetTempPath(), "sluice-postgres-*"))
        {
            try
            {
                if (Directory.GetFiles(folder, $"{OwnerFile}.*") is [var owner] && !running.Contains(Path.GetExtension(owner)))
                    Directory.Delete(folder, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Another run is deleting the folder, or it belongs to another user.
            }
        }
    }
}
