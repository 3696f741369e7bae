using System.Diagnostics;
using System.Net.Sockets;
using Sluice.Chaos;
using Sluice.IntegrationTests;

namespace Sluice.Scenarios.Clusters;

/// <summary>A node of Sluice or Apache Kafka, as a process of its own on 127.0.0.1.</summary>
internal sealed class Node : IDisposable
{
    /// <summary>The system doesn't give such low ports to clients, so that nobody takes the port of a node that was killed.</summary>
    public const int FirstPort = 21_000;

    private const int PortsPerNode = 3;

    private readonly TemporaryDirectory _directory = new();
    private readonly int _port;
    private Process? _process;

    /// <param name="id">The number of the node, from 1.</param>
    /// <param name="program">A program that has <c>kafka-storage</c> and <c>kafka-server-start</c> as commands.</param>
    /// <param name="firstPort">The ports of all nodes follow this one.</param>
    public Node(int id, string program, int firstPort)
    {
        (Id, Program, _port) = (id, program, firstPort + (id * PortsPerNode));
        Proxy = new Proxy(_port + 1);
    }

    public int Id { get; }

    /// <summary>The program for the next start.</summary>
    public string Program { get; set; }

    /// <summary>Settings that the other nodes don't get.</summary>
    public string[] OwnSettings { get; set; } = [];

    /// <summary>The limit of the heap. Without one, Apache Kafka gets 512 MiB, and Sluice what the machine has.</summary>
    public int? HeapMiB { get; set; }

    public string DataDirectory => _directory["data"];

    /// <summary>Where clients reach the node, whatever happens to <see cref="Proxy"/>.</summary>
    public string Address => $"127.0.0.1:{_port}";

    /// <summary>Where other nodes reach the controller.</summary>
    public string Controller => $"127.0.0.1:{ControllerPort}";

    public int ControllerPort => _port + 2;

    /// <summary>The node as a voter of the first quorum.</summary>
    public string Voter => $"{Id}@{Controller}:{Convert.ToBase64String([.. Enumerable.Repeat((byte)Id, 16)])[..22]}";

    /// <summary>The other way to the node. Clients that begin there also find the other nodes behind their proxies.</summary>
    public Proxy Proxy { get; }

    /// <summary>True if the files must stay when the node is disposed, because somebody will want to see them.</summary>
    public bool KeepsFiles { get; set; }

    public bool IsRunning => _process is { HasExited: false };

    public string LogFile => _directory["node.log"];

    public bool IsApache => ApacheKafka.IsHere && Program == ApacheKafka.Program;

    public string SettingsFile => _directory["server.properties"];

    /// <summary>Writes the settings, which by default are those of a combined node, and formats the data directory.</summary>
    public void Format(string[] settings, params string[] options)
    {
        ServerProperties.Write(
            _directory,
            [
                $"node.id={Id}", $"listeners=PLAINTEXT://{Address},PROXIED://127.0.0.1:{_port + 1},CONTROLLER://{Controller}",
                $"advertised.listeners=PLAINTEXT://{Address},PROXIED://{Proxy.Address},CONTROLLER://{Controller}",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PROXIED:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=PLAINTEXT", .. settings, .. OwnSettings,
            ]);
        ProgramResult result = SluiceProgram.RunAs(
            Program, null, ["kafka-storage", "format", "-t", "4L6g3nShT-eMCtK--X86sw", "-c", SettingsFile, .. options]);
        if (result.ExitCode != 0) throw new InvalidOperationException($"node {Id} can't be formatted: {result}");
    }

    public void Start()
    {
        _process?.Dispose();
        string script = $"exec \"$0\" kafka-server-start {SettingsFile} >> {LogFile} 2>&1";
        _process = SluiceProgram.Start("sh", ChooseHeap(), "-c", script, Program);
    }

    /// <summary>Returns what the process uses, or null if it has ended. Needs Linux.</summary>
    public ProcessUsage? ReadUsage() => IsRunning ? ProcessUsage.Read(_process!.Id) : null;

    /// <summary>Ends the process with SIGKILL.</summary>
    public void Kill()
    {
        _process!.Kill();
        _process.WaitForExit();
    }

    /// <summary>Ends the process with SIGTERM, so that it hands its partitions over.</summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        Signal("TERM");
        return _process!.WaitForExitAsync(cancellationToken);
    }

    public void Pause() => Signal("STOP");

    public void Continue() => Signal("CONT");

    /// <summary>Returns true if the node accepts connections.</summary>
    public bool IsListening()
    {
        try
        {
            using var client = new TcpClient("127.0.0.1", _port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>Kills the process.</summary>
    public void Dispose()
    {
        if (IsRunning) Kill();
        _process?.Dispose();
        _process = null;
        Proxy.Dispose();
        if (!KeepsFiles) _directory.Dispose();
    }

    /// <summary>A JVM without memory would go on with some of its threads, so it is told to end.</summary>
    private (string Name, string Value) ChooseHeap()
    {
        if (HeapMiB is not { } limit) return ("KAFKA_HEAP_OPTS", "-Xmx512M");
        if (IsApache) return ("KAFKA_HEAP_OPTS", $"-Xmx{limit}m -XX:+ExitOnOutOfMemoryError");
        return ("DOTNET_GCHeapHardLimit", $"{(long)limit << 20:X}"); // the native program ignores a number that begins with 0x
    }

    private void Signal(string name) => Shell.Run($"kill -{name} {_process!.Id}");
}
