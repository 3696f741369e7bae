using System.Diagnostics;
using System.Net.NetworkInformation;

namespace Sluice.CatchUp;

/// <summary>Broker 1 leads and is the controller, and broker 2 follows. Only what they copy from each other can be delayed.</summary>
/// <param name="sluice">The program whose tools are used.</param>
/// <param name="server">The program that formats and runs the brokers.</param>
internal sealed class TwoBrokers(string sluice, string server) : IDisposable
{
    public const string Near = "10.9.0.1";
    public const string Far = "10.9.0.2";

    public const string Bootstrap = "127.0.0.1:22511";

    private readonly List<Process> _processes = [];

    public string Folder { get; } = Directory.CreateTempSubdirectory("sluice-catch-up-").FullName;

    public double CpuSeconds => _processes.Sum(static process => process.TotalProcessorTime.TotalSeconds);

    /// <summary>Starts both, and waits until they serve. They reach each other at <paramref name="peerHost"/>.</summary>
    public void Start(string peerHost, string[] settings)
    {
        string cluster = Tool("kafka-storage", "random-uuid").Trim();
        for (int id = 1; id <= 2; id++)
        {
            string file = Path.Combine(Folder, $"{id}.properties");
            string clients = $"CLIENTS://127.0.0.1:225{id}1";
            File.WriteAllLines(file,
            [
                $"node.id={id}",
                $"process.roles={(id == 1 ? "broker,controller" : "broker")}",
                $"listeners={clients},PEERS://{Near}:225{id}2{(id == 1 ? ",CONTROLLER://127.0.0.1:22513" : "")}",
                $"advertised.listeners={clients},PEERS://{peerHost}:225{id}2",
                "listener.security.protocol.map=CLIENTS:PLAINTEXT,PEERS:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=PEERS",
                "controller.listener.names=CONTROLLER",
                "controller.quorum.voters=1@127.0.0.1:22513",
                $"log.dirs={LogsOf(id)}",
                "log.segment.delete.delay.ms=0",
                .. settings,
            ]);
            Command.Run(server, "kafka-storage", "format", "--cluster-id", cluster, "--config", file);
            _processes.Add(Process.Start("sh", ["-c", "exec \"$0\" kafka-server-start \"$1\" >\"$1.log\" 2>&1", server, file]));
        }

        WaitUntil(static () => Array.Exists(IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners(), one => one.Port == 22521));
        WaitUntil(() => Tool("kafka-broker-api-versions", "--bootstrap-server", Bootstrap).Split("(id: ").Length == 3);
    }

    public string LogsOf(int id) => Path.Combine(Folder, $"{id}");

    public string Tool(params string[] arguments) => Command.Run(sluice, arguments);

    /// <summary>Waits for a condition, and fails if a broker ends or a minute passes.</summary>
    public void WaitUntil(Func<bool> condition)
    {
        for (var waited = Stopwatch.StartNew(); !condition(); Thread.Sleep(5))
        {
            if (waited.Elapsed.TotalMinutes < 1 && !_processes.Exists(static process => process.HasExited)) continue;
            IEnumerable<string> lines = Directory.GetFiles(Folder, "*.log").SelectMany(static log => File.ReadLines(log).TakeLast(10));
            throw new IOException($"A broker has ended, or takes too long. The logs end with:\n{string.Join('\n', lines)}");
        }
    }

    public void Dispose()
    {
        foreach (Process process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        _processes.Clear();
        if (Directory.Exists(Folder)) Directory.Delete(Folder, recursive: true);
    }
}
