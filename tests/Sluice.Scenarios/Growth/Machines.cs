using Sluice.Scenarios.Chaos;
using Xunit;

namespace Sluice.Scenarios.Growth;

/// <summary>Network namespaces, on which nodes are set up with the commands of the manual and nothing else.</summary>
internal sealed class Machines : IDisposable
{
    private const int Count = 13;

    private readonly Dictionary<int, ChildProcess> _nodes = [];
    private readonly string _program;
    private readonly string _folder;

    public Machines(string program, string folder)
    {
        (_program, _folder) = (program, folder);
        NodeNetwork.Create(Count);
    }

    public ChildProcess this[int id] => _nodes[id];

    /// <summary>Whether the machines stand in three zones, as <see cref="ZoneOf"/> says.</summary>
    public bool HasZones { get; init; }

    /// <summary>The addresses of all machines that the cluster will ever have, as a name in the DNS would give them.</summary>
    public static string AllServers =>
        string.Join(',', Enumerable.Range(1, Count).Select(static id => $"{NodeNetwork.AddressOf(id)}:9092"));

    public string LoginFile => $"{ClusterFolder}/admin.properties";

    public string AuthorityFile => $"{ClusterFolder}/ca.pem";

    private string ClusterFolder => $"{_folder}/sluice-cluster";

    public static char ZoneOf(int id) => "abc"[(id - 1) % 3];

    /// <summary>A client with the administrator's credentials, and the addresses that the cluster's folder has now.</summary>
    public KafkaClient Connect() => new(Config.FromFile<ClientConfig>(LoginFile));

    /// <returns>A client with the administrator's login.</returns>
    public KafkaClient Found(params int[] ids)
    {
        Run(["init", .. ids.Select(HostOf), "--dir", ClusterFolder, "--override", "sluice.balance.dead.broker.ms=15000"]);
        Install(ids, "--new-cluster");
        return Connect();
    }

    public void Add(params int[] ids)
    {
        Run(["add", .. ids.Select(HostOf), "--dir", ClusterFolder]);
        Install(ids, "--join");
    }

    /// <summary>Gives a node an empty disk and a renewed certificate. Its first command must not work again.</summary>
    public void ReplaceDisk(int id)
    {
        _nodes[id].Kill();
        Directory.Delete($"{FolderOf(id)}/data", recursive: true);
        Start(id, "--new-cluster");
        var refusal = Assert.Throws<InvalidOperationException>(_nodes[id].WaitUntilReady);
        Assert.Contains("founded already", refusal.Message, StringComparison.Ordinal);
        Run("renew", "--dir", ClusterFolder);
        foreach (string file in (string[])["node.pem", "server.properties"])
            File.Copy($"{ClusterFolder}/node-{id}/{file}", $"{FolderOf(id)}/{file}", overwrite: true);
        int promotions = CountPromotions();
        Start(id, "--join");
        Assert.True(Until.Holds(() => CountPromotions() > promotions), $"{_nodes[id]}");

        int CountPromotions() => _nodes.Where(other => other.Key != id).SelectMany(static other => other.Value.Lines)
            .Count(line => line.Contains($"Node {id} is a voter now", StringComparison.Ordinal));
    }

    /// <summary>Ends machines at once, and leaves nothing of their disks.</summary>
    public void Destroy(params int[] ids)
    {
        foreach (int id in ids) _nodes[id].Kill();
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
        foreach (int id in ids) _nodes[id].WaitUntilReady();
    }

    /// <summary>Runs any command exactly as given, and fails unless it succeeds.</summary>
    /// <returns>What it has printed.</returns>
    public string Type(params string[] words) => Finish(Launch(words));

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

    private static string Finish(ChildProcess started, int exitCode = 0)
    {
        using ChildProcess command = started;
        Assert.True(command.Process.WaitForExit(SluiceProgram.Patience), $"{command}");
        command.Process.WaitForExit(); // Only this overload waits for the last lines.
        Assert.Equal(exitCode, command.Process.ExitCode);
        return command.Output;
    }

    /// <summary>Starts a command where the operator ran <c>init</c>, so that it finds the cluster's folder.</summary>
    public ChildProcess Launch(string[] words)
    {
        Console.WriteLine($"$ sluice {string.Join(' ', words)}");
        var command = new ChildProcess(["env", "--chdir", _folder, _program, .. words])
        {
            Variables = { ["XDG_CONFIG_HOME"] = _folder, ["SLUICE_BOOTSTRAP_SERVER"] = "", ["SLUICE_CONTEXT"] = "" },
            OnLine = Console.WriteLine,
        };
        command.Start();
        return command;
    }

    public void ThrowIfFailed()
    {
        foreach (ChildProcess node in _nodes.Values) node.ThrowIfFailed();
    }

    public void Dispose()
    {
        foreach (ChildProcess node in _nodes.Values) node.Dispose();
        NodeNetwork.Delete(Count);
    }

    private string FolderOf(int id) => $"{_folder}/machine {id}";

    private string HostOf(int id) => HasZones ? $"{NodeNetwork.AddressOf(id)}/{ZoneOf(id)}" : NodeNetwork.AddressOf(id);

    private void CopyFolder(int id) => SluiceProgram.Succeed("cp", "-rp", $"{ClusterFolder}/node-{id}", FolderOf(id));

    private void Install(int[] ids, string flag)
    {
        foreach (int id in ids)
        {
            CopyFolder(id);
            _nodes[id] = new ChildProcess { Name = $"node {id}", LogFile = $"{_folder}/{id}.log" };
            Start(id, flag);
        }
        foreach (int id in ids) _nodes[id].WaitUntilReady();
    }

    private void Start(int id, params string[] flags) =>
        _nodes[id].Launch(["ip", "netns", "exec", NodeNetwork.NamespaceOf(id), _program, "server", FolderOf(id), .. flags]);
}
