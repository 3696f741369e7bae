namespace Sluice.TestKit;

/// <summary>A node with a network namespace and a firewall of its own. Clients, brokers and controllers have a port each.</summary>
public sealed class NamespaceNode : NodeProcess
{
    public const int ClientPort = 9092;
    public const int BrokerPort = ClientPort + 1;
    public const int QuorumPort = ClientPort + 2;

    private const string FaultTable = "fault";

    internal NamespaceNode(int id, string program, string parent)
        : base(id, program, ClientPort, Path.Combine(parent, $"node-{id}"))
    {
        Host = NodeNetwork.AddressOf(id);
        Wrapper = NodeNetwork.Enter(id);
    }

    public bool IsBroker { get; set; } = true;

    public bool IsController { get; set; } = true;

    public string Roles =>
        (IsBroker, IsController) switch { (true, true) => "broker,controller", (true, _) => "broker", _ => "controller" };

    public string Listeners => string.Join(',', Roles.Split(',').Select(role =>
        role == "broker" ? $"CLIENT://{Bootstrap},BROKER://{Host}:{BrokerPort}" : $"CONTROLLER://{Controller}"));

    /// <summary>Drops the arriving packets that match an expression of nftables. The sender gets no error, as in a real network.</summary>
    public void DropArriving(string match, bool isLasting = false) => AddRule(isLasting ? "lasting" : FaultTable, "input", $"{match} drop");

    /// <summary>Answers the arriving packets that match with a reset. The resets of another firewall pass.</summary>
    public void RejectArriving(string match) => AddRule(FaultTable, "input", $"{match} tcp flags & rst == 0 reject with tcp reset");

    public void DropLeaving() => AddRule(FaultTable, "output", "oifname eth0 drop");

    /// <summary>Removes the rules of its firewall, except the lasting ones.</summary>
    public void OpenFirewall() => RunNft($"add table ip {FaultTable}; delete table ip {FaultTable}");

    private void AddRule(string table, string hook, string rule) => RunNft(
        $"add table ip {table}; add chain ip {table} {hook} {{ type filter hook {hook} priority 0; }}; add rule ip {table} {hook} {rule}");

    private void RunNft(string commands) => SluiceProgram.Succeed("env", [.. NodeNetwork.Enter(Id), "nft", commands]);
}
