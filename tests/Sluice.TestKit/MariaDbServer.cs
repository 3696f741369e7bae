using System.Diagnostics;

namespace Sluice.TestKit;

/// <summary>A real MariaDB in a temporary folder, which never outlives this process. It needs only the program <c>mariadbd</c>.</summary>
public sealed class MariaDbServer : IAsyncDisposable
{
    // The end of the input stops the server. The input also ends if this process is killed.
    private const string Supervisor = """
        exec 3<&0
        "$0" "$@" &
        server=$!
        (read -r _ <&3; kill -KILL $server 2>/dev/null) &
        watcher=$!
        wait $server 2>/dev/null
        kill $watcher 2>/dev/null
        """;

    private static readonly string? Program = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .Append("/usr/sbin").Select(folder => Path.Combine(folder, "mariadbd")).FirstOrDefault(File.Exists);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("sluice-mariadb-");
    private readonly int _port = ServerProperties.FreePort();
    private readonly string[] _options;
    private Process? _process;

    private MariaDbServer(string[] options) => _options = options;

    /// <summary>Why no server can be started on this machine, or null if one can.</summary>
    public static string? Missing => Program is null ? "MariaDB is not installed: mariadbd is neither in /usr/sbin nor on the PATH." : null;

    public string ConnectionString => $"Server=127.0.0.1;Port={_port};User=root;Database=test;SslMode=None";

    private string Log => Path.Combine(_folder.FullName, "server.log");

    /// <summary>Creates a server with an empty database, and starts it with these options. Its commits survive a kill.</summary>
    public static async Task<MariaDbServer> CreateAsync(params string[] options)
    {
        if (Missing is { } reason) throw new InvalidOperationException(reason);
        var server = new MariaDbServer(options);
        // New files can be recovered only after one orderly stop.
        using Process setup = server.Run("echo 'create database test;' | \"$0\" \"$@\" --bootstrap");
        await setup.WaitForExitAsync();
        if (setup.ExitCode != 0) throw server.DescribeFailure();
        await server.StartAsync();
        return server;
    }

    /// <summary>Starts the server again, and waits until it accepts connections.</summary>
    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(Log, "");
        _process?.Dispose();
        _process = Run(Supervisor);
        await Until.TrueAsync(() =>
            _process.HasExited || File.ReadAllText(Log).Contains("ready for connections", StringComparison.Ordinal));
        if (_process.HasExited) throw DescribeFailure();
    }

    /// <summary>Ends the server with SIGKILL.</summary>
    public Task KillAsync()
    {
        _process!.StandardInput.Close();
        return _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process!.Dispose();
        _folder.Delete(recursive: true);
    }

    private Process Run(string script)
    {
        string[] arguments =
        [
            "-c", script, Program!, "--no-defaults", $"--user={Environment.UserName}", $"--datadir={_folder}", $"--log-error={Log}",
            "--bind-address=127.0.0.1", $"--port={_port}", "--socket=", "--skip-grant-tables", "--skip-name-resolve",
            "--innodb-log-file-size=32M", "--innodb-flush-log-at-trx-commit=2", "--innodb-use-native-aio=0", "--table-open-cache=200",
            .. _options,
        ];
        return Process.Start(new ProcessStartInfo("/bin/sh", arguments) { RedirectStandardInput = true })!;
    }

    private InvalidOperationException DescribeFailure() => new("MariaDB does not start:\n" + File.ReadAllText(Log));
}
