using System.Text.RegularExpressions;
using Xunit;

namespace Sluice.CliTests.Replay;

/// <summary>
/// Up to three nodes with real files and ports. Each is a broker and a controller, and all ids are the same each time. They are processes
/// of their own, unless a <see cref="NodeInTest"/> can do the same.
/// </summary>
internal sealed class RealCluster : IDisposable
{
    private const string ClusterId = "c2x1aWNlLXRyYW5zY3JpcA";

    /// <summary>With the defaults, a stall of a few seconds would fence a broker, change a leader or cut a stop short.</summary>
    private static readonly string[] PatientSettings =
    [
        "broker.session.timeout.ms=300000", "replica.lag.time.max.ms=600000", "sluice.stop.timeout.ms=600000",
        "initial.broker.registration.timeout.ms=600000", "controller.quorum.fetch.timeout.ms=20000",
    ];

    private readonly TemporaryDirectory _directory = new();
    private readonly List<(string Name, string Value)> _variables = [];
    private readonly ProcessCluster _cluster;
    private readonly KafkaClient _client;
    private readonly NodeInTest? _nodeInTest;

    /// <param name="nodes">How many nodes there are.</param>
    /// <param name="settings">More settings for all nodes, in which <c>$ID</c> is the id.</param>
    public RealCluster(int nodes = 1, params IEnumerable<string> settings)
    {
        string program = ReplayOptions.UsesApacheBrokers ? ApacheKafka.Program : ReplayOptions.Program;
        int firstPort = ServerProperties.FreePort();
        Broker = $"127.0.0.1:{firstPort}";
        _cluster = new(Enumerable.Range(1, nodes)
            .Select(id => new NodeProcess(id, program, firstPort + ((id - 1) * NodeProcess.PortCount), _directory[$"{id}"])));
        foreach (NodeProcess node in _cluster.Nodes.Reverse())
        {
            string suffix = node.Id == 1 ? "" : $"{node.Id}";
            _variables.Add(($"$BROKER{suffix}", node.Bootstrap));
            _variables.Add(($"$CONTROLLER{suffix}", node.Controller));
            _variables.Add(($"$METRICS{suffix}", node.AddressOf(1)));
            _variables.Add(($"$PORT{suffix}", $"{node.Port}"));
        }
        _variables.Add(("$DIR", Folder));
        _client = new KafkaClient(new ClientConfig { BootstrapServers = Broker, DefaultApiTimeoutMs = 600_000 });
        try
        {
            foreach (NodeProcess node in _cluster.Nodes) Format(node, settings);
            if (nodes > 0 && !NeedsProcesses(nodes, settings)) _nodeInTest = new NodeInTest(_cluster.Nodes[0].SettingsFile);
            else foreach (NodeProcess node in _cluster.Nodes) node.Start();
            WaitUntilAllKnowEachOther();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The address of node 1, at which nobody listens if there are no nodes.</summary>
    public string Broker { get; }

    public string Folder => _directory.Path;

    /// <summary>The flags of a friendly command for this cluster. Without the settings, it would give up after five seconds.</summary>
    public string Flags => $"-b {Broker} -X default.api.timeout.ms=600000 -X socket.connection.setup.timeout.ms=600000";

    private IEnumerable<int> Running =>
        _cluster.Nodes.Where(node => node.IsRunning || _nodeInTest is not null).Select(static node => node.Id);

    /// <summary>Creates a current context with <see cref="Flags"/>, and returns the variable that leads to it.</summary>
    public (string Name, string Value) CreateContext()
    {
        var variables = new Dictionary<string, string> { ["XDG_CONFIG_HOME"] = Folder };
        ProgramResult created = new RunningCommand(Escapes.Split($"context create test {Flags} --use"), variables: variables).Wait();
        Assert.True(created.ExitCode == 0, created.ToString());
        return ("XDG_CONFIG_HOME", Folder);
    }

    /// <summary>Runs a command, and waits until all brokers have heard of what it has changed.</summary>
    public ProgramResult Run(string commandLine, string input = "")
    {
        ProgramResult result = RunningCommand.Run(commandLine, input);
        WaitForMetadata();
        return result;
    }

    /// <summary>Waits until each running broker has heard of all that the controller has accepted so far.</summary>
    public void WaitForMetadata()
    {
        ThrowIfFailed();
        if (!Running.Any()) return;
        long end = _client.Admin.DescribeMetadataQuorumAsync().GetAwaiter().GetResult().HighWatermark;

        // The epoch of a broker's features is the offset of the last record of metadata that it has applied.
        foreach (int id in Running)
            Assert.True(Until.Holds(() => _client.Admin.DescribeFeaturesAsync(id).GetAwaiter().GetResult().Epoch >= end - 1));
    }

    /// <summary>Replaces the names of variables, such as <c>$BROKER</c>, with their values.</summary>
    public string Expand(string text) =>
        _variables.Aggregate(text, static (text, one) => text.Replace(one.Name, one.Value, StringComparison.Ordinal));

    /// <summary>Replaces the values of variables with their names.</summary>
    public string Abbreviate(string text) =>
        _variables.Aggregate(text, static (text, one) => Regex.Replace(text, $@"(?<!\d){Regex.Escape(one.Value)}(?!\d)", _ => one.Name));

    /// <summary>Stops a node in order, so that it is fenced without a timeout.</summary>
    public void ShutDown(int id) => _cluster.Nodes[id - 1].Stop(ReplayOptions.Patience);

    public void Start(int id)
    {
        _cluster.Nodes[id - 1].Start();
        WaitUntilAllKnowEachOther();
    }

    public void Dispose()
    {
        _client.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _nodeInTest?.Dispose();
        _cluster.Dispose();
        _directory.Dispose();
    }

    /// <summary>The last nodes of a quorum can't stop in order, so several nodes must be processes, which can be killed.</summary>
    private static bool NeedsProcesses(int nodes, IEnumerable<string> settings) =>
        nodes > 1 || ReplayOptions.WantsProcesses || settings.Any(static one => one.StartsWith("sluice.http.", StringComparison.Ordinal));

    private void ThrowIfFailed()
    {
        _nodeInTest?.ThrowIfFailed();
        _cluster.ThrowIfFailed();
    }

    /// <summary>The tool runs in this process, to save time.</summary>
    private void Format(NodeProcess node, IEnumerable<string> settings)
    {
        string file = node.Configure(
        [
            _cluster.DynamicQuorum, $"offsets.topic.replication.factor={_cluster.Nodes.Count}", "offsets.topic.num.partitions=2",
            "group.initial.rebalance.delay.ms=0", .. PatientSettings,
            .. settings.Select(setting => Expand(setting.Replace("$ID", $"{node.Id}", StringComparison.Ordinal))),
        ]);
        string voters = string.Join(',', _cluster.Nodes.Select(static one => $"{one.Id}@{one.Controller}:directory-of-node-{one.Id}00A"));
        ProgramResult formatted = RunningCommand.Run($"kafka-storage format -t {ClusterId} -c {file} --initial-controllers {voters}");
        Assert.True(formatted.ExitCode == 0, formatted.ToString());
    }

    private void WaitUntilAllKnowEachOther()
    {
        foreach (int id in Running) Assert.True(Until.Holds(() => KnowsAllAsync(_cluster.Nodes[id - 1]).GetAwaiter().GetResult()));
        ThrowIfFailed();
    }

    private async Task<bool> KnowsAllAsync(NodeProcess node)
    {
        ThrowIfFailed();
        await using var kafka = new KafkaClient(new ClientConfig { BootstrapServers = node.Bootstrap, DefaultApiTimeoutMs = 3000 });
        try
        {
            ClusterDescription cluster = await kafka.Admin.DescribeClusterAsync();
            return Running.All(other => cluster.Brokers.Any(broker => broker.Id == other && !broker.IsFenced));
        }
        catch (KafkaException)
        {
            return false;
        }
    }
}
