using System.Collections.Concurrent;
using System.Net.Sockets;
using Sluice.Load.Wire;
using Sluice.TestKit;

namespace Sluice.Load.Servers;

/// <summary>
/// One process of a <see cref="Server"/>, with its own directory, which is deleted afterwards. Kafka and Sluice are formatted and started
/// by the same tools, <c>kafka-storage</c> and <c>kafka-server-start</c>. A node can be stopped and started again.
/// </summary>
internal sealed class Node : IDisposable
{
    private const int ExitCodeOfSigterm = 143;
    private const string FloorLoops = "2";

    private static readonly ConcurrentDictionary<Node, ChildProcess> Started = new();

    private readonly ServerSource _source;
    private readonly string? _directory;
    private readonly int _securePort;
    private readonly ChildProcess? _process;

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
        _process = Started[this] = new ChildProcess { Name = Name };
    }

    /// <summary>The <c>node.id</c>, which begins at 1.</summary>
    public int Id { get; }

    public Endpoint Endpoint { get; }

    /// <summary>The address of the <see cref="SecureListener"/>, if the settings ask for it.</summary>
    public Endpoint SecureEndpoint => _source.IsRunning
        ? throw new NotSupportedException("a running server has no listener with TLS that is known")
        : Endpoint with { Port = _securePort, HasTls = true };

    public int ProcessId => _process?.Process.Id ?? _source.RunningProcessId;

    /// <summary>The log directory, or null if the server was already running.</summary>
    public string? DataDirectory { get; }

    /// <summary>Reports the allocated bytes, or null if the server can't.</summary>
    public AllocationProbe? Allocations { get; private set; }

    /// <summary>Null unless <see cref="SlowDownFlushes"/> was called.</summary>
    public SlowFlushes? SlowFlushes { get; private set; }

    public bool HasEnded => _process is null ? !Directory.Exists($"/proc/{_source.RunningProcessId}") : !_process.IsRunning;

    private string PropertiesFile => Path.Combine(_directory!, "server.properties");

    private string Program => _source.Kind == ServerKind.Kafka ? ApacheKafka.Launcher : Path.Combine(_source.Place, "sluice");

    private string Name => $"node {Id} of {_source.Name}";

    /// <summary>Kills all nodes that were started.</summary>
    public static void KillAll()
    {
        foreach (ChildProcess process in Started.Values) process.Kill();
    }

    /// <summary>Takes effect at the next start.</summary>
    public void SlowDownFlushes() =>
        SlowFlushes = new SlowFlushes(_directory ?? throw new NotSupportedException("a running server's flushes can't be slowed down"));

    /// <summary>Starts the process without waiting for it.</summary>
    public void Launch(bool isProbed, long? heapBytes = null, int? cores = null)
    {
        if (_process is null) return;
        _process.Variables.Clear();
        SlowFlushes?.AddTo(_process.Variables);
        if (_source.Kind == ServerKind.Kafka) _process.Variables[ApacheKafka.Variable] = _source.Place;
        else if (isProbed) Allocations = AllocationProbe.Create(_directory!, _process.Variables);
        if (heapBytes is not null) _process.Variables["DOTNET_GCHeapHardLimit"] = $"{heapBytes:x}";
        if (cores is not null)
        {
            _process.Variables["DOTNET_PROCESSOR_COUNT"] = $"{cores}";
            _process.Variables["JAVA_TOOL_OPTIONS"] = $"-XX:ActiveProcessorCount={cores}";
        }
        _process.Launch(_source.Kind == ServerKind.Floor
            ? [Path.Combine(_source.Place, "Sluice.Floor"), $"{Endpoint.Port}", DataDirectory!, FloorLoops, $"{_securePort}"]
            : [Program, "kafka-server-start", PropertiesFile]);
    }

    /// <summary>Waits until the server accepts a connection. It asks often, because the start is measured.</summary>
    public AdminConnection AwaitAdmin()
    {
        AdminConnection? admin = null;
        Until.Holds(TryConnect, TimeSpan.FromMinutes(2), pauseMs: 1);
        return admin ?? throw new TimeoutException($"{Name} does not listen");

        bool TryConnect()
        {
            try
            {
                admin = new AdminConnection(Endpoint);
                return true;
            }
            catch (SocketException)
            {
                return HasEnded ? throw new InvalidOperationException($"{Name} ended while it started:\n{LastWords()}") : false;
            }
        }
    }

    /// <summary>The last lines of its output, for error messages.</summary>
    public string LastWords() => string.Join('\n', _process?.Lines.TakeLast(12) ?? []);

    /// <summary>Kills the process.</summary>
    public void Kill()
    {
        _process?.Kill();
        Allocations?.Dispose();
        Allocations = null;
    }

    /// <summary>Stops the process with SIGTERM, and kills it if that takes too long.</summary>
    public void Stop()
    {
        if (_process is { IsRunning: true }) _process.StopAsync(CancellationToken.None).Wait(TimeSpan.FromSeconds(30));
        Kill();
    }

    /// <summary>Stops the process with SIGTERM, however long that takes. Throws if it reports a failure.</summary>
    public void StopInOrder()
    {
        int exitCode = _process!.Stop();
        if (exitCode is 0 or ExitCodeOfSigterm) return;
        throw new InvalidOperationException($"{Name} stopped with exit code {exitCode}:\n{LastWords()}");
    }

    public void Dispose()
    {
        Kill();
        Started.TryRemove(this, out _);
        _process?.Dispose();
        // Deleting thousands of logs waits for the disk, and uses only one core, if they take turns.
        string[] logs = Directory.Exists(DataDirectory) ? Directory.GetDirectories(DataDirectory) : [];
        Parallel.ForEach(logs, static log => Directory.Delete(log, recursive: true));
        if (_directory is not null) Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Writes the settings, and formats the log directory with these options of <c>kafka-storage format</c>.</summary>
    public void Format(IEnumerable<string> settings, string[] options)
    {
        File.WriteAllLines(PropertiesFile, settings);
        (string, string)? home = _source.Kind == ServerKind.Kafka ? (ApacheKafka.Variable, _source.Place) : null;
        ProgramResult result = SluiceProgram.RunAs(Program, home, ["kafka-storage", "format", "-c", PropertiesFile, .. options]);
        if (result.ExitCode != 0) throw new InvalidOperationException($"{Name}: kafka-storage failed: {result}");
    }
}
