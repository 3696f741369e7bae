namespace Sluice.Scenarios.Chaos;

/// <summary>
/// Gives each node a network namespace with one interface. All interfaces are connected by a bridge, where the clients are. To lose packets
/// silently, a sender is told a hardware address that nobody has.
/// </summary>
internal static class NodeNetwork
{
    public const string Bridge = "sluice-chaos";
    public const int Clients = 254;

    private const int Nobody = 255;

    public static string AddressOf(int node) => $"10.222.9.{node}";

    public static string NamespaceOf(int node) => $"sluice-chaos-{node}";

    public static void Create(int nodes)
    {
        Delete(nodes); // an earlier run may have been killed
        SluiceProgram.Shell(
            $"""
            ip link add {Bridge} address {Hardware(Clients)} type bridge
            ip link set {Bridge} up
            ip addr add {AddressOf(Clients)}/24 dev {Bridge}
            """);
        for (int node = 1; node <= nodes; node++)
        {
            SluiceProgram.Shell(
                $"""
                ip netns add {NamespaceOf(node)}
                ip link add chaos{node} type veth peer name eth0 netns {NamespaceOf(node)}
                ip link set chaos{node} master {Bridge} up
                ip -n {NamespaceOf(node)} link set lo up
                ip -n {NamespaceOf(node)} link set eth0 address {Hardware(node)} up
                ip -n {NamespaceOf(node)} addr add {AddressOf(node)}/24 dev eth0
                """);
        }
    }

    /// <summary>Ends everything that runs in the namespaces, and removes them.</summary>
    public static void Delete(int nodes)
    {
        for (int node = 1; node <= nodes; node++)
        {
            string name = NamespaceOf(node);
            SluiceProgram.Shell($"if [ -e /run/netns/{name} ]; then ip netns pids {name} | xargs -r kill -9; ip netns del {name}; fi");
            DeleteLink($"chaos{node}"); // the namespace would take it along, but later
        }
        DeleteLink(Bridge);
    }

    /// <summary>Loses, or no longer loses, what one node sends to another.</summary>
    public static void Lose(int from, int to, bool isLost)
    {
        (string ip, string device) = from == Clients ? ("ip", Bridge) : ($"ip -n {NamespaceOf(from)}", "eth0");
        SluiceProgram.Shell($"{ip} neigh replace {AddressOf(to)} lladdr {Hardware(isLost ? Nobody : to)} nud permanent dev {device}");
    }

    /// <summary>Loses, or no longer loses, everything between a node and the clients.</summary>
    public static void LoseClients(int node, bool isLost)
    {
        Lose(node, Clients, isLost);
        Lose(Clients, node, isLost);
    }

    private static void DeleteLink(string name) =>
        SluiceProgram.Shell($"if [ -e /sys/class/net/{name} ]; then ip link del {name} || true; fi");

    private static string Hardware(int host) => $"02:00:00:00:00:{host:x2}";
}
