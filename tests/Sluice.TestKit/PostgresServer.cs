using System.Diagnostics;

namespace Sluice.TestKit;

/// <summary>A real PostgreSQL in a temporary folder, which never outlives this process.</summary>
public sealed class PostgresServer : IAsyncDisposable
{
    // The end of the input stops the server. The input also ends if this process is killed.
    private const string Supervisor = """
        exec 3<&0
        "$0/postgres" -D "$1" -p "$2" -h 127.0.0.1 -k '' -c fsync="$3" $4 >>"$1/server.log" 2>&1 &
        server=$!
        (read -r _ <&3; kill -QUIT $server 2>/dev/null) &
        watcher=$!
        wait $server
        kill $watcher 2>/dev/null
        """;

    private readonly string _folder = Path.Combine(Path.GetTempPath(), $"sluice-postgres-{Guid.NewGuid():N}");
    private readonly int _port;
    private readonly bool _flushes;
    private readonly string[] _settings;
    private Process? _process;

    private PostgresServer(int port, bool flushes, string[] settings) => (_port, _flushes, _settings) = (port, flushes, settings);

    /// <summary>The folder with PostgreSQL's programs, or null. <c>SLUICE_TEST_POSTGRES</c> names that of another release.</summary>
    public static string? Programs { get; } = Environment.GetEnvironmentVariable("SLUICE_TEST_POSTGRES") ?? FindPrograms();

    /// <summary>Why no server can be started on this machine, or null if one can.</summary>
    public static string? Missing =>
        Programs is null ? "PostgreSQL is not installed: initdb is neither in /usr/lib/postgresql nor on the PATH." : null;

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Username=postgres;Database=postgres;GSS Encryption Mode=Disable";

    /// <summary>The same for <c>psql</c> and the pipes.</summary>
    public string Url => $"postgres://postgres@127.0.0.1:{_port}/postgres";

    public int Port => _port;

    public int ProcessId => int.Parse(File.ReadLines(LockFile).First(), provider: null);

    /// <summary>The folder with the server's data and its <c>pg_hba.conf</c>.</summary>
    public string Folder => _folder;

    private string LockFile => Path.Combine(_folder, "postmaster.pid");

    /// <summary>Creates a server and starts it.</summary>
    /// <param name="port">The port, or 0 for a free one.</param>
    /// <param name="flushes">Whether commits wait for the disk. They survive a kill either way.</param>
    /// <param name="settings">More settings, such as <c>wal_level=logical</c>. They must not contain spaces.</param>
    public static async Task<PostgresServer> CreateAsync(int port = 0, bool flushes = false, params string[] settings)
    {
        if (Missing is { } reason) throw new InvalidOperationException(reason);
        var server = new PostgresServer(port == 0 ? ServerProperties.FreePort() : port, flushes, settings);
        using Process setup = Run("\"$0/initdb\" -D \"$1\" -U postgres -A trust -E UTF8 --no-locale --no-sync >/dev/null", server._folder);
        await setup.WaitForExitAsync();
        if (setup.ExitCode != 0) throw new InvalidOperationException($"initdb has failed with the exit code {setup.ExitCode}.");
        await server.StartAsync();
        return server;
    }

    /// <summary>Starts the server again, and waits until it accepts connections.</summary>
    public async Task StartAsync()
    {
        string settings = string.Join(' ', _settings.Select(static one => $"-c {one}"));

        // PostgreSQL refuses to start while processes of a killed server are still ending.
        for (int attempt = 0; attempt < 50; attempt++)
        {
            File.Delete(LockFile);
            _process?.Dispose();
            _process = Run(Supervisor, _folder, $"{_port}", _flushes ? "on" : "off", settings);
            while (!_process.HasExited)
            {
                await Task.Delay(50);
                if (IsReady()) return;
            }
        }
        throw new InvalidOperationException("PostgreSQL does not start:\n" + File.ReadAllText(Path.Combine(_folder, "server.log")));
    }

    /// <summary>Runs each command in one session of <c>psql</c>, and returns the rows. Throws if a command fails.</summary>
    public string Query(params string[] commands)
    {
        string[] arguments = [Url, "-XqAt", "-v", "ON_ERROR_STOP=1", .. commands.Select(static one => $"-c{one}")];
        return SluiceProgram.Succeed(Path.Combine(Programs!, "psql"), arguments).TrimEnd('\n');
    }

    /// <summary>Ends all processes of the server with SIGKILL.</summary>
    public Task KillAsync()
    {
        _process!.Kill(entireProcessTree: true);
        return _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _process!.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private static Process Run(string script, params string[] arguments) =>
        Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script, Programs!, .. arguments])
        {
            UserName = Environment.IsPrivilegedProcess ? "nobody" : "", // PostgreSQL refuses to run as root.
            WorkingDirectory = "/",
            RedirectStandardInput = true,
        })!;

    private static string? FindPrograms()
    {
        string[] versions = Directory.Exists("/usr/lib/postgresql") ? Directory.GetDirectories("/usr/lib/postgresql") : [];
        return versions.OrderDescending(StringComparer.Ordinal).Select(version => Path.Combine(version, "bin"))
            .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
            .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")));
    }

    private bool IsReady()
    {
        try
        {
            return File.ReadAllText(LockFile).Contains("\nready", StringComparison.Ordinal);
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
