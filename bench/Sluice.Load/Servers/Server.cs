using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.TestKit;

namespace Sluice.Load.Servers;

/// <summary>
/// What is measured: one node, or a cluster of several. In a cluster, every node has a replica of every partition, and the nodes lead the
/// partitions in turn. So the tool knows all leaders without asking for them.
/// </summary>
internal sealed class Server : IDisposable
{
    /// <summary>In a setting, this stands for the id of each node.</summary>
    public const string NodeId = "{id}";

    private const string KafkaFlushSetting = "log.flush.interval.messages";

    private bool _doesKafkaFlush;

    /// <summary>Formats the nodes without starting them. The floor and a server that is already running always have one node.</summary>
    public Server(ServerSource source, string parentDirectory, IReadOnlyList<string> settings, int nodes = 1)
    {
        Source = source;
        Topics = new ServerTopics(this);
        Idle = new IdleSet(this);
        bool isFormatted = !source.IsRunning && source.Kind != ServerKind.Floor;
        int count = isFormatted ? nodes : 1;
        int[] ports = ServerProperties.FreePorts(3 * count);
        Nodes = [.. ports[..count].Select((port, i) => new Node(source, parentDirectory, i + 1, port, ports[count + i]))];
        if (isFormatted) Format([.. ports[^count..].Select(port => $"127.0.0.1:{port}")], settings);
    }

    public ServerSource Source { get; }

    public string Name => Source.Name;

    public IReadOnlyList<Node> Nodes { get; }

    public ServerTopics Topics { get; }

    public IdleSet Idle { get; }

    /// <summary>The only node, for cells that don't know clusters.</summary>
    public Node Node => Nodes.Single();

    /// <summary>An address for requests that any node can answer.</summary>
    public Endpoint Endpoint => Nodes[0].Endpoint;

    /// <summary>True if any node has ended.</summary>
    public bool HasEnded => Nodes.Any(node => node.HasEnded);

    private bool IsCluster => Nodes.Count > 1;

    public static Server Start(
        ServerSource source, string parentDirectory, IReadOnlyList<string> settings, int nodes = 1, bool hasSlowFlushes = false)
    {
        var server = new Server(source, parentDirectory, settings, nodes);
        try
        {
            foreach (Node node in server.Nodes)
            {
                if (hasSlowFlushes) node.SlowDownFlushes();
                node.Launch(isProbed: true);
            }
            server.AwaitReady();
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    /// <summary>Waits until all nodes listen and know each other. A topic that is created earlier would get other leaders.</summary>
    public void AwaitReady()
    {
        foreach (Node node in Nodes)
        {
            using AdminConnection admin = node.AwaitAdmin();
            if (IsCluster) admin.AwaitBrokers(Nodes.Count);
        }
    }

    /// <summary>Makes <c>flush.messages=1</c> the default of all of Kafka's topics, or undoes that. Waits until each node has it.</summary>
    public void SetKafkaFlushing(bool flushes)
    {
        if (flushes == _doesKafkaFlush) return;
        string messages = flushes ? "1" : $"{long.MaxValue}";
        using (var admin = new AdminConnection(Endpoint)) admin.SetClusterDefault(KafkaFlushSetting, messages);
        foreach (Node node in Nodes)
        {
            using var admin = new AdminConnection(node.Endpoint);
            if (!Until.Holds(() => admin.ReadBrokerSetting(node.Id, KafkaFlushSetting) == messages))
                throw new TimeoutException($"node {node.Id} of {Name} has not taken {KafkaFlushSetting}={messages}");
        }
        _doesKafkaFlush = flushes;
    }

    public Endpoint LeaderOf(int partition) => Nodes[partition % Nodes.Count].Endpoint;

    public Endpoint FindCoordinator(string key, sbyte keyType)
    {
        using var admin = new AdminConnection(Endpoint);
        var find = new FindCoordinatorRequest { Key = key, KeyType = keyType };
        int node = admin.Ask<FindCoordinatorResponse>(ApiKey.FindCoordinator, 3, find, static found => found.ErrorCode).NodeId;
        return Nodes.Count == 1 ? Endpoint : Nodes[node - 1].Endpoint;
    }

    /// <summary>The last lines of the nodes that have ended, for error messages.</summary>
    public string LastWords() => string.Join('\n', Nodes.Where(node => node.HasEnded).Select(node => node.LastWords()));

    public void Dispose()
    {
        // What the tool has started is deleted with its directory.
        if (Source.IsRunning && !HasEnded) Idle.Resize(default);
        // Otherwise the others would be busy with a failover while the files of the first are deleted.
        foreach (Node node in Nodes) node.Kill();
        foreach (Node node in Nodes) node.Dispose();
    }

    private static string NewId() => Convert.ToBase64String(Guid.NewGuid().ToByteArray()).Replace('+', 'A').Replace('/', 'B').TrimEnd('=');

    // If a setting is named twice, the last value counts.
    private void Format(string[] controllers, IReadOnlyList<string> settings)
    {
        string voters = string.Join(',', Nodes.Select(node => $"{node.Id}@{controllers[node.Id - 1]}:{NewId()}"));
        string[] options = IsCluster ? ["-t", NewId(), "--initial-controllers", voters] : ["-t", NewId(), "--standalone"];
        bool isSecure = settings.Any(setting => setting.StartsWith(SecureListener.ProtocolMap, StringComparison.Ordinal));
        foreach (Node node in Nodes)
        {
            IEnumerable<string> own = settings.Select(setting => setting.Replace(NodeId, $"{node.Id}", StringComparison.Ordinal));
            node.Format([.. ServerProperties.Of(node, controllers, isSecure), .. own], options);
        }
    }
}
