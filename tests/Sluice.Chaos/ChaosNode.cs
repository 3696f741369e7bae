using System.Diagnostics;
using System.Text.Json;

namespace Sluice.Chaos;

/// <summary>One node of the cluster: its folder and its process.</summary>
internal sealed class ChaosNode(int id, string folder)
{
    /// <summary>The exit code of a process that got SIGTERM before it could handle signals, because it had only just started.</summary>
    private const int EndedBySignal = 128 + 15;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly string Program = Path.Combine(AppContext.BaseDirectory, "sluice");
    private Process? _process;

    public int Id => id;

    public NodeDisk Disk { get; } = new(folder);

    public string DataPath => Path.Combine(Disk.Root, "data");

    private string SettingsFile => Path.Combine(folder, "server.properties");

    /// <summary>Writes the settings, and formats the directory for a quorum of all nodes.</summary>
    public void Format(IEnumerable<string> settings, string controllers)
    {
        Disk.Create();
        string address = NodeNetwork.AddressOf(id);
        File.WriteAllLines(
            SettingsFile,
            [
                "process.roles=broker,controller", $"node.id={id}", "controller.listener.names=CONTROLLER", $"log.dirs={DataPath}",
                $"listeners=PLAINTEXT://{address}:9092,CONTROLLER://{address}:9093", .. settings,
            ]);
        Shell.Run($"{Program} kafka-storage format -t 4L6g3nShT-eMCtK--X86sw -c {SettingsFile} --initial-controllers {controllers}");
    }

    /// <summary>Starts the process. With <c>ip netns exec</c> it would get copies of all mounts, and keep a broken disk in use.</summary>
    public void Start() => _process = Process.Start(
        "sh",
        ["-c", $"exec nsenter --net=/run/netns/{NodeNetwork.NamespaceOf(id)} {Program} server {SettingsFile} >> {folder}/node.log 2>&1"]);

    /// <summary>Kills the process, if it runs.</summary>
    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
    }

    /// <summary>Asks the node to end, and waits until it has.</summary>
    public void Stop()
    {
        Signal("TERM");
        if (!_process!.WaitForExit(Patience)) throw new ViolationException($"node {id} has not ended after SIGTERM");
        if (_process.ExitCode is not (0 or EndedBySignal))
            throw new ViolationException($"node {id} ended with exit code {_process.ExitCode} after SIGTERM");
    }

    public void Signal(string name) => Shell.Run($"kill -{name} {_process!.Id}");

    public void CheckIsRunning()
    {
        if (_process!.HasExited) throw new ViolationException($"node {id} has ended by itself with exit code {_process.ExitCode}");
    }

    /// <summary>What the node knows about the active controller.</summary>
    public (int Epoch, int Leader) ReadQuorumState()
    {
        using JsonDocument state = JsonDocument.Parse(File.ReadAllText(Path.Combine(DataPath, "__cluster_metadata-0", "quorum-state")));
        return (state.RootElement.GetProperty("leaderEpoch").GetInt32(), state.RootElement.GetProperty("leaderId").GetInt32());
    }
}
