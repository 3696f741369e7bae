using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Sluice.Load.Wire;

namespace Sluice.Load.Servers;

/// <summary>
/// One process of a <see cref="Server"/>, with its own directory, which is deleted afterwards. Kafka and Sluice are formatted and started
/// by the same tools, <c>kafka-storage</c> and <c>kafka-server-start</c>. A node can be stopped and started again.
/// </summary>
internal sealed class Node : IDisposable
{
    private const int StopMs = 30_000;
    private const double ReadySeconds = 120;

    private static readonly ConcurrentDictionary<int, Process> Running = new();

    private readonly ServerSource _source;
    private readonly string? _directory;
    private readonly int _securePort;
    private Process? _process;

    /// <summary>Creates the directory, unless the node is already running.</summary>
    public Node(ServerSource source, string parentDirectory, int id, int port, int securePort)
    {
        _source = source;
        _securePort = securePort;
        Id = id;
        Endpoint = source.RunningAt;
        if (source.IsRunning) return;
        _directory = Directory.CreateDirectory(Path.Combine(parentDirectory, $"{source.Name}-{Guid.NewGuid():N}"[..^24])).FullName;
        DataDirectory = Path.Combine(_directory, "data");
        Endpoint = new Endpoint("127.0.0.1", port, source.Kind == ServerKind.Floor);
    }

    /// <summary>The <c>node.id</c>, which begins at 1.</summary>
    public int Id { get; }

    public Endpoint Endpoint { get; }

    /// <summary>The address of the <see cref="SecureListener"/>, if the settings ask for it.</summary>
    public Endpoint SecureEndpoint => _source.IsRunning
        ? throw new NotSupportedException("a running server has no listener with TLS that is known")
        : Endpoint with { Port = _securePort, HasTls = true };

    public int ProcessId => _process?.Id ?? _source.RunningProcessId;

    /// <summary>The log directory, or null if the server was already running.</summary>
    public string? DataDirectory { get; }

    /// <summary>Reports the allocated bytes, or null if the server can't.</summary>
    public AllocationProbe? Allocations { get; private set; }

    public bool HasEnded => _process is null ? !Directory.Exists($"/proc/{_source.RunningProcessId}") : _process.HasExited;

    private string LogFile => Path.Combine(_directory!, "server.log");

    private string PropertiesFile => Path.Combine(_directory!, "server.properties");

    private string Name => $"node {Id} of {_source.Name}";

    /// <summary>Kills all nodes that were started.</summary>
    public static void KillAll()
    {
        foreach (Process process in Running.Values)
        {
            process.Kill();
            process.WaitForExit();
        }
    }

    /// <summary>Starts the process without waiting for it.</summary>
    public void Launch(bool isProbed, long? heapBytes = null)
    {
        if (_source.IsRunning) return;
        _process?.Dispose();
        string[] command = _source.Kind == ServerKind.Floor
            ? [Path.Combine(_source.Place, "Sluice.Floor"), Endpoint.Port.ToString(CultureInfo.InvariantCulture), DataDirectory!]
            : [.. Tool("kafka-server-start"), PropertiesFile];
        var info = new ProcessStartInfo("sh", ["-c", "exec \"$@\" >> \"$0\" 2>&1 < /dev/null", LogFile, .. command]);
        if (isProbed && _source.Kind != ServerKind.Kafka) Allocations = AllocationProbe.Create(_directory!, info.Environment);
        if (heapBytes is not null) info.Environment["DOTNET_GCHeapHardLimit"] = $"{heapBytes:x}";
        _process = Process.Start(info)!;
        Running[_process.Id] = _process;
    }

    /// <summary>Waits until the server accepts a connection.</summary>
    public AdminConnection AwaitAdmin()
    {
        long start = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return new AdminConnection(Endpoint);
            }
            catch (SocketException)
            {
                if (HasEnded) throw new InvalidOperationException($"{Name} ended while it started:\n{LastWords()}");
                if (Stopwatch.GetElapsedTime(start).TotalSeconds > ReadySeconds) throw new TimeoutException($"{Name} does not listen");
                Thread.Sleep(1);
            }
        }
    }

    /// <summary>The last lines of its output, for error messages.</summary>
    public string LastWords() =>
        _directory is null || !File.Exists(LogFile) ? "" : string.Join('\n', File.ReadLines(LogFile).TakeLast(12));

    /// <summary>Kills the process.</summary>
    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
        Stop();
    }

    /// <summary>Stops the process with SIGTERM.</summary>
    public void Stop()
    {
        if (_process is null) return;
        if (!_process.HasExited)
        {
            using Process kill = Process.Start("kill", [ProcessId.ToString(CultureInfo.InvariantCulture)]);
            kill.WaitForExit();
            if (!_process.WaitForExit(StopMs)) _process.Kill();
            _process.WaitForExit();
        }
        Running.TryRemove(_process.Id, out _);
        Allocations?.Dispose();
        Allocations = null;
    }

    public void Dispose()
    {
        Stop();
        _process?.Dispose();
        if (_directory is not null) Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Writes the settings, and formats the log directory with these options of <c>kafka-storage format</c>.</summary>
    public void Format(IEnumerable<string> settings, string[] options)
    {
        File.WriteAllLines(PropertiesFile, settings);
        string[] tool = Tool("kafka-storage");
        var info = new ProcessStartInfo(tool[0], [.. tool[1..], "format", "-c", PropertiesFile, .. options])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process format = Process.Start(info)!;
        Task<string> errors = format.StandardError.ReadToEndAsync();
        string said = format.StandardOutput.ReadToEnd();
        format.WaitForExit();
        if (format.ExitCode != 0) throw new InvalidOperationException($"{Name}: kafka-storage failed:\n{said}{errors.Result}");
    }

    private string[] Tool(string name) => _source.Kind == ServerKind.Kafka
        ? [Path.Combine(_source.Place, "bin", "kafka"), name]
        : [Path.Combine(_source.Place, "sluice"), name];
}
