using System.Diagnostics;
using System.Text.RegularExpressions;
using Xunit;

namespace Sluice.CliTests.Replay;

/// <summary>Up to three nodes as processes of their own. Each is a broker and a controller, and all ids are the same each time.</summary>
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
    private readonly int _firstPort = ServerProperties.FreePort();
    private readonly Dictionary<int, Process> _running = [];
    private readonly List<(string Name, string Value)> _variables = [];
    private readonly int[] _ids;
    private readonly KafkaClient _client;

    /// <param name="nodes">How many nodes there are.</param>
    /// <param name="settings">More settings for all nodes, in which <c>$ID</c> is the id.</param>
    public RealCluster(int nodes = 1, params IEnumerable<string> settings)
    {
        _ids = [.. Enumerable.Range(1, nodes)];
        foreach (int id in _ids.Reverse())
        {
            string suffix = id == 1 ? "" : $"{id}";
            _variables.Add(($"$BROKER{suffix}", AddressOf(id)));
            _variables.Add(($"$CONTROLLER{suffix}", ControllerOf(id)));
            _variables.Add(($"$METRICS{suffix}", $"127.0.0.1:{PortOf(id) + 6}"));
            _variables.Add(($"$PORT{suffix}", $"{PortOf(id)}"));
        }
        _variables.Add(("$DIR", Folder));
        _client = new KafkaClient(new ClientConfig { BootstrapServers = Broker, DefaultApiTimeoutMs = 600_000 });
        try
        {
            foreach (int id in _ids) Format(id, settings);
            foreach (int id in _ids) Launch(id);
            WaitUntilAllKnowEachOther();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public string Broker => AddressOf(1);

    public string Folder => _directory.Path;

    /// <summary>The flags of a friendly command for this cluster. Without the settings, it would give up after five seconds.</summary>
    public string Flags => $"-b {Broker} -X default.api.timeout.ms=600000 -X socket.connection.setup.timeout.ms=600000";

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
        if (_running.Count == 0) return;
        long end = _client.Admin.DescribeMetadataQuorumAsync().GetAwaiter().GetResult().HighWatermark;

        // The epoch of a broker's features is the offset of the last record of metadata that it has applied.
        foreach (int id in _running.Keys)
            Assert.True(Until.Holds(() => _client.Admin.DescribeFeaturesAsync(id).GetAwaiter().GetResult().Epoch >= end - 1));
    }

    /// <summary>Replaces the names of variables, such as <c>$BROKER</c>, with their values.</summary>
    public string Expand(string text) =>
        _variables.Aggregate(text, static (text, one) => text.Replace(one.Name, one.Value, StringComparison.Ordinal));

    /// <summary>Replaces the values of variables with their names.</summary>
    public string Abbreviate(string text) =>
        _variables.Aggregate(text, static (text, one) => Regex.Replace(text, $@"(?<!\d){Regex.Escape(one.Value)}(?!\d)", _ => one.Name));

    /// <summary>Stops a node in order, so that it is fenced without a timeout.</summary>
    public void ShutDown(int id)
    {
        Assert.Equal(0, SluiceProgram.RunAs("sh", null, "-c", $"kill -TERM {_running[id].Id}").ExitCode);
        Assert.True(_running[id].WaitForExit(ReplayOptions.Patience));
        _running[id].Dispose();
        _running.Remove(id);
    }

    public void Start(int id)
    {
        Launch(id);
        WaitUntilAllKnowEachOther();
    }

    public void Dispose()
    {
        _client.DisposeAsync().AsTask().GetAwaiter().GetResult();
        foreach (int id in _running.Keys.ToArray()) Kill(id);
        _directory.Dispose();
    }

    private void Kill(int id)
    {
        Assert.True(_running.Remove(id, out Process? process));
        process.Kill(entireProcessTree: true);
        process.WaitForExit();
        process.Dispose();
    }

    private int PortOf(int id) => _firstPort + id - 1;

    private string AddressOf(int id) => $"127.0.0.1:{PortOf(id)}";

    private string ControllerOf(int id) => $"127.0.0.1:{PortOf(id) + 3}";

    private void Format(int id, IEnumerable<string> settings)
    {
        string file = Path.Combine(Directory.CreateDirectory(_directory[$"{id}"]).FullName, "server.properties");
        File.WriteAllLines(
            file,
            [
                "process.roles=broker,controller", $"node.id={id}", "controller.listener.names=CONTROLLER",
                $"listeners=PLAINTEXT://{AddressOf(id)},CONTROLLER://{ControllerOf(id)}", $"log.dirs={Folder}/{id}/data",
                $"controller.quorum.bootstrap.servers={string.Join(',', _ids.Select(ControllerOf))}",
                $"offsets.topic.replication.factor={_ids.Length}", "offsets.topic.num.partitions=2", "group.initial.rebalance.delay.ms=0",
                .. PatientSettings,
                .. settings.Select(setting => Expand(setting.Replace("$ID", $"{id}", StringComparison.Ordinal))),
            ]);
        string voters = string.Join(',', _ids.Select(voter => $"{voter}@{ControllerOf(voter)}:directory-of-node-{voter}00A"));
        ProgramResult formatted = RunningCommand.Run($"kafka-storage format -t {ClusterId} -c {file} --initial-controllers {voters}");
        Assert.True(formatted.ExitCode == 0, formatted.ToString());
    }

    private void Launch(int id)
    {
        string program = ReplayOptions.UsesApacheBrokers ? ApacheKafka.Program : ReplayOptions.Program;
        const string Script = "exec \"$0\" kafka-server-start \"$1/server.properties\" >>\"$1/log.txt\" 2>&1";
        _running[id] = SluiceProgram.Start("sh", null, "-c", Script, program, _directory[$"{id}"]);
    }

    private void WaitUntilAllKnowEachOther()
    {
        foreach (int id in _running.Keys) Assert.True(Until.Holds(() => KnowsAllAsync(id).GetAwaiter().GetResult()));
    }

    private async Task<bool> KnowsAllAsync(int id)
    {
        foreach ((int other, Process process) in _running)
        {
            if (process.HasExited) Assert.Fail($"Node {other} has ended:\n{await File.ReadAllTextAsync(_directory[$"{other}/log.txt"])}");
        }
        await using var kafka = new KafkaClient(new ClientConfig { BootstrapServers = AddressOf(id), DefaultApiTimeoutMs = 3000 });
        try
        {
            ClusterDescription cluster = await kafka.Admin.DescribeClusterAsync();
            return _running.Keys.All(other => cluster.Brokers.Any(broker => broker.Id == other && !broker.IsFenced));
        }
        catch (KafkaException)
        {
            return false;
        }
    }
}
