using Sluice.Chaos;
using Xunit;

namespace Sluice.Scenarios.Growth;

/// <summary>Network namespaces, on which nodes are set up with the commands of the manual and nothing else.</summary>
internal sealed class Machines : IDisposable
{
    private const int Count = 5;

    private readonly Dictionary<int, ChildProcess> _nodes = [];
    private readonly string _program;
    private readonly string _folder;

    public Machines(string program, string folder)
    {
        (_program, _folder) = (program, folder);
        NodeNetwork.Create(Count);
    }

    public ChildProcess this[int id] => _nodes[id];

    private string ClusterFolder => $"{_folder}/cluster";

    /// <returns>A client with the administrator's login.</returns>
    public KafkaClient Found(params int[] ids)
    {
        Run(["init", .. ids.Select(NodeNetwork.AddressOf), "--dir", ClusterFolder, "--override", "sluice.balance.dead.broker.ms=15000"]);
        Install(ids, "--new-cluster");
        return new KafkaClient(Config.FromFile<ClientConfig>($"{ClusterFolder}/admin.properties"));
    }

    public void Add(params int[] ids)
    {
        Run(["add", .. ids.Select(NodeNetwork.AddressOf), "--dir", ClusterFolder]);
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
        Start(id, "--join");
        Assert.True(_nodes[id].Says("has joined the quorum"), $"{_nodes[id]}");
    }

    /// <summary>Runs <c>sluice cluster</c> with the context from <c>init</c>, and fails unless it succeeds.</summary>
    public void Run(params string[] words)
    {
        using ChildProcess command = Begin(words);
        Assert.True(command.Process.WaitForExit(SluiceProgram.Patience), $"{command}");
        Assert.Equal(0, command.Process.ExitCode);
    }

    /// <summary>Starts <c>sluice cluster</c>, with enough patience for a busy machine.</summary>
    public ChildProcess Begin(params string[] words)
    {
        Console.WriteLine($"$ sluice cluster {string.Join(' ', words)}");
        string[] patience = words[0] is "init" or "renew" ? [] : ["-X", "default.api.timeout.ms=120000"];
        var command = new ChildProcess([_program, "cluster", .. words, .. patience])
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

    private void Install(int[] ids, string flag)
    {
        foreach (int id in ids)
        {
            SluiceProgram.Succeed("cp", "-rp", $"{ClusterFolder}/node-{id}", FolderOf(id));
            _nodes[id] = new ChildProcess { Name = $"node {id}", LogFile = $"{_folder}/{id}.log" };
            Start(id, flag);
        }
        foreach (int id in ids) _nodes[id].WaitUntilReady();
    }

    private void Start(int id, string flag) =>
        _nodes[id].Launch("ip", "netns", "exec", NodeNetwork.NamespaceOf(id), _program, "server", FolderOf(id), flag);
}
