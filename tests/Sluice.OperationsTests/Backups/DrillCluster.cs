using Sluice.Cli;
using Sluice.Cli.Support.Terminals;
using Xunit;

namespace Sluice.OperationsTests.Backups;

/// <summary>Real nodes with logins and ACLs, which can be destroyed and restored. Commands run in this process, to save time.</summary>
internal sealed class DrillCluster : IDisposable
{
    public const string OldDeleteRetentionMs = "777000000";

    private readonly TemporaryDirectory _directory = new();
    private readonly ProcessCluster _cluster = new(SluiceProgram.Path, 3);

    public DrillCluster(int nodes, params string[] formatFlags)
    {
        File.WriteAllLines(_directory["admin"],
            ["security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-256", "sasl.username=admin", "sasl.password=secret"]);
        File.WriteAllText(_directory["controllers"], "security.protocol=PLAINTEXT");
        for (int id = 1; id <= nodes; id++)
        {
            // Restored nodes get files without this.
            string file = Configure(id, nodes);
            File.AppendAllText(file, $"\nlog.cleaner.delete.retention.ms={OldDeleteRetentionMs}\n");
            Run(0, ["kafka-storage", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qg", "-c", file, .. formatFlags,
                "--add-scram", "SCRAM-SHA-256=[name=admin,password=secret]"]);
            Start(id);
        }
    }

    public string Backups => _directory["backups"];

    /// <summary>The flags with which a command logs in to the brokers.</summary>
    public string[] Login =>
        ["-b", _cluster.Nodes[0].Bootstrap, "--command-config", _directory["admin"], "-X", "default.api.timeout.ms=600000"];

    /// <summary>Runs a command that must end with this code, and returns all that it wrote.</summary>
    public static string Run(int exitCode, params string[] arguments)
    {
        using var output = new StringWriter();
        Assert.True(CommandLine.Run(arguments, new Terminal(output, output)) == exitCode, output.ToString());
        return output.ToString();
    }

    public string DataOf(int id) => _cluster.Nodes[id - 1].DataDirectory;

    public string Back(params string[] flags) =>
        Run(0, ["backup", "create", Backups, .. Login, "--controller-config", _directory["controllers"], .. flags]);

    public async Task<KafkaClient> ConnectAsync(string user = "admin")
    {
        var client = new KafkaClient(new ClientConfig
        {
            BootstrapServers = _cluster.Nodes[0].Bootstrap,
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.ScramSha256,
            DefaultApiTimeoutMs = (int)SluiceProgram.Patience.TotalMilliseconds,
            SaslUsername = user,
            SaslPassword = "secret",
        });
        int running = _cluster.Nodes.Count(static node => node.IsRunning);
        await Until.TrueAsync(async () =>
        {
            _cluster.ThrowIfFailed();
            return (await client.Admin.DescribeClusterAsync()).Brokers.Count(static one => !one.IsFenced) >= running;
        });
        return client;
    }

    /// <summary>Destroys all nodes, and starts new ones from a backup.</summary>
    public void Restore(int nodes, params string[] flags)
    {
        Destroy();
        string brokers = string.Join(',', Enumerable.Range(1, nodes));
        for (int id = 1; id <= nodes; id++)
        {
            Run(0, ["backup", "restore", Backups, Configure(id, nodes), "--brokers", brokers, .. flags]);
            Start(id);
        }
    }

    public void Start(int id) => _cluster.Nodes[id - 1].Start();

    public void Kill(int id) => _cluster.Nodes[id - 1].Kill();

    public void Destroy()
    {
        foreach (NodeProcess node in _cluster.Nodes.Where(static node => node.IsRunning))
        {
            node.Kill();
            Directory.Delete(node.DataDirectory, recursive: true);
        }
    }

    public string Configure(int id, int nodes)
    {
        NodeProcess node = _cluster.Nodes[id - 1];
        return node.Configure(
        [
            $"listeners=SASL_PLAINTEXT://{node.Bootstrap},PLAINTEXT://{node.AddressOf(1)},CONTROLLER://{node.Controller}",
            "listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
            $"controller.quorum.voters={string.Join(',', _cluster.Nodes.Take(nodes).Select(static one => $"{one.Id}@{one.Controller}"))}",
            "sasl.enabled.mechanisms=SCRAM-SHA-256", "super.users=User:admin;User:ANONYMOUS",
            "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "metadata.log.max.record.bytes.between.snapshots=1000", "group.initial.rebalance.delay.ms=0",
            "offsets.topic.num.partitions=3", $"offsets.topic.replication.factor={nodes}",
            "share.coordinator.state.topic.num.partitions=5", $"share.coordinator.state.topic.replication.factor={nodes}",
            "transaction.state.log.num.partitions=3", $"transaction.state.log.replication.factor={nodes}",
            $"transaction.state.log.min.isr={(nodes / 2) + 1}", $"min.insync.replicas={(nodes / 2) + 1}",
        ]);
    }

    public void Dispose()
    {
        _cluster.Dispose();
        _directory.Dispose();
    }
}
