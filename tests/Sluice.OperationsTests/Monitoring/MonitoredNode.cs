using Sluice.Security.Tls;
using Xunit;

namespace Sluice.OperationsTests.Monitoring;

/// <summary>One of three real nodes, with a certificate and two small disks in memory, and the faults that it can have.</summary>
internal sealed class MonitoredNode(string parent, int id, int firstPort) : IDisposable
{
    private static readonly string Program = Environment.GetEnvironmentVariable("SLUICE_PROGRAM") ?? SluiceProgram.Path;

    private readonly string _folder = $"{parent}/node-{id}";
    private readonly List<string> _mounted = [];
    private Daemon? _process;

    public int Id => id;

    public string Address => AddressOf(id, 0);

    /// <summary>The address of the metrics, which is the node's name in Prometheus.</summary>
    public string Instance => AddressOf(id, 3);

    /// <summary>The folder for tiered storage, which all nodes share.</summary>
    public string Store { get; } = $"{parent}/store";

    private string Properties => $"{_folder}/server.properties";

    /// <summary>The disk without the metadata. The node survives its failure.</summary>
    private string SecondDisk => $"{_folder}/disk-2";

    public void Format()
    {
        foreach (string disk in new[] { $"{_folder}/disk-1", SecondDisk })
        {
            Directory.CreateDirectory(disk);
            Run("mount", "-t", "tmpfs", "-o", "size=256m", "tmpfs", disk);
            _mounted.Add(disk);
        }
        Directory.CreateDirectory(Store);
        ReplaceCertificate(days: 15);
        File.WriteAllText(Properties, $"""
            process.roles=broker,controller
            node.id={id}
            listeners=PLAINTEXT://{Address},CONTROLLER://{AddressOf(id, 1)},SSL://{AddressOf(id, 2)}
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@{AddressOf(1, 1)},2@{AddressOf(2, 1)},3@{AddressOf(3, 1)}
            log.dirs={string.Join(',', _mounted.Select(static disk => disk + "/data"))}
            offsets.topic.num.partitions=1
            remote.log.storage.system.enable=true
            remote.log.manager.task.interval.ms=500
            sluice.remote.storage.url=file://{Store}
            ssl.keystore.type=PEM
            ssl.keystore.location={_folder}/key.pem
            sluice.http.listeners=http://{Instance}
            """);
        Run(Program, "kafka-storage", "format", "-t", "c29tZS1jbHVzdGVyLWlkMQ", "-c", Properties);
    }

    /// <summary>Starts the node, with variables such as <c>A=b</c>. If it runs, it is killed first.</summary>
    public void Start(params string[] variables)
    {
        Kill();
        _process = new Daemon($"{_folder}/node.log", [.. variables, Program, "server", Properties]);
    }

    public void StartWithWrongClock() => Start(
        "LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1", "FAKETIME=-0.5", "FAKETIME_DONT_FAKE_MONOTONIC=1",
        "FAKETIME_FORCE_MONOTONIC_FIX=0");

    public void Kill()
    {
        _process?.Dispose();
        _process = null;
    }

    /// <summary>Stops the process for a moment, too short for the others to give up on it, and lets it run for another.</summary>
    public void Stutter() => Run("sh", "-c", $"kill -STOP {_process!.Id}; sleep 1.4; kill -CONT {_process.Id}; sleep 1.5");

    public void ReplaceCertificate(int days)
    {
        IssuedCertificate own = new DevelopmentCertificates(DateTimeOffset.UtcNow, days).IssueNode("CN=node", "127.0.0.1");
        File.WriteAllText($"{_folder}/key.pem", own.KeyPem + "\n" + own.CertificatePem);
    }

    /// <summary>Lets a file take this part of the second disk, or as much as is free.</summary>
    public void FillDisk(int percent) =>
        SluiceProgram.RunAs("dd", null, "if=/dev/zero", $"of={SecondDisk}/ballast", "bs=1M", $"count={256 * percent / 100}");

    public void Dispose()
    {
        Kill();
        foreach (string disk in _mounted) Run("umount", disk);
    }

    private static void Run(string program, params string[] arguments)
    {
        ProgramResult result = SluiceProgram.RunAs(program, null, arguments);
        Assert.True(result.ExitCode == 0, $"{program}: {result}");
    }

    private string AddressOf(int node, int listener) => $"127.0.0.1:{firstPort + (10 * node) + listener}";
}
