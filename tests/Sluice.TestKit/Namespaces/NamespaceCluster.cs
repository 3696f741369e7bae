using Xunit;

namespace Sluice.TestKit;

/// <summary>Nodes with default timers, each in a namespace of the <see cref="NodeNetwork"/>. All are combined unless changed.</summary>
public class NamespaceCluster : ProcessCluster
{
    public NamespaceCluster(string program, string folder, int count)
        : base(Enumerable.Range(1, count).Select(id => new NamespaceNode(id, program, folder)))
    {
        (Folder, All) = (folder, [.. Nodes.Cast<NamespaceNode>()]);
        NodeNetwork.Create(count + 1);
    }

    public string Folder { get; }

    public IReadOnlyList<NamespaceNode> All { get; }

    public override IReadOnlyList<NamespaceNode> Brokers => [.. All.Where(static node => node.IsBroker)];

    public override IReadOnlyList<NamespaceNode> Controllers => [.. All.Where(static node => node.IsController)];

    /// <summary>The settings with which clients connect.</summary>
    public virtual string[] Connection => [$"bootstrap.servers={Servers}"];

    public NamespaceNode this[int id] => All[id - 1];

    /// <summary>Creates a client with default timeouts.</summary>
    public KafkaClient ConnectWith(params string[] settings) =>
        new(Config.Parse<ClientConfig>(string.Join('\n', [.. Connection, .. settings])));

    /// <summary>Formats and starts all nodes, and waits until they work.</summary>
    public Task FoundAsync(params string[] settings)
    {
        Parallel.ForEach(All, node => Format(node, settings));
        foreach (NamespaceNode node in All) node.Start();
        return WaitUntilInSyncAsync();
    }

    /// <summary>Starts a command in the cluster's folder, which also has its contexts.</summary>
    public ChildProcess Launch(string[] words)
    {
        Console.WriteLine($"$ sluice {string.Join(' ', words)}");
        var command = new ChildProcess(["env", "--chdir", Folder, All[0].Program, .. words])
        {
            Variables = { ["XDG_CONFIG_HOME"] = Folder, ["SLUICE_BOOTSTRAP_SERVER"] = "", ["SLUICE_CONTEXT"] = "" },
            OnLine = Console.WriteLine,
        };
        command.Start();
        return command;
    }

    /// <summary>Runs a command that must succeed, and returns what it has printed.</summary>
    public string Type(params string[] words) => Finish(Launch(words));

    protected static string Finish(ChildProcess started, int exitCode = 0)
    {
        using ChildProcess command = started;
        Assert.True(command.Process.WaitForExit(SluiceProgram.Patience), $"{command}");
        command.Process.WaitForExit(); // Only this overload waits for the last lines.
        Assert.Equal(exitCode, command.Process.ExitCode);
        return command.Output;
    }

    /// <summary>Returns a broker in the one spare namespace. The caller formats, starts and disposes it.</summary>
    protected NamespaceNode CreateSpare() => new(All.Count + 1, All[0].Program, Folder) { IsController = false };

    protected virtual void Format(NamespaceNode node, string[] settings) => node.Format(
        [
            $"process.roles={node.Roles}", $"listeners={node.Listeners}", $"advertised.listeners={node.Listeners}", DynamicQuorum,
            "listener.security.protocol.map=CLIENT:PLAINTEXT,BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT", "inter.broker.listener.name=BROKER",
            "default.replication.factor=3", "min.insync.replicas=2", .. settings,
        ],
        node.IsController ? ["--initial-controllers", Voters] : ["--no-initial-controllers"]);

    protected override KafkaClient CreateAdminClient() =>
        ConnectWith("request.timeout.ms=5000", "default.api.timeout.ms=20000", "metadata.max.age.ms=1000");
}
