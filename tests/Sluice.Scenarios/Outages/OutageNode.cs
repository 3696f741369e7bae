using Sluice.Scenarios.Chaos;

namespace Sluice.Scenarios.Outages;

/// <summary>A node with a network namespace, a firewall, a disk and a clock of its own.</summary>
internal sealed class OutageNode : NodeProcess
{
    public const int ClientPort = 9092;
    public const int QuorumPort = 9093;
    public const int BrokerPort = 9094;

    private const int ExternalPort = 9095;

    /// <summary>Where the external listener is advertised. Nobody reaches it, as when it lies behind NAT.</summary>
    private const int UnreachablePort = 19_095;

    private const string FaultTable = "fault";

    private readonly string _library;

    /// <param name="id">The number of the node and of its namespace.</param>
    /// <param name="program">Sluice, or the launcher of Apache Kafka.</param>
    /// <param name="parent">The folder of the campaign.</param>
    /// <param name="library">The compiled library of <see cref="SickMachine"/>.</param>
    public OutageNode(int id, string program, string parent, string library)
        : base(id, program, ClientPort, Path.Combine(parent, $"node-{id}"))
    {
        _library = library;
        Machine = new SickMachine(Path.Combine(Folder, "steering"));
    }

    public required bool IsBroker { get; init; }

    public required bool IsController { get; init; }

    public SickMachine Machine { get; }

    public string Address => NodeNetwork.AddressOf(Id);

    /// <summary>Its own settings: roles, listeners and directories.</summary>
    public List<string> ListOwnSettings(OutageOptions options)
    {
        List<string> roles = [], listeners = [];
        if (IsBroker)
        {
            roles.Add("broker");
            listeners.AddRange($"CLIENT://{Address}:{ClientPort}", $"BROKER://{Address}:{BrokerPort}");
            if (options.IsHealthyRun) listeners.Add($"EXTERNAL://{Address}:{ExternalPort}");
        }
        if (IsController)
        {
            roles.Add("controller");
            listeners.Add($"CONTROLLER://{Address}:{QuorumPort}");
        }
        string bound = string.Join(',', listeners);
        string advertised = bound.Replace($":{ExternalPort}", $":{UnreachablePort}", StringComparison.Ordinal);
        List<string> settings = [$"process.roles={string.Join(',', roles)}", $"listeners={bound}", $"advertised.listeners={advertised}"];
        if (IsBroker && !options.HasOneDirectory) settings.Add($"metadata.log.dir={Folder}/metadata");
        return settings;
    }

    public void HideExternalListener() => AddRule("nat_stand_in", "input", $"tcp dport {UnreachablePort} drop");

    public override void Start()
    {
        Variables["KAFKA_HEAP_OPTS"] = "-Xmx512M";
        Launch(
            "nsenter", $"--net=/run/netns/{NodeNetwork.NamespaceOf(Id)}", "env", $"LD_PRELOAD={_library}",
            $"SICK_MACHINE={Machine.SteeringFile}", Program, "kafka-server-start", SettingsFile);
    }

    /// <summary>Drops the arriving packets that match an expression of nftables. The sender gets no error, as in a real network.</summary>
    public void DropArriving(string match) => AddRule(FaultTable, "input", $"{match} drop");

    /// <summary>Answers the arriving packets that match with a reset. The resets of another firewall pass.</summary>
    public void RejectArriving(string match) => AddRule(FaultTable, "input", $"{match} tcp flags & rst == 0 reject with tcp reset");

    public void DropLeaving() => AddRule(FaultTable, "output", "oifname eth0 drop");

    /// <summary>Ends the faults of its network, disk and clock.</summary>
    public void Heal()
    {
        RunNft($"add table ip {FaultTable}; delete table ip {FaultTable}");
        Machine.Heal();
    }

    public override void Dispose()
    {
        base.Dispose();
        Machine.Dispose();
    }

    private void AddRule(string table, string hook, string rule) => RunNft(
        $"add table ip {table}; add chain ip {table} {hook} {{ type filter hook {hook} priority 0; }}; add rule ip {table} {hook} {rule}");

    private void RunNft(string commands) =>
        SluiceProgram.Succeed("nsenter", $"--net=/run/netns/{NodeNetwork.NamespaceOf(Id)}", "nft", commands);
}
