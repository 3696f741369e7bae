using System.Diagnostics;

namespace Sluice.TestKit;

/// <summary>Gives each node a network namespace with one interface. A bridge connects them, where the clients are. Needs root.</summary>
public static class NodeNetwork
{
    /// <summary>The number of the clients' host.</summary>
    public const int Clients = 254;

    private const int Nobody = 255;
    private const string Bridge = "switch";
    private const string IsolatedVariable = "SLUICE_TEST_ISOLATED";

    public static bool IsIsolated => Environment.GetEnvironmentVariable(IsolatedVariable) is not null;

    /// <summary>
    /// Starts this program again, with its own network, mounts and processes. So no packet can leave, several runs can go at once, and the
    /// kernel removes all nodes and links however the program ends.
    /// </summary>
    public static Process StartIsolated()
    {
        const string Script = "mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns; ip link set lo up; \"$@\"; exit";
        string[] namespaces = ["--net", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child"];
        string[] command = ["sh", "-ec", Script, "sh", Environment.ProcessPath!, .. Environment.GetCommandLineArgs()[1..]];
        return Process.Start(new ProcessStartInfo("unshare", [.. namespaces, .. command]) { Environment = { [IsolatedVariable] = "1" } })!;
    }

    public static string AddressOf(int node) => $"10.222.9.{node}";

    /// <summary>Loses, or no longer loses, what one host sends to another: the sender is told a hardware address that nobody has.</summary>
    public static void Lose(int from, int to, bool isLost)
    {
        (string ip, string device) = from == Clients ? ("ip", Bridge) : ($"ip -n node{from}", "eth0");
        SluiceProgram.Shell($"{ip} neigh replace {AddressOf(to)} lladdr {Hardware(isLost ? Nobody : to)} nud permanent dev {device}");
    }

    /// <summary>Slows a node's link down in both directions. The queue holds 400 ms, as that of a cheap router does.</summary>
    public static void Limit(int node, int megabits)
    {
        string shape = $"root tbf rate {megabits}mbit burst {Math.Max(16, megabits / 2)}k latency 400ms";
        SluiceProgram.Shell($"tc qdisc add dev node{node} {shape}; tc -n node{node} qdisc add dev eth0 {shape}");
    }

    /// <summary>Lets the nodes send their packets for one another to the bridge, which routes them through a delay line.</summary>
    public static void Delay(int nodes, int roundTripMs)
    {
        new DelayLine(packetBytes: 1500, swapsAddresses: false) { RoundTripMs = roundTripMs }.Start();
        IEnumerable<string> routes =
            from node in Enumerable.Range(1, nodes)
            from other in Enumerable.Range(1, nodes).Except([node])
            select $"ip -n node{node} route add {AddressOf(other)} via {AddressOf(Clients)}";
        SluiceProgram.Shell(
            $"""
            echo 1 > /proc/sys/net/ipv4/ip_forward
            for filter in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > "$filter"; done
            ip link set {DelayLine.Device} up
            ip route add default dev {DelayLine.Device} table 100
            ip rule add iif {Bridge} lookup 100
            {string.Join('\n', routes)}
            """);
    }

    /// <summary>With <c>ip netns exec</c>, a process would get copies of all mounts, and keep a broken disk in use.</summary>
    internal static string[] Enter(int node) => ["nsenter", $"--net=/run/netns/node{node}"];

    internal static void Create(int nodes)
    {
        if (!IsIsolated) throw new InvalidOperationException("This would change the machine's own network. Call StartIsolated first.");
        SluiceProgram.Shell($"ip link add name {Bridge} address {Hardware(Clients)} up type bridge");
        SluiceProgram.Shell($"ip addr add {AddressOf(Clients)}/24 dev {Bridge}");
        for (int node = 1; node <= nodes; node++)
        {
            SluiceProgram.Shell(
                $"""
                ip netns add node{node}
                ip link add node{node} type veth peer name eth0 netns node{node}
                ip link set node{node} master {Bridge} up
                ip -n node{node} link set lo up
                ip -n node{node} link set eth0 address {Hardware(node)} up
                ip -n node{node} addr add {AddressOf(node)}/24 dev eth0
                """);
        }
    }

    private static string Hardware(int host) => $"02:00:00:00:00:{host:x2}";
}
