using System.Text.Json;

namespace Sluice.Scenarios.Chaos;

/// <summary>One node of the cluster: its folder and its process.</summary>
internal sealed class ChaosNode(int id, string folder) : NodeProcess(id, port: 9092, folder: folder)
{
    /// <summary>The exit code of a process that got SIGTERM before it could handle signals, because it had only just started.</summary>
    private const int EndedBySignal = 128 + 15;

    public NodeDisk Disk { get; } = new(folder);

    public string DataPath => Path.Combine(Disk.Root, "data");

    /// <summary>Creates the disk, and formats it for a quorum of all nodes.</summary>
    public void Prepare(IEnumerable<string> settings, string controllers)
    {
        Disk.Create();
        string address = NodeNetwork.AddressOf(Id);
        Format(
            [$"log.dirs={DataPath}", $"listeners=PLAINTEXT://{address}:9092,CONTROLLER://{address}:9093", .. settings],
            "--initial-controllers", controllers);
    }

    /// <summary>Starts the process. With <c>ip netns exec</c> it would get copies of all mounts, and keep a broken disk in use.</summary>
    public override void Start() => Launch("nsenter", $"--net=/run/netns/{NodeNetwork.NamespaceOf(Id)}", Program, "server", SettingsFile);

    /// <summary>Asks the node to end, and waits until it has.</summary>
    public void ShutDown()
    {
        CheckIsRunning();
        try
        {
            if (Stop(Patience.Limit) is not (0 or EndedBySignal) and int code)
                throw new ViolationException($"node {Id} ended with exit code {code} after SIGTERM");
        }
        catch (TimeoutException)
        {
            throw new ViolationException($"node {Id} has not ended after SIGTERM");
        }
    }

    public void CheckIsRunning()
    {
        if (!IsRunning) throw new ViolationException($"node {Id} has ended by itself with exit code {Process.ExitCode}");
    }

    /// <summary>What the node knows about the active controller.</summary>
    public (int Epoch, int Leader) ReadQuorumState()
    {
        using JsonDocument state = JsonDocument.Parse(File.ReadAllText(Path.Combine(DataPath, "__cluster_metadata-0", "quorum-state")));
        return (state.RootElement.GetProperty("leaderEpoch").GetInt32(), state.RootElement.GetProperty("leaderId").GetInt32());
    }
}
