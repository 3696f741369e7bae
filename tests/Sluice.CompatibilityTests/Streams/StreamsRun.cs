using ConfluentClients;
using Sluice.IntegrationTests;
using Xunit;

namespace Sluice.CompatibilityTests.Streams;

/// <summary>Three nodes and two instances of Counter.java. Numbers are written and results are checked while the test waits.</summary>
internal sealed class StreamsRun : IDisposable
{
    private static readonly int[] NodeIds = [1, 2, 3];

    private readonly string _peers = Path.GetDirectoryName(ApacheKafka.Golden)!;
    private readonly TemporaryDirectory _directory = new();
    private readonly int _firstPort = ServerProperties.FreePort();
    private CountChecker? _checker;

    public StreamsRun(string protocol)
    {
        Run("javac", "-proc:none", "-cp", Jars, "-d", _directory["java"], $"{AppContext.BaseDirectory}/Streams/Counter.java");
        Nodes = [.. NodeIds.Select(CreateNode)];
        Instances = [CreateInstance(1, protocol), CreateInstance(2, protocol)];
    }

    public Victim[] Nodes { get; }

    public Victim[] Instances { get; }

    public int Counted => _checker!.Counted;

    private IEnumerable<Victim> All => Nodes.Concat(Instances);

    private string Jars => $"{_peers}/apache-kafka/libs/*:{_peers}/apache-suite/libs/kafka-streams-4.3.1.jar";

    private string Bootstrap => string.Join(',', NodeIds.Select(BrokerOf));

    public void Start()
    {
        foreach (Victim node in Nodes) node.Start();
        WaitUntil(() => Nodes.All(static node => node.IsReady));
        Run(SluiceProgram.Path, "kafka-topics", "--bootstrap-server", Bootstrap, "--create", "--topic", "numbers");
        Run(SluiceProgram.Path, "kafka-topics", "--bootstrap-server", Bootstrap, "--create", "--topic", "counts");
        _checker = new CountChecker(Bootstrap);
        foreach (Victim instance in Instances) instance.Start();
        WaitUntilAllWork();
    }

    public void WaitUntilAllWork()
    {
        WaitUntil(() => All.All(static victim => victim.IsReady));
        WaitForResults();
    }

    /// <summary>Waits for the results of all numbers so far, and of enough new ones to reach every key.</summary>
    public void WaitForResults()
    {
        int goal = _checker!.Written + 200;
        WaitUntil(() => Counted >= goal);
    }

    public void Dispose()
    {
        _checker?.Dispose();
        foreach (Victim victim in All) victim.Dispose();
        _directory.Dispose();
    }

    private static void Run(string program, params string[] arguments)
    {
        ProgramResult result = SluiceProgram.RunAs(program, null, arguments);
        Assert.True(result.ExitCode == 0, result.ToString());
    }

    private void WaitUntil(Func<bool> condition)
    {
        bool holds = Until.Holds(() =>
        {
            if (All.FirstOrDefault(static victim => victim.HasFailed) is { } failed) Assert.Fail($"A process ended: {failed.LastLines}");
            _checker?.WriteNext();
            _checker?.CheckNewResults();
            return condition();
        });
        if (holds) return;
        string logs = string.Join('\n', All.Select(static victim => victim.LastLines));
        Assert.Fail($"The run hangs with {_checker?.Counted} of {_checker?.Written} numbers counted.\n{logs}");
    }

    private string BrokerOf(int id) => $"127.0.0.1:{_firstPort + (2 * id)}";

    private string ControllerOf(int id) => $"127.0.0.1:{_firstPort + (2 * id) + 1}";

    private Victim CreateInstance(int id, string protocol) => new(
        $"instance {id}", "RUNNING", "java", "-XX:TieredStopAtLevel=1", "-Xmx256m", "-cp", $"{Jars}:{_directory["java"]}",
        "Counter", Bootstrap, _directory[$"state-{id}"], protocol);

    private Victim CreateNode(int id)
    {
        string file = _directory[$"server-{id}.properties"];
        File.WriteAllLines(
            file,
            [
                "process.roles=broker,controller", $"node.id={id}", $"log.dirs={_directory[$"data-{id}"]}",
                $"listeners=PLAINTEXT://{BrokerOf(id)},CONTROLLER://{ControllerOf(id)}", "controller.listener.names=CONTROLLER",
                $"controller.quorum.voters={string.Join(',', NodeIds.Select(voter => $"{voter}@{ControllerOf(voter)}"))}",
                $"num.partitions={CountChecker.Partitions}", "default.replication.factor=3", "min.insync.replicas=2",
                "offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3", "group.initial.rebalance.delay.ms=0",
                "transaction.abort.timed.out.transaction.cleanup.interval.ms=1000", "group.streams.num.standby.replicas=1",
                "group.streams.min.session.timeout.ms=6000", "group.streams.session.timeout.ms=6000",
                "group.streams.min.heartbeat.interval.ms=1000", "group.streams.heartbeat.interval.ms=1000",
            ]);
        Run(SluiceProgram.Path, "kafka-storage", "format", "-t", "4L6g3nShT-eMCtK--X86sw", "-c", file);
        return new Victim($"node {id}", " ready in ", SluiceProgram.Path, "kafka-server-start", file);
    }
}
