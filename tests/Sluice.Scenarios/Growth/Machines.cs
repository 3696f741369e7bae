using Xunit;

namespace Sluice.Scenarios.Growth;

/// <summary>Network namespaces, on which nodes are set up with the commands of the manual and nothing else.</summary>
internal sealed class Machines(string program, string folder) : NamespaceCluster(program, folder, count: 13)
{
    /// <summary>Whether the machines stand in three zones, as <see cref="ZoneOf"/> says.</summary>
    public bool HasZones { get; init; }

    /// <summary>The administrator's login, with all machines that the cluster will ever have, as a name in the DNS would give.</summary>
    public override string[] Connection =>
    [
        .. base.Connection, "security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512", "ssl.truststore.type=PEM",
        $"sasl.jaas.config={Login.Get("sasl.jaas.config")}", $"ssl.truststore.location={ClusterFolder}/ca.pem",
    ];

    private ClientConfig Login => Config.FromFile<ClientConfig>($"{ClusterFolder}/admin.properties");

    private string ClusterFolder => $"{Folder}/sluice-cluster";

    public static char ZoneOf(int id) => "abc"[(id - 1) % 3];

    /// <summary>A client with the administrator's credentials, and the addresses that the cluster's folder has now.</summary>
    public KafkaClient LogIn() => new(Login);

    /// <returns>A client with the administrator's login.</returns>
    public KafkaClient Found(params int[] ids)
    {
        Run(["init", .. ids.Select(HostOf), "--dir", ClusterFolder, "--override", "sluice.balance.dead.broker.ms=15000"]);
        Install(ids, "--new-cluster");
        return LogIn();
    }

    public void Add(params int[] ids)
    {
        Run(["add", .. ids.Select(HostOf), "--dir", ClusterFolder]);
        Install(ids, "--join");
    }

    /// <summary>Gives a node an empty disk and a renewed certificate. Its first command must not work again.</summary>
    public void ReplaceDisk(int id)
    {
        this[id].Kill();
        Directory.Delete($"{FolderOf(id)}/data", recursive: true);
        Start(id, "--new-cluster");
        var refusal = Assert.Throws<InvalidOperationException>(this[id].WaitUntilReady);
        Assert.Contains("founded already", refusal.Message, StringComparison.Ordinal);
        Run("renew", "--dir", ClusterFolder);
        foreach (string file in (string[])["node.pem", "server.properties"])
            File.Copy($"{ClusterFolder}/node-{id}/{file}", $"{FolderOf(id)}/{file}", overwrite: true);
        int promotions = CountPromotions();
        Start(id, "--join");
        Assert.True(Until.Holds(() => CountPromotions() > promotions), $"{this[id]}");

        int CountPromotions() => All.Where(other => other.Id != id).SelectMany(static other => other.Lines)
            .Count(line => line.Contains($"Node {id} is a voter now", StringComparison.Ordinal));
    }

    /// <summary>Ends machines at once, and leaves nothing of their disks.</summary>
    public void Destroy(params int[] ids)
    {
        foreach (int id in ids) this[id].Kill();
        foreach (int id in ids) Directory.Delete(FolderOf(id), recursive: true);
    }

    /// <summary>Copies the nodes' folders to empty machines, has a backup restored into each, and starts them.</summary>
    public void Restore(int[] ids, Action<int, string> restoreFolder)
    {
        foreach (int id in ids)
        {
            CopyFolder(id);
            restoreFolder(id, FolderOf(id));
        }
        foreach (int id in ids) Start(id);
        foreach (int id in ids) this[id].WaitUntilReady();
    }

    /// <summary>Runs a command that must fail, and returns what it has printed.</summary>
    public string Fail(params string[] words) => Finish(Launch(words), exitCode: 1);

    /// <summary>Runs <c>sluice cluster</c> with the context from <c>init</c>, and fails unless it succeeds.</summary>
    public void Run(params string[] words) => Finish(Begin(words));

    /// <summary>Starts <c>sluice cluster</c>, with enough patience for a busy machine.</summary>
    public ChildProcess Begin(params string[] words)
    {
        string[] patience = words[0] is "init" or "renew" ? [] : ["-X", "default.api.timeout.ms=120000"];
        return Launch(["cluster", .. words, .. patience]);
    }

    private string FolderOf(int id) => $"{Folder}/machine {id}";

    private string HostOf(int id) => HasZones ? $"{NodeNetwork.AddressOf(id)}/{ZoneOf(id)}" : NodeNetwork.AddressOf(id);

    private void CopyFolder(int id) => SluiceProgram.Succeed("cp", "-rp", $"{ClusterFolder}/node-{id}", FolderOf(id));

    private void Install(int[] ids, string flag)
    {
        foreach (int id in ids)
        {
            CopyFolder(id);
            Start(id, flag);
        }
        foreach (int id in ids) this[id].WaitUntilReady();
    }

    private void Start(int id, params string[] flags) =>
        this[id].Launch([.. this[id].Wrapper, this[id].Program, "server", FolderOf(id), .. flags]);
}
