namespace Sluice.Scenarios.Moves;

/// <summary>
/// Four nodes, each in a network namespace whose link to a bridge can be slowed down in both directions. Node 1 is also the controller.
/// This process must have a network namespace of its own, in which the bridge and the clients are.
/// </summary>
internal sealed class ShapedCluster(string program, string folder, IReadOnlyList<string> settings) : IDisposable
{
    private const int Count = 4;

    private readonly List<NodeProcess> _nodes = [];

    public static string Bootstrap => $"{AddressOf(1)}:9092";

    /// <summary>The queue holds 400 ms, as that of a cheap router does.</summary>
    public static void Limit(int megabits)
    {
        string shape = $"root tbf rate {megabits}mbit burst {Math.Max(16, megabits / 2)}k latency 400ms";
        for (int id = 1; id <= Count; id++)
            SluiceProgram.Shell($"tc qdisc add dev node{id} {shape}; tc -n {NamespaceOf(id)} qdisc add dev eth0 {shape}");
    }

    public void Start()
    {
        SluiceProgram.Shell($"ip link add name switch address 02:00:00:00:00:fe up type bridge");
        SluiceProgram.Shell($"ip addr add {AddressOf(254)}/24 dev switch");
        for (int id = 1; id <= Count; id++) Launch(id);
        foreach (NodeProcess node in _nodes) node.WaitUntilReady();
    }

    /// <summary>Runs a command, and throws unless it succeeds.</summary>
    public void Run(params string[] words)
    {
        Console.WriteLine($"$ sluice {string.Join(' ', words)}");
        string[] cluster = ["--bootstrap-server", Bootstrap, "-X", "default.api.timeout.ms=120000"];
        ProgramResult result = SluiceProgram.RunAs(program, ("XDG_CONFIG_HOME", folder), [.. words, .. cluster]);
        Console.Write(result.Out + result.Error);
        if (result.ExitCode != 0) throw new InvalidOperationException($"The command has exited with {result.ExitCode}.");
        foreach (NodeProcess node in _nodes) node.ThrowIfFailed();
    }

    public void Dispose()
    {
        foreach (NodeProcess node in _nodes)
        {
            node.Dispose();
            SluiceProgram.RunAs("ip", null, "netns", "del", NamespaceOf(node.Id));
        }
    }

    private static string AddressOf(int id) => $"10.222.11.{id}";

    private static string NamespaceOf(int id) => $"sluice-moves-{Environment.ProcessId}-{id}";

    private void Launch(int id)
    {
        var node = new NodeProcess(id, program, port: 9092, $"{folder}/{id}");
        _nodes.Add(node);
        string name = NamespaceOf(id);
        SluiceProgram.Shell(
            $"""
            ip netns add {name}
            ip link add node{id} type veth peer name eth0 netns {name}
            ip link set node{id} master switch up
            ip -n {name} link set lo up
            ip -n {name} link set eth0 up
            ip -n {name} addr add {AddressOf(id)}/24 dev eth0
            """);
        string controller = $"{AddressOf(1)}:9093";
        string[] role = id == 1
            ? [$"listeners=PLAINTEXT://{Bootstrap},CONTROLLER://{controller}"]
            : [$"listeners=PLAINTEXT://{AddressOf(id)}:9092", "process.roles=broker"];
        node.Format([.. role, $"controller.quorum.voters=1@{controller}", "min.insync.replicas=2", .. settings]);
        node.Launch("ip", "netns", "exec", name, program, "kafka-server-start", node.SettingsFile);
    }
}
